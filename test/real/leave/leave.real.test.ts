/**
 * A cluster ends, and one node goes on as a plain web server: with its certificate from an ACME authority, uploads and a database, also after a boot.
 * Everything that differs from the machines as they were before relais is explained by a line in explained.ts.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../../src/extras/lab/power.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { findLostRows, makeRowsTable, pagesForRows, printRows, writeRowsWhile } from '../../support/numbered-rows.ts';
import { findLostInPostgresql, makeRowsInPostgresql, pagesForPostgresql } from '../../support/rows-in-postgresql.ts';
import { adminOf, patiently } from '../admin.ts';
import { isAll } from '../extent.ts';
import { dateBack, raisePebble } from '../pebble.ts';
import { runRelais } from '../run-relais.ts';
import { type Role, sizesFiles, unexplained } from './explained.ts';
import { differences, stateOf } from './machine-state.ts';

const impossible = await realHostsImpossible();
const site = 'shop.test';
const uploads = '/var/www/uploads';
const machines = ['one', 'two', 'arbiter'] as const;
const roles: Readonly<Record<(typeof machines)[number], Role>> = { one: 'kept', two: 'other', arbiter: 'arbiter' };

/** The lab's own file, and the folders that hold a site and its backups. */
const namedByRelais =
  /^(\/etc\/apt\/apt\.conf\.d\/90relais-lab|\/srv\/relais|\/var\/backups\/relais|\/var\/lib\/\S*relais_rows)$/;

const databases = {
  mariadb: {
    ...{ pages: pagesForRows, module: 'php-mysql', findLost: findLostRows },
    makeTable: `mariadb -e "${makeRowsTable.replaceAll('\n', ' ')}"`,
  },
  postgresql: {
    ...{ pages: pagesForPostgresql, module: 'php-pgsql', findLost: findLostInPostgresql },
    makeTable: makeRowsInPostgresql,
  },
} as const;

/** What relais leave prints of its steps. It is killed at each of them, as soon as that has begun or ended, and typed again. */
const places = [
  ...['move all services away from two', 'note that the cluster ends', 'set the address at every boot'],
  ...['end the cluster while the services go on', 'as a single server', 'take relais out of the configuration'],
  ...['stop the cluster and remove relais', '[one] remove relais'],
];

const cases = [
  { engine: 'mariadb', way: 'cut off at each step' },
  ...(isAll
    ? ([
        { engine: 'mariadb', way: 'in one go' },
        { engine: 'postgresql', way: 'cut off at each step' },
        { engine: 'postgresql', way: 'in one go' },
      ] as const)
    : []),
] as const;

