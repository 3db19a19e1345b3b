/** From what the nodes answered to what `relais status` shows and reports of backups off the site. */

import type { OffsiteState } from '../../contracts/offsite.ts';
import { type Diagnostic, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Find } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import type { UsedEngine } from '../database/engine.ts';
import { enginesOf } from '../database-engines.ts';
import { offsiteUnit } from './node-files.ts';
import { briefAge, type OffsiteStatus } from './offsite-status.ts';

export interface Seen {
  readonly store: string;
  /** The databases whose log is sent. */
  readonly engines: readonly Pick<UsedEngine, 'name' | 'suffix'>[];
  readonly nodes: readonly (OffsiteState & { readonly host: string })[];
  readonly nowS: number;
}

const seenIn = ({ config, answers }: Pick<Observed, 'config' | 'answers'>): Seen | undefined => {
  const nodes = [...answers].flatMap(([host, answer]) =>
    answer.kind === 'reached' && answer.offsite !== undefined ? [{ host, ...answer.offsite }] : [],
  );
  if (config.backups === undefined || nodes.length === 0) return undefined;
  return {
    store: config.backups.store.name,
    engines: enginesOf(config),
    nodes,
    nowS: Date.now() / 1000,
  };
};

export const offsiteStatusOf = (observed: Observed): OffsiteStatus | undefined => {
  const seen = seenIn(observed);
  return seen && statusOf(seen);
};

export const offsiteFindings: Find = (observed) => {
  const seen = seenIn(observed);
  return seen === undefined ? [] : judgeOffsite(seen, observed.config.backups?.place);
};

/** Clocks of machines differ by less than that. */
const clockSlackS = 300;

export const statusOf = ({ store, engines, nodes, nowS }: Seen): OffsiteStatus => {
  const dated = (at: number) => ({ at: new Date(at * 1000).toISOString(), ageSeconds: Math.round(nowS - at) });
  // A node that sent while its clock was ahead must not hide that nothing is sent now.
  const newest = <T extends { readonly at: number }>(pick: (node: OffsiteState) => T | undefined) =>
    nodes
      .flatMap((node) => [pick(node) ?? []].flat().map((found) => ({ ...(found as T), node: node.host })))
      .filter(({ at }) => at <= nowS + clockSlackS)
      .toSorted((a, b) => b.at - a.at)[0];
  const parts = [
    // The files are still sent while a volume fails.
    newest(({ files, troubles: { volume } }) => files && { at: Math.min(files.at, volume?.since ?? files.at) }),
    ...engines.map(({ name, suffix }) => newest((node) => (suffix === undefined ? node.log : node[`log-${name}`]))),
  ];
  const [oldest] = parts.toSorted((a, b) => (a?.at ?? 0) - (b?.at ?? 0));
  const test = newest((node) => node.test);
  const room = nodes.toSorted((a, b) => Number(b.role === 'sends') - Number(a.role === 'sends'))[0]?.room;
  return {
    store,
    ...(oldest && !parts.includes(undefined) && { whole: { node: oldest.node, ...dated(oldest.at) } }),
    ...(room && { freeBytes: room.free, ...(room.used !== undefined && { usedBytes: room.used }) }),
    ...(test && { test: { ...test, ...dated(test.at) } }),
  };
};

export const judgeOffsite = (seen: Seen, place: Place | undefined): readonly Diagnostic[] => {
  const status = statusOf(seen);
  const late = findLate(seen, status, place);
  return [...late, ...findFailedTest(seen, status, place), ...findTroubles(seen, late.length > 0, place)];
};

const sentence = (text: string): string => visible(text).replace(/\.?$/, '.');

const sendingJobs = [
  ...['base', 'log'].flatMap((job) => [job, `${job}-mariadb`, `${job}-postgresql`]),
  ...['files', 'volume'],
];

