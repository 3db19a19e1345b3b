import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { type ReleaseState, type ReleaseStep, stepTo } from '../../facts/releases.ts';
import { judgeReleases } from '../../subjects/updates/findings.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { judgeMachine } from './judge-machine.ts';
import { linesOf, packageChanges } from './look-at-machine.ts';
import { checkReleases, inOrder } from './predict-release.ts';
import { whatIsWorse } from './try-servers.ts';

const step = stepTo('13') as ReleaseStep;
const { config } = readConfig(
  `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing:
  one: { redfish: 192.0.2.21, username: a, password: { env: P } }
  two: { redfish: 192.0.2.22, username: a, password: { env: P } }
services: { web: { address: 192.0.2.10/24, database: postgresql } }`,
  'relais.yaml',
);

const judge = (printed: readonly string[], without: readonly string[] = []) => {
  const lines = linesOf([...printed, 'architecture amd64'].join('\n'));
  const sources = { files: new Map(), disabled: [], hasRelease: true };
  return judgeMachine({ name: 'one', lines, sources, changes: packageChanges(lines, config, step) }, step, without);
};

it('asks apt for the successors of PHP, of PostgreSQL and of the one package with all fence agents', () => {
  const names = [
    'php8.2-gd',
    'libapache2-mod-php8.2',
    'php-gd',
    'postgresql-15-cron',
    'postgresql-common',
    'fence-agents',
    'tzdata',
  ];
  expect(
    packageChanges(linesOf(`${names.map((name) => `installed ${name}`).join('\n')}\nencrypted`), config, step).words,
  ).toEqual([
    ...['php8.4-gd+', 'libapache2-mod-php8.4+', 'postgresql-17-cron+', 'fence-agents-redfish+', 'systemd-cryptsetup+'],
    'tzdata-legacy+',
    ...['php8.2-gd-', 'libapache2-mod-php8.2-', 'fence-agents-'],
  ]);
});

const imap = [
  'installed php8.2-imap',
  'absent php8.4-imap',
  'removed php8.2-imap',
  'manual php-imap',
  'removed php-imap',
];

it.each([
  [['hold nginx'], 'packages-held', 'apt-mark unhold nginx'],
  [['pin /etc/apt/preferences.d/a b'], 'packages-pinned', "mv -i '/etc/apt/preferences.d/a b' /root/"],
  [['unfinished'], 'packages-unfinished', 'dpkg --configure -a'],
  [['foreign php8.3-fpm', 'foreign docker-ce'], 'foreign-packages', /policy php8.3-fpm$/],
  [imap, 'packages-lost', '--without php-imap,php8.2-imap'],
  [
    ['installed postgresql-15-postgis-3', 'removed postgresql-15-postgis-3'],
    'database-packages',
    'remove postgresql-15-postgis-3',
  ],
  [['installed linux-image-6.1.0-9-amd64'], 'no-kernel', 'install linux-image-amd64'],
  [['lost-boot-disk /dev/disk/by-id/gone'], 'boot-disk', 'dpkg-reconfigure grub-pc'],
  [['dsa /root/.ssh/authorized_keys'], 'dsa-keys', 'ed25519'],
  [['installed linux-image-6.1.0-9-amd64', 'installed linux-image-amd64', 'free /boot 299 7'], 'no-room', 'autoremove'],
  [
    [
      'free /usr 2500 1',
      'free /var/cache/apt/archives 2500 1',
      'Need to get 1,100 MB of archives.',
      'After this operation, 0.3 GB of additional disk space will be used.',
    ],
    'no-room',
    'apt-get clean',
  ],
])('refuses %j', (printed, code, remedy) => {
  expect(judge(printed).obstacles).toMatchObject([
    { code: `release/${code}`, host: 'one', remedy: expect.stringMatching(remedy) },
  ]);
});

it('accepts what the admin gives up, libraries with new names, and packages that nobody chose', () => {
  const { obstacles, changes } = judge(
    [...imap, 'manual libssl3', 'removed libssl3', 'removed python3.11'],
    ['php-imap', 'php8.2-imap'],
  );
  expect([obstacles, changes]).toEqual([[], ['removed without a successor: php-imap, php8.2-imap']]);
});

