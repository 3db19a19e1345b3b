import { describe, expect, it } from 'vitest';
import type { CommandResult } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { readConfig } from '../config/read-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { valuesOf } from '../facts/fact.ts';
import { type HostFacts, hostFacts } from '../facts/fact-list.ts';
import { type Host, HostError } from '../hosts/host.ts';
import type { Progress } from '../progress/progress.ts';
import type { CheckedNode, CheckInput } from './check.ts';
import { checksFor } from './check-list.ts';
import { apartCode } from './cluster-ports.ts';
import { preflight } from './preflight.ts';

const text = `cluster: cluster-ha
nodes:
  lan-master: 192.0.2.1
  lan-slave: 192.0.2.2
fencing: none
services:
  web:
    address: 192.0.2.139/24
    apache:
      sites:
        inform.test: { root: ./site }
`;
const configFor = (written: string): ClusterConfig => {
  const read = readConfig(written, 'relais.yaml');
  if (read.config === undefined) {
    throw new Error(JSON.stringify(read.diagnostics));
  }
  return read.config;
};
const config = configFor(text);

const nothing = valuesOf(hostFacts, []);
const good = (name: string, ip: string, mac: string): HostFacts => ({
  ...nothing,
  units: new Map([
    ['corosync-qdevice', { load: 'loaded', file: 'enabled', active: 'active', sub: '', result: 'success' }],
  ]),
  nodeName: name,
  container: true,
  osRelease: { id: 'debian', versionId: '13', codename: 'trixie', prettyName: 'Debian 13', supported: 'yes' },
  diskRoom: [{ mount: '/', sizeBytes: 1e11, freeBytes: 1e10 }],
  links: [
    { name: 'lo', mac: '', enabled: true, carrier: true, loopback: true, addresses: [] },
    {
      name: 'eth0',
      mac,
      enabled: true,
      carrier: true,
      loopback: false,
      addresses: [{ ip, prefix: 24, family: 4, scope: 'global' }],
    },
  ],
});
const [macA, macB, macForeign] = ['02:00:00:00:00:0a', '02:00:00:00:00:0b', '02:ff:00:00:00:01'];

/** Answers the probes: who holds the address, and whom this node hears. */
const hostOf = (name: string, heard: string, macs: readonly string[] = [], scripts = ''): Host => {
  const run: Host['run'] = async ({ argv }) => {
    const stdout = argv.includes('5405') ? heard : macs.map((mac) => `1 ${mac}\n`).join('');
    return { exitCode: 0, stdout, stderr: '', elapsedMs: 1 };
  };
  const unused = async (): Promise<never> => {
    throw new Error('not asked here');
  };
  const ask: Host['ask'] = async (queries) =>
    queries.map(() => ({ exitCode: 0, stdout: scripts, stderr: '', elapsedMs: 1 }));
  return { name, run, ask, read: unused, write: unused, roundTrips: 0, close: async () => {} };
};

interface Change {
  readonly master?: Partial<HostFacts>;
  readonly slave?: Partial<HostFacts>;
  readonly opened?: CheckInput['opened'];
  readonly arbiterAway?: CheckInput['arbiterAway'];
  readonly slaveAheadMs?: number;
  readonly masterHears?: string;
  readonly slaveHears?: string;
  readonly macs?: readonly string[];
  readonly unreachable?: readonly HostError[];
  /** What the file says beside `text`. */
  readonly more?: string;
  /** What the second node says of scripts. */
  readonly scripts?: string;
}

