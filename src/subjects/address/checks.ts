/** Checks names and addresses: host names, the nodes' own addresses, and whether the service addresses are free. */
import { type Check, type CheckedNode, type CheckInput, linkOfNetwork, linkWith } from '../../checks/check.ts';
import { addressProbe, readHolders } from '../../command/address-probe.ts';
import type { ClusterConfig, ServiceAddress } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import type { Link } from '../../facts/network.ts';
import { isRunning } from '../../facts/units.ts';
import { printableLine } from '../../hosts/printable.ts';
import { familyOf, hostPart, parseIp, sameIp, sameNetwork } from '../../net/ip.ts';

/** The host name of every node is its name in the file. */
export const nodeNames: Check = {
  id: 'node-names',
  title: 'host names match the file',
  run: (input) => input.nodes.flatMap((checked) => nameOf(checked, input)),
};

const nameOf = ({ node, facts }: CheckedNode, { config }: CheckInput): readonly Diagnostic[] => {
  const own = printableLine(facts.nodeName);
  if (own === node.name || own === '') {
    return [];
  }
  const at = { host: node.name, place: node.place };
  if (config.nodes.some(({ name }) => name === own)) {
    return [
      fault('check/swapped-nodes', {
        message: `The machine at ${node.address} has the host name ${own}, which is another node in the file.`,
        remedy: `Correct the addresses of ${node.name} and ${own} in the file. Or correct the host name; type on that machine: hostnamectl set-hostname ${node.name}`,
        ...at,
      }),
    ];
  }
  return [
    warning('check/node-name', {
      message: `The host name of ${node.name} is ${own}: logs and tools on it will show ${own}, but the cluster ${node.name}.`,
      remedy: `Use the same name. Type on the node: hostnamectl set-hostname ${node.name}; or write ${own.split('.')[0]} into the file.`,
      ...at,
    }),
  ];
};

/** Every node has its addresses from the file, on interfaces with a link. */
export const nodeAddresses: Check = {
  id: 'node-addresses',
  title: 'nodes have their addresses, links are up',
  run: ({ nodes }) => nodes.flatMap((checked) => ownAddresses(checked)),
};

const ownAddresses = ({ node, facts }: CheckedNode): readonly Diagnostic[] =>
  [...new Set([node.address, ...node.links])].flatMap((written) => {
    const ip = written === node.address ? (node.private ?? written) : written;
    const at = { host: node.name, place: node.place };
    const link = linkWith(facts.links, ip);
    if (link === undefined) {
      const own = facts.links.filter(({ loopback }) => !loopback).flatMap(addressesWithNames);
      return [
        fault('check/address-not-there', {
          message: `${node.name} does not have the address ${ip}. Its addresses: ${own.join(', ') || 'none'}.`,
          remedy: `Write one of its own addresses into the file, or configure ${ip} on it. If a router translates ${ip}, write it under ssh.host; for nodes in two places, keep it, and add the machine’s own address as private.`,
          ...at,
        }),
      ];
    }
    return link.enabled && link.carrier
      ? []
      : [
          fault('check/link-down', {
            message: `The interface ${link.name} of ${node.name} with ${ip} ${link.enabled ? 'has no link: its cable is unplugged, or the other end is off' : 'is switched off'}.`,
            remedy: link.enabled
              ? 'Check the cable and the switch port.'
              : `To switch it on, type on ${node.name}: ip link set ${link.name} up`,
            ...at,
          }),
        ];
  });

const addressesWithNames = ({ name, addresses }: Link): string[] =>
  addresses.filter(({ scope }) => scope === 'global').map(({ ip }) => `${ip} (${name})`);

/** Every node has an interface on the network of each service address. */
export const serviceNetwork: Check = {
  id: 'service-network',
  title: 'service addresses match the networks of the nodes',
  run: ({ config, nodes }) => addressesIn(config).flatMap((claim) => nodes.flatMap((checked) => fitOf(claim, checked))),
};

/** One address of a service. */
interface Claim {
  readonly name: string;
  readonly address: ServiceAddress;
}

