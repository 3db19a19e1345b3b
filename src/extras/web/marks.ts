/** Finds the applies and the last moves within a day, which the charts of visitors mark. */
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { tellWhy } from '../../actions/why.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type HistoryEntry, listHistory, mergeHistory } from '../../work/history/list-history.ts';
import { askEachNode } from './ask-each-node.ts';

export interface Mark {
  readonly kind: 'move' | 'apply';
  /** Seconds since 1970. */
  readonly atS: number;
  /** Such as `web moved from one to two`. */
  readonly title: string;
}

/** @returns oldest first, without those that only a node knows that does not answer */
export const readMarks = async (config: ClusterConfig, context: ActionEnvironment): Promise<readonly Mark[]> => {
  const [why, histories] = await Promise.all([
    tellWhy(config, undefined, context),
    askEachNode(config, context, listHistory),
  ]);
  const moves = why.moves
    .filter(({ from, to }) => from !== to)
    .map(({ atMs, title }): Mark => ({ kind: 'move', atS: atMs / 1000, title }));
  const sinceS = Date.now() / 1000 - 86_400;
  return [...moves, ...mergeHistory(answered(histories)).map(markOfApply)]
    .filter(({ atS }) => atS >= sinceS)
    .toSorted((a, b) => a.atS - b.atS);
};

const answered = <T>(answers: ReadonlyMap<string, T | undefined>): ReadonlyMap<string, T> =>
  new Map([...answers].flatMap(([node, answer]) => (answer === undefined ? [] : [[node, answer] as const])));

const markOfApply = ({ about: { doing, who, began }, state }: HistoryEntry): Mark => ({
  kind: 'apply',
  atS: Date.parse(began) / 1000,
  title: `${doing} by ${who}${state === 'done' ? '' : `: ${state}`}`,
});