const check = async ({
  master,
  slave,
  slaveAheadMs = 20,
  masterHears = '0 lan-slave\n',
  slaveHears = '0 lan-master\n',
  macs = [],
  more = '',
  scripts = 'runs',
  ...rest
}: Change = {}) => {
  const config = configFor(text + more);
  const [masterNode, slaveNode] = config.nodes;
  const nodes: CheckedNode[] = [
    {
      node: masterNode!,
      host: hostOf('lan-master', masterHears, macs, 'runs'),
      facts: { ...good('lan-master', '192.0.2.1', macA), ...master },
      agents: new Map(),
      clockAheadMs: -10,
    },
    {
      node: slaveNode!,
      agents: new Map(),
      host: hostOf('lan-slave', slaveHears, [], scripts),
      facts: { ...good('lan-slave', '192.0.2.2', macB), ...slave },
      clockAheadMs: slaveAheadMs,
    },
  ];
  const input: CheckInput = {
    ...{ config, options: {}, nodes, unreachable: rest.unreachable ?? [] },
    opened: rest.opened,
    arbiterAway: rest.arbiterAway,
  };
  return (await Promise.all(checksFor(input.config).map(async (one) => one.run(input)))).flat();
};
const codes = (found: readonly Diagnostic[]): string[] => found.map(({ code, severity }) => `${severity} ${code}`);
const unit = (active: string, file = 'enabled') => ({ load: 'loaded', file, active, sub: '', result: 'success' });
const files = (entries: Record<string, string>) => {
  const state = { kind: 'file', mode: 0o644, owner: 'root:root', sizeBytes: 1 } as const;
  return new Map(Object.entries(entries).map(([path, content]) => [path, { ...state, content }]));
};
const [lo, eth0] = good('lan-slave', '192.0.2.2', macB).links;

const device =
  'corosync: { quorum: { device: { model: net, votes: 1, net: { host: 192.0.2.53, algorithm: ffsplit } } } }\n';

it('leaves the quorum device of an arbiter to relais, whatever else corosync: has', async () => {
  const more = 'arbiter: { address: 192.0.2.53, ssh: none }\ncorosync: { quorum: { two_node: null } }\n';
  const slave = { units: new Map([['corosync-qdevice', unit('inactive', 'disabled')]]) };
  expect(codes(await check({ more, slave }))).not.toContain('warning check/no-qdevice');
});

it('two hosts in good order get not a word', async () => {
  expect(await check()).toEqual([]);
});

