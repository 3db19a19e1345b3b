/** Tests fencing: the cluster switches a node off and on, as if it hung, and relais checks which machine boots. */

import { setTimeout as pass } from 'node:timers/promises';
import { type CommandResult, command, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { pagesOf } from '../config/pages.ts';
import { type Diagnostic, fault, isFault } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { type Report, stream } from '../progress/progress.ts';
import { runStep } from '../progress/run-step.ts';
import { failedTrial, fencedAttribute } from '../subjects/fencing/findings.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import { limitsFor, observeStatus } from '../work/status/observe-status.ts';
import { obstaclesTo } from '../work/status/take-away.ts';
import type { ActionContext } from './action-context.ts';
import { hostsOnDemand } from './open-hosts.ts';
import { pageAsker } from './page-asker.ts';

export type ProofEnd =
  | { readonly kind: 'proven'; readonly proof: FencingProof }
  /** Nothing was done yet: the admin has to accept the interruption of these services first. */
  | { readonly kind: 'to be confirmed'; readonly holds: readonly string[] }
  /** The test was refused or failed; see the diagnostics. */
  | { readonly kind: 'failed'; readonly diagnostics: readonly Diagnostic[] }
  /** `given`: the cluster already has the order, and will switch the node off and on. */
  | { readonly kind: 'interrupted'; readonly order: 'given' | 'not given' };

export interface FencingProof {
  readonly format: 'relais.fencing-proof/1';
  readonly node: string;
  /** The node that gave the order. */
  readonly from: string;
  /** From the order until the device reported that the node was switched off and on. */
  readonly fencedAfterMs: number;
  /** From the order until the node was a member again. */
  readonly backAfterMs: number;
  /** Longest time without a page; absent without a site. */
  readonly longestGapMs?: number;
}

/** Real servers test their memory for minutes. */
const backLimitMs = 20 * 60_000;

export const proveFencing = async (
  node: string,
  config: ClusterConfig,
  interruptions: 'yes' | 'ask',
  context: ActionContext,
): Promise<ProofEnd> => {
  await using open = hostsOnDemand(config, context);
  const { hosts } = open;
  const look = (): Promise<ClusterStatus> =>
    observeStatus(config, hosts, { limits: limitsFor(10_000), signal: context.signal });
  const before = await look();
  if (context.signal.aborted) return { kind: 'interrupted', order: 'not given' };
  const refusals = whyNot(node, config, before);
  if (refusals.length > 0) return { kind: 'failed', diagnostics: refusals };
  const from =
    before.nodes.find(({ name, state, ssh }) => name !== node && state === 'online' && ssh === 'reached')?.name ?? '';
  const holds = before.services.filter(({ carriers }) => carriers.includes(node)).map(({ name }) => name);
  if (interruptions === 'ask') return { kind: 'to be confirmed', holds };

  const boots = await bootIds(hosts);
  if (context.signal.aborted) return { kind: 'interrupted', order: 'not given' };
  const watch = watchPages(config);
  const remember = async (trial: string): Promise<void> => {
    const words = ['--node', node, '--name', fencedAttribute, '--update', trial, '--lifetime', 'forever'];
    await hosts.get(from)?.run(command('crm_attribute', ...words));
  };
  const disproved = async (diagnostic: Diagnostic): Promise<ProofEnd> => {
    await remember(`${failedTrial}${new Date().toISOString()}`);
    return { kind: 'failed', diagnostics: [diagnostic] };
  };
  try {
    return await context.follow(
      stream(async (report): Promise<ProofEnd> => {
        const began = performance.now();
        const fenced = await step(report, `switch ${node} off and on, from ${from}`, context.signal, () =>
          order(hosts, from, node, context.signal),
        );
        if (context.signal.aborted) return { kind: 'interrupted', order: 'given' };
        if (fenced !== undefined) return await disproved(fenced);
        const fencedAfterMs = Math.round(performance.now() - began);
        const other = await step(report, `wait until ${node} is back`, context.signal, () =>
          awaitBack(node, boots, hosts, look, report, context.signal),
        );
        if (context.signal.aborted) return { kind: 'interrupted', order: 'given' };
        if (other !== undefined)
          return other.code === notBack ? { kind: 'failed', diagnostics: [other] } : await disproved(other);
        const backAfterMs = Math.round(performance.now() - began);
        await remember(new Date().toISOString());
        const longestGapMs = watch.longestGapMs();
        return {
          kind: 'proven',
          proof: { format: 'relais.fencing-proof/1', node, from, fencedAfterMs, backAfterMs, longestGapMs },
        };
      }),
    );
  } finally {
    watch.stop();
  }
};

const whyNot = (node: string, config: ClusterConfig, status: ClusterStatus): readonly Diagnostic[] => {
  const { nodes, file } = config;
  const place = nodes.find(({ name }) => name === node)?.place;
  if (place === undefined) {
    const names = nodes.map(({ name }) => name).join(', ');
    return [
      fault('drill/no-such-node', { message: `${file} has no node ${node}.`, remedy: `Use one of these: ${names}.` }),
    ];
  }
  const faults = status.findings.filter(isFault);
  const online = status.nodes.filter(({ state, ssh }) => state === 'online' && ssh === 'reached');
  if (faults.length > 0 || online.length < 2 || !online.some(({ name }) => name === node)) {
    const message = `The cluster is not healthy, so switching ${node} off would be an outage.`;
    return [fault('drill/not-healthy', { place, message, remedy: 'Fix the problems first: relais status' }), ...faults];
  }
  if (status.fencing?.nodes.some((each) => each.node === node && each.devices.length > 0))
    return obstaclesTo('failure', node, config, status);
  return [
    fault('drill/no-fence-device', {
      place,
      message: `No fence device can switch ${node} off.`,
      remedy: `Add its device under fencing: in ${file}, then: relais apply`,
    }),
  ];
};

const bootIds = async (hosts: ReadonlyMap<string, Host>): Promise<ReadonlyMap<string, string>> =>
  new Map(await Promise.all([...hosts].map(async ([name, host]) => [name, await bootIdOf(host)] as const)));

/** @returns '' when the host does not answer */
const bootIdOf = async (host: Host | undefined): Promise<string> => {
  try {
    const answer = await host?.run(withTimeout(command('cat', '/proc/sys/kernel/random/boot_id'), 5000));
    return answer?.stdout.trim() ?? '';
  } catch (error) {
    if (error instanceof HostError) return '';
    throw error;
  }
};

/** Fences the node as Pacemaker itself would: stonith_admin(8). @returns undefined on success */
const order = async (
  hosts: ReadonlyMap<string, Host>,
  from: string,
  node: string,
  signal: AbortSignal,
): Promise<Diagnostic | undefined> => {
  const asked = withTimeout(command('stonith_admin', '--reboot', node, '--timeout', '120'), 150_000);
  let answer: CommandResult | undefined;
  try {
    answer = await hosts.get(from)?.run(asked, { signal });
  } catch (error) {
    if (error instanceof HostError && signal.aborted) return undefined;
    throw error;
  }
  if (answer?.exitCode === 0) return undefined;
  return fault('drill/not-fenced', {
    host: from,
    message: `${from} could not switch ${node} off. If ${node} hung, no other node would take over its services.`,
    remedy: 'Check the address and password of the fence device: relais check',
    detail: `${answer?.stdout}\n${answer?.stderr}`.trim().slice(-500),
  });
};

const notBack = 'drill/not-back';

/** Most machines need less time for each stage. After this, print what is missing. */
const usualMs = 60_000;

/** A machine that still answers after this time was not switched off. Some BMCs shut the system down first. */
const stillOnMs = 30_000;

const whatToLookAt = {
  'not booted': (node: string) =>
    `${node} was switched off and has not booted yet. Some servers test their memory for minutes. Otherwise check its console, and switch it on if it is off. Ctrl-C only stops waiting.`,
  'not a member': (node: string) =>
    `${node} has booted, but is not in the cluster yet. To see the reason, type on ${node}: systemctl status corosync pacemaker`,
} as const;

/** Waits until the node has booted and is a member. Detects when another machine was rebooted instead. */
const awaitBack = async (
  node: string,
  before: ReadonlyMap<string, string>,
  hosts: ReadonlyMap<string, Host>,
  look: () => Promise<ClusterStatus>,
  report: Report,
  signal: AbortSignal,
): Promise<Diagnostic | undefined> => {
  const began = performance.now();
  let since = began;
  let stage: keyof typeof whatToLookAt = 'not booted';
  let isTold = false;
  while (!signal.aborted) {
    const now = await bootIds(hosts);
    const changed = [...now].filter(([name, id]) => id !== '' && id !== before.get(name)).map(([name]) => name);
    const wrong = changed.find((name) => name !== node);
    if (wrong !== undefined) {
      return fault('drill/other-machine-fenced', {
        message: `${wrong} was switched off instead of ${node}: their fence devices are mixed up.`,
        remedy: 'Swap the addresses (or plugs) of the two under fencing:, then: relais apply',
      });
    }
    const elapsedMs = performance.now() - began;
    if (changed.includes(node) && stage === 'not booted') {
      [stage, since, isTold] = ['not a member', performance.now(), false];
    }
    if (!isTold && performance.now() - since > usualMs) {
      isTold = true;
      report({ kind: 'said', text: whatToLookAt[stage](node) });
    }
    if (changed.includes(node)) {
      const status = await look().catch(() => undefined);
      if (status?.nodes.some(({ name, state }) => name === node && state === 'online')) return undefined;
    } else if (now.get(node) !== '' && elapsedMs > stillOnMs) {
      return fault('drill/not-switched-off', {
        message: `The fence device reports ${node} as switched off, but ${node} still runs. If ${node} hung, two nodes would hold the address.`,
        remedy:
          'The device is broken or belongs to another machine. Check its address under fencing:, then: relais apply',
      });
    }
    if (elapsedMs > backLimitMs) {
      return fault(notBack, {
        message: `${node} was switched off and is not back after ${backLimitMs / 60_000} minutes.`,
        remedy: `Check its console. Then: relais status`,
      });
    }
    await pass(1000, undefined, { signal }).catch(() => {});
  }
  return undefined;
};

/** Requests a page of each service repeatedly, and measures the gaps. */
const watchPages = (
  config: ClusterConfig,
): { readonly longestGapMs: () => number | undefined; readonly stop: () => void } => {
  const ask = pageAsker(1000);
  const pages = config.services.flatMap((service) => pagesOf(service).slice(0, 1));
  const answered = pages.map(() => performance.now());
  const gaps = pages.map(() => 0);
  let isOver = false;
  const begin = async (page: (typeof pages)[number], at: number): Promise<void> => {
    while (!isOver) {
      const answer = await ask(page);
      const now = performance.now();
      if (answer.kind === 'answered' && answer.status < 500) {
        gaps[at] = Math.max(gaps[at] ?? 0, now - (answered[at] ?? now));
        answered[at] = now;
      }
      await pass(50);
    }
  };
  for (const [at, page] of pages.entries()) void begin(page, at);
  return {
    longestGapMs: () => (pages.length === 0 ? undefined : Math.round(Math.max(...gaps))),
    stop: () => {
      isOver = true;
    },
  };
};

const step = (report: Report, title: string, signal: AbortSignal, work: () => Promise<Diagnostic | undefined>) =>
  runStep(
    report,
    { id: `drill/${title}`, title },
    work,
    (failure) => failure ?? (signal.aborted ? 'cut short' : 'done'),
  );