const addressesIn = ({ services }: Pick<ClusterConfig, 'services'>): readonly Claim[] =>
  services.flatMap((service) =>
    addressesOf(service)
      // No network of the nodes has the addresses of a provider, or those in the tunnel.
      .filter(({ provider, door }) => provider === undefined && door === undefined)
      .map((address) => ({ name: service.name, address })),
  );

const fitOf = (service: Claim, checked: CheckedNode): readonly Diagnostic[] => {
  const { nic, ip } = service.address;
  const { links } = checked.facts;
  const link = nic === undefined ? linkOfNetwork(links, ip) : links.find(({ name }) => name === nic);
  if (link === undefined) return [nic === undefined ? noNetwork(service, checked) : noInterface(service, checked)];
  return [...ofNetworkItself(service, checked, link), ...withoutLink(service, checked, link)];
};

/** Warns about an interface that only visitors use. Interfaces with the node's own addresses have another finding. */
const withoutLink = (service: Claim, checked: CheckedNode, { name, enabled, carrier, addresses }: Link) => {
  const { node } = checked;
  const isOwn = [node.address, ...node.links].some((ip) => addresses.some((each) => sameIp(each.ip, ip)));
  if ((enabled && carrier) || isOwn) return [];
  return [
    warning('check/no-way-for-visitors', {
      message: `The interface ${name} of ${node.name}, which visitors of ${service.name} use, ${enabled ? 'has no link' : 'is switched off'}. Another node serves them.`,
      remedy: enabled
        ? 'Check the cable and the switch port.'
        : `To switch it on, type on ${node.name}: ip link set ${name} up`,
      ...at(service, checked),
    }),
  ];
};

const at = ({ address }: Claim, { node }: CheckedNode) => ({ host: node.name, place: address.place });

const noInterface = (service: Claim, checked: CheckedNode): Diagnostic => {
  const own = checked.facts.links.filter(({ loopback }) => !loopback).map(({ name }) => name);
  return fault('check/no-such-interface', {
    message: `${checked.node.name} has no interface ${service.address.nic} for the address of the service ${service.name}.`,
    remedy: `Use one of its interfaces: ${own.join(', ')}. Or omit the interface, and relais finds it.`,
    ...at(service, checked),
  });
};

const noNetwork = (service: Claim, checked: CheckedNode): Diagnostic =>
  fault('check/no-service-network', {
    message: `${checked.node.name} has no interface in the network of ${service.address.ip}/${service.address.prefix}, so it can't serve ${service.name}.`,
    remedy: `Choose a free address in a network of all nodes, and write it with its prefix. If they have none in common, see docs/two-places.md, and write: address: { name: at.example.org }`,
    ...at(service, checked),
  });

/** Uses the prefix of the interface, which may differ from the one in the file. */
const ofNetworkItself = (service: Claim, checked: CheckedNode, link: Link): readonly Diagnostic[] => {
  const { ip } = service.address;
  const parsed = parseIp(ip);
  const own = link.addresses.find((address) => !sameIp(address.ip, ip) && sameNetwork(address.ip, ip, address.prefix));
  if (parsed === undefined || own === undefined || familyOf(parsed) === 6) return [];
  const part = hostPart(parsed, own.prefix);
  if (part === 'a host') return [];
  return [
    fault('check/address-of-network', {
      message: `${ip} is the ${part === 'all ones' ? 'broadcast' : 'network'} address of the network of ${link.name} on ${checked.node.name} (${own.ip}/${own.prefix}), so no machine can use it.`,
      remedy: `Choose a free address of that network for ${service.name}, with its prefix /${own.prefix}.`,
      ...at(service, checked),
    }),
  ];
};

/** No other machine uses a service address. A node asks by ARP. */
export const serviceAddress: Check = {
  id: 'service-address',
  title: 'service addresses are free',
  run: async (input) => (await Promise.all(addressesIn(input.config).map((claim) => freeOf(claim, input)))).flat(),
};

const freeOf = async (service: Claim, input: CheckInput): Promise<readonly Diagnostic[]> => {
  const { ip } = service.address;
  const holders = input.nodes.filter(({ facts }) => linkWith(facts.links, ip) !== undefined);
  return [...heldHere(service, holders, input.nodes), ...(await heldElsewhere(service, holders, input))];
};