describe('each thing that is wrong is said once, on its host and at its line', () => {
  const cases: readonly (readonly [string, Change, string, RegExp])[] = [
    ['an unknown release', { slave: { osRelease: nothing.osRelease } }, 'error check/release', /unknown system/],
    [
      'an untested one',
      { slave: { osRelease: { ...nothing.osRelease, supported: 'near', prettyName: 'Ubuntu' } } },
      'note check/release-untested',
      /Ubuntu/,
    ],
    ['another name', { slave: { nodeName: 'debian' } }, 'warning check/node-name', /host name of lan-slave is debian/],
    [
      'swapped machines',
      { slave: { nodeName: 'lan-master' } },
      'error check/swapped-nodes',
      /another node in the file/,
    ],
    [
      'a link without its cable',
      { slave: { links: [lo!, { ...eth0!, carrier: false }] } },
      'error check/link-down',
      /eth0 of lan-slave.*no link/,
    ],
    [
      'an interface without a link by which only visitors come',
      {
        slave: {
          links: [
            lo!,
            {
              ...eth0!,
              name: 'eth1',
              carrier: false,
              addresses: [{ ip: '192.0.2.77', prefix: 24, family: 4, scope: 'global' }],
            },
            eth0!,
          ],
        },
      },
      'warning check/no-way-for-visitors',
      /eth1 of lan-slave, which visitors of \S+ use, has no link/,
    ],
    ['a clock a little off', { slaveAheadMs: 5000 }, 'warning check/clock', /5\.0 s ahead/],
    ['a clock an hour off', { slaveAheadMs: -10_800_000 }, 'error check/clock', /3\.0 h behind/],
    ['no time service', { slave: { container: false } }, 'note check/no-time-service', /No time service/],
    [
      'a disk almost full',
      { slave: { diskRoom: [{ mount: '/', sizeBytes: 1e9, freeBytes: 3e8 }] } },
      'warning check/disk-room',
      /286 MiB free on \//,
    ],
    [
      'a full disk',
      { slave: { diskRoom: [{ mount: '/var', sizeBytes: 1e9, freeBytes: 1e6 }] } },
      'error check/disk-room',
      /0 MiB free on \/var/,
    ],
    [
      'no room for the sites',
      { slave: { diskRoom: [{ mount: '/srv', sizeBytes: 1e9, freeBytes: 5e6 }] } },
      'error check/disk-room',
      /4 MiB free on \/srv; 200 MiB/,
    ],
    [
      'little memory',
      { slave: { memory: { totalBytes: 256 << 20, availableBytes: 0 } } },
      'warning check/memory',
      /256 MiB of memory/,
    ],
    [
      'a held lock',
      { slave: { dpkgLock: [{ path: '/var/lib/dpkg/lock', pid: 42, command: 'apt-get upgrade' }] } },
      'warning check/dpkg-locked',
      /apt-get upgrade \(process 42\)/,
    ],
    [
      'half an installation',
      { slave: { brokenPackages: [{ name: 'man-db', status: 'half-configured' }] } },
      'error check/broken-packages',
      /man-db \(half-configured\)/,
    ],
    [
      "a mark of relais's lines without its end",
      { slave: { brokenMarks: [{ path: '/etc/nftables.conf', line: 7, label: 'firewall' }] } },
      'error check/broken-mark',
      /\/etc\/nftables\.conf on lan-slave.*line 7/,
    ],
    [
      'a blocked port',
      { masterHears: '' },
      'error check/port-blocked',
      /from lan-slave \(192\.0\.2\.2\) does not reach lan-master/,
    ],
    [
      'a foreign holder of the address',
      { macs: [macForeign] },
      'error check/address-in-use',
      /02:ff:00:00:00:01 answers on/,
    ],
    ['pcs', { slave: { units: new Map([['pcsd', unit('active')]]) } }, 'warning check/pcsd', /pcsd runs/],
    [
      'keepalived at boot',
      { slave: { units: new Map([['keepalived', unit('inactive')]]) } },
      'warning check/foreign-failover',
      /starts at boot/,
    ],
    [
      'keepalived with the same address',
      {
        slave: {
          units: new Map([['keepalived', unit('active')]]),
          files: files({ '/etc/keepalived/keepalived.conf': 'virtual_ipaddress {\n 192.0.2.139/24\n}' }),
        },
      },
      'error check/foreign-failover',
      /runs on lan-slave, and its configuration contains 192\.0\.2\.139/,
    ],
    [
      'an Apache that was broken by hand',
      {
        slave: {
          configurationFaults: new Map([
            [
              'apache',
              { output: "Invalid command 'Nonsense'", at: { file: '/etc/apache2/conf-enabled/x.conf', line: 3 } },
            ],
          ]),
        },
      },
      'error check/server-configuration',
      /Apache on lan-slave.*: line 3 of \/etc\/apache2\/conf-enabled\/x\.conf: Invalid command 'Nonsense'\./,
    ],
    [
      'a file of its own that was',
      {
        slave: {
          configurationFaults: new Map([
            ['apache', { output: 'x', at: { file: '/etc/apache2/sites-enabled/relais-a.conf', line: 3 } }],
          ]),
        },
      },
      'note check/own-configuration',
      /line 3 of/,
    ],
    [
      'an alert without its script',
      { more: 'alerts: { mail: { path: /usr/local/bin/tell } }\n', scripts: 'absent' },
      'error check/alert-script',
      /mail calls \/usr\/local\/bin\/tell, which does not exist on lan-slave/,
    ],
    [
      'an alert whose script may not be run',
      { more: 'alerts: { mail: { path: /usr/local/bin/tell } }\n', scripts: 'plain' },
      'error check/alert-script',
      /is not executable on lan-slave/,
    ],
    [
      'people to be told by mail, and nothing that sends it',
      { more: 'notify: [{ mail: admin@example.org }]\n', scripts: 'absent' },
      'error check/notify-program',
      /lan-slave can’t send mail/,
    ],
    [
      'people to be told by a program that is not there',
      { more: 'notify: [{ command: /usr/local/bin/tell }]\n', scripts: 'absent' },
      'error check/notify-program',
      /\/usr\/local\/bin\/tell can’t be run on lan-slave/,
    ],
    [
      'a quorum device that does not vote',
      { more: device, slave: { units: new Map([['corosync-qdevice', unit('inactive', 'disabled')]]) } },
      'warning check/no-qdevice',
      /does not run on lan-slave/,
    ],
    [
      'another web server',
      { slave: { sockets: [{ protocol: 'tcp', address: '::', port: 80, process: { name: 'nginx', pid: 7 } }] } },
      'error check/port-taken',
      /nginx \(process 7\)/,
    ],
  ];
  it.each(cases)('%s', async (_what, change, code, message) => {
    const found = await check(change);
    expect(codes(found)).toEqual([code]);
    expect(found[0]?.message).toMatch(message);
    expect(found[0]?.remedy).toMatch(/\w/);
    expect(found[0]?.host).toMatch(/^lan-/);
    expect(found[0]?.place?.file).toBe('relais.yaml');
  });

  it.each([
    ['relais’s own', { id: 'nginx', type: 'unit' }],
    ['another agent’s', { id: 'web-server', type: 'nginx' }],
  ])(
    'a web server of the cluster’s own (%s) is no stranger where the file has it no more: the apply stops it first',
    async (_whose, made) => {
      const sockets = [{ protocol: 'tcp', address: '::', port: 80, process: { name: 'nginx', pid: 7 } }] as const;
      expect(codes(await check({ slave: { sockets, madePrimitives: [made] } }))).toEqual([]);
    },
  );

  it('an address that is not there also leaves the service without a network', async () => {
    const found = await check({ slave: { links: [lo!] } });
    expect(codes(found)).toEqual(['error check/address-not-there', 'error check/no-service-network']);
    expect(found[1]?.place?.line).toBe(8);
  });
});

