/** Resources without operations get those that their agents advise. For the reasons, see docs/decisions/agents.md. */

import type { AgentMetadata } from '../../formats/agent-metadata/agent-metadata.ts';
import { advisedOperations } from '../../formats/agent-metadata/agent-use.ts';
import { agentName, type OperationParts, operationsOf } from '../../formats/cib/build.ts';
import { withoutSource } from '../../formats/cib/cib-xml.ts';
import { intervalMs } from '../../formats/cib/edit/interval.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Primitive, Resource } from '../../formats/cib/model/resources.ts';
import type { AgentsSeen } from './agents-seen.ts';

/** A resource whose agent was not read yet. */
export interface Unadvised {
  readonly resource: string;
  readonly agent: string;
}

interface Advised {
  readonly configuration: Configuration;
  readonly unadvised: readonly Unadvised[];
}

/**
 * @param omitted IDs of the primitives without operations.
 * @param seen the agents of each node, in the order of the file.
 * @param live the active configuration. Its operations stay until the agent can be read.
 */
export const advise = (
  wanted: Configuration,
  omitted: ReadonlySet<string>,
  seen: readonly AgentsSeen[],
  live?: Configuration,
): Advised => {
  if (omitted.size === 0) return { configuration: wanted, unadvised: [] };
  const unadvised: Unadvised[] = [];
  const inForce = new Map((live?.resources ?? []).flatMap(primitivesOf).map((one) => [one.id, one] as const));
  const filled = (primitive: Primitive): Primitive => {
    const { id = '' } = primitive;
    if (!omitted.has(id) || primitive.operations !== undefined) return primitive;
    const agent = agentName(primitive);
    const heard = metadataOf(agent, seen);
    if (heard.length > 0) {
      const parts = merged(heard);
      return parts.length === 0 ? primitive : { ...primitive, operations: operationsOf(id, parts) };
    }
    const there = inForce.get(id);
    if (there === undefined) unadvised.push({ resource: id, agent });
    if (there?.operations === undefined || agentName(there) !== agent) return primitive;
    return { ...primitive, operations: withoutSource(there.operations) };
  };
  const configuration = { ...wanted, resources: wanted.resources.map((resource) => within(resource, filled)) };
  return { configuration, unadvised };
};

/** Leaves out primitives in bundles. They run in containers, whose agents are unknown. */
const within = (resource: Resource, change: (primitive: Primitive) => Primitive): Resource => {
  switch (resource.kind) {
    case 'primitive':
      return change(resource);
    case 'group':
      return { ...resource, members: resource.members.map(change) };
    case 'clone':
      return {
        ...resource,
        members: resource.members.map((member) => within(member, change) as (typeof resource.members)[number]),
      };
    case 'bundle':
    case 'template':
      return resource;
  }
};

const primitivesOf = (resource: Resource): readonly Primitive[] => {
  if (resource.kind === 'primitive') return [resource];
  return resource.kind === 'group' || resource.kind === 'clone' ? resource.members.flatMap(primitivesOf) : [];
};

const metadataOf = (agent: string, seen: readonly AgentsSeen[]): readonly AgentMetadata[] =>
  seen.flatMap((node) => {
    const one = node.get(agent);
    return one?.kind === 'metadata' ? [one.metadata] : [];
  });

/** Uses the operations of the first node, with the longest timeouts of all nodes. */
const merged = ([first, ...rest]: readonly AgentMetadata[]): readonly OperationParts[] => {
  if (first === undefined) return [];
  const others = rest.map(advisedOperations);
  return advisedOperations(first).map((part) => {
    const same = others.flatMap((ops) => ops.find(({ name, role }) => name === part.name && role === part.role) ?? []);
    const timeout = [part, ...same].flatMap((one) => one.timeout ?? []).toSorted(longestFirst)[0];
    return timeout === undefined ? part : { ...part, timeout };
  });
};

const longestFirst = (a: string, b: string): number => (intervalMs(b) ?? 0) - (intervalMs(a) ?? 0);
