/** The programs that copy data let the node with the address decide. Each asks the kernel itself whether that is this one. */
import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';

const python = (imports: string, asks: string): readonly string[] => [
  'python3',
  '-Bc',
  `import sys\nfrom types import SimpleNamespace as Of\n${imports}\nprint(*(ip for ip in sys.argv[1:] if ${asks}))`,
];

const askers = {
  stacks: python('from relais.system.addresses import is_local', 'is_local(ip)'),
  ingress: python(
    'from relais.system.addresses import is_on',
    'is_on("one", ip) and not is_on("lo", ip) and not is_on("none", ip)',
  ),
  sessions: python('from relais.sessions.link import Node', 'Node.is_serving(Of(addresses=[ip]))'),
  uploads: python('from relais.uploads.settings import Folder', 'Folder.has_visitors(Of(address=ip, path="/uploads"))'),
  Valkey: python('from relais.valkey.machine import Machine', 'Machine.has_address(Of(address=ip, title="valkey"))'),
};

/** As the address agent adds them: after the node's own, and IPv6 not for new connections. The interface leads nowhere. */
const network = `set -e
for family in ipv4 ipv6; do echo "$1" >/proc/sys/net/$family/ip_nonlocal_bind; done
ip link set lo up; ip link add one type veth peer name other; ip link set one up; ip link set other "$2"
for last in 1 20; do ip address add 192.0.2.$last/24 dev one; done
ip address add 2001:db8::1/64 dev one nodad; ip address add 2001:db8::20/64 dev one nodad preferred_lft 0
shift 2; exec "$@" 192.0.2.20 192.0.2.21 198.51.100.20 2001:db8::20 2001:db8::21 2001:db8:1::20`;

describe.skipIf(spawnSync('unshare', ['--net', 'ip', 'link']).status !== 0).each([
  ['as Debian is installed', '0', 'up'],
  ['with ip_nonlocal_bind, as after keepalived', '1', 'up'],
  ['without a cable', '0', 'down'],
])('a node knows its addresses %s', (_, nonlocal, link) => {
  it.each(Object.entries(askers))('%s', (_name, words) => {
    const found = execFileSync('unshare', ['--net', 'sh', '-c', network, 'sh', nonlocal, link, ...words]);
    expect(String(found)).toBe('192.0.2.20 2001:db8::20\n');
  });
});
