/** Looks at all machines before an upgrade to the next release: what is in the way, what changes, and in which order. */

import type { ActionContext } from '../../actions/action-context.ts';
import { machinesOf } from '../../actions/open-arbiter.ts';
import { hostFault, hostsOnDemand } from '../../actions/open-hosts.ts';
import { pageAsker } from '../../actions/page-asker.ts';
import { planChanges } from '../../actions/plan.ts';
import { lookAgain } from '../../actions/planned-work/work-step.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import type { ReleaseState, ReleaseStep } from '../../facts/releases.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { isEmpty } from '../../plan/plan.ts';
import { onceItLasts, type Report, stream } from '../../progress/progress.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { usedEngine } from '../../subjects/database-engines.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { whyUnhealthy } from '../../work/status/take-away.ts';
import { awaitSshd } from './await-sshd.ts';
import { judgeMachine } from './judge-machine.ts';
import { lookAtMachine, type MachineSeen } from './look-at-machine.ts';
import { notSound, stateOf } from './release-work.ts';

export interface ReleaseOptions {
  readonly release: ReleaseStep;
  /** `database`: only PostgreSQL's step. */
  readonly part: 'all' | 'nodes' | 'database';
  /** Packages that may be removed. */
  readonly without: readonly string[];
  /** The command as it was typed, for remedies. */
  readonly again: string;
}

export interface MachineToUpgrade {
  readonly machine: string;
  /** Absent where an earlier run has begun. */
  readonly seen?: MachineSeen;
  readonly changes: readonly string[];
}

export interface ReleasePlan {
  /** In their order. */
  readonly machines: readonly MachineToUpgrade[];
  readonly hasDatabaseStep: boolean;
  /** Nothing was upgraded so far. */
  readonly isFirstRun: boolean;
  /** Faults prevent the upgrade. */
  readonly diagnostics: readonly Diagnostic[];
}

/** @returns undefined when it was interrupted */
export const predictRelease = async (
  config: ClusterConfig,
  wishes: ReleaseOptions,
  context: ActionContext,
): Promise<ReleasePlan | undefined> => {
  await using open = hostsOnDemand({ ...config, nodes: machinesOf(config) }, context);
  try {
    const plan = await context.follow(
      stream((report) =>
        onceItLasts('ask apt on each machine', report, () => lookAtAll(config, open.hosts, wishes, context, report)),
      ),
    );
    const needsPlan =
      plan.isFirstRun && plan.diagnostics.length === 0 && (plan.machines.length > 0 || plan.hasDatabaseStep);
    const diagnostics = needsPlan ? await differencesOf(config, wishes.again, context) : plan.diagnostics;
    return context.signal.aborted ? undefined : { ...plan, diagnostics };
  } catch (error) {
    if (context.signal.aborted) return undefined;
    if (error instanceof StepFailed) return refused(error.diagnostic);
    if (error instanceof HostError) return refused(hostFault(error, machinesOf(config)));
    throw error;
  }
};

const refused = (...diagnostics: readonly Diagnostic[]): ReleasePlan => ({
  machines: [],
  hasDatabaseStep: false,
  isFirstRun: false,
  diagnostics,
});