describe.skipIf(impossible !== undefined).each(cases)('relais leaves a site with $engine, $way', ({ engine, way }) => {
  const { lab } = labForTests({ name: `leave-${engine}`, nodes: machines, hosts: 'furnished' });
  const { run, relais, readAll } = adminOf(lab, () => folder);
  const { pages, module, findLost, makeTable } = databases[engine];
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-leave-'));
  const before = new Map<string, Awaited<ReturnType<typeof stateOf>>>();
  let ip = '';
  let acknowledged: readonly number[] = [];
  let pebble: Awaited<ReturnType<typeof raisePebble>>;

  const on = async (host: string, script: string, stdin?: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, ['sh', '-c', script], {
      timeoutMs: 120_000,
      stdin,
    });
    expect(exitCode, `${host}: ${script}: ${stdout}${stderr}`).toBe(0);
    return stdout.trim();
  };
  const leave = ['leave', '--keep', 'one', '--yes', '--wait', '60'];
  const leaveCutOff = async (): Promise<string> => {
    const left = new Set(places);
    for (;;) {
      const { exitCode, stdout, stderr } = await runRelais(folder, leave, {
        signal: 'SIGKILL',
        when: (_, text) => left.delete([...left].find((place) => text.includes(place)) ?? ''),
      });
      process.stderr.write(`${stderr}---- exit code ${exitCode}\n`);
      if (exitCode === 0) {
        expect([...left]).toEqual([]);
        return stderr;
      }
      // What the killed run began goes on for a moment.
      if (exitCode !== 137) expect(`${stdout}${stderr}`).toMatch(/leave\/(busy|address-elsewhere)/);
    }
  };
  /** Trusts nobody but pebble. */
  const serial = (): Promise<string> =>
    new Promise((resolve, reject) => {
      const options = { host: ip, servername: site, headers: { host: site }, ca: pebble.root, agent: false };
      get(options, (response) => {
        response.resume();
        resolve((response.socket as TLSSocket).getPeerCertificate().serialNumber);
      }).on('error', reject);
    });

  beforeAll(async () => {
    const addressOf = (name: string): string => lab().hosts.find((host) => host.name === name)?.address ?? '';
    ip = addressOf('one').replace(/\d+$/, '100');
    pebble = await raisePebble(lab(), ip);
    for (const name of machines) before.set(name, await stateOf(lab(), name));
    mkdirSync(path.join(folder, 'site'));
    for (const [name, text] of Object.entries(pages)) writeFileSync(path.join(folder, 'site', name), text);
    writeFileSync(path.join(folder, 'ca.pem'), pebble.ca);
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: shop
nodes: { one: ${addressOf('one')}, two: ${addressOf('two')} }
arbiter: ${addressOf('arbiter')}
fencing: none
accept: [asynchronous-files:web]
services:
  web:
    address: ${ip}/24
    tls: { issuer: auto, redirect: no, directory: "https://${lab().client.address}:14000/dir", ca: ./ca.pem }
    database: { engine: ${engine}, names: [relais_rows] }
    sync: [${uploads}]
    apache: { packages: [${module}], sites: { ${site}: { root: ./site, php: yes, user: www-data } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
  }, 1_800_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('while visitors write, and loses none of their rows', async () => {
    // One of them accepts writes.
    for (const name of ['one', 'two']) await runOn(lab(), name, ['sh', '-c', makeTable]);
    await on('one', `runuser -u www-data -- sh -c 'echo a picture >${uploads}/picture'`);
    const verdict = async (): Promise<string> => JSON.parse((await run('status', '--output', 'json')).stdout).verdict;
    await vi.waitFor(async () => expect(await verdict()).not.toBe('red'), patiently(180_000));
    expect(await readAll('leave', '--keep', 'one', '--dry-run')).toContain('one continues as a plain server');
    const rows = await writeRowsWhile({ ip, site }, async () => {
      process.stderr.write(await (way === 'in one go' ? readAll(...leave) : leaveCutOff()));
    });
    acknowledged = rows.acknowledged;
    process.stderr.write(printRows(`relais leave with ${engine}`, rows));
    expect(await findLost(lab(), 'one', rows.acknowledged)).toEqual([]);
    expect(rows.errors).toEqual(new Map());
    expect(await readAll('leave', '--yes')).toContain('nothing to do');
  });

  it.each(machines)('and nothing on %s that the manual does not name', async (name) => {
    const was = before.get(name) ?? new Map();
    const found = await differences(lab(), name, was, await stateOf(lab(), name));
    expect(unexplained(roles[name], found)).toEqual([]);
    const named = await on(name, "find / /usr -xdev -name '*relais*' ! -path '/proc/*' ! -path '/tmp/*'");
    // The copy of the data stays as it was, with the tables that relais had in it.
    const isInCopy = (file: string): boolean => roles[name] === 'other' && file === '/var/lib/mysql/relais';
    const isStore = (file: string): boolean =>
      roles[name] === 'arbiter' && /^\/(var\/lib\/relais-store|usr\/local\/lib\/relais)$/.test(file);
    const stays = (file: string): boolean =>
      namedByRelais.test(file) || sizesFiles.test(file) || isInCopy(file) || isStore(file);
    expect(named.split('\n').filter((file) => !stays(file))).toEqual([]);
    expect(await on(name, 'systemctl --failed --plain --no-legend')).toBe('');
  });

  it('and says where the backups are now', async () => {
    expect(await readAll('backup', 'list')).toContain('has its dumps in /var/backups/relais');
  });

  it('so that the site, its data and its certificate are there after a boot', async () => {
    await powerOff(lab(), 'one');
    await powerOn(lab(), 'one');
    const write = () => writeRowsWhile({ ip, site }, () => new Promise((resolve) => setTimeout(resolve, 2000)));
    await vi.waitFor(async () => expect((await write()).errors).toEqual(new Map()), { timeout: 90_000 });
    expect(await findLost(lab(), 'one', acknowledged)).toEqual([]);
    expect(await on('one', `cat ${uploads}/picture`)).toBe('a picture');
    const former = await serial();
    await on('one', `set -- ${site} /var/lib/site/acme; ${dateBack}`, pebble.signer);
    await on('one', 'systemctl start site-certificates.service');
    await vi.waitFor(async () => expect(await serial()).not.toBe(former), { timeout: 30_000 });
  });
});
