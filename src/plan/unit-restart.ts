/**
 * Restarts programs that read their files only at their start. One node after the other gets the new files and restarts the program, first a node on which it
 * does not answer. If it fails on a node, the apply ends, and the other nodes keep the old version. A web server in front of such a program reads its own
 * configuration at the same time, because the port may have changed.
 */

import type { ClusterConfig } from '../config/cluster-config.ts';
import {
  followsSite,
  isOnceBehindSite,
  readyAttribute,
  runsOnce,
  type Server,
  serverId,
  serversOf,
} from '../config/servers.ts';
import { documentRoot } from '../config/site-names.ts';
import type { FileElement, LinkElement, TreeElement } from './element.ts';
import { kindOf } from './elements/element-kind-list.ts';
import type { LiveCib } from './live-cib.ts';
import { namesThere, type Observed } from './observed.ts';
import { overlapsOn, overlapTexts } from './servers/overlap.ts';
import { readerOf } from './servers/server-reload.ts';
import { holdsAddress, newExpectation, primitiveOf, type ServerState, stateOn } from './servers/server-state.ts';
import { expectationFile } from './servers/unit-agent.ts';
import type { State } from './state.ts';
import type { RestartAction, RestartedServer, Step } from './step.ts';

/** Returns the IDs of the steps that write the files of a server on a node. */
export type ReadBy = (server: Server, node: string) => ReadonlySet<string>;

/** @returns the steps, with those that need a restart or reload grouped node by node. */
export const inTurn = (cluster: Cluster, steps: readonly Step[], readBy: ReadBy): readonly Step[] => {
  const { config } = cluster;
  const seen = { ...cluster, there: namesThere(config, cluster.observed), steps, readBy };
  const turns = sorted(
    serversOf(config).flatMap((server) => (isProgram(server) ? turnsOf(server, seen) : [])),
    seen,
  );
  const last = new Map(turns.filter(({ how }) => how !== undefined).map((turn) => [turn.node, turn]));
  const fronts = new Map([...last.keys()].map((node) => [node, frontsOf(node, seen)]));
  const turned = [
    ...turns.flatMap((turn) =>
      stepsOf(turn, last.get(turn.node) === turn ? (fronts.get(turn.node) ?? []) : [], config),
    ),
    ...webServerTurns(new Set(last.keys()), seen),
  ];
  const moved = new Set([
    ...turned.map(({ id }) => id),
    ...[...fronts.values()].flatMap((each) => each.map(({ reloadId }) => reloadId)),
  ]);
  return [...steps.filter(({ id }) => !moved.has(id)), ...turned];
};

/** Returns the steps of an apply that write these files. */
export const broughtFor =
  (desired: State): ReadBy =>
  (server, node) =>
    new Set(elementsFor(desired, server, node).map((element) => `${node}/${kindOf(element).id(element)}`));

/** Returns the elements that this server reads. */
export const elementsFor = (
  { nodes }: State,
  server: Server,
  node: string,
): readonly (FileElement | LinkElement | TreeElement)[] =>
  [...(nodes.get(node)?.values() ?? [])].flatMap((element): readonly (FileElement | LinkElement | TreeElement)[] => {
    switch (element.kind) {
      case 'file':
      case 'link':
        return readerOf(element) === server.kind || isReadAtStart(element, server) ? [element] : [];
      case 'tree':
        return isReadAtStart(element, server) || mayFail(element, server) ? [element] : [];
      default:
        return [];
    }
  });

const isReadAtStart = (element: FileElement | LinkElement | TreeElement, { unit }: Server): boolean =>
  'restarts' in element && element.restarts === unit;

/** Whether new content may cause an error on a page: with PHP, or if the page must contain certain words. */
const mayFail = ({ link }: TreeElement, { services }: Server): boolean =>
  services.some(({ server }) =>
    server?.sites.some(
      ({ serverName, php, expect }) => documentRoot(serverName) === link && (php === true || expect !== undefined),
    ),
  );

const isProgram = ({ kind }: Server): boolean => kind.unit === '';

interface Cluster {
  readonly config: ClusterConfig;
  readonly observed: Observed;
  readonly live: LiveCib | undefined;
}

interface Seen extends Cluster {
  /** Names of the reachable nodes, in the order of the file. */
  readonly there: readonly string[];
  readonly steps: readonly Step[];
  readonly readBy: ReadBy;
}

/** The restart of one program on one node, with its new files. */
interface Turn extends ServerState {
  readonly server: Server;
  readonly node: string;
  /** The position of the node in the file, or -1 if it must come first. */
  readonly at: number;
  readonly files: readonly Step[];
  readonly effect: 'interrupted' | 'unnoticed';
  readonly expects: string;
}

/** If visitors have to move, their node is the last: a program may read its new files before they have left. */
const sorted = (turns: readonly Turn[], { live, config }: Seen): readonly Turn[] => {
  const isMoved = live !== undefined && turns.some(({ effect }) => effect === 'unnoticed');
  const isLate = ({ node, at }: Turn): number => Number(isMoved && at >= 0 && holdsAddress(live, node, config));
  return turns.toSorted((one, other) => rank(one) - rank(other) || isLate(one) - isLate(other) || one.at - other.at);
};

/** Nodes on which the program does not answer come first, because they have no visitors. Nodes on which it does not run come last, because they would start a version that may fail. */
const rank = ({ how, answers }: Turn): number => (how === undefined ? 2 : answers === 'yes' ? 1 : 0);

