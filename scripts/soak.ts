/**
 * Random faults on real hosts, watched from outside: `npm run soak -- --minutes 40 --seed 7`. Raises its lab, and takes it away again.
 * Ends with 1 where something was seen that must not be.
 */
import { appendFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { realHostsImpossible } from '../src/extras/lab/choose-engine.ts';
import { downLab } from '../src/extras/lab/down-lab.ts';
import { runOn } from '../src/extras/lab/log-in.ts';
import { sqlite } from '../test/support/probes/tables.ts';
import { uploads } from '../test/support/probes/uploads.ts';
import { endWith, invalid, readOptions } from './read-options.ts';
import { databases, isDatabaseName } from './soak/databases.ts';
import { faults, faultsFor } from './soak/faults.ts';
import { nodes, type Place, runRelais, setUpPlace, siteName } from './soak/place.ts';
import { chanceOf } from './soak/random.ts';
import { isClean, reportOf } from './soak/report.ts';
import { drawRound, drawSeries, type Played, playRound, type Watched } from './soak/round.ts';
import { watchCluster } from './soak/status-watch.ts';
import { startVisitors } from './soak/visitors.ts';
import { writersFor } from './soak/writers.ts';

const usage = `npm run soak -- [--minutes 40] [--seed 7] [--only FAULT]… [--series N] [--database mariadb|postgresql] [--fencing bmc|none] [--files] [--name soak] [--keep]

  --minutes N   how long faults are caused; the round under way is played to its end (40)
  --seed N      draws the same faults again (a new one each time)
  --only FAULT  this fault alone, without an admin at work; again for more
  --series N    N faults in each round, one soon after the other, before the cluster is healthy again
  --database E  the site has a database on both nodes (E: mariadb or postgresql), and visitors write rows: none that was acknowledged may be lost
  --fencing F   bmc: each node has one. none: a lost node may still run, and have the address (bmc)
  --files       visitors also store, replace and delete uploads and rows of an SQLite database. After each round both nodes must have the same, by
                content, and all that was acknowledged, except in the last 2 s of a node's power. Rows that were set aside are entered as relais status says
  --name NAME   of the lab; one that stands is used as it is (soak)
  --keep        leaves the lab standing for the next run

Exit codes: 0 no violation, 1 violations, or not the whole run, 2 invalid arguments.
Faults: ${faults.map(({ name }) => name).join(', ')}
`;

const read = readOptions(
  usage,
  {
    minutes: { type: 'string', default: '40' },
    seed: { type: 'string', default: String(Date.now() % 100_000) },
    only: { type: 'string', multiple: true, default: [] },
    name: { type: 'string', default: 'soak' },
    series: { type: 'string', default: '1' },
    database: { type: 'string' },
    fencing: { type: 'string', default: 'bmc' },
    files: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
  process.argv.slice(2),
);
if ('ending' in read) endWith(read.ending);
const options = read.values;
const spanMs = Number(options.minutes) * 60_000;
if (!(spanMs > 0 && spanMs < Number.POSITIVE_INFINITY))
  endWith(invalid(usage, `--minutes ${options.minutes} is not a number above 0.`));
if (!/^\d+$/.test(options.seed)) endWith(invalid(usage, `--seed ${options.seed} is not a whole number.`));
if (!/^[1-9]\d?$/.test(options.series))
  endWith(invalid(usage, `--series ${options.series} is not a number from 1 to 99.`));
const engine = options.database;
if (engine !== undefined && !isDatabaseName(engine))
  endWith(invalid(usage, `--database ${engine}: choose ${Object.keys(databases).join(' or ')}.`));
const database = engine === undefined ? undefined : databases[engine];
const { fencing } = options;
if (fencing !== 'bmc' && fencing !== 'none') endWith(invalid(usage, `--fencing ${fencing}: choose bmc or none.`));
const stored = { database, fencing, fileProbes: options.files ? [uploads, sqlite] : [] } as const;
const possible = faultsFor(stored);
const unknown = options.only.find((name) => !possible.some((fault) => fault.name === name));
if (unknown !== undefined)
  endWith(
    invalid(usage, `--only ${unknown}: there is no such fault${database === undefined ? ' without --database' : ''}.`),
  );

const say = (text: string): void => {
  process.stderr.write(`${new Date().toTimeString().slice(0, 8)} ${text}\n`);
};

/** A lab that does not come up, or a round that does not end, ends the run all the same. */
const graceMs = 30 * 60_000;

const soak = async (): Promise<void> => {
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interruption.abort());
  const signal = AbortSignal.any([interruption.signal, AbortSignal.timeout(Math.ceil(spanMs) + graceMs)]);
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-soak-'));
  say(`seed ${options.seed}; what is found lies in ${folder}`);
  const played: Played[] = [];
  const summaries: string[] = [];
  let isWhole = false;
  try {
    const place = await setUpPlace(options.name, path.join(folder, 'project'), stored, say, signal);
    await playRounds(place, folder, played, summaries);
    isWhole = true;
  } catch (error) {
    say(`Ended before its time${signal.aborted ? '.' : `: ${(error as Error).stack}`}`);
  } finally {
    if (!options.keep) await downLab(options.name);
  }
  const report = reportOf(played, options.seed, isWhole ? 'whole' : 'cut short', summaries);
  writeFileSync(path.join(folder, 'report.txt'), report);
  console.log(report);
  process.exitCode = isWhole && isClean(played) ? 0 : 1;
};

/** @param played and @param summaries get what is known as soon as it is, since a run may be cut short */
const playRounds = async (place: Place, folder: string, played: Played[], summaries: string[]): Promise<void> => {
  const chance = chanceOf(Number(options.seed));
  const watched: Watched = {
    site: await startVisitors(place, { serverName: siteName, path: '/', everyMs: 100 }, spanMs + graceMs),
    status: watchCluster(place),
    writers: (await Promise.all(writersFor(place).map((start) => start(place, spanMs + graceMs)))).flat(),
  };
  try {
    if ((await watched.status.untilGreen(0, 120_000)) === undefined)
      say('The cluster is not GREEN before the first fault: relais status shows why.');
    const beganMs = performance.now();
    while (performance.now() - beganMs < spanMs) {
      place.signal.throwIfAborted();
      const number = played.length + 1;
      const plan =
        options.series === '1'
          ? drawRound(chance, watched.status.holder(), possible, options.only)
          : drawSeries(chance, Number(options.series), possible, options.only);
      const one = await playRound(plan, place, watched, (text) => say(`${number}: ${text}`));
      // One that was cut short says nothing.
      place.signal.throwIfAborted();
      played.push(one);
      const { visits: _, writes: __, ...round } = one.round;
      appendFileSync(path.join(folder, 'rounds.jsonl'), `${JSON.stringify({ number, ...one, round })}\n`);
      say(
        `   no page for ${one.gap.seconds.toFixed(1)} s${one.writeGap === undefined ? '' : `, no write for ${one.writeGap.seconds.toFixed(1)} s`}${one.violations.map(({ rule, says }) => `\n   !! ${rule}: ${says}`).join('')}`,
      );
      if (one.violations.length > 0) await keepEvidence(place, one, path.join(folder, `round-${number}`));
    }
  } finally {
    summaries.push(...watched.writers.flatMap(({ summary }) => summary?.() ?? []));
    await Promise.all([watched.site, watched.status, ...watched.writers].map((each) => each.stop()));
    await place.client.close();
  }
};

/** The journals from before the round on, and how all stands now. */
const keepEvidence = async (place: Place, { round }: Played, folder: string): Promise<void> => {
  mkdirSync(folder);
  const since = Math.floor(round.fromMs / 1000) - 20;
  const queries = {
    journal: `journalctl --no-pager -o short-precise --since @${since} | tail -c 1500000`,
    now: 'crm_mon -1rfA; corosync-quorumtool; cibadmin -Q; systemctl --failed --no-pager; ip -o addr; /usr/local/lib/relais/database state',
  };
  const asked = nodes.flatMap((node) => Object.entries(queries).map(([name, text]) => ({ node, name, text })));
  await Promise.all([
    ...asked.map(async ({ node, name, text }) => {
      const { stdout } = await runOn(place.lab, node, ['sh', '-c', text], { timeoutMs: 60_000 });
      writeFileSync(path.join(folder, `${node}.${name}`), stdout);
    }),
    ...['status', 'why'].map(async (verb) => {
      writeFileSync(path.join(folder, `${verb}.txt`), (await runRelais(place, [verb], 60_000)).said);
    }),
  ]);
};

const impossible = await realHostsImpossible();
if (impossible === undefined) await soak();
else {
  console.error(`No round was played: it needs real hosts, and ${impossible}.`);
  process.exitCode = 1;
}
