import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { runs } from '../../../test/fuzz/runs.ts';
import { recordedConfig } from '../../../test/status-of-recording.ts';
import { type Recording, recordedHost } from '../../../test/support/recorded-host.ts';
import { readRecords } from '../../contracts/look-back.ts';
import { lookBack, recordsOf } from './look-back.ts';
import { lookBackText } from './look-back-text.ts';

/** 2024-10-04 12:00 UTC. */
const noon = 20_000 * 86_400 + 43_200;

const machine = (minute: number) => ({
  ...{ minute, kind: 'machine', load: 3.2, processors: 2, totalMb: 2000, availableMb: 150 },
  ...{ waitedPercent: { cpu: 40.2, io: 0, memory: 12 }, busiest: [{ unit: 'mariadb.service', percent: 90 }] },
  troubles: ['The disk of lan-master is full\u001b[2J.'],
});

const visitors = (minute: number, ...paths: readonly (readonly [string, number, number])[]) => ({
  ...{ minute, fromS: noon + 2, kind: 'visitors', troubles: [], queues: [], lacksConnections: minute === noon },
  figures: { requests: 9, errors: 2, refused: 0, abandoned: 0, late: 0, p90Ms: 4000 },
  paths: paths.map(([path, longestMs, beganS]) => {
    return { site: 'inform.test', path, requests: 2, failed: 1, totalMs: longestMs, longestMs, beganS };
  }),
});

const linesOf = (...records: readonly object[]): string => records.map((each) => `\n${JSON.stringify(each)}`).join('');

const nodeWith = (stdout: string, journal = '', timers = ''): Recording => [
  { asked: 'look-back', stdout },
  { asked: 'journal-of-minute', stdout: journal },
  { asked: 'timers-of-minute', stdout: timers, exitCode: timers === '' ? 1 : 0 },
];

const off: Recording = [{ asked: 'look-back', error: { reason: 'unreachable', detail: '' } }];

const ask = (master: Recording, slave: Recording) =>
  lookBack(recordedConfig(), 1000 * (noon + 20), {
    ...{ cwd: '/', env: {}, signal: new AbortController().signal },
    startHost: (name) => ({
      host: recordedHost(name, name === 'lan-master' ? master : slave),
      ready: Promise.resolve(),
    }),
  });

it('names the findings, paths, load and work of a minute, with what began in it and ended later', async () => {
  const records = linesOf(
    ...[machine(noon), visitors(noon, ['/search', 4000, noon + 3])],
    visitors(noon + 60, ['/orders/*', 30_000, noon + 50], ['/later', 9000, noon + 70]),
  );
  const work = (atS: number, text: string): string => `${atS}.0 lan-master relais[5]: ${text} by ada at desk (1)\n`;
  const unit = (atS: number, text: string): string => `${atS}.0 lan-master systemd[1]: ${text}.service - Some work\n`;
  const journal =
    work(noon - 900, 'move of hand') + work(noon - 890, 'end of move of hand') + work(noon + 9, 'apply of hand');
  const timers =
    unit(noon - 600, 'Starting relais-updates') +
    unit(noon - 500, 'Finished relais-updates') +
    unit(noon - 120, 'Starting relais-backup');
  const [heading, ...lines] = lookBackText(await ask(nodeWith(records, journal, timers), nodeWith('', journal))).split(
    '\n',
  );
  expect(heading).toMatch(/^2024-10-04 12:00 UTC/);
  expect(lines.join('\n')).toMatchInlineSnapshot(`
    "
    lan-master
      findings  The disk of lan-master is full.
                nginx on lan-master has turned visitors away in the last minute, because all its worker_connections or open files were in use.
      visitors  counted from 12:00:02 on: 9 requests, 2 with an error, 9 in 10 pages within 4.0 s
      slowest   30.0 s for inform.test/orders/*: 2 requests, 15.0 s on average, 1 failed, in the next minute
                4.0 s for inform.test/search: 2 requests, 2.0 s on average, 1 failed
      load      3.20 on 2 processors; programs waited for a processor 40 % of the time
                used of one processor: mariadb.service 90 %
      memory    150 of 2000 MB available; programs waited for memory 12 % of the time

    lan-slave
      No record: it was off, its disk was full, or its relais was too old.

    What relais and the cluster did
      11:58:00  relais-backup on lan-master began
      12:00:09  relais apply of hand by ada at desk began
    "
  `);
});

it('does not take a node that is off, or that can’t read its records, for one without troubles', async () => {
  const found = await ask([{ asked: 'look-back', exitCode: 124 }, ...nodeWith('').slice(1)], off);
  expect(found.diagnostics.map(({ severity, host }) => `${severity} ${host}`)).toEqual([
    'warning lan-master',
    'warning lan-slave',
  ]);
  expect(lookBackText(found).match(/Not known/g)).toHaveLength(2);
  expect((await ask(off, off)).diagnostics.map(({ severity }) => severity)).toEqual(['error', 'error']);
});

it('finds the last minute of a day and the one after it, next to lines that a power cut has torn', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-look-back-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const last = noon + 43_200 - 60;
  for (const each of ['look-back', 'visitors/look-back']) mkdirSync(`${folder}/${each}`, { recursive: true });
  writeFileSync(
    `${folder}/look-back/2024-10-04`,
    `${linesOf(machine(last - 60))}\n{"minute":${last},"ki\0\0${linesOf(machine(last))}`,
  );
  writeFileSync(`${folder}/visitors/look-back/2024-10-04`, linesOf(visitors(noon)));
  writeFileSync(`${folder}/visitors/look-back/2024-10-05`, linesOf(visitors(last + 60), visitors(last + 120)));
  const { ask, read } = recordsOf(last, folder);
  const { status, stdout, stderr } = spawnSync(ask.argv[0] ?? '', ask.argv.slice(1), { encoding: 'utf8' });
  expect(read({ exitCode: status ?? 1, stdout, stderr, elapsedMs: 0 })).toEqual([machine(last), visitors(last + 60)]);
});

it('reads each whole record, whatever stands before it', async () => {
  const line = JSON.stringify(machine(noon));
  const junk = fc.oneof(
    fc.string(),
    fc.json(),
    fc.nat(line.length - 1).map((length) => line.slice(0, length)),
  );
  await fc.assert(
    fc.property(fc.array(junk), (texts) => {
      expect(readRecords(texts.map((text) => `\n${text}\n${line}`).join(''))).toHaveLength(texts.length);
    }),
    { seed: 1, numRuns: runs(50) },
  );
});
