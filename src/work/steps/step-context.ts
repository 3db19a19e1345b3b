/** Gives a step its hosts and files, and reports a failed command. */

import type { CommandResult } from '../../command/command.ts';
import { describeExit } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { PageQuery } from '../../config/pages.ts';
import { causeIn } from '../../diagnostic/cause.ts';
import { type Diagnostic, fault, type Place } from '../../diagnostic/diagnostic.ts';
import type { Host, HostError } from '../../hosts/host.ts';
import { remedyForRefusal } from '../../plan/servers/refused-configuration.ts';
import type { Step } from '../../plan/step.ts';
import { configuredKinds } from '../../subjects/service-kinds.ts';
import type { PageAnswer } from '../status/cluster-status.ts';

export const stepFailed = (step: Step, answer: CommandResult, remedy: string): Diagnostic =>
  fault('apply/step-failed', {
    message: `${step.node}: could not ${step.title} (${describeExit(answer.exitCode)}).`,
    remedy,
    ...about(step, answer),
  });

/** Reports that a server refused its new configuration in a test. */
export const refusedBeforehand = (step: Step, answer: CommandResult, config: ClusterConfig): Diagnostic =>
  fault('apply/refused-beforehand', {
    message: `${step.node}: could not ${step.title}. Nothing was written there, and everything runs as before.`,
    remedy: refusedRemedy(step, answer, config),
    ...about(step, answer),
  });

/** Recognises the server by the id of its step: see stagedSteps. */
const refusedRemedy = ({ id }: Step, { stdout, stderr }: CommandResult, config: ClusterConfig): string => {
  const kind = configuredKinds.find(({ title }) => id.endsWith(`/${title}'s configuration staged`));
  return kind === undefined
    ? 'Correct the error above in the file, or in the other configuration on the node. Then run relais apply again.'
    : remedyForRefusal(kind.configuration.readFault(`${stdout}\n${stderr}`), kind, config);
};

const about = (step: Step, { stdout, stderr }: CommandResult): Pick<Diagnostic, 'host' | 'place' | 'detail'> => {
  const output = causeIn(`${stdout}\n${stderr}`.trim(), 12);
  return {
    host: step.node,
    place: placeInSource(output, step.sources) ?? step.origin,
    ...(output === '' ? {} : { detail: output }),
  };
};

/** Finds `on line 3 of FILE`, `in FILE:3` or `[FILE:3]` in a server's error. */
const placeInSource = (output: string, sources: Step['sources'] = {}): Place | undefined => {
  for (const [path, file] of Object.entries(sources)) {
    const at = output.indexOf(path);
    if (at < 0) continue;
    const line =
      /on line (\d+) of $/.exec(output.slice(0, at))?.[1] ?? /^:(\d+)/.exec(output.slice(at + path.length))?.[1];
    return { file, line: Number(line ?? 1), column: 1 };
  }
  return undefined;
};

export const hostOf = (step: Step, context: StepContext): Host => {
  const host = context.hosts.get(step.node);
  if (host === undefined) {
    throw new Error(`The step ${step.id} names a host that is not open.`);
  }
  return host;
};

export interface StepContext {
  readonly config: ClusterConfig;
  readonly hosts: ReadonlyMap<string, Host>;
  /** Returns a folder of the controller as a tar archive, which is read while it is sent. */
  readonly archiveOf: (root: string) => AsyncIterable<Uint8Array>;
  /** Requests a page from this machine. */
  readonly askPage: (query: PageQuery) => Promise<PageAnswer>;
  /** Addresses that answered before the apply, but belong to no service of the file. */
  readonly answering?: readonly string[];
  readonly signal: AbortSignal;
  /** The longest wait for the cluster. */
  readonly mostWaitMs?: number | undefined;
  /** Findings from before the work, which it does not wait for. */
  readonly known?: readonly Diagnostic[];
  /** Name of the apply's folder in the history. Left out if there is none. */
  readonly history?: string;
  /** Explains a host's failure to the admin. */
  readonly explain: (error: HostError) => Diagnostic;
  /** Reports something that is no failure, but worth knowing. */
  readonly onNotice: (notice: Diagnostic) => void;
  /** Reports a line of a tool's output, or the progress of a wait. */
  readonly onLine: (line: string) => void;
  /** Prints a line from a node that stays on the screen and in logs. */
  readonly onOutput?: (node: string, line: string) => void;
}
