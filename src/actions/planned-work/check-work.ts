/** Checks whether planned work is possible now: another node must be able to serve the visitors. */

import { fileWord } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { releasesDiffer } from '../../facts/releases.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { PlannedWork } from '../../plan/impact/planned-work.ts';
import type { ClusterStatus, NodeStatus } from '../../work/status/cluster-status.ts';
import { obstaclesTo, successorsOf, unfitFor } from '../../work/status/take-away.ts';

/** The requested work. A move may omit its target node. */
export type WorkWish =
  | Exclude<PlannedWork, { readonly kind: 'move' }>
  | { readonly kind: 'move'; readonly service: string; readonly node?: string | undefined };

/** The work as typed. A move may omit the service when the file has only one. */
export type AskedWork =
  WorkWish | { readonly kind: 'move'; readonly service?: string | undefined; readonly node?: string | undefined };

type CheckedWork =
  | { readonly kind: 'fit'; readonly work: PlannedWork }
  /** Nothing to do; the message says why. */
  | { readonly kind: 'unchanged'; readonly message: string }
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] };

const refused = (...diagnostics: readonly Diagnostic[]): CheckedWork => ({ kind: 'refused', diagnostics });

const unchanged = (message: string): CheckedWork => ({ kind: 'unchanged', message });

/** @returns undefined when the service is ambiguous, or there is none */
export const completeWish = (asked: AskedWork, { nodes, services }: ClusterConfig): WorkWish | undefined => {
  if (asked.kind !== 'move') return asked;
  const isNamed = (all: readonly { readonly name: string }[]): boolean =>
    all.some(({ name }) => name === asked.service);
  const { service, node } =
    asked.node === undefined && !isNamed(services) && isNamed(nodes) ? { node: asked.service } : asked;
  if (service !== undefined) return { kind: 'move', service, node };
  const [only, ...others] = services;
  return only === undefined || others.length > 0 ? undefined : { kind: 'move', service: only.name, node };
};

export const whichService = ({ services, file }: ClusterConfig): Diagnostic =>
  fault('work/which-service', {
    message: `${file} has ${services.length === 0 ? 'no service' : `${services.length} services`} with an address.`,
    remedy:
      services.length === 0
        ? 'Nothing can be moved.'
        : `Name the service to move: ${joinNames(services.map(({ name }) => name))}.`,
  });

/** Checks that the file has the named node and service. Needs no host. */
export const checkNames = ({ nodes, services, file }: ClusterConfig, wish: WorkWish): readonly Diagnostic[] => {
  const named = (what: 'node' | 'service', name: string, all: readonly { readonly name: string }[]) => {
    const names = all.map((each) => each.name);
    if (names.includes(name)) return [];
    const near = nearest(name, names);
    return [
      fault(`work/no-such-${what}`, {
        message: `${file} has no ${what} ${name}.`,
        remedy: near === undefined ? `Use one of these: ${joinNames(names)}.` : `Did you mean ${near}?`,
      }),
    ];
  };
  if (wish.kind === 'maintenance') return [];
  return [
    ...(wish.kind === 'move' ? named('service', wish.service, services) : []),
    ...(wish.node === undefined ? [] : named('node', wish.node, nodes)),
  ];
};

export const checkWork = (wish: WorkWish, config: ClusterConfig, status: ClusterStatus): CheckedWork => {
  if (status.viewOf === undefined)
    return refused(
      fault('work/no-cluster', {
        message: 'Nothing was changed: no node can report the state of the cluster.',
        remedy: `Fix the problems below first, or see relais status${fileWord(config.file)}.`,
      }),
      ...status.findings.filter((each) => isFault(each) || each.code === 'status/slow'),
    );
  const isMaintained = status.findings.some(({ code }) => code === 'status/maintenance');
  if (wish.kind === 'maintenance') {
    return (wish.mode === 'on') === isMaintained
      ? unchanged(`maintenance mode is already ${wish.mode}.`)
      : { kind: 'fit', work: wish };
  }
  if (isMaintained)
    return refused(
      fault('work/maintenance', {
        message: 'The cluster is in maintenance mode, so Pacemaker would not move anything.',
        remedy: `End it first: relais maintenance off${fileWord(config.file)}`,
      }),
    );
  if (status.quorum?.quorate === 'no')
    return refused(
      fault('work/no-quorum', {
        message: 'The cluster has no quorum, so Pacemaker would not move anything.',
        remedy: `Bring the other nodes back first. To see their problems: relais status${fileWord(config.file)}`,
      }),
    );
  if (wish.kind === 'move') return checkMove(wish, config, status);
  const node = status.nodes.find(({ name }) => name === wish.node);
  if (node === undefined) throw new Error(`${wish.node} is in the file, and has no status.`);
  if (wish.kind === 'resume') return checkResume(wish, node, config, status);
  if (wish.kind === 'standby' && node.state === 'standby') return unchanged(`${node.name} is already in standby.`);
  const faults = [
    ...(wish.kind === 'reboot' ? checkReboot(node, config, status) : []),
    ...obstaclesTo(wish.kind === 'reboot' ? 'shutdown' : 'services', node.name, config, status),
  ];
  return faults.length > 0 ? refused(...faults) : { kind: 'fit', work: wish };
};