it.each([
  ['well\n200 http://a/', 'well\n302 http://a/', undefined],
  ['well\n200 http://a/', 'well\n404 http://a/', 'http://a/ answers with 404'],
  ['well\n200 http://a/', 'silent\n000 http://a/', 'http://a/ gives no answer'],
  ['well\n200 http://a/', 'errors\n200 http://a/', 'it does not answer as expected'],
  ['errors\n500 http://a/\n200 http://b/', 'errors\n500 http://a/\n200 http://b/', undefined],
  ['errors\n500 http://a/\n200 http://b/', 'errors\n500 http://a/\n500 http://b/', 'http://b/ answers with 500'],
  ['errors\n500 http://a/', 'stopped\n000 http://a/', 'it does not start'],
  ['', 'errors\n500 http://a/', 'http://a/ answers with 500'],
  ['well', '', 'it does not answer as expected'],
])('compares the pages %j with %j', (before, now, worse) => {
  expect(whatIsWorse(before, now)).toBe(worse);
});

describe('between two releases', () => {
  const statusWith = (carrier: string, one = 'online') =>
    ({
      nodes: [
        { name: 'one', state: one },
        { name: 'two', state: 'online' },
      ],
      services: [{ name: 'web', carriers: [carrier] }],
    }) as unknown as ClusterStatus;
  const states = (one: ReleaseState, two: ReleaseState) => new Map(Object.entries({ one, two }));
  const [old, next] = [{ debian: '12' }, { debian: '13' }];

  it('takes the arbiter first, and the node with the visitors last', () => {
    expect(inOrder(new Map([...states(old, old), ['arbiter', old]]), statusWith('one'), step)).toEqual([
      'arbiter',
      'two',
      'one',
    ]);
  });

  it('refuses the database before the nodes, and a system that it does not know', () => {
    const nodes = config ?? { nodes: [] };
    expect(checkReleases(nodes, states(old, next), { release: step, part: 'database' })).toMatchObject([
      { code: 'release/database-first', host: 'one' },
    ]);
    expect(checkReleases(nodes, states({ debian: '11' }, old), { release: step, part: 'all' })).toMatchObject([
      { code: 'release/other-system' },
    ]);
  });

  it('names the way on, and the way back only while there is one', () => {
    expect(judgeReleases(states(old, old), statusWith('one'))).toEqual([]);
    expect(judgeReleases(states(old, next), statusWith('two'))[0]?.remedy).toMatch(
      /--release 13\n.*relais move web one$/,
    );
    expect(judgeReleases(states(old, next), statusWith('two', 'offline'))[0]?.remedy).toBe(
      'To upgrade it: relais upgrade --release 13',
    );
    const held = { ...next, underWay: { to: '13', phase: 'trial' } } as const;
    expect(judgeReleases(states(old, held), statusWith('one'))).toMatchObject([
      { code: 'status/release-unfinished', host: 'two' },
    ]);
    expect(
      judgeReleases(states({ ...next, postgresql: '15' }, { ...next, postgresql: '17' }), statusWith('two')),
    ).toMatchObject([{ code: 'status/database-version', host: 'one' }]);
  });
});

it('stops at a plain encrypted disk whose line leaves something to the defaults', () => {
  const crypttab = `# old /dev/sdf /etc/key plain
data /dev/sdb /etc/key plain,cipher=aes-cbc-essiv:sha256
named /dev/sdc /etc/key plain,cipher=aes-cbc-essiv:sha256,size=256,hash=ripemd160
swap /dev/sdd /dev/urandom plain,swap
home /dev/sde none luks,cipher=aes-xts-plain64
`;
  const program = /awk '([^']*plain-disk[^']*)'/.exec(readFileSync(new URL('look.sh', import.meta.url), 'utf8'))?.[1];
  const printed = execFileSync('awk', [program ?? ''], { input: crypttab, encoding: 'utf8' });
  expect(printed).toBe('plain-disk data\n');
  expect(JSON.stringify(judge([printed]))).toContain('one could no longer read data');
});
