/** A restore is rehearsed while visitors write. Then the site begins a new store with a new password. */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { OffsiteState } from '../../src/contracts/offsite.ts';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';
import { offsiteProgram, offsiteState } from '../../src/subjects/offsite/node-files.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { makeRowsTable, missingIn, pagesForRows, writeRowsWhile } from '../support/numbered-rows.ts';
import { adminOf, patiently } from './admin.ts';

const impossible = await realHostsImpossible();

const [nodes, spares] = [
  ['one', 'two'],
  ['try1', 'try2'],
] as const;

describe.skipIf(impossible !== undefined)('a site with backups on its arbiter', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-rehearsal-'));
  const hosts = [...nodes, 'arbiter', ...spares, 'try3'];
  const { lab } = labForTests({ name: 'rehearsal', nodes: hosts, hosts: 'mariadb-and-all' });
  const { run, relais, readAll, status, on, tryOn } = adminOf(lab, () => folder);
  const rehearsal = adminOf(lab, () => path.join(folder, 'shop-rehearsal'));
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const free = (last: number): string => addressOf('one').replace(/\d+$/, String(last));
  const site = () => ({ ip: free(100), site: 'rows.test' });
  const rowsOn = (host: string) => on(host, 'mariadb --no-defaults -NB relais_rows -e "SELECT n FROM numbered"');
  const rehearse = (store: string, ...more: readonly string[]): readonly string[] => [
    ...['restore', '--rehearse', '--from', `arbiter://${addressOf('arbiter')}/${store}`, '--yes'],
    ...spares.map(addressOf),
    ...more,
  ];
  const file = path.join(folder, 'relais.yaml');

  /** Waits until the store has all that there was at the call. */
  const sent = async (): Promise<void> => {
    const beganS = Date.now() / 1000;
    await vi.waitFor(async () => {
      const seen = await Promise.all(nodes.map((node) => on(node, `cat ${offsiteState}`)));
      const times = seen.map((text) => JSON.parse(text) as OffsiteState).map(({ log, files }) => [log?.at, files?.at]);
      const newest = Math.max(...times.map(([log = 0, files = 0]) => Math.min(log, files)));
      expect(newest, `${seen}`).toBeGreaterThan(beganS);
    }, patiently(400_000));
  };

  beforeAll(async () => {
    mkdirSync(path.join(folder, 'site'));
    for (const [name, text] of Object.entries(pagesForRows)) writeFileSync(path.join(folder, 'site', name), text);
    writeFileSync(
      file,
      `cluster: shop
nodes: { one: ${addressOf('one')}, two: ${addressOf('two')} }
arbiter: ${addressOf('arbiter')}
fencing: none
failover: patient
backups: arbiter
accept: [asynchronous-files:web]
services:
  web:
    address: ${site().ip}/24
    database: { engine: mariadb, names: [relais_rows] }
    sync: [/var/www/uploads]
    jobs: { mail: { every: 1 minute, run: touch /var/tmp/mailed } }
    apache: { packages: [php-mysql], sites: { rows.test: { root: ./site, php: yes, user: www-data } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
    await on('one', 'mariadb --no-defaults -e "$1"', makeRowsTable);
    for (const node of nodes)
      await on(
        node,
        `DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends cron >/dev/null
echo '* * * * * root touch /var/tmp/mailed' >/etc/cron.d/mail`,
      );
    await on('one', 'runuser -u www-data -- sh -c "echo picture >/var/www/uploads/a.jpg"');
    await vi.waitFor(() => on('two', 'cat /var/www/uploads/a.jpg'), patiently(60_000));
  }, 1_800_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is rehearsed with neither its address nor its arbiter', async () => {
    await sent();
    const bare = await run(...rehearse('shop'));
    expect([bare.exitCode, bare.stderr]).toEqual([1, expect.stringMatching(/--arbiter ADDRESS.*--address ADDRESS/s)]);
    const real = await run(...rehearse('shop', '--address', `${site().ip}/24`, '--arbiter', addressOf('arbiter')));
    expect([real.exitCode, real.stderr.match(/error\[restore\/real-address/g)?.length]).toEqual([1, 2]);
  });

  it('is rehearsed on spare machines, and its visitors and its store notice nothing', async () => {
    const before = await writeRowsWhile(site(), sent);
    await sent();
    const words = rehearse('shop', '--address', `${free(101)}/24`, '--arbiter', addressOf('try3'));
    const during = await writeRowsWhile(site(), async () => process.stdout.write(await readAll(...words)), {
      everyMs: 1000,
      timeoutMs: 10_000,
    });
    expect([...during.errors]).toEqual([]);
    expect(missingIn(await rowsOn('one'), [...before.acknowledged, ...during.acknowledged])).toEqual([]);
    await vi.waitFor(async () => expect((await rehearsal.status()).verdict).not.toBe('red'), patiently(120_000));
    await sent();
    for (const spare of spares) {
      expect(missingIn(await rowsOn(spare), before.acknowledged)).toEqual([]);
      expect(await on(spare, 'cat /var/www/uploads/a.jpg')).toBe('picture');
      const acting =
        'ls -d /var/tmp/mailed /etc/relais/offsite* /etc/systemd/system/relais-job*; systemctl is-active cron';
      expect(await tryOn(spare, acting)).toBe('inactive');
      const asService = 'systemd-run --quiet --wait curl -s --max-time 20 "http://$1/"; echo $?';
      // curl(1): 7 is no connection.
      expect([await on(spare, asService, site().ip), await on(spare, asService, free(101))]).toEqual(['7', '0']);
    }
    await on('try1', 'grep mailed /etc/cron.d/mail');
    const snapshots = await on('one', `${offsiteProgram} restic all snapshots --json`);
    expect([...new Set(snapshots.match(/restores=\d+/g))]).toEqual(['restores=0']);
  }, 1_800_000);

  it('gets a new password only with a new store, which the old password does not open', async () => {
    const password = path.join(folder, 'backup-password');
    renameSync(password, `${password}.old`);
    writeFileSync(password, 'another password of a test\n', { mode: 0o600 });
    const refused = await run('apply', '--yes', '--output', 'plain');
    expect([refused.exitCode, refused.stderr]).toEqual([1, expect.stringContaining('backups: arbiter/NAME')]);
    writeFileSync(file, readFileSync(file, 'utf8').replace('backups: arbiter', 'backups: arbiter/shop-2'));
    const { errors } = await writeRowsWhile(
      site(),
      async () => {
        await relais('apply', '--yes', '--output', 'plain');
        await relais('backup', 'now');
      },
      { everyMs: 1000, timeoutMs: 10_000 },
    );
    expect([...errors]).toEqual([]);
    expect(await relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/);
    await relais('plan', '--detailed-exitcode');
    await vi.waitFor(async () => {
      expect((await status()).findings.filter(({ code }) => code.includes('offsite'))).toEqual([]);
    }, patiently(300_000));
    const read = (store: string, ...more: readonly string[]) =>
      run('restore', '--from', `arbiter://${addressOf('arbiter')}/${store}`, addressOf('try3'), ...more);
    const old = ['--password-file', 'backup-password.old'];
    expect((await read('shop-2', ...old)).stderr).toContain('does not accept the ssh key');
    // It has read the store when it counts the machines.
    expect((await read('shop-2')).stderr).toContain('shop had 2 machines');
    expect((await read('shop', ...old)).stderr).toContain('shop had 2 machines');
  }, 1_800_000);
});
