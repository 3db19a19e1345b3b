/** Finds the risks of a file that its `accept:` does not name. */
import { type Risk, refuseRisks } from '../config/accept.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { wantedConfiguration } from '../plan/desired.ts';
import { expand } from '../subjects/expand.ts';
import { subjects } from '../subjects/subject-list.ts';

export const unacceptedRisks = (config: ClusterConfig): readonly Risk[] => {
  const wanted = wantedConfiguration(config, expand(config));
  return subjects
    .flatMap(({ risks }) => risks?.(config, wanted) ?? [])
    .filter(({ name = '' }) => !config.accept?.includes(name));
};

export const riskFaults = (config: ClusterConfig): readonly Diagnostic[] =>
  refuseRisks(config.accept, unacceptedRisks(config));

/** For a file that relais has just written. */
export const riskWarnings = (config: ClusterConfig): readonly Diagnostic[] =>
  riskFaults(config).map((each) => ({
    ...{ ...each, severity: 'warning' },
    message: `${each.message} relais apply refuses the file as it is.`,
  }));
