/** Plans an apply without unreachable nodes: checks whether this is safe, and puts these nodes in standby. */

import { script, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { editConfiguration } from '../../formats/cib/edit/edit-cib.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { parseCorosyncConf } from '../../formats/corosync/parse-corosync-conf.ts';
import { attributeOf } from '../../formats/xml/element.ts';
import { parseXml } from '../../formats/xml/parse-xml.ts';
import { propertyPair } from '../../pacemaker/settings.ts';
import { commitStep } from '../cib-steps.ts';
import { namesDevice } from '../corosync-device.ts';
import type { Member } from '../corosync-members.ts';
import type { UnreachableNode } from '../difference.ts';
import type { Change } from '../element-kind.ts';
import { onlineNodes } from '../impact/with-nodes-moving.ts';
import type { LiveCib } from '../live-cib.ts';
import { namesUnreachable, type Observed } from '../observed.ts';
import type { State } from '../state.ts';
import type { Wave } from '../step.ts';
import { clearPendingStandby, pendingNodes, setPendingStandby } from './pending-standby.ts';

/** @param desired the state of all nodes, @param changes the changes on the reachable nodes. */
export const unreachableNodes = (
  config: ClusterConfig,
  desired: State,
  observed: Observed,
  live: LiveCib | undefined,
  changes: readonly Change[],
): readonly UnreachableNode[] =>
  namesUnreachable(config, observed).map((name) => {
    const wanted = desired.nodes.get(name);
    const isWantedThere = ({ steps, difference: { node, change } }: Change): boolean =>
      observed.has(node) &&
      (change === 'remove' ||
        steps.some(({ id }) => id.startsWith(`${node}/`) && wanted?.has(id.slice(node.length + 1))));
    return {
      name,
      notDone: [...new Set(changes.filter(isWantedThere).map(({ difference }) => difference.title))],
      standby: standbyOf(name, live, changes),
    };
  });

const standbyOf = (name: string, live: LiveCib | undefined, changes: readonly Change[]): UnreachableNode['standby'] => {
  const configuration = live?.cib.configuration;
  if (configuration?.nodes.some(({ uname }) => uname === name) !== true) return 'unknown-to-cluster';
  if (pendingNodes(configuration).includes(name)) return 'kept';
  return changes.length === 0 ? 'needless' : 'put';
};

interface Without {
  readonly config: ClusterConfig;
  readonly observed: Observed;
  readonly live: LiveCib | undefined;
  /** Names of the reachable nodes. */
  readonly there: readonly string[];
  /** The members in the nodes' corosync.conf. */
  readonly members: ReadonlyMap<string, Member>;
  /** The text of the desired corosync.conf, and of the active one. */
  readonly corosyncConf: string;
  readonly corosyncConfInForce: string;
  /** The desired configuration of Pacemaker. */
  readonly configuration: Configuration | undefined;
  /** Whether Corosync must be restarted on the reachable nodes. */
  readonly restart: 'needed' | 'needless';
  /** `unfinished`: a rotation of the key was interrupted and must be completed. */
  readonly rotation: 'unfinished' | 'none';
}

/** Returns none if all nodes are reachable. */
export const checkWithoutUnreachable = (seen: Without): readonly Diagnostic[] => {
  const { config, observed, live, members, restart, rotation } = seen;
  const missing = namesUnreachable(config, observed);
  if (missing.length === 0) return [];
  const online = live?.state === 'running' ? onlineNodes(live.text) : [];
  const active = missing.filter((name) => online.includes(name));
  if (active.length > 0) return active.map((name) => takesPart(config, name));
  const names = new Set(config.nodes.map(({ name }) => name));
  const changes =
    members.size > 0 && (members.size !== names.size || [...members.keys()].some((name) => !names.has(name)));
  return [
    ...(changes ? [membersChange(config, missing)] : []),
    ...quorumFaults(seen, missing),
    ...(restart === 'needed' && waitsForAll(seen.corosyncConf) ? [restartAlone(config, missing)] : []),
    ...(rotation === 'unfinished' ? [keyUnfinished(config, missing)] : []),
    ...(servesAlone(seen) ? [mayServe(config, missing)] : []),
  ];
};

/** Whether a node that boots alone would start the services in its own old CIB. With an arbiter, it does so only with the arbiter's vote. */
const servesAlone = ({ config, corosyncConf, configuration }: Without): boolean =>
  propertyPair(configuration?.crmConfig ?? [], 'no-quorum-policy')?.value === 'ignore' ||
  (config.nodes.length === 2 && !waitsForAll(corosyncConf) && !namesDevice(corosyncConf));

/** A running cluster must keep its quorum. A new one must be able to reach quorum. */
const quorumFaults = (
  { config, there, live, corosyncConf, corosyncConfInForce }: Without,
  missing: readonly string[],
) => {
  // If the arbiter was lost before the node, the remaining nodes get quorum when the arbiter is removed, because a running Corosync does not wait for others.
  const losesDevice = namesDevice(corosyncConfInForce) && !namesDevice(corosyncConf);
  if (live?.state === 'running' && (losesDevice || hasQuorum(live.text))) return [];
  if (waitsForAll(corosyncConf)) return [startsWithAll(config, missing, live?.state === 'running' ? 'runs' : 'starts')];
  const votes = there.length * 2 + (namesDevice(corosyncConf) ? 1 : 0);
  return votes > config.nodes.length ? [] : [tooFew(config, there.length)];
};

export const hasQuorum = (text: string): boolean => {
  const { root } = parseXml(text, 'cib');
  return root !== undefined && attributeOf(root, 'have-quorum') === '1';
};

/** votequorum(5): two_node switches wait_for_all on, unless it is explicitly off. */
const waitsForAll = (text: string): boolean => {
  const quorum = (parseCorosyncConf(text).conf?.items ?? []).flatMap((item) =>
    item.kind === 'section' && item.name === 'quorum' ? item.items : [],
  );
  const settingOf = (key: string): string | undefined => {
    const found = quorum.findLast((item) => item.kind === 'setting' && item.key === key);
    return found?.kind === 'setting' ? found.value : undefined;
  };
  return (settingOf('wait_for_all') ?? settingOf('two_node')) === '1';
};

const list = (names: readonly string[]): string => names.join(', ');

const isAre = (names: readonly string[]): string => `${list(names)} ${names.length === 1 ? 'is' : 'are'}`;

const placeOf = (config: ClusterConfig, name: string | undefined) =>
  config.nodes.find((node) => node.name === name)?.place ?? config.place;

const takesPart = (config: ClusterConfig, name: string): Diagnostic =>
  fault('plan/missing-takes-part', {
    message: `${name} cannot be reached by ssh, but it is still an active member of the cluster. Changes without it would also take effect there.`,
    remedy: `If it has just failed, the cluster notices this within seconds: run the same command again. Otherwise repair its ssh login, or switch the machine off first.`,
    host: name,
    place: placeOf(config, name),
  });

const membersChange = (config: ClusterConfig, missing: readonly string[]): Diagnostic =>
  fault('plan/members-change-without', {
    message: `With this file, nodes join or leave the cluster, but ${isAre(missing)} missing. The votes cannot be changed without all nodes.`,
    remedy: `Do one thing at a time. Repair ${list(missing)} first. Or remove ${missing.length === 1 ? 'its line' : 'their lines'} from the file, run relais apply without --allow-missing, and make the other changes afterwards.`,
    place: placeOf(config, missing[0]),
  });

const startsWithAll = (config: ClusterConfig, missing: readonly string[], state: 'runs' | 'starts'): Diagnostic =>
  fault('plan/starts-with-all', {
    message: `The cluster ${state === 'runs' ? 'has no quorum' : 'does not run yet'}, and it would not start services without ${list(missing)}. After a start, it waits until all nodes have been online once (wait_for_all, which two_node switches on).`,
    remedy: `Start ${list(missing)}. Or remove ${missing.length === 1 ? 'its line' : 'their lines'} from the file for now: the other node then starts alone, and ${list(missing)} can join later when the file has ${missing.length === 1 ? 'the line' : 'the lines'} again.`,
    place: placeOf(config, missing[0]),
  });

const tooFew = (config: ClusterConfig, there: number): Diagnostic =>
  fault('plan/too-few-nodes', {
    message: `Only ${there} of ${config.nodes.length} nodes can be reached. Without a majority, the cluster has no quorum and starts no services.`,
    remedy: 'Start more nodes, then run the same command again.',
    place: config.place,
  });

const restartAlone = (config: ClusterConfig, missing: readonly string[]): Diagnostic =>
  fault('plan/restart-without', {
    message: `Corosync must restart for this file, but the cluster would then have no quorum without ${list(missing)}. After a start, it waits until all nodes have been online once (wait_for_all, which two_node switches on).`,
    remedy: `Undo these changes in the file until ${isAre(missing)} back.`,
    place: config.failover.place,
  });

const mayServe = (config: ClusterConfig, missing: readonly string[]): Diagnostic =>
  warning('plan/missing-may-serve', {
    message: `If ${list(missing)} booted without contact to the others, it would start all services with its old configuration, because the file allows services without quorum.`,
    remedy: 'Remove no-quorum-policy: ignore or wait_for_all: 0 from the file.',
    place: placeOf(config, missing[0]),
  });

const keyUnfinished = (config: ClusterConfig, missing: readonly string[]): Diagnostic =>
  fault('plan/key-without', {
    message: `An interrupted rotation of the cluster's key must be finished on all nodes together, but ${isAre(missing)} missing.`,
    remedy: `Repair ${list(missing)}, or remove ${missing.length === 1 ? 'its line' : 'their lines'} from the file.`,
    place: placeOf(config, missing[0]),
  });

interface PendingStandbys {
  /** Unreachable nodes that are not in standby yet. */
  readonly toSet: readonly string[];
  /** Returned nodes that are still in standby. */
  readonly toClear: readonly string[];
}

/** @param missing names of the unreachable nodes, @param there names of the reachable ones. */
export const pendingStandbyChanges = (
  live: Configuration,
  missing: readonly string[],
  there: readonly string[],
): PendingStandbys => {
  const withPendingStandby = pendingNodes(live);
  const known = live.nodes.map(({ uname }) => uname);
  return {
    toSet: missing.filter((name) => known.includes(name) && !withPendingStandby.includes(name)),
    toClear: there.filter((name) => withPendingStandby.includes(name)),
  };
};

/** Adds the standby of unreachable nodes before all other changes, and its end after them. */
export const withPendingStandby = (live: Configuration, nodes: readonly string[]): Configuration =>
  editConfiguration(live, nodes.map(setPendingStandby));

/** @param state a new cluster can get the standby only after its start. */
export const setStandbyChanges = (
  config: ClusterConfig,
  { node, cib, state }: LiveCib,
  nodes: readonly string[],
): readonly Change[] =>
  nodes.map((name) => ({
    difference: {
      node: name,
      change: 'add',
      title: 'standby, until an apply has updated it',
      origin: placeOfNode(config, name),
    },
    steps: [
      commitStep(config, node, {
        id: `${name}/owe`,
        wave: state === 'running' ? 'standby-on' : 'configure',
        title: `put the missing node ${name} in standby`,
        on: cib.configuration,
        edits: [setPendingStandby(name)],
      }),
    ],
  }));

/** When the node returned, it may not have had a new agent yet ("not installed"). Without a new probe, Pacemaker would never run that resource there. */
const askAnew = 'crm_resource --refresh --node "$1" >/dev/null || :';

/** @param next the configuration at that time. */
export const clearStandbyChanges = (
  config: ClusterConfig,
  { node }: LiveCib,
  nodes: readonly string[],
  next: Configuration,
): readonly Change[] =>
  nodes.map((name) => ({
    difference: {
      node: name,
      change: 'remove',
      title: 'standby, because it has missed an apply',
      origin: placeOfNode(config, name),
    },
    steps: [
      {
        id: `${name}/asked anew`,
        node,
        wave: 'clean-up',
        title: `let Pacemaker check again what ${name} can run`,
        action: { kind: 'run', commands: [withTimeout(script(askAnew, name), 60_000)] },
        origin: config.place,
      },
      commitStep(config, node, {
        id: `${name}/lift`,
        wave: 'standby-off' satisfies Wave,
        title: `end the standby of ${name}, which is up to date now`,
        on: next,
        edits: [clearPendingStandby(name)],
      }),
    ],
  }));

const placeOfNode = (config: ClusterConfig, name: string) =>
  config.nodes.find((node) => node.name === name)?.place ?? config.place;
