/** Reboots a node, and waits until it is a member of the cluster again. */

import { command, withTimeout } from '../../command/command.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { startDeadline } from '../../hosts/slowness.ts';
import { runStep, StepFailed } from '../../progress/run-step.ts';
import { subjects } from '../../subjects/subject-list.ts';
import { clusterView } from '../../work/status/queries/cluster-view.ts';
import type { ActionContext } from '../action-context.ts';
import { inTime } from './downtime.ts';
import { hostOf, mustRun, type WorkContext } from './work-step.ts';

/** Servers with much memory test it for minutes. */
const longestBootMs = 15 * 60_000;
/** From the first login until the node is a member of the cluster. */
const longestJoinMs = 3 * 60_000;
const pauseMs = 500;

export const rebootNode = async (node: string, on: WorkContext, context: ActionContext): Promise<void> => {
  const address = on.config.nodes.find(({ name }) => name === node)?.address ?? node;
  context.signal.throwIfAborted();
  context.leaves?.(`${node} reboots, and rejoins the cluster automatically. To check: relais status`);
  await inTime(node, on, async () => {
    await rebootMachine(hostOf(on, node), address, on, context);
    await awaitMember(node, on, context);
  });
  await on.lockAgain?.(hostOf(on, node));
};

/** Returns when the machine accepts logins again. */
export const rebootMachine = async (
  host: Host,
  address: string,
  { config, report }: Pick<WorkContext, 'config' | 'report'>,
  context: ActionContext,
): Promise<void> => {
  const waits = subjects.flatMap(({ beforeReboot }) => beforeReboot?.(config) ?? []);
  for (const [at, { title, command: wait }] of waits.entries())
    await runStep(report, { id: `before reboot ${at}`, title }, () => mustRun(host, wait, context.signal));
  await runStep(report, { id: 'reboot', title: `reboot ${host.name}` }, async () => {
    const before = await bootOf(host, context.signal);
    if (before === undefined) throw new StepFailed(notBack(host.name, 'does not say when it booted'));
    await context.labs?.prepareReboot(config.nodes, address);
    await host.run(withTimeout(command('systemctl', '--no-block', 'reboot'), 10_000)).catch(ignoreLoss);
    await closeAnew(host);
    await until(startDeadline(longestBootMs, []), context.signal, notBack(host.name, 'has not come back'), async () => {
      const now = await bootOf(host, context.signal);
      return now !== undefined && now !== before;
    });
  });
};

/** Waits until the node is a member again. Its services may return only then. */
export const awaitMember = (node: string, on: WorkContext, context: ActionContext): Promise<void> =>
  runStep(on.report, { id: 'join', title: `wait until ${node} is back in the cluster` }, () =>
    until(
      startDeadline(longestJoinMs, on.hosts.values()),
      context.signal,
      notBack(node, 'runs, but has not rejoined the cluster'),
      async () => {
        if ((await isMemberFor(hostOf(on, node), node, context.signal)) !== true) return false;
        // Without its link, it would be the only member of a separate cluster.
        const others = on.config.nodes.flatMap(({ name }) => (name === node ? [] : (on.hosts.get(name) ?? [])));
        const seen = await Promise.all(others.map((host) => isMemberFor(host, node, context.signal)));
        return seen.includes(true) || !seen.includes(false);
      },
    ),
  );

/**
 * One query. A whole status would take the processors from the node that starts, and busy nodes would never finish it.
 * @returns undefined if that host gives no answer
 */
const isMemberFor = async (host: Host, node: string, signal: AbortSignal): Promise<boolean | undefined> => {
  try {
    const view = clusterView.read(await host.run(clusterView.ask, { signal }));
    return view?.nodes.some(
      ({ name, flags }) => name === node && flags.has('online') && !flags.has('pending') && !flags.has('unclean'),
    );
  } catch (error) {
    ignoreLoss(error);
    return undefined;
  }
};

const notBack = (node: string, what: string) =>
  fault('work/not-back', {
    host: node,
    message: `${node} ${what}.`,
    remedy: `Check its console. When it is back: relais status`,
  });

const ignoreLoss = (error: unknown): void => {
  if (!(error instanceof HostError)) throw error;
};

/** Does not wait for the connection to close: a machine that went down never closes it. */
const closeAnew = (host: Host): Promise<void> =>
  Promise.race([host.close().catch(ignoreLoss), new Promise<void>((resolve) => setTimeout(resolve, 2000))]);

/** @returns the id of the current boot; undefined when the host does not answer. ssh itself tells a slow host from one that is down. */
const bootOf = async (host: Host, signal: AbortSignal): Promise<string | undefined> => {
  try {
    const { stdout, exitCode } = await host.run(command('cat', '/proc/sys/kernel/random/boot_id'), { signal });
    return exitCode === 0 ? stdout.trim() : undefined;
  } catch (error) {
    ignoreLoss(error);
    await closeAnew(host);
    return undefined;
  }
};

const until = async (
  isOver: () => boolean,
  signal: AbortSignal,
  otherwise: StepFailed['diagnostic'],
  isSo: () => Promise<boolean>,
): Promise<void> => {
  while (!(await isSo())) {
    signal.throwIfAborted();
    if (isOver()) throw new StepFailed(otherwise);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
  signal.throwIfAborted();
};
