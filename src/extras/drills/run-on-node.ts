/** Drills that run commands on the node. The node repairs the fault itself if relais can't. */

import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { shellLine } from '../../command/quote.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { StepFailed } from '../../progress/run-step.ts';
import type { Drill, DrillContext } from './drill.ts';

interface NodeCommands {
  readonly inject: readonly Command[];
  /**
   * Runs all commands in order; the exit code of the last one counts. They must also work twice, and before `inject`. They must not
   * contain `$$` or `${`, which systemd.service(5) replaces. Absent when the cluster or the node repairs the fault.
   */
  readonly undo?: readonly Command[];
  /** Waits until the cluster has repaired the fault, or has taken too long. `undo` runs only after that. */
  readonly awaitRepair?: Command;
  readonly cleanup?: Command;
}

/** If relais has been killed, the node repairs the fault after this time. */
const undoAfterS = 180;
const undoUnit = 'relais-drill-return';

export const undoneWithin = `automatically within ${undoAfterS / 60} minutes`;

export const onNode = (
  commandsFor: (context: DrillContext, node: string) => NodeCommands,
): Pick<Drill, 'inject' | 'restore' | 'cleanup'> => ({
  inject: async (context, node) => {
    const host = hostOf(context, node);
    const { inject, undo } = commandsFor(context, node);
    if (undo !== undefined) {
      await host.run(forgetUndo);
      await mustRun(host, undoLater(inOneShell(undo)));
    }
    for (const each of inject) await mustRun(host, each);
  },
  restore: async (context, node) => {
    const host = hostOf(context, node);
    const { undo, awaitRepair } = commandsFor(context, node);
    if (awaitRepair !== undefined) await waitFor(host, awaitRepair, context.signal);
    if (undo !== undefined) await mustRun(host, withTimeout(inOneShell(undo), 120_000));
  },
  // Not earlier: after a failed repair, the node must still try itself.
  cleanup: async (context, node) => {
    const host = hostOf(context, node);
    const { cleanup } = commandsFor(context, node);
    await host.run(forgetUndo);
    if (cleanup !== undefined) await host.run(cleanup);
  },
});

export const hostOf = ({ hosts }: DrillContext, node: string): Host => {
  const host = hosts.get(node);
  if (host === undefined) throw new Error(`The drill has no way to ${node}.`);
  return host;
};

/** @throws StepFailed when the exit code is not 0 */
const mustRun = async (host: Host, what: Command): Promise<void> => {
  const answer = await host.run(what);
  if (answer.exitCode === 0) return;
  throw new StepFailed(
    fault('drill/step-failed', {
      host: host.name,
      message: `\`${what.argv.join(' ').replaceAll(/\s+/g, ' ').slice(0, 200)}\` failed with exit code ${answer.exitCode}.`,
      remedy: 'To see the reason, type on the node: `journalctl --since -5min`. Then check: `relais status`.',
      detail: answer.stderr.trim().slice(0, 500),
    }),
  );
};

/** Runs a command in its own unit, so that it does not depend on a shell or connection. */
export const inItsOwnUnit = (unit: string, what: Command): Command =>
  command('systemd-run', '--quiet', '--collect', `--unit=${unit}`, ...what.argv);

const inOneShell = (commands: readonly Command[]): Command => script(commands.map(shellLine).join('\n'));

const undoLater = (undo: Command): Command =>
  command('systemd-run', '--quiet', '--collect', `--unit=${undoUnit}`, `--on-active=${undoAfterS}s`, ...undo.argv);

const forgetUndo = command('systemctl', 'stop', `${undoUnit}.timer`);

/** Waits for a command. An interruption ends only the wait, so that the repair can start. */
const waitFor = async (host: Host, what: Command, signal: AbortSignal): Promise<void> => {
  if (signal.aborted) return;
  try {
    await host.run(what, { signal });
  } catch (error) {
    if (!(error instanceof HostError && error.reason === 'cancelled')) throw error;
  }
};
