/** Checks what goes wrong between machines that are each fine alone: copies of one another, different processors, and a network that loses large packets. */
import { script, withTimeout } from '../command/command.ts';
import { type Diagnostic, fault, warning } from '../diagnostic/diagnostic.ts';
import { joinNames } from '../plan/impact/impact.ts';
import type { Check, CheckedNode } from './check.ts';

const identity = {
  ...script('cat /etc/machine-id; cat /etc/ssh/ssh_host_ed25519_key.pub 2>/dev/null'),
  name: 'identity',
};

/** A machine that was cloned keeps what should be its own. systemd.network(5), ClientIdentifier: DHCP knows a machine by its machine-id. */
export const clonedMachines: Check = {
  id: 'cloned-machines',
  title: 'no machine is a copy of another one',
  leastNodes: 2,
  run: async ({ nodes, options }) => {
    const seen = await Promise.all(
      nodes.map(async ({ node, host }) => {
        const { exitCode, stdout } = await host.run(identity, options);
        const [machine = '', key = ''] = exitCode === 0 ? stdout.split('\n') : [];
        return { node, machine: /^[\da-f]{32}$/.test(machine) ? machine : '', key: key.split(' ')[1] ?? '' };
      }),
    );
    const alike = (of: 'machine' | 'key') =>
      [...Map.groupBy(seen, (each) => each[of])].flatMap(([value, all]) =>
        value === '' || all.length < 2 ? [] : [all.map(({ node }) => node)],
      );
    return [
      ...alike('machine').map(([first, ...others]) =>
        warning('check/same-machine-id', {
          place: others[0]?.place,
          message: `${joinNames([first, ...others].map((node) => node?.name ?? ''))} have the same machine-id, as copies of one machine do. DHCP may give them the same address.`,
          remedy: `Type on ${joinNames(others.map(({ name }) => name))}: rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup; reboot`,
        }),
      ),
      ...alike('key').map(([first, ...others]) =>
        warning('check/same-host-key', {
          place: others[0]?.place,
          message: `${joinNames([first, ...others].map((node) => node?.name ?? ''))} have the same ssh host keys, so ssh can’t tell them apart.`,
          remedy: `Type on ${joinNames(others.map(({ name }) => name))}: rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh\nThen remove its old key here: ssh-keygen -R ADDRESS`,
        }),
      ),
    ];
  },
};

const architecture = { ...script('dpkg --print-architecture'), name: 'architecture' };

/** All nodes get the very same images. No container starts on the spare before a takeover, so nothing else would show it. */
export const sameArchitecture: Check = {
  id: 'architecture',
  title: 'all nodes can run the same images',
  leastNodes: 2,
  isFor: ({ services, backends }) => [...services, ...backends].some(({ server }) => server?.compose !== undefined),
  run: async ({ nodes, options }) => {
    const seen = await Promise.all(
      nodes.map(async ({ node, host }) => ({ node, kind: (await host.run(architecture, options)).stdout.trim() })),
    );
    const [first, ...others] = seen.filter(({ kind }) => /^[\w-]{1,20}$/.test(kind));
    return others
      .filter(({ kind }) => kind !== first?.kind)
      .map(({ node, kind }) =>
        fault('check/other-architecture', {
          ...{ host: node.name, place: node.place },
          message: `${node.name} is an ${kind} machine, and ${first?.node.name} an ${first?.kind} one. All nodes get the same images, so one of them could not take over the containers.`,
          remedy: `Replace ${node.name} with an ${first?.kind} machine, or ${first?.node.name} with an ${kind} one.`,
        }),
      );
  },
};

/**
 * Prints `ADDRESS INTERFACE MTU LARGEST` for each address to which packets of the interface's size get lost on the way, though small ones arrive.
 * ping(8), -M do: they may not be split.
 */
const askSizes = `command -v ping >/dev/null || exit 0
for ip; do
  case $ip in *:*) head=48 ;; *) head=28 ;; esac
  nic=$(ip -o route get "$ip" | sed -n 's/.* dev \\([^ ]*\\).*/\\1/p')
  mtu=$(cat "/sys/class/net/$nic/mtu") || continue
  passes() { ping -n -q -c 2 -i 0.2 -W 1 -M do -s $(($1 - head)) "$ip" >/dev/null 2>&1; }
  passes 500 || continue
  passes "$mtu" || passes "$mtu" && continue
  for size in 8900 1492 1450 1420 1400 1350 1280; do [ $size -ge "$mtu" ] || ! passes $size || break; done
  echo "$ip $nic $mtu $size"
done`;

/** Small packets arrive, so all seems well until the first copy of a database or a file hangs. */
export const largePackets: Check = {
  id: 'large-packets',
  title: 'large packets pass between the nodes',
  leastNodes: 2,
  run: async ({ nodes, options }) => (await Promise.all(nodes.map((one) => lostFrom(one, nodes, options)))).flat(),
};

const lostFrom = async (
  { node, host }: CheckedNode,
  nodes: readonly CheckedNode[],
  options: Parameters<CheckedNode['host']['run']>[1],
): Promise<readonly Diagnostic[]> => {
  const others = nodes.flatMap(({ node: other }) => (other === node ? [] : [other]));
  const ask = {
    ...withTimeout(script(askSizes, ...others.map(({ address }) => address)), 30_000),
    name: 'packet-sizes',
  };
  const { exitCode, stdout } = await host.run(ask, options);
  if (exitCode !== 0) return [];
  return [...stdout.matchAll(/^(\S+) (\S+) (\d+) (\d+)$/gm)].map(([, ip, nic, mtu, size]) => {
    const other = others.find(({ address }) => address === ip)?.name ?? ip;
    return warning('check/large-packets-lost', {
      host: node.name,
      place: node.place,
      message: `Packets of ${mtu} bytes from ${node.name} to ${other} get lost, smaller ones arrive. Copies of the database and of files will hang.`,
      remedy: `Type on every node: ip link set dev ${nic} mtu ${size}\nThen write the same MTU into the network configuration, so that it stays after a boot.`,
    });
  });
};
