/**
 * Answers whether the cluster can do without a node, for every command that needs this: move, standby, reboot, upgrade and the drills. Each subject names its findings
 * that forbid it: see `preventsTakeover` and `preventsFailover` in status-part.ts.
 */

import { fileWord } from '../../command/quote.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import { databasesIn } from '../../subjects/database/database-status.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import type { ClusterStatus, NodeStatus } from './cluster-status.ts';

/** `services`: they leave the node, which still votes. `shutdown`: its vote goes, too. `failure`: all at once, without a hand-over. */
export type Loss = 'services' | 'shutdown' | 'failure';

/** Returns why visitors would not be served after this loss of the node. */
export const obstaclesTo = (
  loss: Loss,
  node: string,
  config: ClusterConfig,
  status: ClusterStatus,
): readonly Diagnostic[] =>
  [
    ...(loss === 'services' ? [] : checkVotes(node, config, status)),
    ...checkSuccessors(node, config, status),
    ...(loss === 'failure' ? checkData(node, config, status) : []),
  ].map((each) => ({ ...each, host: node, place: config.nodes.find(({ name }) => name === node)?.place }));

const checkVotes = (
  node: string,
  { file }: ClusterConfig,
  { quorum, nodes, arbiter }: ClusterStatus,
): readonly Diagnostic[] => {
  const votes = nodes.some(({ name, corosync }) => name === node && corosync === 'active');
  if (quorum === undefined || !votes || quorum.votes - 1 >= quorum.needed) return [];
  const missing = arbiter?.nodes.some(({ state }) => state !== 'votes') ? 'the arbiter' : 'the other votes';
  return [
    fault('work/loses-quorum', {
      message: `All services would stop without ${node}: only ${quorum.votes - 1} of ${quorum.expected} votes would be left, and ${quorum.needed} are needed.`,
      remedy: `Bring ${missing} back first: relais status${fileWord(file)}`,
    }),
  ];
};

const checkSuccessors = (node: string, config: ClusterConfig, status: ClusterStatus): readonly Diagnostic[] => {
  const held = status.services
    .filter(({ carriers, holders }) => [...carriers, ...holders].includes(node))
    .map(({ name }) => name);
  const { ready, others } = successorsOf(node, config, status);
  if (held.length === 0 || ready.length > 0) return [];
  return [
    fault('work/nobody-left', {
      message: `No other node could serve ${joinNames(held)} without ${node}: ${others.length === 0 ? 'it is the only node' : others.map(({ why }) => why).join('; ')}.`,
      remedy: others[0]?.remedy ?? 'Add a second node to the file, then run relais apply.',
    }),
  ];
};

/** A planned move waits for the data. A failure does not. */
const checkData = (node: string, { file }: ClusterConfig, status: ClusterStatus): readonly Diagnostic[] => {
  const found = status.findings.filter(({ code }) => withoutFailover.has(code));
  const isCopied = status.nodes.some(({ name }) => name !== node && hasAllRows(name, status));
  const notCopied = {
    message: `Only ${node} has all rows of the database.`,
    remedy: `Wait until another node has them, too: relais status${fileWord(file)}`,
  };
  return [...found, ...(isCopied ? [] : [notCopied])].map(({ message, remedy }) =>
    fault('work/no-failover', { message, remedy }),
  );
};

export const hasAllRows = (name: string, status: ClusterStatus): boolean =>
  databasesIn(status).every(({ nodes }) =>
    nodes.some(({ node, state }) => node === name && ['ready', 'standby'].includes(state)),
  );

const withoutFailover = new Set(statusParts.flatMap(({ preventsFailover = [] }) => preventsFailover));

/** Finds the nodes that could take over, and why others could not. */
export const successorsOf = (
  leaving: string,
  { file }: ClusterConfig,
  { nodes, findings: all }: ClusterStatus,
): { readonly ready: readonly string[]; readonly others: readonly Unfit[] } => {
  // A page that is late everywhere is no worse on another node.
  const isLateToo = all.some(({ code, host }) => code === silent && host === leaving);
  const findings = all.filter(({ code }) => !(isLateToo && code === silent));
  const judged = nodes
    .filter(({ name }) => name !== leaving)
    .map((node) => ({ node, unfit: unfitFor(node, file, findings) }));
  return {
    ready: judged.flatMap(({ node, unfit }) => (unfit === undefined ? [node.name] : [])),
    others: judged.flatMap(({ unfit }) => unfit ?? []),
  };
};

interface Unfit {
  readonly why: string;
  readonly remedy: string;
}

const silent = 'status/instance-silent';

const cold = new Set(statusParts.flatMap(({ preventsTakeover = [] }) => preventsTakeover));

/** A difference that no site uses is only a note. */
const preventsTakeover = ({ code, severity }: Diagnostic): boolean => cold.has(code) && severity !== 'note';

export const forbidsLoss = (code: string): boolean => cold.has(code) || withoutFailover.has(code);

/** Why this node could not serve visitors now. */
export const unfitFor = (
  { name, state }: NodeStatus,
  file: string,
  findings: ClusterStatus['findings'],
): Unfit | undefined => {
  const why = `${name} is ${state === 'standby' ? 'in standby' : state}`;
  if (findings.some(({ code, host }) => code === 'status/node-missed-apply' && host === name))
    return { why: `${name} has missed an apply`, remedy: `Update it first: relais apply${fileWord(file)}` };
  if (state === 'standby' || state === 'maintenance')
    return { why, remedy: `Let ${name} serve first: relais resume ${name}${fileWord(file)}` };
  if (state !== 'online')
    return { why, remedy: `Bring ${name} back first. To see its problem: relais status${fileWord(file)}` };
  const found = findings.find((each) => preventsTakeover(each) && each.host === name);
  return found && { why: found.message.replace(/\.$/, ''), remedy: found.remedy };
};

/** For work that stops one machine after the other for long, and needs all others healthy. @param absent machines that do not count */
export const whyUnhealthy = (status: ClusterStatus, absent: readonly string[]): string | undefined => {
  const counts = (name: string | undefined): boolean => !absent.includes(name ?? '');
  const { arbiter, findings, services } = status;
  const nodes = status.nodes.filter(({ name }) => counts(name));
  const needsArbiter = counts('arbiter');
  const found = findings.filter(({ host }) => counts(host));
  return [
    ...nodes.filter(({ state }) => state !== 'online').map(({ name, state }) => `${name} is ${state}.`),
    ...found.filter(isFault).map(({ message }) => message),
    ...found
      .filter((each) => preventsTakeover(each) || (needsArbiter && withoutFailover.has(each.code)))
      .map(({ message }) => message),
    ...(arbiter?.nodes ?? [])
      .filter(({ node, state }) => needsArbiter && counts(node) && state !== 'votes')
      .map(({ node }) => `${node} has no vote of the arbiter.`),
    ...nodes
      .filter(({ name }) => !hasAllRows(name, status))
      .map(({ name }) => `The database on ${name} does not have all data.`),
    ...services.filter(({ carriers }) => carriers.length === 0).map(({ name }) => `No node serves ${name}.`),
  ][0];
};
