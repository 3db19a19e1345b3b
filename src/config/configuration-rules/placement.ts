/** Rules about locations and colocations that have no effect, or that leave no node for a resource. */
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import type { Condition } from '../../formats/cib/model/attributes.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Colocation, Location } from '../../formats/cib/model/constraints.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import { isFalse, propertyPair } from '../../pacemaker/settings.ts';
import { shown } from '../grammar/grammar.ts';
import type { ConfigurationRule } from './configuration-rule.ts';

/** A manual move leaves a constraint, which keeps the resource on one node permanently. */
export const leftOverMove: ConfigurationRule = ({ configuration, placeOf }) =>
  configuration.constraints.flatMap((constraint) => {
    const { kind, id = '' } = constraint;
    const word = /^cli-(ban|prefer)-/.exec(id)?.[1];
    if (kind !== 'location' || word === undefined) return [];
    return [
      warning('pacemaker/left-over-move', {
        place: placeOf(constraint),
        message: `${id} remains from a move by hand: ${constraint.rsc ?? 'its resource'} ${
          word === 'ban' ? 'never runs on that node again' : 'always prefers that node'
        }.`,
        remedy: `Remove it from the file. If you want to keep it, change its name.`,
      }),
    ];
  });

/** A location for an unknown node has no effect. */
export const locationNode: ConfigurationRule = ({ configuration, placeOf }, { nodes }) => {
  // After an import, the admin still has to add the nodes.
  if (nodes.length === 0) return [];
  const known = [...new Set([...nodes.map(({ name }) => name), ...otherNodes(configuration)])];
  const folded = new Set(known.map((name) => name.toLowerCase()));
  const bundles = configuration.resources.flatMap(({ kind, id }) =>
    kind === 'bundle' && id ? [id.toLowerCase()] : [],
  );
  const isKnown = (name: string): boolean => {
    const word = name.toLowerCase();
    return folded.has(word) || bundles.some((id) => word.startsWith(`${id}-`));
  };
  const warn = (object: object, name: string, field: string) => {
    const meant = nearest(name, known);
    return warning('pacemaker/unknown-node', {
      place: placeOf(object, field),
      message: `${shown(name)} is not a node of this cluster, so this has no effect.${meant === undefined ? '' : ` Did you mean “${meant}”?`}`,
      remedy: meant === undefined ? `Use one of ${known.join(', ')}.` : `Write ${meant}.`,
    });
  };
  return configuration.constraints.flatMap((constraint) => {
    if (constraint.kind !== 'location') return [];
    const { node, rules } = constraint;
    return [
      ...(node === undefined || isKnown(node) ? [] : [warn(constraint, node, 'node')]),
      ...rules
        .flatMap(namesIn)
        .flatMap(({ condition, name }) => (isKnown(name) ? [] : [warn(condition, name, 'value')])),
    ];
  });
};

/** Returns nodes with pacemaker_remote: remote nodes, guest nodes, and those with attributes in the file. */
export const otherNodes = ({ nodes, resources }: Configuration): readonly string[] => [
  ...nodes.flatMap(({ uname }) => uname ?? []),
  ...resources.flatMap(remoteNodes),
];

const remoteNodes = (resource: Resource): readonly string[] => {
  if (resource.kind === 'group' || resource.kind === 'clone') return resource.members.flatMap(remoteNodes);
  if (resource.kind !== 'primitive') return [];
  const guests = resource.metaAttributes
    .flatMap(({ pairs }) => pairs)
    .flatMap(({ name, value }) => (name === 'remote-node' && value !== undefined ? [value] : []));
  const isRemote = resource.provider === 'pacemaker' && resource.type === 'remote';
  return [...guests, ...(isRemote && resource.id !== undefined ? [resource.id] : [])];
};

interface Asked {
  readonly condition: Condition;
  readonly name: string;
}

/** `#uname eq NAME`. */
const namesIn = (condition: Condition): readonly Asked[] => {
  if (condition.kind === 'rule') return condition.conditions.flatMap(namesIn);
  if (condition.kind !== 'expression' || condition.attribute !== '#uname' || condition.operation !== 'eq') return [];
  return condition.value === undefined || condition.valueSource !== undefined
    ? []
    : [{ condition, name: condition.value }];
};

const isNever = (score: string | undefined): boolean => score === '-INFINITY' || Number(score) <= -1_000_000;
const isAlways = (score: string | undefined): boolean =>
  /^\+?INFINITY$/.test(score ?? '') || Number(score) >= 1_000_000;

/** Whether a location always keeps the resource away from that node. */
export const isBanned = ({ constraints }: Configuration, rsc: string, node: string): boolean =>
  constraints.some(
    (each) =>
      each.kind === 'location' &&
      each.rsc === rsc &&
      each.role === undefined &&
      each.node?.toLowerCase() === node.toLowerCase() &&
      isNever(each.score),
  );

