import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { anyText } from '../../../test/fuzz/arbitrary-values.ts';
import { runs } from '../../../test/fuzz/runs.ts';
import { valuesOf } from '../../facts/fact.ts';
import { describeServer } from './describe-server.ts';
import { whyNotCopied } from './left-server.ts';
import { readRows } from './look/rows.ts';
import { hideSecrets } from './look/secrets.ts';
import { findOnlyOnce } from './only-once.ts';
import { type RunningServer, serverLooks } from './server.ts';

const answers = (stdout: (name: string) => string): RunningServer =>
  valuesOf(
    serverLooks,
    Object.keys(serverLooks).map((name) => ({ exitCode: 0, stdout: stdout(name), stderr: '', elapsedMs: 1 })),
  );

const rows = (...lines: readonly (readonly string[])[]): string => lines.map((line) => `${line.join('\t')}\n`).join('');

/** The kinds of rows that the programs print, with fields that a hostile server may give them. */
const kinds = [
  ...[
    'system',
    'size',
    'disk',
    'address',
    'server',
    'site',
    'runs',
    'module',
    'pool',
    'setting',
    'certificate',
    'tool',
  ],
  ...['renewal', 'unit', 'drop-in', 'state', 'database', 'folder', 'sqlite', 'mount', 'incomplete', 'container', 'job'],
  ...['package', 'source', 'changed', 'added', 'link', 'user', 'group', 'mailbox'],
];
const field = fc.oneof(
  fc.string(),
  anyText(),
  fc.constantFrom(
    'nginx',
    'apache2',
    'active',
    '1',
    '99999999999999999999',
    '%1B%5B31m',
    '%FF%00',
    '-1',
    '8.4',
    '%',
    '*.a',
  ),
);
const answer = fc.oneof(
  anyText(),
  fc
    .array(fc.tuple(fc.constantFrom(...kinds), fc.array(field, { maxLength: 9 })))
    .map((all) => rows(...all.map(([kind, fields]) => [kind, ...fields]))),
);

it('reads any answer, and shows nothing of it that a terminal would obey', async () => {
  await fc.assert(
    fc.property(answer, (stdout) => {
      const server = answers(() => stdout);
      const shown = [describeServer(server), ...findOnlyOnce(server).map(({ message, remedy }) => message + remedy)];
      expect(shown.join('').replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202A-\u202E\u2066-\u2069]/u);
    }),
    { numRuns: runs(300) },
  );
});

it('gets each field back as it was, whatever bytes it has', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'grapheme' }), { minLength: 1, maxLength: 5 }), (fields) => {
      const written = fields.map((text) =>
        // As rows.pl does it.
        [...Buffer.from(text)]
          .map((byte) =>
            byte < 0x20 || byte === 0x25 || byte > 0x7e
              ? `%${byte.toString(16).toUpperCase().padStart(2, '0')}`
              : String.fromCharCode(byte),
          )
          .join(''),
      );
      expect(readRows(rows(['x', ...written]))('x', fields.length)).toEqual([fields]);
    }),
    { numRuns: runs(200) },
  );
});

it('asks by programs that Perl understands, and that print rows alone', () => {
  for (const { ask } of Object.values(serverLooks)) {
    if (ask.argv[0] !== 'perl') continue;
    const { status, stderr } = spawnSync('perl', ['-c', '-we', ask.argv[2] ?? ''], { encoding: 'utf8' });
    expect([ask.name, status, stderr]).toEqual([ask.name, 0, '-e syntax OK\n']);
  }
  const { stdout, exitCode } = askHere(serverLooks.machine.ask);
  expect([exitCode, serverLooks.machine.read({ exitCode, stdout, stderr: '', elapsedMs: 1 }).name]).toEqual([
    0,
    spawnSync('uname', ['-n'], { encoding: 'utf8' }).stdout.trim(),
  ]);
});

