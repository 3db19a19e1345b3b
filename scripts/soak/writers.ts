/**
 * Who writes to the cluster all the time of a soak, and knows what has to be there afterwards. A further one is a probe of test/support/probes, or a Writer here.
 */
import { setTimeout as pass } from 'node:timers/promises';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { writeRowsWhile } from '../../test/support/numbered-rows.ts';
import { startVisitors as startProbes } from '../../test/support/probes/visitors.ts';
import type { SoakDatabase } from './databases.ts';
import { inside, type Node, nodes, type Place, probesName, programName, rowsName, siteName } from './place.ts';
import { longestGap, startVisitors, type Visit } from './visitors.ts';
import { watchPower } from './watch-power.ts';

export interface Writer {
  readonly name: string;
  /**
   * What is wrong with all that it wrote or read between the two times, in a sentence each; asked once the cluster is healthy again.
   * @param mostGapS how long visitors may have been without an answer
   */
  readonly check: (fromMs: number, untilMs: number, mostGapS: number) => Promise<readonly string[]> | readonly string[];
  /** When something that it wrote was accepted. */
  readonly writesBetween?: (fromMs: number, untilMs: number) => readonly Visit[];
  /** Whether a visitor was told that this number is stored. */
  readonly isAcknowledged?: (number: number) => boolean;
  /** For the report, in a sentence. */
  readonly summary?: () => string;
  readonly stop: () => Promise<void>;
}

export type StartWriter = (place: Place, spanMs: number) => Promise<Writer | readonly Writer[]>;

/** Asks the program behind the web server. */
const programVisitor: StartWriter = async (place, spanMs) => {
  const visitors = await startVisitors(place, { serverName: programName, path: '/', everyMs: 250 }, spanMs);
  return {
    name: 'program',
    check: (fromMs, untilMs, mostGapS) => {
      const { seconds } = longestGap(visitors.between(fromMs, untilMs), fromMs, untilMs);
      // It is asked less often than the site.
      return seconds > mostGapS + 0.5
        ? [`The program did not answer for ${seconds.toFixed(1)} s, and ${mostGapS.toFixed(1)} s are allowed.`]
        : [];
    },
    stop: visitors.stop,
  };
};

/** Reads the version of the site, which never goes back. */
const versionReader: StartWriter = async (place, spanMs) => {
  const visitors = await startVisitors(place, { serverName: siteName, path: '/version.txt', everyMs: 1000 }, spanMs);
  return {
    name: 'versions',
    check: (fromMs, untilMs) => {
      const versions = visitors
        .between(fromMs, untilMs)
        .toSorted((a, b) => a.askedMs - b.askedMs)
        .flatMap(({ text }) => (/^v\d+$/.test(text ?? '') ? [Number(text?.slice(1))] : []));
      const back = versions.findIndex((version, index) => version < (versions[index - 1] ?? 0));
      return back < 0 ? [] : [`Visitors got v${versions[back]} after v${versions[back - 1]}: an older page came back.`];
    },
    stop: visitors.stop,
  };
};

/** Stores numbers in the database; each that was acknowledged has to be on every node afterwards. */
const rowWriter =
  (database: SoakDatabase): StartWriter =>
  async (place) => {
    await inside(place, await acceptingNode(place), database.makeTable);
    const acknowledged: { readonly number: number; readonly atMs: number }[] = [];
    const stopped = Promise.withResolvers<void>();
    const writing = writeRowsWhile({ ip: place.ip, site: rowsName }, () => stopped.promise, {
      ...{ everyMs: 400, timeoutMs: 10_000 },
      onAcknowledged: (number) => acknowledged.push({ number, atMs: Date.now() }),
    });
    const writesBetween = (fromMs: number, untilMs: number): readonly Visit[] =>
      visitsAt(acknowledged, fromMs, untilMs);
    return {
      name: 'rows',
      writesBetween,
      check: async (fromMs, untilMs, mostGapS) => {
        const numbers = acknowledged.map(({ number }) => number);
        const lost = await Promise.all(nodes.map((node) => lostOn(place, database, node, numbers)));
        const mostS = mostGapS + database.mostWriteDelayS;
        return [...refusedTooLong(writesBetween(fromMs, untilMs), fromMs, untilMs, mostS), ...lost.flat()];
      },
      summary: () => `${acknowledged.length} rows were acknowledged.`,
      stop: async () => {
        stopped.resolve();
        await writing;
      },
    };
  };

