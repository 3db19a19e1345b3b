/** Nodes in the file: id, attributes and capacity. */
import * as z from 'zod';
import type { Configuration, Node } from '../formats/cib/model/cib.ts';
import { attributeSets, type SetsValue } from './attribute-sets.ts';
import type { CorosyncMap } from './corosync.ts';
import { type Given, key, keysOf, object } from './file-object.ts';
import type { UnknownValue } from './unknown.ts';
import { asYaml, described, field, innerId, type Reading, type Writing, xmlText } from './word.ts';

const form = object({
  kind: 'node',
  fields: { attributes: 'instanceAttributes' },
  // Ids as in crm_attribute.
  keys: {
    attributes: key(
      attributeSets((id) => innerId('nodes', id)),
      'Permanent node attributes, for use in rules.',
      { site: 'north' },
    ),
    utilization: key(
      attributeSets((id) => innerId('nodes', id, 'utilization')),
      'The capacity of the node.',
      { cpu: 8, memory: 16384 },
    ),
    ...keysOf('node'),
  },
});

export interface NodeValue extends UnknownValue {
  readonly nodeid?: string | undefined;
  readonly corosync?: CorosyncMap | undefined;
  readonly attributes?: SetsValue | undefined;
}

/** Fields of a node other than its address. */
export const nodeShape = {
  nodeid: field('Its id in Corosync and in the CIB. Default: its position in the list, from 1.', 1).optional(),
  ...form.shape,
};

export const remoteNodesSchema: z.ZodType<Readonly<Record<string, NodeValue>>> = described(
  z.record(xmlText, z.union([z.strictObject(nodeShape), z.null().transform(() => ({}))])),
  'Attributes of pacemaker_remote nodes, guests and bundles, each by its name.',
  { 'web-1': { attributes: { site: 'north' } } },
);

/** Corosync accepts 1 to 2^32 - 1. Old CIBs can have other ids. */
export const isNodeid = (text: string | undefined): boolean =>
  text !== undefined && /^[1-9]\d{0,9}$/.test(text) && Number(text) < 2 ** 32;

/**
 * Returns the nodeid of each node by its name. The default is its position, from 1, or the lowest free number.
 * @param taken ids of other nodes
 */
export const nodeIds = (
  nodes: readonly { readonly name: string; readonly nodeid?: number | undefined }[],
  taken: Iterable<number> = [],
): ReadonlyMap<string, number> => {
  const used = new Set([...taken, ...nodes.flatMap(({ nodeid }) => nodeid ?? [])]);
  let least = 1;
  const next = (turn: number): number => {
    while (used.has(least)) least++;
    const id = used.has(turn) ? least : turn;
    used.add(id);
    return id;
  };
  return new Map(nodes.map(({ name, nodeid }, index) => [name, nodeid ?? next(index + 1)]));
};

/** Gives the nodes the ids of Corosync. Pacemaker deletes nodes with other ids from the CIB. */
export const withNodeids = (configuration: Configuration): Configuration => {
  const isMember = ({ type = 'member' }: Node): boolean => type === 'member' || type === 'normal';
  if (configuration.nodes.every((node) => !isMember(node) || isNodeid(node.id))) return configuration;
  const numbered = nodeIds(
    configuration.nodes.map(({ id = '', uname = id }) => ({
      name: uname,
      nodeid: isNodeid(id) ? Number(id) : undefined,
    })),
  );
  const nodes = configuration.nodes.map((node) =>
    isMember(node) && !isNodeid(node.id) ? { ...node, id: String(numbered.get(node.uname ?? node.id ?? '')) } : node,
  );
  return { ...configuration, nodes };
};

/** `usualId` is the default id of the node. */
export const readNode = (
  name: string,
  value: NodeValue,
  usualId: string,
  section: 'nodes' | 'remote_nodes',
  reading: Reading,
): Node => {
  const path = [section, name];
  const node = form.read(value as never, value.nodeid ?? usualId, path, reading);
  return reading.note({ ...(section === 'remote_nodes' && { type: 'remote' }), ...node, uname: name }, path);
};

const isRemote = (node: Node): boolean => node.type === 'remote';

/** Returns the nodes by name. */
export const writeNodes = (
  nodes: readonly Node[],
  section: 'nodes' | 'remote_nodes',
  writing: Writing,
): Readonly<Record<string, object>> =>
  Object.fromEntries(
    nodes
      .filter((node) => isRemote(node) === (section === 'remote_nodes'))
      .map((node, index, all) => {
        const { id = '', uname = id } = node;
        const { type, ...given } = form.write(node, id, writing) as Given;
        const usualId = section === 'nodes' ? String(index + 1) : uname;
        const isUsual = id === usualId && !all.some((other) => other !== node && other.id === id);
        const value = {
          ...(!isUsual && { nodeid: asYaml(id) }),
          ...(type !== undefined && section === 'nodes' && { type }),
          ...given,
        };
        return [uname, value] as const;
      }),
  );
