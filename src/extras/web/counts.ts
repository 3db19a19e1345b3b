/** Counts the requests of one span of time. The page uses this file, too, so it imports nothing. */

/** Errors, refused, abandoned and late ones are parts of the requests, and do not overlap. */
export interface Counts {
  /** The start, in seconds since 1970. */
  readonly atS: number;
  readonly requests: number;
  /** Answers 5xx, except the refused ones. */
  readonly errors: number;
  /** Quick answers 503 in a traffic spike, and those whom a limit of nginx turned away. */
  readonly refused: number;
  /** The visitor left after waiting 3 s or more. */
  readonly abandoned: number;
  /** Answered after 10 s or more. */
  readonly late: number;
  /** Nine in ten answers of programs came within this time; 0 if there were none. Sums have the highest value of their minutes. */
  readonly p90Ms: number;
  /** For so long, no node that answers had the address and counted. Visitors who got no connection are in no log. */
  readonly uncountedS: number;
}

export const addUp = (atS: number, parts: readonly Counts[]): Counts => {
  const sumOf = (key: keyof Counts): number => parts.reduce((sum, part) => sum + part[key], 0);
  return {
    ...{ atS, requests: sumOf('requests'), errors: sumOf('errors'), refused: sumOf('refused') },
    ...{ abandoned: sumOf('abandoned'), late: sumOf('late'), p90Ms: Math.max(0, ...parts.map(({ p90Ms }) => p90Ms)) },
    uncountedS: sumOf('uncountedS'),
  };
};

export const failedOf = ({ errors, refused, abandoned, late }: Counts): number => errors + refused + abandoned + late;

/** For example `1,200 requests, 12 failed (1 %): 10 with an error, 2 refused.` */
export const countsText = (counts: Counts): string => {
  const { uncountedS } = counts;
  if (uncountedS === 0) return requestsText(counts);
  const span = uncountedS < 120 ? `${uncountedS} s` : `${numberText(Math.round(uncountedS / 60))} min`;
  return `${span} not counted: the site may have been down. In the other time: ${requestsText(counts)}`;
};

const requestsText = (counts: Counts): string => {
  const { requests } = counts;
  if (requests === 0) return 'no requests.';
  const all = `${numberText(requests)} ${requests === 1 ? 'request' : 'requests'}`;
  const failed = failedOf(counts);
  if (failed === 0) return `${all}, none failed.`;
  const kinds = failures.flatMap(([key, words]) => (counts[key] === 0 ? [] : `${numberText(counts[key])} ${words}`));
  return `${all}, ${numberText(failed)} failed (${shareText(failed, requests)}): ${kinds.join(', ')}.`;
};

const failures = [
  ['errors', 'with an error'],
  ['refused', 'refused'],
  ['abandoned', 'abandoned'],
  ['late', 'answered after 10 s or more'],
] as const;

/** Never rounds to none or to all. */
const shareText = (part: number, whole: number): string => {
  const percent = (100 * part) / whole;
  if (percent < 0.1) return 'under 0.1 %';
  return `${percent < 10 ? Number(percent.toFixed(1)) : Math.floor(percent)} %`;
};

export const numberText = (count: number): string => count.toLocaleString('en-US');

export const durationText = (ms: number): string => (ms < 1000 ? `${ms} ms` : `${Number((ms / 1000).toFixed(1))} s`);