/** How much longer files and SQLite's rows may be refused than pages. */
const mostFileDelayS = 2;

/** One writer for each probe. */
const probeWriters: StartWriter = async (place) => {
  const visitors = await startProbes({ lab: place.lab, nodes, ip: place.ip, site: probesName }, place.probes);
  const stopWatch = watchPower(place, (node, fromMs, untilMs) => visitors.noteCut([node], fromMs, untilMs));
  return place.probes.map((probe): Writer => {
    const acknowledged = () => visitors.writes(probe).flatMap((write) => write.acknowledged ?? []);
    const writesBetween = (fromMs: number, untilMs: number): readonly Visit[] =>
      visitsAt(acknowledged(), fromMs, untilMs);
    let lostCount = 0;
    return {
      name: probe.name,
      writesBetween,
      isAcknowledged: (number) => visitors.writes(probe).some((one) => one.key === String(number) && one.acknowledged),
      check: async (fromMs, untilMs, mostGapS) => {
        const { problems, lost } = await visitors.check(probe, 60_000);
        lostCount = problems.length === 0 ? lost.length : lostCount;
        const mostS = mostGapS + mostFileDelayS;
        return [...refusedTooLong(writesBetween(fromMs, untilMs), fromMs, untilMs, mostS), ...problems];
      },
      summary: () =>
        `${probe.name}: ${acknowledged().length} writes were acknowledged; ${lostCount} were lost in the last ${probe.mayLoseMs / 1000} s of a node's power.`,
      stop: async () => {
        await Promise.all([visitors.pause(), stopWatch()]);
      },
    };
  });
};

const visitsAt = (times: readonly { readonly atMs: number }[], fromMs: number, untilMs: number): readonly Visit[] =>
  times
    .filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs)
    .map(({ atMs }) => ({ askedMs: atMs, doneMs: atMs, outcome: 'page' }));

const refusedTooLong = (
  writes: readonly Visit[],
  fromMs: number,
  untilMs: number,
  mostS: number,
): readonly string[] => {
  const { seconds } = longestGap(writes, fromMs, untilMs);
  return seconds > mostS
    ? [`Nothing was accepted for ${seconds.toFixed(1)} s, and ${mostS.toFixed(1)} s are allowed.`]
    : [];
};

/** A standby applies the newest rows a moment after it has them, and a server may just be starting again. */
const lostOn = async (
  { lab, signal }: Place,
  { findLost }: SoakDatabase,
  node: Node,
  numbers: readonly number[],
): Promise<readonly string[]> => {
  const untilMs = Date.now() + 60_000;
  for (;;) {
    const lost = await findLost(lab, node, numbers).catch((error: Error) => error.message);
    if (lost.length === 0) return [];
    if (Date.now() > untilMs) {
      if (typeof lost === 'string') return [`The rows of ${node} cannot be read: ${lost}`];
      return [`${node} lacks ${lost.length} of ${numbers.length} acknowledged rows, such as ${lost[0]}.`];
    }
    await pass(1000, undefined, { signal });
  }
};

/** @throws Error where no node accepts writes */
const acceptingNode = async ({ lab }: Place): Promise<Node> => {
  for (const node of nodes) {
    const { stdout } = await runOn(lab, node, ['/usr/local/lib/relais/database', 'state']);
    if (/"state": ?"ready"/.test(stdout)) return node;
  }
  throw new Error('No node has a database that accepts writes.');
};

export const writersFor = ({ database, probes }: Pick<Place, 'database' | 'probes'>): readonly StartWriter[] => [
  programVisitor,
  versionReader,
  ...(database === undefined ? [] : [rowWriter(database)]),
  ...(probes.length === 0 ? [] : [probeWriters]),
];
