/** Asks the nodes what changes rarely, and `relais status` shows only when something is wrong: disks, versions, waiting updates. */
import type { ActionContext } from '../../actions/action-context.ts';
import { hostsOnDemand } from '../../actions/open-hosts.ts';
import { type CommandResult, script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { defineFact, queriesOf, valuesOf } from '../../facts/fact.ts';
import { osRelease } from '../../facts/machine.ts';
import { packageStates } from '../../facts/packages.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { type DiskRoom, diskRooms } from '../../work/status/queries/disk.ts';

export interface Machine {
  readonly node: string;
  /** Such as `Debian GNU/Linux 13 (trixie)`. */
  readonly system: string;
  /** Versions of the programs that serve the site, by package. */
  readonly versions: Readonly<Record<string, string>>;
  /** Absent where nobody knows: apt's lists are old, or it did not answer. */
  readonly updates?: Updates;
  /** One for each file system. */
  readonly disks: readonly DiskRoom[];
}

export interface Updates {
  readonly count: number;
  /** How many of them repair a security problem. */
  readonly security: number;
}

/** Programs that visitors depend on. Patterns as in dpkg-query(1). */
const programs = [
  ...['corosync', 'pacemaker', 'apache2', 'nginx', 'haproxy', 'php[0-9]*-fpm'],
  ...['mariadb-server', 'patroni', 'postgresql-[0-9]*', 'syncthing', 'valkey-server', 'redis-server'],
];

/**
 * Only simulates, and needs no lock: apt-get(8). A line for each package: `Inst libc6 [2.41-11] (2.41-12 Debian-Security:13/stable-security [amd64])`.
 * Fails where the lists of apt are missing or older than two weeks: they would tell nothing of the latest updates.
 */
export const waitingUpdates = defineFact<Updates | undefined>({
  name: 'waiting-updates',
  ask: withTimeout(
    script(`ls /var/lib/apt/lists/*_Packages* >/dev/null 2>&1 || exit 1
[ -n "$(find /var/lib/apt/lists -maxdepth 0 -mtime -14)" ] || exit 1
exec apt-get --quiet=2 --simulate --with-new-pkgs upgrade`),
    20_000,
  ),
  read: ({ exitCode, stdout }) => {
    if (exitCode !== 0) return undefined;
    // Without the version in brackets, the package is new.
    const lines = stdout.split('\n').filter((line) => /^Inst \S+ \[/.test(line));
    return { count: lines.length, security: lines.filter((line) => /security/i.test(line)).length };
  },
});

const facts = { osRelease, packages: packageStates(programs), waitingUpdates, diskRooms };

/** @returns those that answered */
export const readMachines = async (config: ClusterConfig, context: ActionContext): Promise<readonly Machine[]> => {
  await using open = hostsOnDemand(config, context);
  const machines = await Promise.all([...open.hosts.values()].map((host) => askMachine(host, context.signal)));
  return machines.filter((machine) => machine !== undefined);
};

const askMachine = async (host: Host, signal: AbortSignal): Promise<Machine | undefined> => {
  try {
    return machineOf(host.name, await host.ask(queriesOf(facts), { signal }));
  } catch (error) {
    if (error instanceof HostError || signal.aborted) return undefined;
    throw error;
  }
};

export const machineOf = (node: string, answers: readonly CommandResult[]): Machine => {
  const seen = valuesOf(facts, answers);
  const installed = [...seen.packages].filter(([, { status }]) => status === 'installed');
  return {
    node,
    system: seen.osRelease.prettyName,
    versions: Object.fromEntries(installed.map(([name, { version }]) => [name, version])),
    ...(seen.waitingUpdates && { updates: seen.waitingUpdates }),
    // A disk that is mounted at several places has the same size and room at each.
    disks: [
      ...new Map(seen.diskRooms.toReversed().map((room) => [`${room.sizeMb} ${room.freeMb}`, room])).values(),
    ].reverse(),
  };
};
