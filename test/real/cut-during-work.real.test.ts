/**
 * The power fails while relais works. The work must continue or be repeated, no row may be lost, and each backup that counts must be whole.
 * Each moment is tried with one engine. RELAIS_RUNS=5 tries it five times with each, and with both kinds of cut.
 * To choose some: npm run test:hosts -- cut-during-work -t 'mariadb.*send'
 */
import { rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../src/extras/lab/power.ts';
import { offsiteProgram } from '../../src/subjects/offsite/node-files.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { databaseName, type Engine, rowsIn } from '../support/probes/tables.ts';
import { startVisitors, type Visitors } from '../support/probes/visitors.ts';
import { adminOf, patiently } from './admin.ts';
import { afterApply, duringApply, duringRenewal } from './cut-during-work/applies.ts';
import { afterNightlyBackup, duringFullCopy, duringNightlyBackup } from './cut-during-work/databases.ts';
import { limitMs, type Moment, type Scene, sql } from './cut-during-work/scene.ts';
import {
  backToSnapshot,
  backToSnapshotBeforeApply,
  senderDuringSend,
  storeDuringSend,
} from './cut-during-work/sends.ts';
import { hasEveryCase, runNumbers } from './extent.ts';
import { keepLogs } from './keep-logs.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';

const impossible = await realHostsImpossible();

const moments: Readonly<Record<string, Moment>> = {
  'during a full copy': duringFullCopy,
  'during a nightly backup': duringNightlyBackup,
  'just after a nightly backup': afterNightlyBackup,
  'of the sender during a send': senderDuringSend,
  'of the store during a send': storeDuringSend,
  'and a snapshot of the sender': backToSnapshot,
  'and a snapshot of before an apply': backToSnapshotBeforeApply,
  'during an apply': duringApply,
  'during a renewal': duringRenewal,
  'just after an apply': afterApply,
};

const kinds = ['data', 'unsynced'] as const;
const casesWith = (engine: Engine) =>
  runNumbers.flatMap((run) =>
    Object.entries(moments)
      .filter((_, at) => hasEveryCase || at % 2 === Number(engine === 'postgresql'))
      .map(([name, moment], at) => ({
        name,
        moment,
        run,
        kind: kinds[(run + at + Number(engine === 'mariadb')) % 2] ?? 'data',
      })),
  );

/** About 20 MB, so that a copy of the database lasts long enough to be caught. */
const ballast = {
  mariadb: `CREATE TABLE IF NOT EXISTS ballast (id SERIAL PRIMARY KEY, filler TEXT)
    SELECT REPEAT(SHA2(seq, 512), 8) AS filler FROM seq_1_to_20000`,
  postgresql: `CREATE TABLE IF NOT EXISTS ballast AS
    SELECT repeat(md5(n::text), 32) AS filler FROM generate_series(1, 20000) AS n`,
};

/** Prints what is wrong with the nightly backups of a node. */
const readBackups = `cd /var/backups/relais || exit
for backup in [0-9]*; do
  zstd -q -t "$backup"/*.zst 2>&1
  find "$backup" -type f -empty
done`;

describe.skipIf(impossible !== undefined).each(['mariadb', 'postgresql'] as const)('with %s', (engine) => {
  const { lab } = labForTests({ name: `work-${engine}`, nodes: [...nodes, arbiter], hosts: `${engine}-and-all` });
  const rows = rowsIn[engine];
  let site: ReturnType<typeof siteWithData>;
  let visitors: Visitors;
  const admin = adminOf(lab, () => site.folder);
  const { run, relais, status, serving, on } = admin;

  const untilGreen = (): Promise<void> =>
    vi.waitFor(
      async () => {
        const { verdict, findings } = await status();
        expect(verdict, findings.map(({ message }) => message).join('\n')).toBe('green');
      },
      { timeout: limitMs, interval: 5000 },
    );

  beforeAll(async () => {
    site = siteWithData(lab(), {
      probes: [rows],
      top: ['backups: arbiter'],
      service: [`database: { engine: ${engine}, names: [${databaseName}] }`, 'valkey: yes'],
    });
    await relais('apply', '--yes', '--output', 'plain');
    await sql({ on, engine }, await serving(), ballast[engine]);
    visitors = await startVisitors(site, [rows]);
    await untilGreen();
    await vi.waitFor(async () => {
      for (const node of nodes) await on(node, 'test -s /var/lib/relais-offsite/chain.json');
    }, patiently(limitMs));
  }, 1_800_000);
  afterAll(async () => {
    await visitors?.pause();
    if (site !== undefined) rmSync(site.folder, { recursive: true });
  });

  const sceneFor = async (kind: (typeof kinds)[number]): Promise<Scene> => {
    const active = await serving();
    return {
      ...{ ...admin, engine, site, untilGreen },
      ...{ active, spare: nodes.find((node) => node !== active) ?? '' },
      powerOff: async (...hosts) => {
        const fromMs = Date.now();
        await powerOffAll(lab(), hosts, kind);
        visitors.noteCut(hosts, fromMs, Date.now());
      },
      powerOn: async (...hosts) => {
        await Promise.all(hosts.map((host) => powerOn(lab(), host)));
        await Promise.all(hosts.map((host) => waitForLogin(lab(), host, limitMs)));
      },
    };
  };

  const expectAllWhole = async (): Promise<void> => {
    await untilGreen();
    expect((await visitors.check(rows, 45_000)).problems).toEqual([]);
    await relais('plan', '--detailed-exitcode');
    expect(await relais('backup', 'test')).toMatch(/ 0 rows missing of [1-9]/);
    for (const node of nodes) expect(await on(node, readBackups), node).toBe('');
    for (const repository of ['all', 'log'])
      await on(nodes[0], `${offsiteProgram} restic ${repository} check --no-lock --read-data --quiet`);
  };

  it.for(casesWith(engine))(
    'run $run: a cut $name, of kind $kind',
    { timeout: 1_800_000 },
    async ({ name, moment, kind }) => {
      const fromMs = Date.now();
      try {
        await moment(await sceneFor(kind));
        await expectAllWhole();
      } catch (error) {
        const folder = await keepLogs(lab(), fromMs, { 'status.txt': (await run('status')).stdout });
        process.stdout.write(`${engine}, a cut ${name}, ${kind}: ${error}\nThe logs are in ${folder}\n`);
        throw error;
      }
      const seconds = Math.round((Date.now() - fromMs) / 1000);
      process.stdout.write(
        `${engine}, a cut ${name}, ${kind}: whole after ${seconds} s; load ${loadavg()[0]?.toFixed(0)}\n`,
      );
    },
  );
});
