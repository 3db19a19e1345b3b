/** Asks a node for work that is late. */
import { look, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { defineFact } from '../../facts/fact.ts';

/** Notes of root, and those of other users. */
export const noteFolders = ['/var/lib/relais/due', '/var/lib/relais-due'] as const;

export const lateJobs = programText(import.meta.url, './late-jobs.pl');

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
  ask: withTimeout(look(`${lateJobs}\nprint map { "$_\\n" } late_jobs(@ARGV);`, ...noteFolders), 5000),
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
