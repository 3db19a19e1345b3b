/** Warns of a node whose own address is a lease. All nodes usually have the same DHCP server, which is then a single point of failure. */
import { script } from '../command/command.ts';
import { type Diagnostic, warning } from '../diagnostic/diagnostic.ts';
import type { Check, CheckedNode } from './check.ts';

/** Prints `IP/PREFIX|INTERFACE|GATEWAY|NAME SERVERS|MANAGER` for each address with a lifetime. The manager of systemd-networkd is its file. */
const askLeases = `for ip; do
  ip -o address show to "$ip" dynamic | while read -r index nic _ address _; do
    gateway=$(ip -4 route show default dev "$nic" | awk '$2 == "via" { print $3; exit }')
    state=/run/systemd/netif/links/\${index%:}
    manager=$(sed -n 's|^NETWORK_FILE=.*/||p' "$state" 2>/dev/null)
    servers=$(sed -n 's/^DNS=//p' "$state" 2>/dev/null)
    [ -n "$manager" ] || ! grep -qs "^$nic=" /run/network/ifstate || manager=ifupdown
    echo "$address|$nic|$gateway|$servers|$manager"
  done
done`;

export const leases: Check = {
  id: 'leases',
  title: 'addresses of the nodes are static',
  // A provider's DHCP is a part of its network, and also brings the routes.
  isFor: ({ services }) => services.every(({ address }) => address.provider === undefined),
  run: async ({ nodes, options }) => {
    const found = nodes.map(async ({ node, host }) => {
      const addresses = new Set([node.private ?? node.address, ...node.links]);
      const { stdout } = await host.run({ ...script(askLeases, ...addresses), name: 'leases' }, options);
      return readLeases(stdout).map((lease) => warnOf(lease, node));
    });
    return (await Promise.all(found)).flat();
  },
};

type Lease = Readonly<Record<'address' | 'nic' | 'gateway' | 'servers' | 'manager', string>>;

/** The values become parts of a command, so only plain ones count. */
const readLeases = (output: string): readonly Lease[] =>
  [...output.matchAll(/^([\da-f.:]+(?:\/\d+)?)\|([\w.-]+)\|([\d.]*)\|(.*)\|(.*)$/gm)].map(
    ([, address = '', nic = '', gateway = '', servers = '', manager = '']) => ({
      ...{ address, nic, gateway, servers },
      manager: /^[\w.-]+\|[\w .:#-]*$/.test(`${manager}|${servers}`) ? manager : '',
    }),
  );

const warnOf = (lease: Lease, { name, place }: CheckedNode['node']): Diagnostic =>
  warning('check/address-from-dhcp', {
    message: `${name} gets ${lease.address} from ${lease.address.includes(':') ? 'DHCP or a router' : 'DHCP'}. If that server is away at a boot or at the end of the lease, ${name} has no address and leaves the cluster.`,
    remedy: `A rented server can stay as it is. In your own network, reserve the address in the DHCP server, and make it static on ${name} for its next boot. ${describeStatic(lease)}`,
    host: name,
    place,
  });

const describeStatic = ({ address, nic, gateway, servers, manager }: Lease): string => {
  if (manager === '' || address.includes(':'))
    return `Enter it for ${nic} with the gateway and the name servers; with NetworkManager, in nmtui.`;
  if (manager === 'ifupdown') {
    const lines = [`iface ${nic} inet static`, `  address ${address}`, ...(gateway ? [`  gateway ${gateway}`] : [])];
    return `In /etc/network/interfaces or interfaces.d, replace "iface ${nic} inet dhcp" with:\n${lines.join('\n')}\nNote the name servers in /etc/resolv.conf, and write them there again if that boot has removed them.`;
  }
  // A drop-in also holds for a file that netplan or cloud-init writes again.
  const folder = `/etc/systemd/network/${manager}.d`;
  const lines = [
    ...["'[Network]'", 'DHCP=no', `Address=${address}`],
    ...(servers ? [`'DNS=${servers}'`] : []),
    ...(gateway ? ["'[Route]'", `Gateway=${gateway}`, 'GatewayOnLink=yes'] : []),
  ];
  return `Type there: mkdir -p ${folder}; printf '%s\\n' ${lines.join(' ')} >${folder}/static.conf`;
};
