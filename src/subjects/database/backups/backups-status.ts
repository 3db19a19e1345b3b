/** Backups as `relais status` shows them: the key `backups` of its JSON, and its rows. */
import { visible } from '../../../diagnostic/text-width.ts';

export interface BackupsStatus {
  /** Good ones, on the nodes that answered. */
  readonly count: number;
  /** The newest good one; absent where there is none. */
  readonly last?: {
    readonly name: string;
    readonly node: string;
    /** ISO 8601. */
    readonly at: string;
    readonly ageSeconds: number;
    readonly bytes: number;
  };
  /** The newest one, where it is on a node that does not answer. */
  readonly away?: { readonly node: string; readonly at: string; readonly ageSeconds: number };
  /** Node that makes one now. */
  readonly madeNowOn?: string;
  /** Nodes on which the next backup takes the place of the oldest one, or finds no room at all. */
  readonly withoutRoom?: readonly string[];
  /** When the next is due, by the clock of the nodes: `02:30`. */
  readonly dueAt: string;
}

/** A row is a list of cells. */
const backupsRows = ({
  count,
  last,
  away,
  madeNowOn,
  withoutRoom,
  dueAt,
}: BackupsStatus): readonly (readonly string[])[] => [
  [
    last === undefined
      ? away === undefined
        ? `none yet, one is made every day at ${dueAt}`
        : 'none on the nodes that answer'
      : `${visible(last.name)} on ${last.node}, ${ageText(last.ageSeconds)} old, ${sizeText(last.bytes)}${count > 1 ? `; ${count} in all` : ''}`,
  ],
  ...(away === undefined
    ? []
    : [[`the newest, ${ageText(away.ageSeconds)} old, is on ${visible(away.node)}, which does not answer`]]),
  ...(madeNowOn === undefined ? [] : [[`${madeNowOn} makes one now`]]),
  ...(withoutRoom === undefined
    ? []
    : [[`no room for more on ${withoutRoom.join(' and ')}: the next one takes the place of the oldest`]]),
];

/** Such as `14 hours`. */
export const ageText = (seconds: number): string => {
  const minutes = Math.max(0, seconds) / 60;
  const [count, unit] =
    minutes < 120 ? [minutes, 'minute'] : minutes < 48 * 60 ? [minutes / 60, 'hour'] : [minutes / 60 / 24, 'day'];
  const whole = Math.floor(count);
  return `${whole} ${unit}${whole === 1 ? '' : 's'}`;
};

export const sizeText = (bytes: number): string =>
  bytes >= 1e9 ? `${(bytes / 1e9).toFixed(1)} GB` : `${(bytes / 1e6).toFixed(1)} MB`;

type Shown = { readonly [key in 'backups' | 'secondBackups']?: BackupsStatus | undefined } & {
  readonly [key in 'database' | 'secondDatabase']?: { readonly engine: string } | undefined;
};

/** With two engines, each row names its engine. */
export const allBackupsRows = (shown: Shown): readonly (readonly string[])[] =>
  [shown.backups, shown.secondBackups].flatMap((each, at) => {
    const rows = each === undefined ? [] : backupsRows(each);
    const engine = shown.secondDatabase && [shown.database, shown.secondDatabase][at]?.engine;
    return engine === undefined ? rows : rows.map((cells) => [`${engine}: ${cells.join(' ')}`]);
  });