it('names what would run on both machines, with a proposal', () => {
  const server = answers((name) =>
    name === 'jobs'
      ? rows(
          ['job', '/etc/cron.d/report', 'www-data', '*/5 * * * *', 'php /var/www/report.php', ''],
          ['job', '/etc/cron.d/certbot', 'root', '0 */12 * * *', 'certbot -q renew', ''],
          ['job', '/etc/cron.d/e2scrub_all', 'root', '30 3 * * 0', 'e2scrub', 'e2fsprogs'],
        )
      : name === 'databases'
        ? rows(['server', 'redis', '', 'answers'], ['server', 'mariadb', '11.8', 'answers'])
        : '',
  );
  expect(findOnlyOnce(server).map(({ code, message }) => `${code} ${message}`)).toEqual([
    'twin/cron-job The cron job of www-data would run on both machines: */5 * * * * php /var/www/report.php',
    'twin/database Redis stores its data on this machine alone.',
  ]);
});

it('does not copy a server whose pages relais leave has left in a folder of relais, unless a cluster keeps them the same', () => {
  const seen = (units: string): RunningServer =>
    answers((name) =>
      name === 'web'
        ? rows([
            'site',
            'nginx',
            '/etc/nginx/sites-enabled/site-shop',
            'server { root /srv/relais/shop.test/current; }',
          ])
        : name === 'units'
          ? units
          : '',
    );
  expect(whyNotCopied(seen('')).map(({ code, message }) => [code, message])).toEqual([
    ['twin/left-server', expect.stringContaining('still serves /srv/relais/shop.test.')],
  ]);
  expect(whyNotCopied(seen(rows(['drop-in', '/etc/systemd/system/nginx.service.d/relais.conf'])))).toEqual([]);
});

it.each([
  ['mysqldump -u root -pSecret shop', 'mysqldump -u root -p… shop'],
  ['mysqldump --password=Secret shop', 'mysqldump --password=… shop'],
  ['curl -u anna:Secret https://a.test', 'curl -u anna:… https://a.test'],
  ['wget https://anna:Secret@a.test/x', 'wget https://anna:…@a.test/x'],
  ['API_TOKEN="Sec ret" /usr/bin/job --x', 'API_TOKEN=… /usr/bin/job --x'],
  ['tar -pcf /x /y', 'tar -pcf /x /y'],
])('hides the password of %j', (command, shown) => {
  expect(hideSecrets(command)).toBe(shown);
});

it('describes a server as Debian 13 answers', () => {
  const recorded = JSON.parse(
    readFileSync(path.join(import.meta.dirname, 'recorded/debian-13.json'), 'utf8'),
  ) as Readonly<Record<string, string>>;
  const server = answers((name) => recorded[name] ?? '');
  expect(describeServer(server)).toMatchInlineSnapshot(`
    "shop: Debian GNU/Linux 13 (trixie), 2 processors, 25.3 GB memory, 76.8 GB of 270.6 GB free on /, 10.234.78.21

    Web sites (nginx 1.26.3-3+deb13u12)
      all other names  /var/www/html  http  /etc/nginx/sites-enabled/default

    Folders with programs and data
      /srv/odd name   of root  1 kB  1 file  changed 2026-12-22
      /srv/shop       of shop  1 kB  1 file  changed 2026-12-22
      /usr/local      of root  1 kB  1 file  changed 2026-12-22
      /usr/local/bin  of root  1 kB  1 file  changed 2026-12-22
      /var/www/html   of root  1 kB  1 file  changed 2026-12-22

    Services and timers that people added (systemd)
      shop.service  running  as shop  /usr/bin/sleep infinity

    Cron jobs that people added
      */5 * * * *  shop  /usr/local/bin/only-beside 10.234.78.20 || exit 0; date >/dev/null

    Mail
      exim4                  running
      eximconfig_configtype  local
      other_hostnames        shop
      local_interfaces       127.0.0.1 ; ::1
      smarthost

    Listening programs
      exim4  tcp 25 (only for this machine)
      nginx  tcp 80
      sshd   tcp 22

    Firewall
      none

    People and programs with an account
      admin  1000  /home/admin  login by key
      shop   1001  /home/shop   no login

    Packages that somebody chose
      jq nginx-light

    Configuration that people changed or added
      /etc/aliases
      /etc/cron.d/shop
      /etc/default/exim4
      /etc/exim4/update-exim4.conf.conf
      /etc/sudoers.d/admin
      /etc/systemd/system/shop.service"
  `);
  expect(findOnlyOnce(server).map(({ code }) => code)).toEqual([]);
});
