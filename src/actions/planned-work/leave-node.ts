/** Moves all services away from a node, and lets it serve again. */

import { type Command, command, script, withTimeout } from '../../command/command.ts';
import { type Diagnostic, isFault } from '../../diagnostic/diagnostic.ts';
import { HostError } from '../../hosts/host.ts';
import { awaitIdle } from '../../plan/maintenance-mode.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { countCutUploads, handOverIdentifier, readPartTimes, readWritePausesMs } from '../../work/hand-over-times.ts';
import type { ActionContext } from '../action-context.ts';
import { awaitWell } from '../await-well.ts';
import { servicesOn, untilReadyToLeave } from './ready-to-leave.ts';
import { hostOf, lookAgain, mustRun, type WorkContext } from './work-step.ts';

/**
 * Puts the node in standby and waits until its services answer elsewhere. If they do not, ends the standby.
 * @param lifetime `reboot`: the standby ends when the node has booted, even if relais has been killed
 */
export const leaveNode = async (
  node: string,
  lifetime: 'forever' | 'reboot',
  on: WorkContext,
  context: ActionContext,
): Promise<void> => {
  const asked = hostOf(on, on.before.viewOf ?? '');
  const leaving = { from: node, services: servicesOn(node, on) };
  await untilReadyToLeave(leaving, on, context);
  const beganMs = performance.now();
  context.leaves?.(`${node} may be in standby. Let it serve again: relais resume ${node}`);
  try {
    await runStep(on.report, { id: 'standby', title: `move all services away from ${node}` }, async () => {
      await mustRun(asked, command('crm_standby', '--node', node, '--lifetime', lifetime, '--update', 'on'));
      await mustRun(asked, untilIdle, context.signal);
    });
    await untilWell(on, context);
    await reportHandOver(beganMs, on);
    // Requests that were still running may have written more files.
    await untilReadyToLeave(leaving, on, context, ['last']);
  } catch (error) {
    if (context.signal.aborted || !(error instanceof StepFailed)) {
      if (lifetime === 'reboot') await resumeNode(node, on);
      throw error;
    }
    await resumeNode(node, on);
    const { message, remedy, ...rest } = error.diagnostic;
    throw new StepFailed(
      {
        ...rest,
        message: `The cluster was not healthy without ${node}, so relais ended its standby. ${message}`,
        remedy,
      },
      'put back',
    );
  }
};

export const resumeNode = (node: string, on: WorkContext): Promise<void> =>
  runStep(on.report, { id: 'resume', title: `let ${node} serve again` }, () =>
    mustRun(hostOf(on, on.before.viewOf ?? ''), resume(node)),
  );

export const untilWell = (on: WorkContext, context: ActionContext): Promise<void> =>
  runStep(on.report, { id: 'settle', title: 'wait until the cluster is healthy' }, async () => {
    await askNodes(untilStarted, on, context.signal);
    const unwell = await awaitWell(on, (text) => on.report({ kind: 'line', id: 'settle', text }), context);
    context.signal.throwIfAborted();
    if (unwell !== undefined && (await newFaults(on)).length > 0) throw new StepFailed(unwell);
  });

/** Each status starts many programs on the nodes. They would slow down a stack's start, and the visitors who have waited for it. */
const untilStarted = withTimeout(
  script(`! timeout 20 pidwait --full '^/usr/bin/python3 .*/relais/move arrived$' || sleep 2`),
  30_000,
);

/** Returns the output of each node, which is empty without an answer. */
const askNodes = async (what: Command, on: WorkContext, signal?: AbortSignal): Promise<ReadonlyMap<string, string>> => {
  const ask = async ({ name }: { readonly name: string }): Promise<[string, string]> => {
    const answer = await on.hosts
      .get(name)
      ?.run(what, { signal })
      .catch((error: unknown) => {
        if (error instanceof HostError) return undefined;
        throw error;
      });
    return [name, answer?.stdout ?? ''];
  };
  return new Map(await Promise.all(on.before.nodes.filter(({ ssh }) => ssh === 'reached').map(ask)));
};

/** @param beganMs by `performance.now()` */
export const reportHandOver = async (beganMs: number, on: WorkContext): Promise<void> => {
  const since = `--since=-${Math.ceil((performance.now() - beganMs) / 1000) + 1}s`;
  const query = command('journalctl', '--quiet', '--output=short-unix', `--identifier=${handOverIdentifier}`, since);
  const journals = await askNodes(query, on);
  for (const ms of [...journals.values()].flatMap(readWritePausesMs)) on.onDatabasePause?.(ms);
  for (const journal of journals.values()) on.onCutUploads?.(countCutUploads(journal));
  on.onHandOver?.(readPartTimes(journals));
};

/** Returns only faults that did not exist before the work. */
const newFaults = async (on: WorkContext): Promise<readonly Diagnostic[]> => {
  const known = new Set(on.before.findings.map(({ code, host }) => `${code} ${host}`));
  return (await lookAgain(on)).findings.filter((each) => isFault(each) && !known.has(`${each.code} ${each.host}`));
};

/** Services that first wait for their files take longest: see src/node/relais/hand_over/steps.py. */
const idleS = 300;

const untilIdle = withTimeout(script(`${awaitIdle}await_idle ${idleS}`), (idleS + 30) * 1000);

/** Ignores attributes that do not exist. */
const resume = (node: string): Command =>
  withTimeout(
    script(
      `${awaitIdle}crm_standby --node "$1" --lifetime reboot --delete >/dev/null 2>&1
crm_attribute --node "$1" --name maintenance --delete >/dev/null 2>&1
crm_standby --node "$1" --lifetime forever --delete >/dev/null 2>&1
await_idle ${idleS}`,
      node,
    ),
    (idleS + 30) * 1000,
  );
