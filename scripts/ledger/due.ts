/** Decides which host tests are due first. */
import { formatLine, type Line, type Run } from './ledger.ts';

const reasons = ['red', 'subject changed', 'never run', 'oldest'] as const;

interface DueLine extends Line {
  readonly reason: (typeof reasons)[number];
}

/** Sorts by `reasons`, and the oldest first within each. */
export const sortByDue = (
  lines: readonly Line[],
  hasChanged: (file: string, since: Run) => boolean,
): readonly DueLine[] => {
  const reasonOf = ({ file, run }: Line): DueLine['reason'] => {
    if (run === undefined) return 'never run';
    if (run.result === 'failed') return 'red';
    return hasChanged(file, run) ? 'subject changed' : 'oldest';
  };
  const keyOf = ({ reason, run, file }: DueLine): string => `${reasons.indexOf(reason)} ${run?.date} ${file}`;
  return lines.map((line) => ({ ...line, reason: reasonOf(line) })).toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
};

/** Judges by the last run. A file that has never run begins as long as any time is left. */
export const fitsInto = ({ run }: Line, leftS: number): boolean => (run?.seconds ?? 0) < leftS;

const oldestShown = 5;

/** The counts, all red lines, and the oldest ones. */
export const summarizeLedger = (lines: readonly Line[]): string => {
  const byReason = Object.groupBy(
    sortByDue(lines, () => false),
    ({ reason }) => reason,
  );
  const { red = [], 'never run': never = [], oldest: green = [] } = byReason;
  return [
    `The ledger: ${green.length} green, ${red.length} red, ${never.length} never run. The red and the oldest lines:`,
    ...[...red, ...never.slice(0, oldestShown), ...green.slice(0, oldestShown)].map((line) => `  ${formatLine(line)}`),
  ].join('\n');
};
