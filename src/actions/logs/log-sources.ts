/** Where the services of a file and their parts write their logs on a node. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Log } from '../../subjects/lifecycle.ts';
import { inventoryOf } from '../../subjects/subject-list.ts';

export interface LogSources {
  /** Matches of journalctl(1), any of which selects an entry. */
  readonly matches: readonly string[];
  readonly files: readonly string[];
}

/** The keys are the names that `relais logs` accepts: `web`, and `web:queue` for one of its parts. */
export const logSourcesOf = (config: ClusterConfig): ReadonlyMap<string, LogSources> => {
  const ofServices = Map.groupBy(inventoryOf(config).logs, ({ of }) => of.split(':')[0]);
  return new Map(
    [...config.services, ...config.backends].flatMap(({ name }) => {
      const logs = ofServices.get(name) ?? [];
      const groups = new Map([[name, logs], ...Map.groupBy(logs, ({ of }) => of)]);
      groups.set(
        name,
        logs.filter(({ isVerbose }) => isVerbose !== true),
      );
      return [...groups].map(([key, group]) => [key, joinSources(group.map(sourcesOf))] as const);
    }),
  );
};

export const joinSources = (all: readonly LogSources[]): LogSources => ({
  matches: [...new Set(all.flatMap(({ matches }) => matches))],
  files: [...new Set(all.flatMap(({ files }) => files))],
});

/** A unit has its own output, and the messages of systemd about it. */
const sourcesOf = ({ units, identifiers, files }: Log): LogSources => ({
  matches: [
    ...units.flatMap((unit) => [`_SYSTEMD_UNIT=${unit}`, `UNIT=${unit}`]),
    ...identifiers.map((name) => `SYSLOG_IDENTIFIER=${name}`),
  ],
  files,
});