describe('a foreign cluster', () => {
  const conf = (name: string, address: string): Partial<HostFacts> => ({
    files: files({
      '/etc/corosync/corosync.conf': `totem {\n  cluster_name: ${name}\n}\nnodelist {\n  node {\n    name: alpha\n    ring0_addr: ${address}\n  }\n}\n`,
    }),
  });

  it('is named, with its members', async () => {
    const found = await check({ slave: conf('old-one', '10.0.0.1') });
    expect(codes(found)).toEqual(['error check/foreign-cluster']);
    expect(found[0]?.message).toContain('"old-one" with alpha. Corosync does not run now');
  });

  it('is not Debian’s packaged cluster of one, nor our own', async () => {
    expect(await check({ slave: conf('debian', '127.0.0.1') })).toEqual([]);
    expect(await check({ slave: conf('cluster-ha', '192.0.2.2') })).toEqual([]);
  });

  it('is one that is named debian but has real members', async () => {
    expect(codes(await check({ slave: conf('debian', '10.0.0.1') }))).toEqual(['error check/foreign-cluster']);
  });
});

describe('a service address', () => {
  const holding = {
    ...eth0!,
    addresses: [...eth0!.addresses, { ip: '192.0.2.139', prefix: 24, family: 4, scope: 'global' }],
  } as const;
  const running = new Map([
    ['pacemaker', unit('active')],
    ['corosync', unit('active')],
  ]);

  it('may be held by the cluster, which then answers for it', async () => {
    const slave = { links: [lo!, holding], units: running, claimedAddresses: ['192.0.2.139'] };
    expect(await check({ slave, macs: [macB] })).toEqual([]);
  });

  it('that two nodes have is to be removed where the cluster does not run: elsewhere it would set it again', async () => {
    const claimedAddresses = ['192.0.2.139'];
    const ended = { links: [lo!, holding], units: new Map([['pacemaker', unit('inactive')]]), claimedAddresses };
    const found = await check({ master: ended, slave: { ...ended, units: running }, macs: [] });
    expect(codes(found)).toContain('error check/address-held-twice');
    const { remedy } = found.find(({ code }) => code === 'check/address-held-twice') ?? {};
    expect(remedy).toContain('Type on lan-master: ip address del 192.0.2.139/24 dev eth0\n');
  });

  it('may not be set up by hand on a node', async () => {
    const found = await check({ slave: { links: [lo!, holding] }, macs: [macB] });
    expect(codes(found)).toEqual(['error check/address-set-by-hand']);
  });

  it('may not be a node’s own, which Pacemaker would take away from it', async () => {
    const slave = { links: [lo!, holding], units: running, claimedAddresses: ['192.0.2.140'] };
    expect(codes(await check({ slave, macs: [macB] }))).toEqual(['error check/address-set-by-hand']);
  });

  it('may not be the broadcast address of the interface’s own network, whatever prefix the file gives', async () => {
    const addresses = (
      [
        [137, 30],
        [2, 32],
      ] as const
    ).map(([last, prefix]) => ({ ip: `192.0.2.${last}`, prefix, family: 4, scope: 'global' }) as const);
    const found = await check({ slave: { links: [lo!, { ...eth0!, addresses }] } });
    expect(codes(found)).toEqual(['error check/address-of-network']);
    expect(found[0]?.message).toContain('192.0.2.139 is the broadcast address of the network of eth0 on lan-slave');
  });

  it('that somebody else has too is said, even while the cluster holds it', async () => {
    const slave = { links: [lo!, holding], units: running, claimedAddresses: ['192.0.2.139'] };
    const found = await check({ slave, macs: [macB, macForeign] });
    expect(codes(found)).toEqual(['error check/address-in-use']);
  });

  it('that answers while a node is away may be that node’s', async () => {
    const away = [new HostError('lan-third', 'unreachable', 'timed out')];
    const found = await check({ macs: [macForeign], unreachable: away });
    expect(codes(found)).toEqual(['error host/unreachable', 'error check/address-in-use']);
    expect(found[1]?.message).toContain('This may be lan-third');
  });
});