const turnsOf = (server: Server, seen: Seen): readonly Turn[] => {
  const all = seen.there.map((node, at) => ({
    ...{ server, node, at: overlapsOn(node, server, seen) ? -1 : at, ...stateOn(node, server, seen) },
    files: stepsFor(server, node, seen),
    expects: newExpectation(server, seen),
  }));
  if (all.every(({ files }) => files.length === 0)) return [];
  const taking = all.filter(({ how, answers, files }) => how !== undefined && (answers === 'no' || files.length > 0));
  if (taking.length === 0) return [];
  const answering = all.filter(({ answers }) => answers === 'yes');
  const isAlone = taking.length === 1 && answering.length === 1 && taking[0] === answering[0];
  const effect = isAlone || runsOnce(server) || followsSite(server) ? 'interrupted' : 'unnoticed';
  return [...taking, ...all.filter(({ how, files }) => how === undefined && files.length > 0)].map((turn) => ({
    ...turn,
    effect,
  }));
};

const stepsFor = (server: Server, node: string, { steps, readBy, observed }: Seen): readonly Step[] => {
  const ids = readBy(server, node);
  return steps.filter((step) => ids.has(step.id) && !makesCopiedFolder(step, observed));
};

/** The folder of a site that becomes writable must be there when its copying starts, which is before the turns. */
const makesCopiedFolder = ({ node, action }: Step, observed: Observed): boolean => {
  if (action.kind !== 'tree' || action.owner === undefined) return false;
  const there = observed.get(node)?.elements.get(`tree ${action.link}`);
  return there?.kind !== 'tree' || there.owner !== action.owner;
};

/** A web server in front of the programs of a node. Its configuration may change together with them. */
interface Front {
  readonly node: string;
  readonly server: RestartedServer;
  readonly files: readonly Step[];
  readonly reloadId: string;
}

const frontsOf = (node: string, seen: Seen): readonly Front[] =>
  serversOf(seen.config).flatMap((server) => {
    if (isProgram(server) || stateOn(node, server, seen).how !== 'restart') return [];
    const tests = seen.steps.filter(({ id }) => id === `${node}/${server.kind.name} test`);
    const how = tests.length === 0 ? 'await' : 'reload';
    return [
      {
        node,
        server: restartedServer(server, how, newExpectation(server, seen)),
        files: [...stepsFor(server, node, seen), ...tests],
        reloadId: `${node}/${server.kind.name} reload`,
      },
    ];
  });

/**
 * Without a restarted program, one node after the other reads a new configuration, first those without visitors. If the sites answer worse than before, that
 * node gets its old configuration back, and the others keep theirs.
 * @param taken nodes that read it together with the restart of a program.
 */
const webServerTurns = (taken: ReadonlySet<string>, seen: Seen): readonly Step[] => {
  const { config, steps, there, live } = seen;
  // The program behind a site may start only with the cluster's new configuration.
  if (live === undefined || serversOf(config).some((server) => primitiveOf(server, live) === undefined)) return [];
  const withVisitors = new Set(there.filter((node) => holdsAddress(live, node, config)));
  return there
    .filter((node) => !taken.has(node))
    .toSorted((one, other) => Number(withVisitors.has(one)) - Number(withVisitors.has(other)))
    .flatMap((node) => frontsOf(node, seen))
    .flatMap(({ node, server, files, reloadId }) => {
      if (files.length === 0) return [];
      const reload = steps.find(({ id }) => id === reloadId);
      const wait = {
        id: `${node}/${server.unit} answers`,
        node,
        title: 'check that the sites answer',
        origin: config.place,
      };
      return [...files, { ...(reload ?? wait), ...restartOf([server], 'others serve') }];
    })
    .map((step) => ({ ...step, wave: 'restart' }));
};

const restartOf = (
  servers: readonly RestartedServer[],
  meanwhile: RestartAction['meanwhile'],
): Pick<Step, 'action' | 'backupTargets'> => ({
  action: { kind: 'restart', servers, meanwhile },
  backupTargets: servers.map(({ ready }) => ({ kind: 'path', path: expectationFile(ready) })),
});

const restartedServer = (server: Server, how: RestartedServer['how'], expects: string): RestartedServer => ({
  ...{ how, unit: server.unit, ready: readyAttribute(server), resource: serverId(server), expects },
});

const stepsOf = (
  { server, node, files, how, answers, effect, expects }: Turn,
  fronts: readonly Front[],
  config: ClusterConfig,
): readonly Step[] => {
  const { unit, services, kind } = server;
  const taken = [...files, ...fronts.flatMap((front) => front.files)].map((step) => ({
    ...step,
    wave: 'restart' as const,
  }));
  if (how === undefined) return taken;
  const isBackend = services.every(({ address }) => address === undefined);
  const servers = [restartedServer(server, how, expects), ...fronts.map((front) => front.server)];
  return [
    ...taken,
    {
      id: `${node}/restart ${unit}`,
      node,
      wave: 'restart',
      title:
        answers === 'no'
          ? `start ${unit}, which does not answer there`
          : `restart ${unit}${effect === 'unnoticed' ? ' after its visitors have moved to other nodes' : ''}`,
      ...restartOf(servers, effect === 'unnoticed' ? 'others serve' : 'interrupted'),
      serviceImpact: {
        of: isBackend ? { resource: serverId(server) } : { server: kind.name },
        effect,
        says: isBackend
          ? followsSite(server) || isOnceBehindSite(server)
            ? visitorsWait
            : backendSays[effect]
          : `${unit} restarts`,
      },
      ...(how === 'restart' && overlapTexts(server, files)),
      origin: services[0]?.server?.place ?? config.place,
    },
  ];
};

const backendSays = {
  interrupted: 'restarts, and does not answer on any node meanwhile',
  unnoticed: 'restarts on one node after the other',
} as const;

const visitorsWait = 'restarts, and the visitors of its site wait for it';
