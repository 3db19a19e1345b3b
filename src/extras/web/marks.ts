/** Finds the moves and applies of the last week, which the charts of visitors mark, and the last moves with their causes. */
import type { ActionEnvironment } from '../../actions/action-context.ts';
import { tellWhy } from '../../actions/why.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type HistoryEntry, listHistory, mergeHistory } from '../../work/history/list-history.ts';
import type { Move } from '../../work/story.ts';
import { askEachNode } from './ask-each-node.ts';

export interface Past {
  /** Newest first. */
  readonly moves: readonly Move[];
  /** Oldest first. */
  readonly marks: readonly Mark[];
  /** Nodes that did not answer. Moves and applies that only they know are missing. */
  readonly silent: readonly string[];
}

export interface Mark {
  readonly kind: 'move' | 'apply';
  /** Seconds since 1970. */
  readonly atS: number;
  /** Such as `web moved from one to two`. */
  readonly title: string;
}

const mostMoves = 5;

export const readPast = async (config: ClusterConfig, context: ActionEnvironment): Promise<Past> => {
  const [why, histories] = await Promise.all([
    tellWhy(config, undefined, context, Number.POSITIVE_INFINITY),
    askEachNode(config, context, listHistory),
  ]);
  const moves = why.moves
    .filter(({ from, to }) => from !== to)
    .map(({ atMs, title }): Mark => ({ kind: 'move', atS: atMs / 1000, title }));
  const sinceS = Date.now() / 1000 - 7 * 86_400;
  return {
    moves: why.moves.slice(0, mostMoves),
    marks: [...moves, ...mergeHistory(answered(histories)).map(markOfApply)]
      .filter(({ atS }) => atS >= sinceS)
      .toSorted((a, b) => a.atS - b.atS),
    silent: [...histories]
      .filter(([node, answer]) => answer === undefined || why.diagnostics.some(({ host }) => host === node))
      .map(([node]) => node),
  };
};

const answered = <T>(answers: ReadonlyMap<string, T | undefined>): ReadonlyMap<string, T> =>
  new Map([...answers].flatMap(([node, answer]) => (answer === undefined ? [] : [[node, answer] as const])));

const markOfApply = ({ about: { doing, who, began }, state }: HistoryEntry): Mark => ({
  kind: 'apply',
  atS: Date.parse(began) / 1000,
  title: `${doing} by ${who}${state === 'done' ? '' : `: ${state}`}`,
});
