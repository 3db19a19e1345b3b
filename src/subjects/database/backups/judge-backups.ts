/** From what the nodes answered to what `relais status` shows of backups. */
import type { Observed } from '../../../work/status/observed.ts';
import type { Backup, BackupsState } from './backups-fact.ts';
import type { BackupsStatus } from './backups-status.ts';

export interface OnNode extends BackupsState {
  readonly host: string;
}

/** Undefined where none are made. */
export const backupsStatusOf = (seen: readonly OnNode[]): BackupsStatus | undefined => {
  if (seen.length === 0) return undefined;
  const good = seen
    .flatMap(({ host, backups }) => backups.filter(({ isGood }) => isGood).map((each) => ({ ...each, host })))
    .toSorted(newestFirst);
  const [last] = good;
  const away = newestAway(seen);
  const withoutRoom = seen.filter(({ hasRoom }) => hasRoom === false).map(({ host }) => host);
  const madeNowOn = seen.find(({ isRunning }) => isRunning)?.host;
  return {
    count: good.length,
    ...(last && {
      last: {
        ...{ name: last.name, node: last.host, at: new Date(last.at * 1000).toISOString() },
        ageSeconds: ageOf(last.at),
        bytes: last.bytes ?? 0,
      },
    }),
    ...(away && {
      away: { node: away.node, at: new Date(away.at * 1000).toISOString(), ageSeconds: ageOf(away.at) },
    }),
    ...(madeNowOn === undefined ? {} : { madeNowOn }),
    ...(withoutRoom.length === 0 ? {} : { withoutRoom }),
    dueAt: seen[0]?.at ?? '',
  };
};

/** One with a date in the future is older than its date: nobody knows how old. */
export const newestFirst = (a: Backup, b: Backup): number =>
  Number(a.isInFuture ?? false) - Number(b.isInFuture ?? false) || b.at - a.at;

const ageOf = (at: number): number => Math.max(0, Math.round(Date.now() / 1000 - at));

export interface Away {
  readonly node: string;
  /** Seconds since 1970. */
  readonly at: number;
}

/** Returns the last backup if a node made it that did not answer. */
export const newestAway = (seen: readonly OnNode[]): Away | undefined => {
  const [newest] = seen.flatMap(({ last }) => last ?? []).toSorted((a, b) => b.at - a.at);
  return newest === undefined || seen.some(({ host }) => host === newest.node) ? undefined : newest;
};

export const backupsOn = (
  { answers }: Pick<Observed, 'answers'>,
  fact: 'backups' | 'secondBackups',
): readonly OnNode[] =>
  [...answers].flatMap(([host, answer]) => {
    const seen = answer.kind === 'reached' ? answer[fact] : undefined;
    return seen === undefined ? [] : { host, ...seen };
  });