describe('a unit that the file only names', () => {
  const notFound = 'Id=myapp.service\nLoadState=not-found\n';
  const look = async (unitField: string, scripts: string) =>
    await check({ more: `  app: { unit: ${unitField}, expect: "http://127.0.0.1:3000/" }\n`, scripts });

  it('has to be there: who lacks it is named at its line, with the ways to bring it', async () => {
    const [found, ...rest] = await look('myapp', `Id=other.service\nLoadState=loaded\n\n${notFound}`);
    expect(rest).toEqual([]);
    expect(found).toMatchObject({ code: 'check/no-unit', severity: 'error', host: 'lan-slave', place: { line: 12 } });
    expect(found?.message).toBe('myapp.service does not exist on lan-slave, so the service can’t start there.');
    expect(found?.remedy).toContain('unit: { name: myapp, file: ./myapp.service, folder: ./app, packages: [nodejs] }');
    expect(await look('myapp', 'Id=myapp.service\nLoadState=loaded\n')).toEqual([]);
  });

  it('may be brought by the file, or by a package that is still to be installed', async () => {
    expect(await look('{ name: myapp, file: ./myapp.service }', notFound)).toEqual([]);
    expect(await look('{ name: myapp, packages: [myapp] }', notFound)).toEqual([]);
    const installed = `${notFound}\nmyapp\t1.0\tinstalled\n`;
    expect(codes(await look('{ name: myapp, packages: [myapp] }', installed))).toEqual(['error check/no-unit']);
  });
});

it('a closed port behind a node’s own firewall is left to apply', async () => {
  const found = await check({ slave: { firewall: { kind: 'ufw', inputChains: [] } }, slaveHears: '' });
  expect(codes(found)).toEqual(['note check/port-closed']);
  expect(found[0]?.remedy).toContain('apply opens it in ufw on lan-slave');
});

it('an arbiter that can’t be logged in to is a fault until the cluster counts on it, and then a warning', async () => {
  const away = { kind: 'diagnostic', code: 'host/unreachable', severity: 'warning', message: '', remedy: '' } as const;
  const about = { more: 'arbiter: 192.0.2.53\n', arbiterAway: [away] };
  expect(codes(await check(about))).toEqual(['error host/unreachable']);
  const conf =
    'totem {\n cluster_name: cluster-ha\n}\nquorum {\n device {\n model: net\n net {\n host: 192.0.2.53\n }\n }\n}\n';
  const inForce = await check({ ...about, master: { files: files({ '/etc/corosync/corosync.conf': conf }) } });
  expect(codes(inForce)).toEqual(['warning host/unreachable']);
});

