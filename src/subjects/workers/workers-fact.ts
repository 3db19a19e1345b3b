/** Asks a node which of its workers have failed in the last minute: `note_failure` in worker.sh. */
import { look } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { workersFolder } from './worker-agent.ts';

interface Failures {
  readonly count: number;
  /** The last exit status, the name of a signal, or `refused` if systemd did not start it. */
  readonly how: string;
}

const body = `for my $file (glob "$ARGV[0]/*.failed") {
  open my $failures, "<", $file or next;
  print $file =~ s{^.*/|\\.failed$}{}gr, " ", <$failures> // "\\n";
}`;

/** By the names of their units. Undefined if there are none. */
export const failedWorkers = defineFact<ReadonlyMap<string, Failures> | undefined>({
  name: 'failed-workers',
  ask: look(body, workersFolder),
  read: ({ stdout }) => {
    const found = [...stdout.matchAll(/^(\S+) (\d+) ([\w+-]+)$/gm)];
    if (found.length === 0) return undefined;
    return new Map(found.map(([, unit = '', count, how = '']) => [unit, { count: Number(count), how }]));
  },
});
