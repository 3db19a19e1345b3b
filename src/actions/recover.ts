/** Recovers a cluster that waits for an admin: confirms that a lost node is off, or clears failures whose cause is fixed. */

import { type Command, command, script, withTimeout } from '../command/command.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { acceptsLogin } from '../hosts/accepts-login.ts';
import type { Host } from '../hosts/host.ts';
import { databasesIn, wentBack } from '../subjects/database/database-status.ts';
import { enginesOf } from '../subjects/database-engines.ts';
import { recoveries } from '../subjects/subject-list.ts';
import type { Failure } from '../work/forget-failure.ts';
import { awaitPacemaker, forgetFailures, isStillTried } from '../work/forget-failures.ts';
import type { ClusterStatus, QuorumStatus } from '../work/status/cluster-status.ts';
import { waitsForAll } from '../work/status/findings/membership.ts';
import { type ClusterView, clusterView } from '../work/status/queries/cluster-view.ts';
import type { ActionEnvironment } from './action-context.ts';
import { hostsOnDemand } from './open-hosts.ts';
import { askForLostVote, continueDatabase, type LostVote } from './recover-database.ts';
import { readStatus } from './status.ts';

/** A lost node. Only an admin can check whether it is off. */
export interface LostNode {
  readonly node: string;
  /**
   * unclean: no node takes over until it is known to be off. unseen: the other nodes start nothing until they have seen it once.
   * no quorum: the majority is lost, so the remaining nodes have stopped their services. database, files: it may have newer data than the others.
   */
  readonly why: 'unclean' | 'unseen' | 'no quorum' | 'database' | 'files';
}

export interface Recovery {
  readonly status: ClusterStatus;
  readonly lost: readonly LostNode[];
  /** The arbiter does not know any more which node has the newest data, and no node accepts writes. */
  readonly vote?: LostVote;
}

