/** Repairs the fault of a drill, and waits until the earlier state of the cluster is restored. */

import { command } from '../../command/command.ts';
import { addressId } from '../../config/address-id.ts';
import { serverId, serverOf } from '../../config/servers.ts';
import { HostError } from '../../hosts/host.ts';
import { StepFailed } from '../../progress/run-step.ts';
import { databasesIn } from '../../subjects/database/database-status.ts';
import type { Restored } from '../../work/drill-result.ts';
import { forgetFailure } from '../../work/forget-failure.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { isFailedAction } from '../../work/status/findings/resources.ts';
import { observeStatus } from '../../work/status/observe-status.ts';
import { forbidsLoss } from '../../work/status/take-away.ts';
import type { Drill, DrillContext } from './drill.ts';

const pollMs = 250;
/** Repairs again after this time, because the first repair may have run before the fault was complete. */
const againAfterMs = 15_000;

/** A node that boots must not delay the first looks. Later ones wait longer, because busy nodes may never answer that fast. */
const answerLimitAfter = (tookMs: number): number => Math.min(30_000, Math.max(4000, Math.round(tookMs / 4)));

/** Never rejects because of a host: the result contains what could not be repaired. The drill's signal does not interrupt it. */
export const restore = async (
  drill: Drill,
  context: DrillContext,
  node: string,
  before: ClusterStatus,
  limitMs: number,
): Promise<Restored> => {
  const startMs = performance.now();
  let complaint = await attempt(() => drill.restore(context, node));
  let triedMs = performance.now();
  for (;;) {
    const answerMs = answerLimitAfter(performance.now() - startMs);
    const now = await observeStatus(context.config, context.hosts, { limits: { loginMs: answerMs, answerMs } });
    const missing = notAsBefore(before, now);
    const tookMs = Math.round(performance.now() - startMs);
    if (missing.length === 0) {
      await attempt(() => drill.cleanup(context, node));
      return { outcome: 'as-before', tookMs, missing };
    }
    if (tookMs >= limitMs) {
      return { outcome: 'not-as-before', tookMs, missing: complaint === undefined ? missing : [...missing, complaint] };
    }
    if (complaint !== undefined || performance.now() - triedMs > againAfterMs) {
      complaint = await attempt(() => drill.restore(context, node));
      triedMs = performance.now();
    }
    if (newFailures(before, now).length > 0 && now.resources.every(({ pending }) => pending === undefined)) {
      await attempt(() => forgetFailures(context, node));
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
};

/**
 * Clears the failures of the drill. Otherwise Pacemaker would give up the server on this node after three failures within ten minutes, or
 * after one failed start.
 */
const forgetFailures = async ({ hosts, service }: DrillContext, node: string): Promise<void> => {
  const server = serverOf(service);
  const others = [...hosts.keys()].filter((name) => name !== node);
  for (const [program, ...words] of [
    ...(server === undefined ? [] : forgetFailure({ resource: serverId(server), node, cameFrom: [] })),
    ...forgetFailure({ resource: addressId(service), node, cameFrom: others }),
  ]) {
    await hosts.get(node)?.run(command(program, ...words));
  }
};

const newFailures = (before: ClusterStatus, now: ClusterStatus): readonly string[] => {
  const failuresOf = ({ findings }: ClusterStatus): string[] =>
    findings.flatMap(({ code, message }) => (isFailedAction(code) ? [message] : []));
  const known = new Set(failuresOf(before));
  return failuresOf(now).filter((message) => !known.has(message));
};

const attempt = async (work: () => Promise<void>): Promise<string | undefined> => {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (error instanceof HostError || error instanceof StepFailed) return error.message;
    throw error;
  }
};

/** @returns remaining differences to the earlier state, as text. Resources may run on other nodes than before. */
export const notAsBefore = (before: ClusterStatus, now: ClusterStatus): readonly string[] => {
  const nodes = before.nodes.flatMap(({ name, state }) => {
    const node = now.nodes.find((one) => one.name === name);
    if (node?.state === state) return [];
    return [`${name} is ${node?.state ?? 'missing'}, but was ${state}`];
  });
  const resources = before.resources.flatMap(({ id, active, trouble }) => {
    const resource = now.resources.find((one) => one.id === id);
    if (resource === undefined) return [`${id} is missing`];
    if (resource.pending !== undefined) return [`${id} has a running operation: ${resource.pending}`];
    if (resource.trouble !== trouble)
      return [`${id} is ${resource.trouble ?? 'healthy'}, but was ${trouble ?? 'healthy'}`];
    if (resource.active.length === active.length) return [];
    return [`${id} runs on ${resource.active.length} nodes, but ran on ${active.length}`];
  });
  const services = before.services.flatMap(({ name, prefer, carriers }) => {
    const service = now.services.find((one) => one.name === name);
    if (service?.carriers.length !== 1) return [`${name} is held by ${service?.carriers.length ?? 0} nodes`];
    // No page shows that such a node could serve, so the address does not return to it by itself.
    const isUnproven = now.findings.some(({ code, host }) => code === 'status/spare-unproven' && host === prefer);
    const home = prefer !== undefined && carriers[0] === prefer && !isUnproven;
    return home && service.carriers[0] !== prefer ? [`${name} is on ${service.carriers[0]}, but was on ${prefer}`] : [];
  });
  // The next drill would be refused.
  const known = new Set(before.findings.map(({ code }) => code));
  const silent = now.findings.flatMap(({ code, message }) => (forbidsLoss(code) && !known.has(code) ? [message] : []));
  return [...nodes, ...resources, ...services, ...databasesBehind(before, now), ...silent, ...newFailures(before, now)];
};

/** A node is online long before its database has caught up, and can't take over until then. */
const databasesBehind = (before: ClusterStatus, now: ClusterStatus): readonly string[] => {
  const isCurrent = (state = 'unknown'): boolean => state === 'ready' || state === 'standby';
  return databasesIn(before).flatMap(({ nodes }, at) =>
    nodes.flatMap(({ node, state: was }) => {
      const state = databasesIn(now)[at]?.nodes.find((one) => one.node === node)?.state;
      return isCurrent(was) && !isCurrent(state) ? [`the database on ${node} is ${state ?? 'unknown'}`] : [];
    }),
  );
};
