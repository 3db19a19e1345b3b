/**
 * Who writes to the cluster all the time of a soak, and knows what has to be there afterwards. A further one is a probe of test/support/probes, or a Writer here.
 */
import { sqlite } from '../../test/support/probes/tables.ts';
import { startVisitors as startProbes } from '../../test/support/probes/visitors.ts';
import { nodes, type Place, probesName, probesOf, programName, siteName } from './place.ts';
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
  /** Its requests, if it only reads. */
  readonly visitsBetween?: (fromMs: number, untilMs: number) => readonly Visit[];
  /** Whether a visitor was told that SQLite has the row with this number. */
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
    visitsBetween: visitors.between,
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

/** How much longer writes may be refused than pages. */
const mostDelayS = { rows: 10, files: 2 };

/** One writer for each probe. */
const probeWriters: StartWriter = async (place) => {
  const visitors = await startProbes({ lab: place.lab, nodes, ip: place.ip, site: probesName }, probesOf(place));
  const stopWatch = watchPower(place, (node, fromMs, untilMs) => visitors.noteCut([node], fromMs, untilMs));
  return probesOf(place).map((probe): Writer => {
    const acknowledged = () => visitors.writes(probe).flatMap((write) => write.acknowledged ?? []);
    const writesBetween = (fromMs: number, untilMs: number): readonly Visit[] =>
      visitsAt(acknowledged(), fromMs, untilMs);
    let lostCount = 0;
    return {
      name: probe.name,
      writesBetween,
      isAcknowledged: (number) =>
        probe === sqlite && visitors.writes(probe).some((one) => one.key === String(number) && one.acknowledged),
      check: async (fromMs, untilMs, mostGapS) => {
        const { problems, lost } = await visitors.check(probe, 60_000);
        lostCount = problems.length === 0 ? lost.length : lostCount;
        const mostS = mostGapS + (probe === place.database?.rows ? mostDelayS.rows : mostDelayS.files);
        return [...refusedTooLong(writesBetween(fromMs, untilMs), fromMs, untilMs, mostS), ...problems];
      },
      summary: () =>
        `${probe.name}: ${acknowledged().length} writes were acknowledged${probe.mayLoseMs === 0 ? '' : `; ${lostCount} were lost in the last ${probe.mayLoseMs / 1000} s of a node's power`}.`,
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

export const writersFor = (place: Place): readonly StartWriter[] => [
  programVisitor,
  versionReader,
  ...(probesOf(place).length === 0 ? [] : [probeWriters]),
];