const heldHere = (
  { name, address }: Claim,
  holders: readonly CheckedNode[],
  nodes: readonly CheckedNode[],
): readonly Diagnostic[] => {
  // Without an answer from the cluster, assume that it has set the address.
  const isClaimed = nodes.some(
    ({ facts: { claimedAddresses = [address.ip], units } }) =>
      isRunning(units, 'pacemaker') && claimedAddresses.some((claimed) => sameIp(claimed, address.ip)),
  );
  if (holders.length > 1) {
    // Pacemaker would set it again where it runs.
    const [kept] = holders.toSorted(
      (a, b) => Number(isRunning(b.facts.units, 'pacemaker')) - Number(isRunning(a.facts.units, 'pacemaker')),
    );
    const commands = holders.flatMap((holder) => {
      const { ip, prefix } = address;
      const link = linkWith(holder.facts.links, ip);
      const own = link?.addresses.find((each) => sameIp(each.ip, ip))?.prefix ?? prefix;
      return holder === kept ? [] : [`on ${holder.node.name}: ip address del ${ip}/${own} dev ${link?.name}`];
    });
    return [
      fault('check/address-held-twice', {
        message: `${holders.map(({ node }) => node.name).join(' and ')} both have the address ${address.ip} of the service ${name}.`,
        remedy: `Leave it on ${kept?.node.name} alone. Type ${commands.join('\nand ')}\nThen run the same command again.`,
        place: address.place,
      }),
    ];
  }
  return holders.flatMap(({ node, facts }) =>
    (isRunning(facts.units, 'pacemaker') && isClaimed) || isLeftForCluster(facts.bootAddresses, address.ip)
      ? []
      : [
          fault('check/address-set-by-hand', {
            message: `${node.name} has the address ${address.ip} of the service ${name} on ${linkWith(facts.links, address.ip)?.name}, but no cluster has set it.`,
            remedy: `Choose a free address for the service. Or, to use this one, remove it on ${node.name} from the network configuration (/etc/network/interfaces, netplan, NetworkManager) and from the interface: ip address del ${address.ip}/${address.prefix} dev ${linkWith(facts.links, address.ip)?.name}`,
            host: node.name,
            place: address.place,
          }),
        ],
  );
};

/** The apply takes it over: see boot-address.ts. */
const isLeftForCluster = (left: CheckedNode['facts']['bootAddresses'], ip: string): boolean =>
  left.some((each) => sameIp(each.ip, ip));

const heldElsewhere = async (
  service: Claim,
  holders: readonly CheckedNode[],
  { nodes, unreachable, options }: CheckInput,
): Promise<readonly Diagnostic[]> => {
  const { ip, nic, place } = service.address;
  const asker = nodes
    .filter((checked) => !holders.includes(checked))
    .flatMap((checked) => {
      const { links } = checked.facts;
      const link = nic === undefined ? linkOfNetwork(links, ip) : links.find(({ name }) => name === nic);
      return link?.carrier === true ? [{ ...checked, link }] : [];
    })[0];
  if (asker === undefined) {
    return [];
  }
  const { name: by } = asker.link;
  const found = readHolders(await asker.host.run(addressProbe({ nic: by, ip }), options));
  if (found === undefined) {
    const message = `${asker.node.name} could not check on ${by} whether ${ip} is free.`;
    return [note('check/address-not-asked', { message, remedy: `To check by hand: arping -D -I ${by} ${ip}`, place })];
  }
  const own = new Set(nodes.flatMap(({ facts }) => facts.links.map(({ mac }) => mac)));
  const missing = unreachable.map(({ host }) => host).join(' or ');
  return found
    .filter((mac) => !own.has(mac))
    .map((mac) =>
      fault('check/address-in-use', {
        message: `Another machine uses ${ip}, the address of the service ${service.name}: ${mac} answers on ${by} of ${asker.node.name}${missing === '' ? '' : `. This may be ${missing}, which could not be reached`}.`,
        remedy: `Choose a free address for the service, or remove it from that machine. To find the machine, search its MAC address in the table of the switch, or with: ip neighbour show`,
        host: asker.node.name,
        place,
      }),
    );
};
