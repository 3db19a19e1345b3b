/** Compares what visitors were told with what each node has. Pure, so that each rule is proven by a case that breaks it. Times are in ms, by one clock. */

export interface Value {
  /** The text itself, or its digest. */
  readonly content: string;
  readonly bytes: number;
}

/** Something that a node has. */
export interface Item extends Value {
  readonly key: string;
}

export interface Write {
  readonly key: string;
  /** Absent for a deletion. */
  readonly value?: Value | undefined;
  readonly sentMs: number;
  /** Absent without an answer: then the write may have happened or not. */
  readonly acknowledged?: { readonly atMs: number; readonly node: string } | undefined;
}

/** The hosts lost their power at this moment, or later. */
export interface Cut {
  readonly hosts: readonly string[];
  readonly atMs: number;
  /** With the disks lost, too: how far the backups may be behind. */
  readonly mayLoseMs?: number;
}

export interface Promised {
  /** A write may be lost if its node lost the power within this time after the acknowledgement. */
  readonly mayLoseMs: number;
  /** The program itself deletes what is older. Default: never. */
  readonly keptMs?: number;
}

export interface Evidence {
  /** In the order in which they were sent. */
  readonly writes: readonly Write[];
  readonly cuts: readonly Cut[];
  /** By node. */
  readonly items: ReadonlyMap<string, readonly Item[]>;
  /** Writes that were not answered by then may still be on their way to a node. */
  readonly untilMs: number;
}

export interface Damage {
  readonly kind:
    | 'missing'
    | 'empty'
    | 'short'
    | 'different'
    | 'outdated'
    | 'back from the dead'
    | 'doubled'
    | 'never written'
    | 'unlike its copy';
  readonly node: string;
  readonly key: string;
  /** The last write of this key. */
  readonly write?: Write | undefined;
}

export interface Judgement {
  /** Broken promises. */
  readonly damages: readonly Damage[];
  /** Acknowledged writes that some node does not show, including those that a cut may cost. */
  readonly lost: readonly Write[];
}

export const judge = (promised: Promised, evidence: Evidence): Judgement => {
  const { writes, items, untilMs } = evidence;
  const histories = Map.groupBy(writes, ({ key }) => key);
  const nodes = [...items].map(([node, all]) => ({ node, byKey: Map.groupBy(all, ({ key }) => key) }));
  const damages = nodes.flatMap(({ node, byKey }) =>
    [...byKey.keys()].filter((key) => !histories.has(key)).map((key): Damage => ({ kind: 'never written', node, key })),
  );
  const lost: Write[] = [];
  for (const [key, history] of histories) {
    const write = history.at(-1);
    if (write === undefined) continue;
    const mayBeGone = isExpired(history, promised, untilMs);
    const found = nodes.map(({ node, byKey }) => ({ node, has: byKey.get(key) ?? [] }));
    const allowed = [...(mayBeGone ? [undefined] : []), ...allowedValues(history, promised, evidence)];
    const isSettled = (write.acknowledged?.atMs ?? write.sentMs) <= untilMs;
    const wrong = found.flatMap(({ node, has }) => {
      const kind = damageOf(has, allowed, history);
      // A file that is being written is short for a moment.
      return kind === undefined || (!isSettled && has.length === 1) ? [] : [{ kind, node, key, write }];
    });
    damages.push(...wrong);
    if (!isSettled || mayBeGone) continue;
    const odd = found.find(({ has }) => !isSame(has[0], found[0]?.has[0]));
    if (wrong.length === 0 && odd !== undefined) damages.push({ kind: 'unlike its copy', node: odd.node, key, write });
    if (write.acknowledged !== undefined && found.some(({ has }) => !isSame(has[0], write.value))) lost.push(write);
  }
  return { damages, lost };
};

/** A later write without an answer may not have happened, so the first one counts. */
const isExpired = ([first]: readonly Write[], { keptMs }: Promised, nowMs: number): boolean =>
  keptMs !== undefined && first !== undefined && nowMs - first.sentMs > keptMs;

/** Returns the value of the last write that was promised to stay, and those of all later ones. `undefined` stands for "not there". */
const allowedValues = (
  history: readonly Write[],
  { mayLoseMs }: Promised,
  { cuts, untilMs }: Evidence,
): readonly (Value | undefined)[] => {
  const last = history.findLastIndex(
    ({ acknowledged }) =>
      acknowledged !== undefined &&
      acknowledged.atMs <= untilMs &&
      !cuts.some(({ hosts, atMs, mayLoseMs: byCutMs = 0 }) => {
        const ageMs = atMs - acknowledged.atMs;
        return hosts.includes(acknowledged.node) && ageMs >= 0 && ageMs < Math.max(mayLoseMs, byCutMs);
      }),
  );
  const values = history.map(({ value }) => value);
  return last < 0 ? [undefined, ...values] : values.slice(last);
};

const damageOf = (
  [item, ...more]: readonly Item[],
  allowed: readonly (Value | undefined)[],
  history: readonly Write[],
): Damage['kind'] | undefined => {
  if (more.length > 0) return 'doubled';
  if (allowed.some((value) => isSame(item, value))) return undefined;
  if (item === undefined) return 'missing';
  const written = allowed.findLast((value) => value !== undefined);
  if (written === undefined) return 'back from the dead';
  if (history.some(({ value }) => isSame(item, value))) return 'outdated';
  if (item.bytes === 0) return 'empty';
  return item.bytes < written.bytes ? 'short' : 'different';
};

const isSame = (one: Value | undefined, other: Value | undefined): boolean =>
  one?.content === other?.content && one?.bytes === other?.bytes;

/**
 * Narrows down a cut of which only a span of time is known: hosts that acknowledged a write still had power. Otherwise a slow switch would add to the time in
 * which writes may be lost.
 */
export const cutBetween = (
  hosts: readonly string[],
  fromMs: number,
  untilMs: number,
  writes: readonly Write[],
): Cut => ({
  hosts,
  atMs: writes.reduce(
    (latest, { acknowledged }) =>
      acknowledged !== undefined && hosts.includes(acknowledged.node) && acknowledged.atMs <= untilMs
        ? Math.max(latest, acknowledged.atMs)
        : latest,
    fromMs,
  ),
});

/** Returns one sentence for each node and kind of damage, with its first keys. */
export const describeDamages = (name: string, damages: readonly Damage[], cuts: readonly Cut[]): readonly string[] =>
  [...Map.groupBy(damages, ({ node, kind }) => `${kind} on ${node}`)].map(([what, same]) => {
    const examples = same.slice(0, 3).map(({ key, write }) => `${key}${describeWrite(write, cuts.at(-1))}`);
    return `${name}: ${same.length} ${what}: ${examples.join(', ')}${same.length > 3 ? ', …' : ''}`;
  });

const describeWrite = (write: Write | undefined, cut: Cut | undefined): string => {
  if (write === undefined) return '';
  const { value, acknowledged, sentMs } = write;
  const what = value === undefined ? 'deletion' : `${value.bytes} bytes`;
  const how = acknowledged === undefined ? 'sent without an answer' : `acknowledged by ${acknowledged.node}`;
  if (cut === undefined) return ` (${what}, ${how})`;
  const ageS = (cut.atMs - (acknowledged?.atMs ?? sentMs)) / 1000;
  return ` (${what}, ${how} ${Math.abs(ageS).toFixed(1)} s ${ageS < 0 ? 'after' : 'before'} the last cut)`;
};
