/** Asks the nodes how many visitors got no page during planned work. The page that relais requests may work while an order fails. */
import { type Command, script, withTimeout } from '../../command/command.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';

/** Requests to all sites, by the logs of the web servers. A node that gives no answer is left out, so there may be more. */
export interface Unserved {
  readonly errors: number;
  /** Because a queue was full. */
  readonly refused: number;
}

/** src/node/relais/visitors/unserved.py writes it. */
export const unservedFile = '/var/lib/relais/visitors/unserved';

/** It uses the node's clock. After a full disk, a torn line and the next one are one line: it has more words, or is in the future. */
const addUp = `cat "$1.1" "$1" 2>/dev/null | awk -v now="$(date +%s)" -v last="$2" '
NF == 3 && $1 >= now - last && $1 <= now + 1 { errors += $2; refused += $3 }
END { printf "%d %d\\n", errors, refused }'`;

const askOne = async (host: Host, query: Command): Promise<Unserved> => {
  const { stdout } = await host.run(query).catch((error: unknown) => {
    if (error instanceof HostError) return { stdout: '' };
    throw error;
  });
  const [, errors = 0, refused = 0] = /^(\d+) (\d+)$/m.exec(stdout)?.map(Number) ?? [];
  return { errors, refused };
};

/**
 * Returns the key for a result, or nothing if no such request is known.
 * @param beganMs by `performance.now()`
 */
export const unservedSince = async (
  beganMs: number,
  hosts: ReadonlyMap<string, Host>,
  { nodes }: Pick<ClusterStatus, 'nodes'>,
): Promise<{ readonly unserved?: Unserved }> => {
  const lastS = Math.ceil((performance.now() - beganMs) / 1000);
  const query = withTimeout(script(addUp, unservedFile, String(lastS)), 8000);
  const reached = nodes.filter(({ ssh }) => ssh === 'reached').flatMap(({ name }) => hosts.get(name) ?? []);
  const answers = await Promise.all(reached.map((host) => askOne(host, query)));
  const sum = (of: keyof Unserved): number => answers.reduce((total, each) => total + each[of], 0);
  return sum('errors') + sum('refused') === 0 ? {} : { unserved: { errors: sum('errors'), refused: sum('refused') } };
};