/** Finds resources that separate locations keep away from every node. */
export const bannedEverywhere: ConfigurationRule = ({ configuration, placeOf }, { nodes }) => {
  const all = new Set(
    [...nodes.map(({ name }) => name), ...otherNodes(configuration)].map((name) => name.toLowerCase()),
  );
  const bans = new Map<string, Location[]>();
  for (const constraint of configuration.constraints) {
    if (constraint.kind !== 'location' || constraint.role !== undefined || !isNever(constraint.score)) continue;
    if (constraint.rsc !== undefined && constraint.node !== undefined)
      bans.getOrInsert(constraint.rsc, []).push(constraint);
  }
  return [...bans].flatMap(([rsc, locations]) => {
    const banned = new Set(locations.map(({ node = '' }) => node.toLowerCase()));
    const last = locations.at(-1);
    if (nodes.length === 0 || last === undefined || [...all].some((name) => !banned.has(name))) return [];
    return [
      fault('pacemaker/runs-nowhere', {
        place: placeOf(last),
        message: `${rsc} cannot run on any node: ${locations.map(({ id }) => id).join(', ')} exclude all of them.`,
        remedy: `Remove ${last.id}.`,
      }),
    ];
  });
};

/** With symmetric-cluster off, a resource runs only on nodes that a location allows. */
export const optedIn: ConfigurationRule = ({ configuration, placeOf }, { services }) => {
  const { constraints, crmConfig, resources, tags } = configuration;
  const given = propertyPair(crmConfig, 'symmetric-cluster');
  if (given === undefined || !isFalse(given.value)) return [];
  const locations = constraints.filter((each) => each.kind === 'location');
  const named = new Set(
    locations.flatMap(({ rsc, sets }) => [rsc, ...sets.flatMap((set) => set.resources.map(({ id }) => id))]),
  );
  // Only Pacemaker knows which resources match a pattern or a tag.
  if (locations.some(({ rscPattern }) => rscPattern !== undefined) || tags.some(({ id }) => named.has(id))) return [];
  const isNamed = (resource: Resource): boolean =>
    named.has(resource.id) || ('members' in resource && resource.members.some(isNamed));
  const without = [
    // With a preferred node, it would run only there.
    ...services.filter(({ name }) => !named.has(`${name}-ip`)).map(({ name }) => name),
    ...resources.filter((each) => each.kind !== 'template' && !isNamed(each)).map(({ id }) => id),
  ];
  if (without.length === 0) return [];
  return [
    fault('pacemaker/runs-nowhere', {
      place: placeOf(given),
      message: `If symmetric-cluster is off, each resource needs a location constraint, but there is none for ${without.join(', ')}.`,
      remedy: 'Remove this line, or add a location with a score of 0 or more for each of them.',
    }),
  ];
};

/** Finds resources that must be on the same node and also on different nodes. Pacemaker stops one of them, or splits their group. */
export const togetherAndApart: ConfigurationRule = ({ configuration, placeOf }) => {
  const homes = new Map<string, string>();
  const homeOf = (id: string): string => {
    let home = id;
    for (let next = homes.get(home); next !== undefined; next = homes.get(home)) home = next;
    if (home !== id) homes.set(id, home);
    return home;
  };
  const join = (one: string, other: string): void => {
    const [a, b] = [homeOf(one), homeOf(other)];
    if (a !== b) homes.set(a, b);
  };
  // A clone runs on many nodes, so a resource that must be with it can be on any of them.
  const single = new Set<string>();
  for (const resource of configuration.resources) {
    if ((resource.kind !== 'primitive' && resource.kind !== 'group') || resource.id === undefined) continue;
    single.add(resource.id);
    for (const { id = '' } of resource.kind === 'group' ? resource.members : []) {
      single.add(id);
      join(id, resource.id);
    }
  }
  const pairs = configuration.constraints
    .flatMap((constraint) => pairOf(constraint) ?? [])
    .filter(({ rsc, withRsc }) => single.has(rsc) && single.has(withRsc));
  for (const { rsc, withRsc, score } of pairs) if (isAlways(score)) join(rsc, withRsc);
  return pairs.flatMap((pair): readonly Diagnostic[] => {
    const { constraint, rsc, withRsc, score } = pair;
    const { id } = constraint;
    if (!isNever(score) || homeOf(rsc) !== homeOf(withRsc)) return [];
    return [
      fault('pacemaker/together-and-apart', {
        place: placeOf(constraint),
        message: `${id} keeps ${rsc} and ${withRsc} on different nodes, but a group or another colocation keeps them on the same node.`,
        remedy: `Remove ${id}.`,
      }),
    ];
  });
};

interface Pair {
  readonly constraint: Colocation;
  readonly rsc: string;
  readonly withRsc: string;
  readonly score: string | undefined;
}

/** Ignores colocations with roles or node attributes. */
const pairOf = (constraint: Configuration['constraints'][number]): Pair | undefined => {
  if (constraint.kind !== 'colocation') return undefined;
  const { rsc, withRsc, score, nodeAttribute, rscRole, withRscRole } = constraint;
  if (rsc === undefined || withRsc === undefined || (nodeAttribute ?? rscRole ?? withRscRole) !== undefined)
    return undefined;
  return { constraint, rsc, withRsc, score };
};
