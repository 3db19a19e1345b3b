/** The context of planned work, and its errors as results. */

import type { Command } from '../../command/command.ts';
import { describeExit } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { causeIn } from '../../diagnostic/cause.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { runCommands } from '../../hosts/run-commands.ts';
import type { Report } from '../../progress/progress.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { PartTime } from '../../work/hand-over-times.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { limitsFor, observeStatus } from '../../work/status/observe-status.ts';
import type { ActionContext } from '../action-context.ts';
import { hostFault } from '../open-hosts.ts';
import type { PageAsker } from '../page-asker.ts';

export interface WorkContext {
  readonly config: ClusterConfig;
  /** State of the cluster before the work. */
  readonly before: ClusterStatus;
  /** The key is the name of the node. */
  readonly hosts: ReadonlyMap<string, Host>;
  readonly report: Report;
  /** Requests a page as a visitor does. */
  readonly askPage: PageAsker;
  /** Called after the database has moved, with how long no node accepted writes. */
  readonly onDatabasePause?: (ms: number) => void;
  /** Called after services have moved. */
  readonly onHandOver?: (times: readonly PartTime[]) => void;
  readonly onCutUploads?: (count: number) => void;
  /** A reboot ends the node's lock. Work that reboots each node would have none left. */
  readonly lockAgain?: (host: Host) => Promise<void>;
}

export interface WorkOutcome {
  /** `put back`: visitors got no page any more, so the work was undone. */
  readonly outcome: 'done' | 'put back' | 'failed' | 'interrupted';
  readonly diagnostics: readonly Diagnostic[];
}

/** Turns expected errors into a result. Bugs stay errors. */
export const outcomeOf = async (
  work: () => Promise<void>,
  { nodes }: ClusterConfig,
  { signal }: ActionContext,
): Promise<WorkOutcome> => {
  try {
    await work();
    return { outcome: 'done', diagnostics: [] };
  } catch (error) {
    if (signal.aborted) return { outcome: 'interrupted', diagnostics: [] };
    if (error instanceof StepFailed) return { outcome: error.outcome, diagnostics: [error.diagnostic] };
    if (error instanceof HostError) return { outcome: 'failed', diagnostics: [hostFault(error, nodes)] };
    throw error;
  }
};

/** Reads the status even after Ctrl-C, to report the final state. */
export const lookAgain = ({
  config,
  hosts,
  askPage,
}: Pick<WorkContext, 'config' | 'hosts' | 'askPage'>): Promise<ClusterStatus> =>
  observeStatus(config, hosts, {
    askPage,
    explain: (error) => hostFault(error, config.nodes),
    limits: limitsFor(20_000),
  });

export const hostOf = ({ hosts }: Pick<WorkContext, 'hosts'>, node: string): Host => {
  const host = hosts.get(node);
  if (host === undefined) throw new Error(`The host ${node} is not open.`);
  return host;
};

/** @throws StepFailed when the exit code is not 0 */
export const mustRun = async (host: Host, what: Command, signal?: AbortSignal): Promise<void> => {
  const program = what.argv[0] === 'sh' ? 'Pacemaker' : `\`${what.argv.join(' ')}\``;
  await runCommands(host, [what], { signal }, ({ exitCode, stderr }) =>
    fault('work/step-failed', {
      host: host.name,
      message: `${program} failed on ${host.name} (${describeExit(exitCode)}).`,
      remedy: 'To see the current state: relais status',
      detail: causeIn(stderr),
    }),
  );
};
