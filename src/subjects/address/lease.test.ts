/** The parts of the lease that need no cluster. test/real/one-holder.real.test.ts has the whole. */
import { spawnSync } from 'node:child_process';
import { assert, describe, expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';
import { readConfig } from '../../config/read-config.ts';
import { hasLease, leaseMs } from './lease.ts';

const python = (program: string, ...before: readonly string[]): unknown => {
  const [first = '', ...words] = [
    ...before,
    'python3',
    '-B',
    '-c',
    `${program}\nimport json; print(json.dumps(result))`,
  ];
  const { stdout, stderr } = spawnSync(first, words, { encoding: 'utf8' });
  expect(stderr).toBe('');
  return JSON.parse(stdout);
};

const configWith = (lines: string, nodes = 'a: 192.0.2.1, b: 192.0.2.2') => {
  const text = `cluster: c\nnodes: { ${nodes} }\n${lines}\nservices: { web: { address: 192.0.2.9/24 } }`;
  const { config } = readConfig(text, 'relais.yaml');
  assert(config);
  return config;
};

it.each([
  ['failover: balanced', 1750],
  ['failover: patient', 4800],
  ['corosync: { totem: { token: 8000, consensus: 1000 } }', 8500],
])('outlasts the token with %s', (line, ms) =>
  expect(leaseMs(configWith(`fencing: none\narbiter: 192.0.2.3\n${line}`))).toBe(ms),
);

it('is not for a single server, nor for nodes that are fenced', () => {
  const others = [configWith('fencing: none', 'a: 192.0.2.1'), configWith('fencing: watchdog\narbiter: 192.0.2.3')];
  expect([configWith('fencing: none'), ...others].map(hasLease)).toEqual([true, false, false]);
});

describe.skipIf(!hasPython)('a node', () => {
  const node = `from relais.address.rules import Rules
import itertools
class Machine:
    held, leaving, removed = frozenset({"web-ip"}), False, []
    def list_held(self): return self.held
    def is_leaving(self, resource): return self.leaving
    def give_way(self, resource, reason): self.removed.append(resource)
machine, ids = Machine(), map(str, itertools.count())
rules = Rules(1, machine, lambda: next(ids), True)
def hear(*news, now=0, has_lease=False):
    for each in news: rules.hear(each, now, has_lease)
    rules.ask(now)
    return rules.is_confirmed()
both = frozenset({1, 2})
`;

  it('gets a new lease after two rounds in one membership', () =>
    expect(
      python(`${node}result = [hear(both), hear((1, "ask 0"), (2, "have 0")), hear(both, (1, "ask 1"), (2, "have 1")),
  hear((1, "ask 2"), (2, "have 2")), hear((1, "ask 3"), (2, "have 2")), hear((2, "have 3"))]`),
    ).toEqual([false, false, false, false, false, true]));

  it('does not wait for a program that hangs on the other node, but for its own Corosync', () =>
    expect(
      python(`${node}hear(both)
result = [hear(now=60), hear((1, "ask 0"), now=60), hear(now=61), hear((1, "ask 1"), now=61), hear(now=62)]`),
    ).toEqual([false, false, false, false, true]));

  it('removes what another node has taken while it had no lease', () =>
    expect(python(`${node}hear(both); hear((2, "have 0 web-ip")); result = machine.removed`)).toEqual(['web-ip']));

  it('names its addresses only while it has a lease', () =>
    expect(python(`${node}hear((2, "ask x")); hear((2, "ask y"), has_lease=True); result = rules.outbox`)).toEqual([
      'have x',
      'have y web-ip',
    ]));

  it('removes what Pacemaker has started elsewhere, but not in a live move', () =>
    expect(
      python(`${node}hear((1, "took own"), (2, "took web-ip"))
machine.leaving = True
hear((2, "took moving"))
result = machine.removed`),
    ).toEqual(['web-ip']));

  it('announces an address once, and none that it had at its start', () =>
    expect(
      python(`${node}rules.announce()
machine.held = frozenset({"web-ip", "new"})
rules.announce(); rules.announce()
result = rules.outbox`),
    ).toEqual(['took new']));

  it('guards the addresses of the CIB unless Pacemaker leaves them alone, in any mix of settings', () =>
    expect(
      python(`import random
from relais.address.cib import read_resources
chance, result = random.Random(7), []
pairs = lambda tag, values: f"<{tag}>" + "".join(f'<nvpair name="{k}" value="{v}"/>' for k, v in values.items() if v) + f"</{tag}>"
yes, no = ["true", "ON", "1"], ["false", "No", "0"]
for _ in range(300):
    mode, default, own = (chance.choice(["", "", "", *yes, *no]) for _ in range(3))
    policy, agent = chance.choice(["", "stop", "demote", "ignore"]), chance.choice(["address", "provider-address", "unit"])
    text = f"""<cib><configuration><crm_config>{pairs("cluster_property_set", {"maintenance-mode": mode, "no-quorum-policy": policy})}</crm_config>
<resources><primitive id="web-ip" provider="relais" type="{agent}">{pairs("meta_attributes", {"is-managed": own})}
{pairs("instance_attributes", {"ip": "192.0.2.9", "more": "2001:db8::9/64/eth0"})}</primitive></resources>
<rsc_defaults>{pairs("meta_attributes", {"is-managed": default})}</rsc_defaults></configuration></cib>"""
    is_guarded = mode not in yes and (own or default) not in no and policy != "ignore" and agent != "unit"
    if [each.list_ips() for each in read_resources(text.encode())] != [["192.0.2.9", "2001:db8::9"]] * is_guarded:
        result.append(text)`),
    ).toEqual([]));
});

const canRun = hasPython && spawnSync('unshare', ['--net', 'nft', 'add', 'table', 'netdev', 'x']).status === 0;

it.skipIf(!canRun)('the kernel passes packets of an address only while its lease is renewed', () =>
  expect(
    python(
      `import os, select, socket, time
from relais.address import tables
from relais.system import nftables
ips = ["192.0.2.9", "2001:db8::9"]
os.system("ip link set lo up" + "".join(f"; ip address add {ip} dev lo" for ip in ips))
def passes(ip):
    with socket.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, socket.SOCK_DGRAM) as own:
        own.bind((ip, 0))
        try: own.sendto(b"x", own.getsockname())
        except PermissionError: return False
        return bool(select.select([own], [], [], 5)[0])
def announces():
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as raw:
        try: return bool(raw.sendto(bytes.fromhex("0001080006040002" + "020000000001c0000209" * 2), ("lo", 0x0806)))
        except OSError: return False
result = []
def look(): result.append([*map(passes, ips), announces(), passes("127.0.0.1")])
load = lambda left_ms: nftables.load(tables.print_rules(ips, ["lo"], 60_000, left_ms))
load(60_000); look()
tables.Signal(tables.REVOKE).send(); look()
tables.Signal(tables.RENEW).send(); look()
load(20); time.sleep(0.1); look()
was_loaded = tables.is_loaded()
nftables.load(tables.REMOVE); look()
result.append([was_loaded, tables.is_loaded()])`,
      ...['unshare', '--net'],
    ),
  ).toEqual([...[true, false, true, false, true].map((has) => [has, has, has, true]), [true, false]]),
);