/** @returns undefined when the action was aborted */
export const findLostNodes = async (
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<Recovery | undefined> => {
  const status = await readStatus(config, {}, context);
  if (status === undefined) return undefined;
  const vote = await askForLostVote(status, config, context);
  return { status, lost: lostNodes(status, vote), vote };
};

export const lostNodes = (
  {
    nodes,
    quorum,
    arbiter,
    viewOf,
    ...shown
  }: Pick<ClusterStatus, 'nodes' | 'quorum' | 'arbiter' | 'viewOf' | 'database' | 'secondDatabase'> &
    Partial<Pick<ClusterStatus, 'findings'>>,
  vote?: LostVote,
): readonly LostNode[] => {
  // Corosync needs the arbiter's vote as long as its configuration names one, so only an apply can help.
  if (viewOf === undefined || (quorum?.quorate === 'no' && arbiter !== undefined)) return [];
  const short = quorum?.quorate === 'no' ? (waitsForAll(quorum) ? 'unseen' : 'no quorum') : undefined;
  return nodes.flatMap(({ name: node, state, ssh }): readonly LostNode[] => {
    if (state === 'unclean') return [{ node, why: short ?? 'unclean' }];
    const isGone = (state === 'offline' || state === 'unknown') && ssh !== 'reached';
    if (isGone && short !== undefined) return [{ node, why: short }];
    if (isGone && (waitingEngines(shown).length > 0 || vote !== undefined)) return [{ node, why: 'database' }];
    return isGone && findBehind(shown).length > 0 ? [{ node, why: 'files' }] : [];
  });
};

/** No node accepts writes, and not for want of room. The last node may have damaged data, which `alone` tries to repair. */
export const waitingEngines = (status: Pick<ClusterStatus, 'database' | 'secondDatabase'>): readonly string[] =>
  databasesIn(status)
    .filter(
      ({ writesOn, nodes }) => writesOn === undefined && nodes.some(({ state }) => /^(waiting|damaged)$/.test(state)),
    )
    .map(({ engine }) => engine);

/** Returns the findings which say that no running node is known to have the newest files and sessions. */
export const findBehind = ({ findings = [] }: Partial<Pick<ClusterStatus, 'findings'>>): readonly Diagnostic[] =>
  findings.filter((finding) => recoveries.some(({ code }) => code === finding.code));

/** The same with all nodes there, so that none has to be confirmed as off. */
export const areAllBehind = (status: Pick<ClusterStatus, 'findings' | 'nodes'>): boolean =>
  findBehind(status).length > 0 && status.nodes.every(({ state }) => !/^(offline|unclean|unknown)$/.test(state));

/** The only node with the newest rows has lost them. */
export const hasGoneBack = ({ findings }: Pick<ClusterStatus, 'findings'>): boolean =>
  findings.some(({ code }) => code === wentBack);

/**
 * Confirms to the cluster that the lost nodes are off, and starts the databases that wait.
 * @returns the reasons when it refuses or fails
 */
export const continueWithRemaining = async (
  recovery: Recovery,
  config: ClusterConfig,
  context: ActionEnvironment,
  onNewest: (node: string, engine: string) => void,
): Promise<readonly Diagnostic[]> => {
  const { lost, status, vote } = recovery;
  await using open = hostsOnDemand(config, context);
  const faults = lost.length === 0 ? [] : [...(await confirmOff(recovery, open.hosts, config))];
  if (faults.length > 0) return faults;
  const hosts = [...open.hosts.values()].filter(({ name }) => !lost.some(({ node }) => node === name));
  if (lost.length > 0 || areAllBehind(status)) faults.push(...(await chooseFiles(hosts, status, config)));
  const waiting = lost.length > 0 ? waitingEngines(status) : hasGoneBack(status) ? ['postgresql'] : [];
  for (const engine of enginesOf(config))
    if (waiting.includes(engine.name) || (vote !== undefined && engine.lostVote !== undefined))
      faults.push(...(await continueDatabase(engine, { hosts, vote, onNewest }, config, context)));
  return faults;
};

/** The node itself does nothing if it, or another member, is current. A lost node that returns adds its files. */
const chooseFiles = async (
  hosts: readonly Host[],
  status: ClusterStatus,
  config: ClusterConfig,
): Promise<readonly Diagnostic[]> => {
  const names = [...findBehind(status).map(({ host }) => host), status.viewOf];
  const host = names.flatMap((node) => hosts.find(({ name }) => name === node) ?? [])[0];
  if (host === undefined) return [];
  for (const choose of recoveries.flatMap((each) => each.choose(config))) {
    const { exitCode, stderr } = await host.run(withTimeout(choose, 60_000));
    if (exitCode === 0) continue;
    const message = `${host.name} did not go on with its own files and sessions.`;
    const remedy = 'To see the state of the cluster: relais status';
    return [fault('recover/files', { host: host.name, message, remedy, detail: stderr.trim().slice(-500) })];
  }
  return [];
};

/** Refuses when a lost node still answers: then two nodes would have the address. */
const confirmOff = async (
  { lost, status }: Recovery,
  hosts: ReadonlyMap<string, Host>,
  config: ClusterConfig,
): Promise<readonly Diagnostic[]> => {
  const on = status.viewOf ?? '';
  const host = hosts.get(on);
  if (host === undefined) throw new Error('No node reported the state of the cluster.');
  const stillOn: Diagnostic[] = [];
  for (const { name, address } of config.nodes.filter(({ name }) => lost.some(({ node }) => node === name))) {
    const itself = hosts.get(name);
    // If only the cable between the nodes is cut, no ping arrives.
    const [hasPing, hasLogin] = await Promise.all([
      answersPing(host, address),
      itself !== undefined && acceptsLogin(itself),
    ]);
    if (hasPing) stillOn.push(isOn(name, on, `${address} still answers a ping from ${on}`));
    else if (hasLogin) stillOn.push(isOn(name, name, 'relais can still log in to it'));
  }
  if (stillOn.length > 0) return stillOn;
  const isUnclean = ({ node }: LostNode): boolean =>
    status.nodes.some(({ name, state }) => name === node && state === 'unclean');
  const commands = [
    ...lost.filter(isUnclean).map(({ node }) => script(confirm, node)),
    ...(status.quorum?.quorate === 'no' ? [goOnAlone(status.quorum)] : []),
  ];
  for (const each of commands) {
    const { exitCode, stdout, stderr } = await host.run(withTimeout(each, 60_000));
    if (exitCode !== 0) return [notTaken(lost.map(({ node }) => node).join(' and '), on, `${stdout}\n${stderr}`)];
  }
  return [];
};

/**
 * Clears the failures of all resources in the file, so that Pacemaker tries again. Until then, a resource that could not be stopped stays
 * blocked, and one that failed too often stays away from its node. @returns the resources, such as `web-ip on lan-slave`
 */
export const tryAgain = async (
  status: ClusterStatus,
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<readonly string[]> => {
  await using open = hostsOnDemand(config, context);
  const host = open.hosts.get(status.viewOf ?? '');
  const view = host && clusterView.read(await host.run(clusterView.ask, { signal: context.signal }));
  const failures = rememberedFailures(view?.failures ?? [], status);
  if (host !== undefined && failures.length > 0) {
    if (status.resources.some(isStillTried)) await awaitPacemaker(host, context.signal);
    await forgetFailures(failures, host, context.signal);
    await awaitPacemaker(host, context.signal);
  }
  return [...new Set(failures.map(({ resource, node }) => `${resource} on ${node}`))];
};

/** An address that runs where it failed may have moved there without a restart: see forgetFailures. */
export const rememberedFailures = (
  failures: ClusterView['failures'],
  { resources, nodes }: Pick<ClusterStatus, 'resources' | 'nodes'>,
): readonly Failure[] =>
  failures.flatMap(({ resource, node }) => {
    const known = resources.find(({ id }) => id === resource);
    if (known === undefined || known.owner === 'unmanaged') return [];
    const hasMoved =
      /^ocf:relais:(provider-)?address$/.test(known.agent) && known.active.some((each) => each.node === node);
    const others = nodes.flatMap(({ name, state }) => (state === 'online' && name !== node ? [name] : []));
    return [{ resource, node, cameFrom: hasMoved ? others : [] }];
  });

/**
 * stonith_admin(8). Pacemaker would still wait for a running fence agent, for a minute if the device does nothing. So this ends the agents,
 * also when they are retried. It clears the fencing history, because otherwise the next loss of that node would look like this one.
 */
const confirm = `stonith_admin --confirm "$1" || exit
fenced=$(pidof pacemaker-fenced) || exit 0
for turn in 1 2 3 4 5 6; do pkill -KILL -P "$fenced"; sleep 0.5; done
stonith_admin --history "$1" --cleanup
exit 0`;

/** Lets the remaining nodes continue: votequorum(5), wait_for_all, as `pcs quorum unblock` does; or expected votes by corosync-quorumtool(8). */
const goOnAlone = (quorum: QuorumStatus): Command =>
  waitsForAll(quorum)
    ? command('corosync-cmapctl', '-s', 'quorum.cancel_wait_for_all', 'u8', '1')
    : command('corosync-quorumtool', '-e', String(quorum.votes));

/** A machine whose programs are frozen still answers. */
const answersPing = async (host: Host, address: string): Promise<boolean> =>
  (await host.run(command('ping', '-c', '2', '-i', '0.3', '-W', '1', address))).exitCode === 0;

const isOn = (node: string, host: string, sign: string): Diagnostic =>
  fault('recover/still-on', {
    host,
    message: `${node} is not off: ${sign}. Nothing was changed.`,
    remedy: `Unplug the power of ${node}, then run the same command again.`,
  });

const notTaken = (node: string, on: string, output: string): Diagnostic =>
  fault('recover/not-taken', {
    host: on,
    message: `${on} did not accept the confirmation that ${node} is off.`,
    remedy: 'To see the state of the cluster: relais status',
    detail: output.trim().slice(-500),
  });
