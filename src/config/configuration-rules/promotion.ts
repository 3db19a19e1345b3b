/** Rules about roles: which resources can be promoted. */
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { Resource } from '../../formats/cib/model/resources.ts';
import { isFalse } from '../../pacemaker/settings.ts';
import { type ConfigurationRule, type HeldPrimitive, pairIn, primitivesIn, templatesIn } from './configuration-rule.ts';

/** Agents that refuse to run where nothing is promoted. */
const promotableAlone = new Set(['linbit:drbd', 'heartbeat:galera']);

/** lib/pengine/native.c: "cannot be used as a promotable clone resource". */
const neverPromoted = new Set(['systemd', 'lsb', 'service', 'stonith', 'upstart', 'nagios']);

export const promotedAgents: ConfigurationRule = ({ configuration, placeOf }) => {
  const templates = templatesIn(configuration);
  return primitivesIn(configuration).flatMap(({ primitive, within }): readonly Diagnostic[] => {
    const {
      class: kind = '',
      provider,
      type,
    } = primitive.type === undefined ? (templates.get(primitive.template ?? '') ?? primitive) : primitive;
    const clone = within.find(isPromotable);
    if (clone === undefined && promotableAlone.has(`${provider}:${type}`)) {
      return [
        fault('pacemaker/never-promoted', {
          place: placeOf(within.find(({ kind }) => kind === 'clone') ?? primitive),
          message: `${primitive.id} uses ${provider}:${type}, which only works in a promotable clone.`,
          remedy: howToPromote(primitive.id ?? '', within),
        }),
      ];
    }
    if (clone === undefined || !neverPromoted.has(kind)) return [];
    return [
      fault('pacemaker/never-promoted', {
        place: placeOf(clone),
        message: `${clone.id} is promotable, but ${primitive.id} has the class ${kind}, which cannot be promoted. Pacemaker ignores the whole clone.`,
        remedy: 'Remove promotable, or use an OCF agent that can be promoted.',
      }),
    ];
  });
};

/** A bundle hands its meta attributes on to the clone that Pacemaker makes within it. */
const isPromotable = (resource: Resource): boolean => {
  if (resource.kind !== 'clone' && resource.kind !== 'bundle') return false;
  const given = pairIn(resource.metaAttributes, 'promotable')?.value;
  if (given !== undefined && !isFalse(given)) return true;
  if (resource.kind === 'clone') return resource.element === 'master';
  const { promotedMax, masters } = resource.container ?? {};
  return Number(promotedMax ?? masters ?? 0) > 0;
};

const howToPromote = (id: string, within: HeldPrimitive['within']): string => {
  const clone = within.find(({ kind }) => kind === 'clone' || kind === 'bundle');
  return clone === undefined
    ? `Add a clone of it: ${id}-clone: { clone: ${within[0]?.id ?? id}, meta: { promotable: true, notify: true } }.`
    : `Add promotable: true to the meta of ${clone.id}.`;
};

/** A clone of such an agent is one mistake, with all that goes by its roles. */
const isToldAlone = (resource: Resource | undefined, templates: ReturnType<typeof templatesIn>): boolean => {
  if (resource?.kind === 'group' || resource?.kind === 'clone')
    return resource.members.some((member) => isToldAlone(member, templates));
  if (resource?.kind !== 'primitive') return false;
  const { provider, type } = templates.get(resource.template ?? '') ?? resource;
  return promotableAlone.has(`${provider}:${type}`);
};

/** If a constraint needs a promotion that cannot happen, Pacemaker ignores it, and starts the resource anywhere. Tested with 3.0.0. */
export const promotedRoles: ConfigurationRule = ({ configuration, placeOf }) => {
  const holders = holdersIn(configuration);
  const templates = templatesIn(configuration);
  const found: Diagnostic[] = [];
  const look = (object: object, key: string, id: string | undefined, word: string | undefined): void => {
    const within = holders.get(id ?? '');
    if (within === undefined || !/^(promoted?|demote|unpromoted|master|slave)$/i.test(word ?? '')) return;
    if (within.some(isPromotable) || isToldAlone(within.at(-1), templates)) return;
    found.push(
      fault('pacemaker/never-promoted', {
        place: placeOf(object, key) ?? placeOf(object),
        message: `${id} is never promoted, so ${key}: ${word} has no effect.`,
        remedy: howToPromote(id ?? '', within),
      }),
    );
  };
  for (const constraint of configuration.constraints) {
    if (constraint.kind === 'location') {
      look(constraint, 'role', constraint.rsc, constraint.role);
      for (const rule of constraint.rules) look(rule, 'role', constraint.rsc, rule.role);
    } else if (constraint.kind === 'colocation') {
      look(constraint, 'rsc-role', constraint.rsc, constraint.rscRole);
      look(constraint, 'with-rsc-role', constraint.withRsc, constraint.withRscRole);
    } else if (constraint.kind === 'order') {
      look(constraint, 'first-action', constraint.first, constraint.firstAction);
      look(constraint, 'then-action', constraint.thenRsc, constraint.thenAction);
    } else look(constraint, 'rsc-role', constraint.rsc, constraint.rscRole);
    for (const set of constraint.sets) {
      for (const { id } of set.resources) {
        look(set, 'role', id, set.role);
        look(set, 'action', id, set.action);
      }
    }
  }
  return found;
};

/** Returns by ID each resource with its groups and clones, from the inside out. */
const holdersIn = ({ resources }: Configuration): ReadonlyMap<string, readonly Resource[]> => {
  const holders = new Map<string, readonly Resource[]>();
  const learn = (resource: Resource, within: readonly Resource[]): void => {
    const all = [resource, ...within];
    if (resource.kind === 'template') return;
    holders.set(resource.id ?? '', all);
    if (resource.kind === 'bundle' && resource.member !== undefined) learn(resource.member, all);
    if (resource.kind === 'group' || resource.kind === 'clone')
      for (const member of resource.members) learn(member, all);
  };
  for (const resource of resources) learn(resource, []);
  return holders;
};
