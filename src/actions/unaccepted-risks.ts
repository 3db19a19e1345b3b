/** Finds the risks of a file that its `accept:` does not name. */
import type { Risk } from '../config/accept.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { wantedConfiguration } from '../plan/desired.ts';
import { expand } from '../subjects/expand.ts';
import { subjects } from '../subjects/subject-list.ts';

export const unacceptedRisks = (config: ClusterConfig): readonly Risk[] => {
  const wanted = wantedConfiguration(config, expand(config));
  return subjects
    .flatMap(({ risks }) => risks?.(config, wanted) ?? [])
    .filter(({ name }) => !config.accept?.includes(name));
};

export const riskFaults = (config: ClusterConfig): readonly Diagnostic[] =>
  unacceptedRisks(config).map(({ name, remedy, ...found }) => {
    const line = `accept: [${[...(config.accept ?? []), name].join(', ')}]`;
    const how = config.accept === undefined ? 'add this line at the top level of the file' : 'write';
    return fault(`risk/${name}`, { ...found, remedy: `${remedy}\nTo accept the risk instead, ${how}: ${line}` });
  });

/** For a file that relais has just written. */
export const riskWarnings = (config: ClusterConfig): readonly Diagnostic[] =>
  riskFaults(config).map((each) => ({
    ...{ ...each, severity: 'warning' },
    message: `${each.message} relais apply refuses the file as it is.`,
  }));
