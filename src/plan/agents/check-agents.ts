/** Compares a configuration with the metadata of the nodes' agents. */
import { type Diagnostic, fault, isFault, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import { isAskable } from '../../facts/agents.ts';
import type { AgentMetadata } from '../../formats/agent-metadata/agent-metadata.ts';
import { type AgentUse, advisedOperations, agentUses, isFenceDevice } from '../../formats/agent-metadata/agent-use.ts';
import { checkAgainstMetadata, shortDefaultTimeouts } from '../../formats/agent-metadata/check-against-metadata.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Location } from '../../formats/cib/model/constraints.ts';
import { isFalse, propertyPair } from '../../pacemaker/settings.ts';
import { isOwnAgent } from '../../subjects/agent-files.ts';
import { kindOf } from '../elements/element-kind-list.ts';
import type { Observed } from '../observed.ts';
import type { State } from '../state.ts';
import type { AgentsSeen } from './agents-seen.ts';

export interface AgentCheckInput {
  readonly configuration: Configuration;
  readonly placeOf: (object: object) => Place | undefined;
  /** IDs of primitives that get the operations from their agents. */
  readonly unstated: ReadonlySet<string>;
  /** The agents of each node, now or when they were last read, in the order of the file. */
  readonly seen: ReadonlyMap<string, AgentsSeen>;
  /** Nodes with all packages of the file. An agent that is missing there will not be installed. */
  readonly equipped: ReadonlySet<string>;
  /** Returns metadata of an agent from nodes of other clusters. */
  readonly elsewhere: (agent: string) => AgentMetadata | undefined;
  /** The active configuration. Faults that it already has are not errors. */
  readonly live?: Configuration;
}

export const checkAgents = (context: AgentCheckInput): readonly Diagnostic[] => {
  const inForce = new Map((context.live === undefined ? [] : agentUses(context.live)).map((use) => [idOf(use), use]));
  const unheard: AgentUse[] = [];
  const found = agentUses(context.configuration).flatMap((use) => {
    // Objects of services match the agent that the apply installs. A node may still have an older one.
    if (!hasAgent(use) || (isOwnAgent(use.agent) && context.placeOf(use.resource) === undefined)) return [];
    const nodes = [...context.seen].filter(([node]) => mayRun(context.configuration, use.ids, node));
    const heard = byVersion(use, nodes);
    // The apply brings an agent of relais, also to a node that has all its packages.
    const missing = isOwnAgent(use.agent) ? [] : absence(use, nodes, context);
    const told = [...missing, ...versions(use, heard, context)];
    const other = heard.length === 0 && told.length === 0 ? context.elsewhere(use.agent) : undefined;
    if (other !== undefined) return ofMetadata(use, other, context).map(fromElsewhere);
    if (heard.length === 0 && told.length === 0) unheard.push(use);
    return livesWith(use, inForce.get(idOf(use))) ? told.map(asRisk) : told;
  });
  return [...found, ...unchecked(unheard, context.placeOf)];
};

const idOf = ({ resource }: AgentUse): string => resource.id ?? '';

/** Resources of systemd, lsb and service have no agents with parameters. */
const hasAgent = ({ agent }: AgentUse): boolean => agent.startsWith('ocf:') || agent.startsWith('stonith:');

interface Version {
  readonly metadata: AgentMetadata;
  readonly nodes: readonly string[];
}

const byVersion = (use: AgentUse, nodes: readonly (readonly [string, AgentsSeen])[]): readonly Version[] => {
  const versions = new Map<string, Version>();
  for (const [node, agents] of nodes) {
    const seen = agents.get(use.agent);
    if (seen?.kind !== 'metadata') continue;
    const { metadata, nodes: others } = versions.get(seen.digest) ?? { metadata: seen.metadata, nodes: [] };
    versions.set(seen.digest, { metadata, nodes: [...others, node] });
  }
  return [...versions.values()];
};

/** Reports a fault of all versions once. For faults of some versions, names the nodes with them. */
const versions = (use: AgentUse, heard: readonly Version[], context: AgentCheckInput): readonly Diagnostic[] => {
  const all = heard.flatMap(({ metadata, nodes }) =>
    ofMetadata(use, metadata, context).map((diagnostic) => ({ diagnostic, nodes })),
  );
  const same = Map.groupBy(all, ({ diagnostic: { code, message, place } }) => JSON.stringify([code, message, place]));
  return [...same.values()].flatMap((told) => {
    const [first] = told;
    if (first === undefined) return [];
    if (told.length >= heard.length) return [first.diagnostic];
    return [{ ...first.diagnostic, host: told.flatMap(({ nodes }) => nodes).join(', ') }];
  });
};

const ofMetadata = (use: AgentUse, metadata: AgentMetadata, context: AgentCheckInput): readonly Diagnostic[] => {
  const { configuration, placeOf, unstated } = context;
  return [
    ...checkAgainstMetadata(use, metadata, placeOf),
    ...(unstated.has(idOf(use))
      ? unmonitored(use, metadata, context)
      : shortDefaultTimeouts(use, metadata, configuration.opDefaults, placeOf)),
  ];
};

const unmonitored = (use: AgentUse, metadata: AgentMetadata, { placeOf }: AgentCheckInput): readonly Diagnostic[] =>
  advisedOperations(metadata).some(({ name }) => name === 'monitor')
    ? []
    : [
        warning('pacemaker/never-monitored', {
          place: placeOf(use.resource),
          message: `${idOf(use)} has no recurring monitor, and ${use.agent} recommends none. Pacemaker will not notice when it fails.`,
          remedy: 'Add one: operations: { monitor: { interval: 10s } }',
        }),
      ];

const absence = (
  use: AgentUse,
  nodes: readonly (readonly [string, AgentsSeen])[],
  { configuration, placeOf, equipped }: AgentCheckInput,
): readonly Diagnostic[] => {
  const without = nodes.flatMap(([node, agents]) => {
    const seen = agents.get(use.agent);
    return equipped.has(node) && seen?.kind === 'absent' ? [{ node, others: seen.others }] : [];
  });
  if (without.length === 0) return [];
  return [
    unknownAgent(use, {
      nodes: without.map(({ node }) => node),
      others: [...new Set(without.flatMap(({ others }) => others))],
      place: placeOf(use.resource),
      // It may be only for other nodes.
      isSomewhere: hasRemoteNodes(configuration) || without.length < nodes.length,
    }),
  ];
};

/** Whether there are remote nodes, which are not checked. Pacemaker connects to them by a resource or a meta-attribute. */
const hasRemoteNodes = (configuration: Configuration): boolean =>
  configuration.nodes.some(({ type }) => type === 'remote') ||
  agentUses(configuration).some(
    ({ agent, resource }) =>
      agent === 'ocf:pacemaker:remote' ||
      resource.metaAttributes.some(({ pairs }) => pairs.some(({ name }) => name === 'remote-node')),
  );

const livesWith = (use: AgentUse, live: AgentUse | undefined): boolean =>
  live !== undefined && live.agent === use.agent && pairsOf(use) === pairsOf(live);

const pairsOf = ({ pairs }: AgentUse): string =>
  JSON.stringify(pairs.map(({ name, value }) => [name, value]).toSorted());

const asRisk = (diagnostic: Diagnostic): Diagnostic =>
  isFault(diagnostic) ? { ...diagnostic, severity: 'warning' } : diagnostic;

/** Makes it less severe, because this cluster's nodes may have another version. */
const fromElsewhere = (diagnostic: Diagnostic): Diagnostic => ({
  ...asRisk(diagnostic),
  message: `${diagnostic.message.replace(/\.$/, '')} (according to another cluster's nodes).`,
});

/** Leaves out the agents that relais itself needs, which have no line in the file. */
const unchecked = (unheard: readonly AgentUse[], placeOf: AgentCheckInput['placeOf']): readonly Diagnostic[] => {
  const own = unheard.flatMap(({ agent, resource }) => {
    const place = placeOf(resource);
    return place === undefined ? [] : [{ agent, place }];
  });
  const [first] = own;
  return first === undefined ? [] : [notSeen([...new Set(own.map(({ agent }) => agent))], first.place)];
};

/** More names would hide other messages. */
const mostNamed = 6;

/** @param place the first line with one of them. */
const notSeen = (agents: readonly string[], place: Place): Diagnostic => {
  const more = agents.length - mostNamed;
  const names = `${agents.slice(0, mostNamed).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  return note('agent/not-seen', {
    place,
    message: `The parameters of ${names} were not checked, because no node has described ${agents.length === 1 ? 'this agent' : 'these agents'} yet.`,
    remedy: agents.some(isAskable)
      ? 'Run relais check or relais plan again when the nodes have the packages.'
      : 'Check them yourself. Such agents cannot be asked.',
  });
};

/** @param ids the ID of the resource, and those of its groups and clones. */
const mayRun = (configuration: Configuration, ids: readonly string[], node: string): boolean => {
  const about = configuration.constraints.filter(
    (constraint): constraint is Location => constraint.kind === 'location' && isAbout(constraint, ids),
  );
  const here = about.filter((location) => location.node === node);
  if (here.some(({ role, score }) => role === undefined && isNever(score))) return false;
  // If the cluster is not symmetric, a resource runs only where a constraint allows it.
  const symmetric = !isFalse(propertyPair(configuration.crmConfig, 'symmetric-cluster')?.value);
  return symmetric || here.length > 0 || about.some(({ rules }) => rules.length > 0);
};

const isAbout = ({ rsc, sets }: Location, ids: readonly string[]): boolean =>
  (rsc !== undefined && ids.includes(rsc)) ||
  sets.some(({ resources }) => resources.some(({ id = '' }) => ids.includes(id)));

const isNever = (score = ''): boolean => /^-inf(inity)?$/i.test(score);

interface Without {
  readonly nodes: readonly string[];
  /** Agents that these nodes have. */
  readonly others: readonly string[];
  readonly place: Place | undefined;
  /** Other nodes have it, or may have it. */
  readonly isSomewhere: boolean;
}

/** Reports an agent that is missing on nodes with all packages of the file. */
const unknownAgent = (use: AgentUse, { nodes, others, place, isSomewhere }: Without): Diagnostic => {
  const { agent, resource } = use;
  const meant = isSomewhere ? undefined : (sameName(agent, others) ?? nearName(agent, others));
  const where = nodes.join(', ');
  const message = `${where} ${nodes.length === 1 ? 'has' : 'have'} no agent ${agent}.${meant === undefined ? '' : ` Did you mean "${meant}"?`}`;
  const install = isFenceDevice(use)
    ? `Install it on ${where}: apt-get install fence-agents.`
    : `Install the package that contains it on ${where}.`;
  const remedy = meant === undefined ? install : `Write "${meant}", or install the package that contains ${agent}.`;
  const make = isSomewhere ? warning : fault;
  return make('agent/unknown', {
    message,
    remedy: isSomewhere ? `${install} Until then, ${resource.id} cannot run there.` : remedy,
    place,
  });
};

/** Finds an agent with the same name and another provider, such as ocf:pacemaker:ping for ocf:heartbeat:ping. */
const sameName = (agent: string, others: readonly string[]): string | undefined => {
  const name = nameOf(agent);
  return others.find((other) => nameOf(other) === name);
};

const nearName = (agent: string, others: readonly string[]): string | undefined => {
  const meant = nearest(nameOf(agent), others.map(nameOf));
  return others.find((other) => nameOf(other) === meant);
};

const nameOf = (agent: string): string => agent.slice(agent.lastIndexOf(':') + 1);

/** Returns the nodes with all packages of the file. */
export const equippedNodes = (desired: State, observed: Observed): ReadonlySet<string> =>
  new Set(
    [...desired.nodes].flatMap(([node, elements]) => {
      const wanted = elements.get('packages');
      const seen = observed.get(node)?.elements.get('packages');
      return wanted !== undefined && kindOf(wanted).change(wanted, seen) === undefined ? [node] : [];
    }),
  );
