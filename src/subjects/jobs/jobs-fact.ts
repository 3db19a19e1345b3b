/** Asks a node what it knows of the jobs of the file: `show` in jobs/commands.py. */
import { script, withTimeout } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { jobsAgentFile } from './jobs-agent.ts';

export interface JobState {
  readonly service: string;
  readonly name: string;
  /** The record with the higher turn, then the higher number, is the newer one. */
  readonly turn: number;
  readonly seq: number;
  /** Seconds since 1970; 0 if it has not run yet. */
  readonly begun: number;
  readonly node: string;
  /** `never`, `running`, `ok`, `cut`, an exit status, or the name of a signal. */
  readonly state: string;
  readonly ended: number;
  /** The state of the run before. */
  readonly before: string;
  /** When it is due next; 0 for never. */
  readonly due: number;
}

/** Undefined on a node without jobs. Empty if it gave no answer. */
export const jobStates = defineFact<readonly JobState[] | undefined>({
  name: 'jobs',
  ask: withTimeout(script('[ ! -x "$1" ] || exec "$1" show', jobsAgentFile), 5000),
  read: ({ exitCode, stdout }) => {
    if (exitCode === 127 || (exitCode === 0 && stdout === '')) return undefined;
    return exitCode === 0 ? readJobs(stdout) : [];
  },
});

const readJobs = (stdout: string): readonly JobState[] =>
  [...stdout.matchAll(/^(\S+) (\S+) (\d+) (\d+) (\d+) (\S+) ([\w-]+) (\d+) ([\w-]+) (\d+)$/gm)].map(
    ([, service = '', name = '', turn, seq, begun, node = '', state = '', ended, before = '', due]) => ({
      ...{ service, name, node, state, before },
      ...{ turn: Number(turn), seq: Number(seq), begun: Number(begun), ended: Number(ended), due: Number(due) },
    }),
  );
