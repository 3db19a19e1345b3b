/** Executes planned work, measures what visitors notice, and waits until the cluster is healthy. */

import { type Command, script, withTimeout } from '../../command/command.ts';
import { addressId } from '../../config/address-id.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import type { PlannedWork } from '../../plan/impact/planned-work.ts';
import { awaitIdle } from '../../plan/maintenance-mode.ts';
import { runStep } from '../../progress/run-step.ts';
import { enginesOf } from '../../subjects/database-engines.ts';
import type { PartTime } from '../../work/hand-over-times.ts';
import type { ClusterStatus, Verdict } from '../../work/status/cluster-status.ts';
import type { ActionContext } from '../action-context.ts';
import { untilCaughtUp } from './catch-up.ts';
import { inDowntime } from './downtime.ts';
import { leaveNode, reportHandOver, resumeNode, untilWell } from './leave-node.ts';
import { awaitLastMove, moveAddress } from './move-address.ts';
import { countMoveCosts, type MoveCosts } from './move-costs.ts';
import { untilReadyToLeave } from './ready-to-leave.ts';
import { rebootNode } from './reboot-node.ts';
import { type Unserved, unservedSince } from './unserved.ts';
import { askBehindPassword, type VisitorsSaw, watchVisitors } from './watch-visitors.ts';
import { hostOf, lookAgain, mustRun, outcomeOf, type WorkContext, type WorkOutcome } from './work-step.ts';

export interface WorkResult extends WorkOutcome, MoveCosts {
  readonly work: PlannedWork;
  /** Interruptions of the services whose pages this machine can reach. */
  readonly visitors: readonly VisitorsSaw[];
  readonly unserved?: Unserved;
  /** Absent if only addresses moved. */
  readonly handOver?: readonly PartTime[];
  readonly verdict: Verdict;
  readonly headline: string;
  readonly elapsedMs: number;
}

/** A move is very short, so it needs frequent requests. A reboot takes minutes, and frequent requests would fill the site's logs. */
const askEveryMs = { short: 20, long: 100 } as const;

export const runWork = async (work: PlannedWork, on: WorkContext, context: ActionContext): Promise<WorkResult> => {
  const began = performance.now();
  const visitors = await watchVisitors(on.config, {
    everyMs: askEveryMs[work.kind === 'reboot' ? 'long' : 'short'],
    askPage: askBehindPassword(on),
  });
  const leaving = 'node' in work && work.kind !== 'move' ? work.node : undefined;
  const handOver: PartTime[] = [];
  const costs = countMoveCosts(on);
  const timed: WorkContext = { ...costs.context, onHandOver: (times) => handOver.push(...times) };
  const carriedOut = (): Promise<void> => inDowntime(leaving, on, () => carryOut(work, timed, context));
  const ended = await outcomeOf(carriedOut, on.config, context);
  const now = await lookAgain(on);
  const result = ended.outcome === 'done' ? (cameBack(work, now) ?? ended) : withMoveRemedy(work, ended);
  return {
    ...{ work, ...result, visitors: await visitors.end(), verdict: now.verdict, headline: now.headline },
    ...costs.sum(),
    ...(handOver.length === 0 ? {} : { handOver }),
    ...(await unservedSince(began, on.hosts, now)),
    elapsedMs: Math.round(performance.now() - began),
  };
};

/** Pacemaker brings an address back if the new node stops answering, or if the former one looks better to it. */
const cameBack = (work: PlannedWork, { services }: ClusterStatus): WorkOutcome | undefined => {
  if (work.kind !== 'move') return undefined;
  const carriers = services.find(({ name }) => name === work.service)?.carriers ?? [];
  if (carriers.length === 1 && carriers[0] === work.node) return undefined;
  const diagnostic = fault('work/came-back', {
    host: work.node,
    message: `${work.service} did not stay on ${work.node}: it is on ${carriers.join(' and ') || 'no node'}.`,
    remedy: 'To see the reason: relais why',
  });
  return { outcome: 'failed', diagnostics: [diagnostic] };
};

/** Pacemaker continues without relais. `relais move` without a node would then move the service back. */
const withMoveRemedy = (work: PlannedWork, ended: WorkOutcome): WorkOutcome => {
  if (work.kind !== 'move') return ended;
  const remedy = `The cluster may finish the move by itself. To see where ${work.service} is: relais status\nTo try again: relais move ${work.service} ${work.node}`;
  const diagnostics = ended.diagnostics.map((each) => (each.code === 'host/lost' ? { ...each, remedy } : each));
  return { ...ended, diagnostics };
};

const carryOut = async (work: PlannedWork, on: WorkContext, context: ActionContext): Promise<void> => {
  const { before } = on;
  const beganMs = performance.now();
  const asked = hostOf(on, before.viewOf ?? '');
  switch (work.kind) {
    case 'move': {
      const [from = ''] = before.services.find(({ name }) => name === work.service)?.carriers ?? [];
      await untilReadyToLeave({ from, to: work.node, services: [work.service] }, on, context);
      await runStep(on.report, { id: 'move', title: `move ${work.service} to ${work.node}` }, () =>
        moveAddress(addressId({ name: work.service }), work.node, on),
      );
      await untilWell(on, context);
      await awaitLastMove(on);
      return await reportHandOver(beganMs, on);
    }
    case 'standby':
      return await leaveNode(work.node, 'forever', on, context);
    case 'resume':
      await resumeNode(work.node, on);
      break;
    case 'reboot':
      // A node that was already in standby stays in standby after its reboot.
      if (before.nodes.find(({ name }) => name === work.node)?.state !== 'standby')
        await leaveNode(work.node, 'reboot', on, context);
      await rebootNode(work.node, on, context);
      await untilWell(on, context);
      return await untilCaughtUp(work.node, on, context);
    case 'maintenance':
      await pauseDatabases(work.mode, on);
      await runStep(on.report, { id: 'maintenance', title: `switch maintenance mode ${work.mode}` }, () =>
        mustRun(asked, maintenance(work.mode)),
      );
      if (work.mode === 'on') return;
  }
  await untilWell(on, context);
  await reportHandOver(beganMs, on);
};

/** One that has its own idea of who leads must not act either while Pacemaker does not. */
const pauseDatabases = async (mode: 'on' | 'off', { config, hosts }: WorkContext): Promise<void> => {
  const verb = mode === 'on' ? 'pause' : 'resume';
  for (const { program } of enginesOf(config)) {
    const tell = script('[ ! -x "$1" ] || exec "$@"', program, verb);
    await Promise.all([...hosts.values()].map((host) => host.run(tell)));
  }
};

/** Waits for running actions first: a resource that is just stopped would stay stopped. */
const maintenance = (mode: 'on' | 'off'): Command =>
  withTimeout(
    script(
      mode === 'on'
        ? `${awaitIdle}await_idle 60; crm_attribute --name maintenance-mode --update true`
        : `${awaitIdle}crm_attribute --name maintenance-mode --delete && await_idle 60`,
    ),
    80_000,
  );