describe('the ports of the cluster', () => {
  const nodesOf = (...addresses: readonly string[]): string =>
    addresses.map((address) => ` node {\n ring0_addr: ${address}\n }\n`).join('');
  const conf = (...addresses: readonly string[]) =>
    files({
      '/etc/corosync/corosync.conf': `totem {\n cluster_name: cluster-ha\n}\nnodelist {\n${nodesOf(...addresses)}}\n`,
    });
  const member = {
    units: new Map(['corosync', 'pacemaker'].map((name) => [name, unit('active')])),
    files: conf('192.0.2.1', '192.0.2.2'),
  };
  const left = { ...member, units: new Map([['corosync', unit('active')]]) };

  it('are not tried between nodes that take part: Corosync itself says whom it hears', async () => {
    expect(await check({ master: member, slave: member, masterHears: '', slaveHears: '' })).toEqual([]);
  });

  it('are tried on a link that Corosync does not have yet', async () => {
    const other = { ...member, files: conf('192.0.2.77') };
    expect(codes(await check({ master: other, slave: other, masterHears: '' }))).toEqual(['error check/port-blocked']);
  });

  it('are tried for a node that is to join again, and what keeps it apart is named with its cables', async () => {
    expect(await check({ master: member, slave: left })).toEqual([]);
    const [found, ...rest] = await check({ master: member, slave: left, masterHears: '', slaveHears: '' });
    expect(rest).toEqual([]);
    expect(found).toMatchObject({ code: apartCode, severity: 'error', host: 'lan-slave' });
    expect(found?.message).toContain('UDP 5405 from lan-master (192.0.2.1) does not reach lan-slave (192.0.2.2), and');
    expect(found?.message).toContain('might take 192.0.2.139 a second time');
    expect(found?.remedy).toContain('the cables of eth0 of lan-slave and eth0 of lan-master');
  });

  it('keep no node out whose firewall the plan opens', async () => {
    const slave = { ...left, firewall: { kind: 'nftables', inputChains: [] } } as const;
    const found = async (...opened: readonly string[]) =>
      codes(await check({ master: member, slave, slaveHears: '', opened: new Set(opened) }));
    expect(await found('lan-slave')).toEqual(['note check/port-closed']);
    expect(await found()).toEqual([`error ${apartCode}`]);
  });
});

it('broken packages are not told while dpkg is at work on them', async () => {
  const dpkgLock = [{ path: '/var/lib/dpkg/lock', pid: 0, command: '' }];
  const found = await check({ slave: { dpkgLock, brokenPackages: [{ name: 'a', status: 'unpacked' }] } });
  expect(codes(found)).toEqual(['warning check/dpkg-locked']);
  expect(found[0]?.message).toContain('A process (process 0)');
});

it('what a hostile node says can not steer the terminal', async () => {
  const nodeName = '\x1b]0;owned\x07evil\u202e';
  const [found] = await check({ slave: { nodeName } });
  expect(found?.message).toContain('The host name of lan-slave is evil:');
});

