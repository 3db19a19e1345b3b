/** Describes the end of a cluster: what stays, what ends, and what visitors notice. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { enginesOf } from '../../subjects/database-engines.ts';
import { standaloneParts } from '../../subjects/subject-list.ts';
import type { LeavePlan } from './plan-leave.ts';

interface LeaveText {
  /** On the kept node. */
  readonly stays: readonly string[];
  readonly ends: readonly string[];
  readonly visitors: readonly string[];
}

export const describeLeave = (plan: LeavePlan, config: ClusterConfig): LeaveText => ({
  stays: [...addressLines(plan), ...standaloneParts.flatMap(({ stays }) => stays?.(config) ?? [])],
  ends: endLines(plan, config),
  visitors: visitorLines(plan, config),
});

export const leaveLines = (plan: LeavePlan, config: ClusterConfig): readonly string[] => {
  if (plan.hasLeft) return ['relais has left these machines. The packages that only a cluster needs are removed.'];
  const { stays, ends, visitors } = describeLeave(plan, config);
  const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);
  return [
    `The cluster ${config.cluster} ends. ${plan.keep} continues as a plain server, without relais.`,
    ...['', `Stays on ${plan.keep}:`, ...indented(stays)],
    ...['', 'Ends:', ...indented(ends)],
    ...['', 'Visitors notice:', ...indented(visitors)],
    ...(plan.packages === 'keep'
      ? ['', 'Packages stay. To remove those that only a cluster needs, add --packages.']
      : []),
    ...(plan.missing.length === 0
      ? []
      : ['', `Nothing changes yet on ${joinNames(plan.missing)}. Run relais leave again when it can be reached.`]),
  ];
};

const addressLines = ({ addresses }: LeavePlan): readonly string[] =>
  addresses.map(({ address, nic, program, file }) => `${address} on ${nic}, set at boot by ${program} (${file})`);

const endLines = ({ others, unmanaged, packages, copies }: LeavePlan, config: ClusterConfig): readonly string[] => {
  const nodes = others.filter((name) => name !== arbiterHost);
  return [
    ...(nodes.length === 0 ? [] : [`the services on ${joinNames(nodes)}. Copies of the data stay there`]),
    ...(others.includes(arbiterHost) ? ['the vote of the arbiter'] : []),
    ...standaloneParts.flatMap(({ ends }) => ends?.(config) ?? []),
    ...copies.map(
      (path) => `a file on the node that differs from relais.yaml, as after a change by hand. A copy stays as ${path}`,
    ),
    ...unmanaged.map((id) => `the start of ${id} at boot: Pacemaker runs it, and relais did not make it`),
    ...(packages === 'remove' ? ['packages that only a cluster needs'] : []),
  ];
};

const moveText = (config: ClusterConfig): string => {
  const engine = enginesOf(config).find(({ handOverMs }) => handOverMs !== undefined);
  return engine === undefined
    ? 'some hundredths of a second if the address has to move'
    : `a wait of some seconds if ${engine.title} has to move`;
};

const visitorLines = ({ standby, phases }: LeavePlan, config: ClusterConfig): readonly string[] => {
  const lines = [
    ...(standby.length === 0 ? [] : [`nothing, or ${moveText(config)} first`]),
    ...phases.flat().flatMap(({ noticed }) => noticed ?? []),
  ];
  return lines.length === 0 ? ['nothing'] : lines;
};