const findLate = ({ store, nodes, nowS }: Seen, { whole }: OffsiteStatus, place: Place | undefined): Diagnostic[] => {
  const reasons = nodes.flatMap(({ host, troubles }) => {
    const trouble = sendingJobs.flatMap((job) => troubles[job] ?? [])[0];
    return trouble === undefined ? [] : [{ host, ...trouble }];
  });
  const began = Math.min(nowS, ...nodes.flatMap(({ beganAt }) => beganAt ?? []));
  // Without a reason it may be a large file, or the daily clean-up. The first backup may take hours.
  const [withReason, without] = whole === undefined ? [600, 4 * 3600] : [90, 900];
  const isNamed = reasons.length === nodes.length || reasons.some(({ since }) => nowS - since > withReason);
  const ageS = whole?.ageSeconds ?? nowS - began;
  if (ageS <= (isNamed ? withReason : without)) return [];
  const why = [...Map.groupBy(reasons, (each) => each.why)].map(
    ([text, same]) => ` On ${same.map(({ host }) => host).join(' and ')}: ${sentence(text)}`,
  );
  return [
    warning('status/offsite-late', {
      place,
      message: `${whole === undefined ? `${store} has no whole backup yet` : `The backup in ${store} is ${briefAge(ageS)} old`}.${why.join('')}`,
      remedy:
        why.length === 0
          ? `See why, on the nodes: systemctl status ${offsiteUnit}. To send now: relais backup now`
          : 'Correct that. The nodes try again every 20 seconds, and send all that is missing.',
    }),
  ];
};

/** A week, and a day on which the node without visitors was away. */
const testEveryS = 8 * 86_400;

const findFailedTest = ({ nodes, nowS }: Seen, { test }: OffsiteStatus, place: Place | undefined): Diagnostic[] => {
  const remedy = 'Make a new backup, and test it: relais backup now && relais backup test';
  if (test?.why !== undefined || (test?.missing ?? 0) > 0) {
    const what = test?.why ?? `${test?.missing} rows were missing, in ${test?.tables?.join(', ')}`;
    const message = `The test of the backup failed on ${test?.node}: ${sentence(what)}`;
    return [warning('status/offsite-test-failed', { place, host: test?.node, message, remedy })];
  }
  const ageS = test?.ageSeconds ?? nowS - Math.min(nowS, ...nodes.flatMap(({ beganAt }) => beganAt ?? []));
  if (ageS <= testEveryS) return [];
  const message = `The off-site backup has not been tested for ${briefAge(ageS)}.`;
  return [warning('status/offsite-test-failed', { place, message, remedy: 'Test it: relais backup test' })];
};

/** For how long each may last, and what helps. */
const troubleKinds: Readonly<Record<string, readonly [seconds: number, remedy: string]>> = {
  room: [0, 'Give the store more room, or keep fewer days: backups: { to: …, keep: 7 }'],
  clock: [0, 'See which clock is wrong, on the node and on the arbiter: timedatectl'],
  sqlite: [600, 'Correct that. Until then the store has an older copy of that database.'],
  volume: [600, 'Correct that. Until then the store has an older copy of that volume, or none.'],
  fill: [600, 'Correct that. Until then a restore needs the registry of the images.'],
  emptied: [
    0,
    'Mount its disk, or bring its files from the other node. The store keeps its last files, and a restore brings them back. If it should be empty, make a file in it: touch FOLDER/.keep',
  ],
  filter: [
    0,
    'A restore would have these only as of last night. Delete the lines that this prints, and restart MariaDB: grep -rnE "binlog.(do|ignore).db" /etc/mysql',
  ],
  clean: [86_400, 'Correct that. It is tried again every hour.'],
  behind: [900, 'Correct that. Until then this node can’t send in the place of the other one.'],
  base: [3600, 'Correct that. Until then this node can’t send in the place of the other one.'],
};

const findTroubles = ({ nodes, nowS }: Seen, isLate: boolean, place: Place | undefined): readonly Diagnostic[] => {
  const found = nodes.flatMap(({ host, troubles, files, role }) => {
    const aheadS = role === 'sends' ? (files?.at ?? 0) - nowS : 0;
    const ahead = { since: 0, why: `Its backups have a date that is ${briefAge(aheadS)} in the future.` };
    return Object.entries({ ...(aheadS > clockSlackS && { clock: ahead }), ...troubles }).flatMap(([job, trouble]) => {
      const [patienceS, remedy] = troubleKinds[job.replace(/-.*/, '')] ?? [];
      const isNamed = remedy === undefined || (isLate && sendingJobs.includes(job));
      if (isNamed || (patienceS !== 0 && nowS - trouble.since < (patienceS ?? 0))) return [];
      const message = `Off-site backups, on ${host}: ${sentence(trouble.why)}`;
      return [
        {
          key: job === 'room' ? job : message,
          finding: warning('status/offsite-trouble', { host, place, message, remedy }),
        },
      ];
    });
  });
  return [...new Map(found.map(({ key, finding }) => [key, finding])).values()];
};