describe('preflight', () => {
  const answering = (name: string, ip: string, aheadMs: number): Host => ({
    ...hostOf(name, ''),
    ask: async () => {
      const link = {
        ifname: 'eth0',
        flags: ['UP', 'LOWER_UP'],
        addr_info: [{ family: 'inet', local: ip, prefixlen: 24 }],
      };
      const output: Partial<Record<keyof HostFacts, string>> = {
        clock: `${Math.round((Date.now() + aheadMs) * 1e6)}\n`,
        links: JSON.stringify([link]),
      };
      return Object.keys(hostFacts).map((fact): CommandResult => {
        const stdout = output[fact as keyof HostFacts];
        return { exitCode: stdout === undefined ? 1 : 0, stdout: stdout ?? '', stderr: '', elapsedMs: 0 };
      });
    },
  });

  it('says once that a host was lost, however many checks that broke', async () => {
    const lost = async (): Promise<never> => {
      throw new HostError('lan-master', 'lost', 'x');
    };
    const hosts = new Map<string, Host>([
      ['lan-master', { ...answering('lan-master', '192.0.2.1', 0), run: lost }],
      ['lan-slave', answering('lan-slave', '192.0.2.2', 0)],
    ]);
    const events: Progress[] = [];
    const found = await preflight(config, hosts, [], (event) => events.push(event));
    const broken = events.flatMap((event) => (event.kind === 'failed' ? event.diagnostic.code : []));
    expect(broken.filter((code) => code === 'host/lost').length).toBeGreaterThan(1);
    expect(found.filter(({ code }) => code === 'host/lost')).toHaveLength(1);
  });

  it('asks each host once, runs all checks, and reports each with its outcome', async () => {
    const hosts = new Map([
      ['lan-master', answering('lan-master', '192.0.2.1', 0)],
      ['lan-slave', answering('lan-slave', '192.0.2.2', 3_600_000)],
    ]);
    const events: Progress[] = [];
    const found = await preflight(config, hosts, [], (event) => events.push(event));
    expect(codes(found)).toContain('error check/clock');
    expect(found.filter(({ code }) => code === 'check/clock').map(({ host }) => host)).toEqual(['lan-slave']);
    expect(events.filter(({ kind }) => kind === 'started')).toHaveLength(checksFor(config).length);
    expect(events.filter(({ kind }) => kind === 'finished' || kind === 'failed')).toHaveLength(
      checksFor(config).length,
    );
    expect(events.find((event) => event.kind === 'failed' && event.id === 'check/clocks')).toBeDefined();
  });

  const withSlave = (slave: Host) =>
    preflight(
      config,
      new Map([
        ['lan-master', answering('lan-master', '192.0.2.1', 0)],
        ['lan-slave', slave],
      ]),
      [],
      () => {},
    );

  const changing = (host: Host, change: Partial<CommandResult>): Host => ({
    ...host,
    ask: async (queries) => (await host.ask(queries)).map((answer) => ({ ...answer, ...change })),
  });

  it('does not take a late answer for a wrong clock', async () => {
    const late = (aheadMs: number) => changing(answering('lan-slave', '192.0.2.2', aheadMs), { elapsedMs: 6000 });
    expect(codes(await withSlave(late(5000)))).not.toContain('warning check/clock');
    expect(codes(await withSlave(late(20_000)))).toContain('warning check/clock');
  });

  it('reports a query that timed out, and draws no conclusion from it', async () => {
    const found = await withSlave(changing(answering('lan-slave', '192.0.2.2', 0), { exitCode: 124, stdout: '' }));
    expect(codes(found.filter(({ host }) => host === 'lan-slave'))).toEqual(['error host/no-answer']);
  });

  it('has no check pass that had nobody to look at', async () => {
    const events: Progress[] = [];
    const unreachable = [
      new HostError('lan-master', 'unreachable', 'x'),
      new HostError('lan-slave', 'unreachable', 'x'),
    ];
    const found = await preflight(config, new Map(), unreachable, (event) => events.push(event));
    expect(codes(found)).toEqual(['error host/unreachable', 'error host/unreachable']);
    const passed = events.filter((event) => event.kind === 'finished' && event.outcome === 'done');
    expect(passed).toEqual([]);
    expect(events.filter((event) => event.kind === 'finished' && event.outcome === 'skipped').length).toBe(
      checksFor(config).length - 1,
    );
  });

  it('counts a host that breaks away as unreachable, and goes on', async () => {
    const broken = {
      ...hostOf('lan-slave', ''),
      ask: async () => Promise.reject(new HostError('lan-slave', 'lost', 'x')),
    };
    const hosts = new Map<string, Host>([
      ['lan-master', answering('lan-master', '192.0.2.1', 0)],
      ['lan-slave', broken],
    ]);
    const found = await preflight(config, hosts, [], () => {});
    expect(found[0]).toMatchObject({ code: 'host/lost', host: 'lan-slave', place: { line: 4 } });
    expect(found.some(({ host }) => host === 'lan-master')).toBe(true);
  });
});