const lookAtAll = async (
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  wishes: ReleaseOptions,
  context: ActionContext,
  report: Report,
): Promise<ReleasePlan> => {
  const { release, part, without, again } = wishes;
  const asked = [...hosts.values()].filter(({ name }) => name !== arbiterHost || part === 'all');
  const answers = await Promise.allSettled(
    asked.map(async (host) => [host.name, await awaitSshd(() => stateOf(host), report, context.signal)] as const),
  );
  const states = new Map(answers.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : [])));
  const begun = [...states].flatMap(([machine, { underWay }]) =>
    underWay === undefined ? [] : [{ machine, changes: ['continues where it stopped'] }],
  );
  const lost = answers.find((each) => each.status === 'rejected');
  // A machine that is half upgraded is finished whatever the others do. It may be the only one that is left.
  if (lost !== undefined && begun.length === 0) throw lost.reason;
  const unfit = checkReleases(config, states, wishes);
  if (unfit.length > 0) return refused(...unfit);
  const status = await lookAgain({ config, hosts, askPage: context.askPage ?? pageAsker() });
  const old = lost === undefined ? inOrder(states, status, release) : [];
  const looked = await Promise.all(
    old
      .flatMap((name) => hosts.get(name) ?? [])
      .map(async (host) => {
        const seen = await lookAtMachine(host, config, release, context.signal);
        return { machine: host.name, seen, ...judgeMachine(seen, release, without) };
      }),
  );
  const nodes = config.nodes.flatMap(({ name }) => states.get(name) ?? []);
  const isUntouched = ({ debian, underWay, isDatabaseUnderWay, postgresql }: ReleaseState): boolean =>
    underWay === undefined &&
    !isDatabaseUnderWay &&
    (part === 'database' ? postgresql === release.postgresql[0] : debian === release.debian[0]);
  const isFirstRun = begun.length === 0 && nodes.every(isUntouched);
  const why = isFirstRun
    ? whyUnhealthy(
        status,
        status.nodes.flatMap(({ name, state }) =>
          state === 'standby' && name === old.find((each) => each !== arbiterHost) ? [name] : [],
        ),
      )
    : undefined;
  return {
    machines: [...begun, ...looked],
    hasDatabaseStep:
      usedEngine(config, 'postgresql') !== undefined &&
      nodes.some(({ postgresql, isDatabaseUnderWay }) => isDatabaseUnderWay || postgresql === release.postgresql[0]),
    isFirstRun,
    diagnostics: [
      ...(why === undefined ? [] : [notSound(why, again)]),
      ...looked.flatMap(({ obstacles }) => obstacles),
    ],
  };
};

export const checkReleases = (
  { nodes }: Pick<ClusterConfig, 'nodes'>,
  states: ReadonlyMap<string, ReleaseState>,
  { release: { debian: known }, part }: Pick<ReleaseOptions, 'release' | 'part'>,
): readonly Diagnostic[] =>
  nodes.flatMap(({ name, place }) => {
    const { debian, underWay } = states.get(name) ?? { debian: known[1] };
    const about = { host: name, place };
    if (part === 'database' && (debian === known[0] || underWay !== undefined)) {
      const message = `${name} does not have Debian ${known[1]} yet. PostgreSQL is upgraded last.`;
      return [
        fault('release/database-first', {
          ...about,
          message,
          remedy: `To upgrade both: relais upgrade --release ${known[1]}`,
        }),
      ];
    }
    if (underWay !== undefined || known.includes(debian)) return [];
    const message = `${name} has ${debian === '' ? 'another system' : `Debian ${debian}`}. This upgrade begins with Debian ${known[0]}.`;
    return [fault('release/other-system', { ...about, message, remedy: 'Upgrade it as its release notes describe.' })];
  });

/** The arbiter, then nodes outside of the cluster, then those with the fewest services. */
export const inOrder = (
  states: ReadonlyMap<string, ReleaseState>,
  { nodes, services }: Pick<ClusterStatus, 'nodes' | 'services'>,
  { debian: [from] }: Pick<ReleaseStep, 'debian'>,
): readonly string[] => {
  const rank = (machine: string): number => {
    if (machine === arbiterHost) return -2;
    if (!nodes.some(({ name, state }) => name === machine && state === 'online')) return -1;
    return services.filter(({ carriers }) => carriers.includes(machine)).length;
  };
  return [...states]
    .flatMap(([machine, { debian, underWay }]) => (debian === from && underWay === undefined ? [machine] : []))
    .toSorted((a, b) => rank(a) - rank(b));
};

/** An apply is refused between two releases, and the nodes need the programs of this relais. */
export const differencesOf = async (
  config: ClusterConfig,
  again: string,
  context: ActionContext,
): Promise<readonly Diagnostic[]> => {
  await using planned = await planChanges(config, {}, { ...context, notice: () => {} });
  if (planned.plan === undefined) return planned.diagnostics.filter(isFault);
  if (isEmpty(planned.plan)) return [];
  const message = `The machines differ from ${config.file}.`;
  const detail = [...new Set(planned.plan.differences.map(({ node, title }) => `${node}: ${title}`))]
    .slice(0, 8)
    .join('\n');
  return [
    fault('release/not-applied', {
      message,
      remedy: `First: relais apply${again === '' ? '' : `\nThen: ${again}`}`,
      detail,
    }),
  ];
};
