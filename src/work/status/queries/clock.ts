/** Adds the clock to the questions to a node. */
import { look } from '../../../command/command.ts';
import { startClockReading } from '../../clock-offset.ts';
import type { Query } from '../../observe.ts';
import type { NodeAnswers } from '../observed.ts';

/** Whole seconds need no further process. */
const ask = { ...look('print time'), name: 'clock-seconds' };

/** The time of the question is that of this call. */
export const withClock = ({ queries, read }: Query<NodeAnswers>): Query<NodeAnswers> => {
  const offsetOf = startClockReading();
  return {
    queries: [...queries, ask],
    read: (answers) => {
      const seconds = answers.at(-1)?.stdout.trim() ?? '';
      const offset = /^\d{1,12}$/.test(seconds) ? offsetOf({ epochMs: 1000 * Number(seconds) }) : undefined;
      const seen = read(answers.slice(0, -1));
      return seen.kind === 'reached' && offset
        ? { ...seen, clockOffset: { ...offset, mostMs: offset.mostMs + 1000 } }
        : seen;
    },
  };
};
