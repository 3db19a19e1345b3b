/** Asks a node for work that is late. */
import { command, withTimeout } from '../../command/command.ts';
import { sentProgram } from '../../command/node-package.ts';
import { defineFact } from '../../facts/fact.ts';

export interface LateJob {
  /** The unit that does it, with a word behind it if that does several things. */
  readonly name: string;
  /** Seconds since 1970, of its last success, or of when it was set up. */
  readonly since: number;
  readonly allowedSeconds: number;
  /** Begins a sentence: `The backup of the database`. */
  readonly what: string;
  readonly remedy: string;
}

/** Undefined where the node has not answered this. */
export const lateWork = defineFact<readonly LateJob[] | undefined>({
  name: 'late-work',
  ask: withTimeout(command(...sentProgram('freshness.overdue')), 5000),
  read: ({ exitCode, stdout }) => (exitCode === 0 ? readLate(stdout) : undefined),
});

const readLate = (stdout: string): readonly LateJob[] =>
  [...stdout.matchAll(/^(\S+)\t(\d{1,12})\t(\d{1,9})\t([^\t\n]+)\t([^\t\n]*)$/gm)].map(
    ([, name = '', since, allowed, what = '', remedy = '']) => ({
      ...{ name, what, remedy },
      since: Number(since),
      allowedSeconds: Number(allowed),
    }),
  );
