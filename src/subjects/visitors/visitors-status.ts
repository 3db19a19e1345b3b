/** The visitors of the last minute, in `relais status`. */
import { countText } from '../../diagnostic/count-text.ts';

export interface VisitorsStatus {
  readonly node: string;
  readonly requests: number;
  /** Answers with HTTP 5xx. This and the next three are parts of `requests`, and do not overlap. */
  readonly errors: number;
  /** Answered at once with 503, because a queue was full; or turned away by a limit of nginx. */
  readonly refused: number;
  /** The visitor left after 3 seconds or more. Apache does not notice that. */
  readonly abandoned: number;
  /** Answered after 10 seconds or more. */
  readonly late: number;
  /** Nine in ten answers of programs came within this time; 0 if there were none. */
  readonly p90Ms: number;
}

export const timeText = (ms: number): string => (ms < 1000 ? `${ms} ms` : `${(ms / 1000).toFixed(1)} s`);

/** Nodes without requests get a row only if no node had any. */
export const visitorRows = (nodes: readonly VisitorsStatus[]): readonly (readonly string[])[] => {
  const visited = nodes.filter(({ requests }) => requests > 0);
  if (visited.length === 0) return nodes.length === 0 ? [] : [['none in the last minute']];
  return visited.map(({ node, requests, errors, refused, abandoned, late, p90Ms }) => {
    const failed = Object.entries({ 'with an error': errors, refused, abandoned, late }).flatMap(([word, count]) =>
      count === 0 ? [] : [`${countText(count)} ${word}`],
    );
    const parts = [
      `${countText(requests)} ${requests === 1 ? 'request' : 'requests'} in the last minute`,
      ...(failed.length === 0 ? ['none failed'] : failed),
      ...(p90Ms === 0 ? [] : [`9 in 10 pages within ${timeText(p90Ms)}`]),
    ];
    return [node, parts.join(', ')];
  });
};
