/** The parts that all stages of an upgrade to the next release use: the lock, the machines' states, and waiting for a healthy cluster. */

import { setTimeout as pause } from 'node:timers/promises';
import type { ActionContext } from '../../actions/action-context.ts';
import { lockReached } from '../../actions/lock-nodes.ts';
import type { PageAsker } from '../../actions/page-asker.ts';
import { lookAgain, type WorkContext } from '../../actions/planned-work/work-step.ts';
import type { Command } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { causeOf } from '../../diagnostic/cause.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { type ReleaseState, type ReleaseStep, releaseState } from '../../facts/releases.ts';
import type { Host } from '../../hosts/host.ts';
import { runCommands } from '../../hosts/run-commands.ts';
import { stream } from '../../progress/progress.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { whyUnhealthy } from '../../work/status/take-away.ts';

export interface ReleaseWork {
  readonly config: ClusterConfig;
  readonly release: ReleaseStep;
  /** The nodes, by name. */
  readonly hosts: ReadonlyMap<string, Host>;
  readonly askPage: PageAsker;
  readonly context: ActionContext;
  /** How long to wait for another admin's command. */
  readonly waitMs: number;
  /** The command that continues the work. */
  readonly again: string;
  readonly onDatabasePause: (ms: number) => void;
}

export type Stage = ReleaseWork & WorkContext;

/** A reboot ends a node's lock, so each stage takes it again. @throws StepFailed when another command has it */
export const inStage = async (work: ReleaseWork, run: (stage: Stage) => Promise<void>): Promise<void> => {
  const { config, hosts, context, waitMs } = work;
  context.signal.throwIfAborted();
  const lock = await lockReached(hosts, config, { doing: 'upgrade', waitMs }, context);
  if (!('release' in lock)) throw new StepFailed(lock);
  try {
    await context.follow(stream(async (report) => await run({ ...work, report, before: await lookAgain(work) })));
  } finally {
    await lock.release();
  }
};

/** @throws StepFailed when it does not say, HostError when it is lost */
export const stateOf = async (host: Host): Promise<ReleaseState> => {
  const answer = await host.run(releaseState.ask);
  if (answer.exitCode === 0) return releaseState.read(answer) ?? { debian: '' };
  const message = `${host.name} does not say which release it has.`;
  const remedy = 'Check the machine: relais check';
  throw new StepFailed(fault('release/no-answer', { host: host.name, message, remedy, detail: answer.stderr.trim() }));
};

/** Runs a command as a step, and shows its lines. It runs on if the connection is lost, and Ctrl-C waits for it, unless it only watches. @returns what it printed */
export const runStepOfStage = async (
  { report, again, context }: Stage,
  host: Host,
  title: string,
  what: Command,
  failed: Pick<Diagnostic, 'code' | 'message'> & { readonly first?: string; readonly onlyWatches?: true },
): Promise<string> => {
  const { code, message, first = `Fix what ${host.name} reports.`, onlyWatches } = failed;
  const ending = onlyWatches ? { signal: context.signal } : ({ whenLost: 'finish' } as const);
  const printed = await runStep(report, { id: `${host.name}/${title}`, title }, (onLine) =>
    runCommands(host, [what], { onLine, ...ending }, (result) =>
      fault(code, { host: host.name, message, remedy: `${first} Then: ${again}`, detail: causeOf(result, 14) }),
    ),
  );
  context.signal.throwIfAborted();
  return printed;
};

/** Long enough for a machine that has just got its power back. */
const patienceMs = 240_000;

/** @throws StepFailed when it stays unhealthy */
export const untilSound = async (stage: Stage, absent: readonly string[] = []): Promise<ClusterStatus> => {
  const { report, context, again } = stage;
  let status = await lookAgain(stage);
  if (whyUnhealthy(status, absent) === undefined) return status;
  await runStep(report, { id: 'sound', title: 'wait until the cluster is healthy' }, async () => {
    for (const untilMs = performance.now() + patienceMs; ; status = await lookAgain(stage)) {
      const why = whyUnhealthy(status, absent);
      if (why === undefined) return;
      report({ kind: 'line', id: 'sound', text: why });
      if (performance.now() > untilMs) throw new StepFailed(notSound(why, again));
      await pause(3000, undefined, { signal: context.signal });
    }
  });
  return status;
};

export const notSound = (why: string, again: string): Diagnostic =>
  fault('release/not-healthy', {
    message: `The upgrade takes a machine away only while all others are healthy. ${why}`,
    remedy: `To see how to fix this: relais status\nThen: ${again}`,
  });