const checkReboot = (node: NodeStatus, config: ClusterConfig, { findings }: ClusterStatus): readonly Diagnostic[] => {
  const about = { host: node.name, place: config.nodes.find(({ name }) => name === node.name)?.place };
  if (node.ssh !== 'reached')
    return [
      fault('work/not-reached', {
        ...about,
        message: `ssh can't reach ${node.name}, so relais can't reboot it.`,
        remedy: `To see the reason: relais check${fileWord(config.file)}`,
      }),
    ];
  return [
    ...findings
      .filter(({ code, host }) => code === releasesDiffer && host === node.name)
      .map(({ message, remedy }) => fault('work/old-release', { ...about, message, remedy })),
    ...(node.startsAtBoot === 'no'
      ? [
          fault('work/not-at-boot', {
            ...about,
            message: `${node.name} does not start the cluster at boot, so it would not rejoin automatically.`,
            remedy: `To enable it: relais apply${fileWord(config.file)}`,
          }),
        ]
      : []),
  ];
};

const checkResume = (
  work: Extract<PlannedWork, { readonly kind: 'resume' | 'standby' | 'reboot' }>,
  { name, state }: NodeStatus,
  { file }: ClusterConfig,
  { findings }: ClusterStatus,
): CheckedWork => {
  if (findings.some(({ code, host }) => code === 'status/node-missed-apply' && host === name))
    return refused(
      fault('work/missed-apply', {
        message: `${name} has missed an apply. It serves nothing until it is updated.`,
        remedy: `Update it, and it will serve again: relais apply${fileWord(file)}`,
        host: name,
      }),
    );
  if (state === 'online') return unchanged(`${name} is not in standby or maintenance.`);
  return { kind: 'fit', work };
};

const checkMove = (
  { service: name, node: wished }: Extract<WorkWish, { readonly kind: 'move' }>,
  config: ClusterConfig,
  status: ClusterStatus,
): CheckedWork => {
  const service = status.services.find((each) => each.name === name);
  const [from] = service?.carriers ?? [];
  const file = fileWord(config.file);
  // A node that gives no answer may have the address all the same.
  const unasked = status.nodes.find((each) => each.ssh !== 'reached' && service?.holders.includes(each.name));
  if (from === undefined && unasked !== undefined)
    return refused(
      fault('work/not-reached', {
        host: unasked.name,
        message: `Nothing was changed: the cluster has ${name} on ${unasked.name}, but that node does not answer by ssh.`,
        remedy: `If it is only busy, try again. To see its problem: relais status${file}`,
      }),
    );
  if (from === undefined)
    return refused(
      fault('work/not-served', {
        message: `No node holds ${service?.address ?? name}, so there is nothing to move.`,
        remedy: `To see the reason: relais status${file}`,
      }),
    );
  const { ready, others } = successorsOf(from, config, status);
  const node = wished ?? ready[0];
  if (node === from) return unchanged(`${name} is already on ${from}.`);
  const unfit = others[0];
  if (node === undefined || !ready.includes(node)) {
    const target = status.nodes.find((each) => each.name === node);
    const own = (target && unfitFor(target, config.file, status.findings)) ?? unfit;
    return refused(
      fault('work/nobody-left', {
        message: `${name} can't move${node === undefined ? '' : ` to ${node}`}: ${own?.why ?? 'there is no other node'}.`,
        remedy: own?.remedy ?? 'Add a second node to the file, then run relais apply.',
      }),
    );
  }
  const { prefer } = service ?? {};
  if (prefer !== undefined && prefer !== node && prefer === from)
    return refused(
      fault('work/prefers', {
        message: `${name} prefers ${prefer}, so it would return there immediately.`,
        remedy: `To move it for a while: relais standby ${prefer}${file}, and later relais resume ${prefer}${file}. To move it permanently: write prefer: ${node}, then relais apply${file}`,
        place: config.services.find((each) => each.name === name)?.place,
      }),
    );
  return { kind: 'fit', work: { kind: 'move', service: name, node } };
};
