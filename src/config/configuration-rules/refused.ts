/** Rules about objects that Pacemaker rejects. One of them is enough, and Pacemaker rejects the whole configuration. */
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import type { Item } from '../../formats/cib/codec/codec.ts';
import type { Clone, Primitive, Resource, Template } from '../../formats/cib/model/resources.ts';
import { attributesOf } from '../../formats/cib/objects/tables.ts';
import { rewrite } from '../../formats/cib/version/rewrite.ts';
import { type Form, formsOf, type Part } from '../../formats/cib/words/forms.ts';
import { scoreTakes, wrongValue } from '../../formats/cib/words/value-kind.ts';
import { shown } from '../grammar/grammar.ts';
import { type ConfigurationRule, nameOfItem, primitivesIn } from './configuration-rule.ts';

/** Objects without a required field, or with fields that exclude each other. */
export const refusedForms: ConfigurationRule = ({ configuration, placeOf }) => {
  const found: Diagnostic[] = [];
  rewrite(configuration, (item, _within, owner) => {
    for (const form of formsOf.get(item.kind) ?? []) {
      const wrong = whyNot(item, form);
      if (wrong === undefined) continue;
      const { code, key, ...rest } = wrong;
      const place = (key === undefined ? undefined : placeOf(item, key)) ?? placeOf(item) ?? placeOf(owner);
      found.push(fault(code, { ...rest, place }));
    }
    return item;
  });
  return found;
};

interface Wrong {
  readonly code: string;
  readonly key?: string;
  readonly message: string;
  readonly remedy: string;
}

const whyNot = (item: Item, { choices, count }: Form): Wrong | undefined => {
  const given = choices.filter((parts) => parts.some((part) => isGiven(item, part)));
  const [one, other] = given;
  const name = nameOfItem(item);
  if (one !== undefined && other !== undefined) {
    const [first, second] = [one, other].map((parts) => wordsOf(parts.filter((part) => isGiven(item, part))));
    return {
      code: 'pacemaker/too-much',
      key: other.find((part) => isGiven(item, part))?.name ?? '',
      message: `${name} has ${first} and ${second}, but Pacemaker only accepts one of them.`,
      remedy: `Remove ${first} or ${second}.`,
    };
  }
  // It may be in a part that relais does not know.
  if (count === 'at most one' || item.extra !== undefined || item.others !== undefined) return undefined;
  if (one === undefined) {
    const all = choices.map(wordsOf).join(', or ');
    return {
      code: 'pacemaker/incomplete',
      message: `${name} has ${choices.length === 1 ? 'no' : 'neither'} ${choices.length === 1 ? all : choices.map(wordsOf).join(' nor ')}, so Pacemaker refuses it.`,
      remedy: `Add ${all}.`,
    };
  }
  const missing = one.filter((part) => !isGiven(item, part));
  if (missing.length === 0) return undefined;
  const there = wordsOf(one.filter((part) => isGiven(item, part)));
  return {
    code: 'pacemaker/incomplete',
    message: `${name} has ${there}, but no ${wordsOf(missing)}, so Pacemaker refuses it.`,
    remedy: `Add ${wordsOf(missing)}.`,
  };
};

const isGiven = (item: Item, { field }: Part): boolean => {
  const value = (item as unknown as Readonly<Record<string, unknown>>)[field];
  return Array.isArray(value) ? value.length > 0 : value !== undefined;
};

const wordsOf = (parts: readonly Part[]): string => [...new Set(parts.map(({ name }) => name))].join(' with ');

/** Empty groups, and clones without exactly one resource. */
export const refusedMembers: ConfigurationRule = ({ configuration, diagnostics, placeOf }) => {
  // If a member was rejected, the object has fewer members than in the file.
  if (diagnostics.some(isFault)) return [];
  const look = (resource: Resource): readonly Diagnostic[] => {
    if (resource.kind !== 'group' && resource.kind !== 'clone') return [];
    const wrong = resource.kind === 'clone' ? ofClone(resource) : ofGroup(resource);
    const key = resource.kind === 'clone' ? resource.element : 'group';
    return [
      ...(wrong === undefined ? [] : [fault(wrong.code, { ...wrong, place: placeOf(resource, key) })]),
      ...resource.members.flatMap(look),
    ];
  };
  return configuration.resources.flatMap(look);
};

const none = { code: 'pacemaker/no-member', remedy: 'Add one.' };

const ofGroup = ({ id = '', members, others }: Extract<Resource, { readonly kind: 'group' }>) =>
  members.length > 0 || others !== undefined ? undefined : { ...none, message: `The group ${id} has no member.` };

const ofClone = ({ id = '', element, members, others }: Clone) => {
  if (members.length === 0)
    return others === undefined ? { ...none, message: `The ${element} ${id} has no resource.` } : undefined;
  if (members.length === 1) return undefined;
  const names = members.map((member) => member.id).join(', ');
  return {
    code: 'pacemaker/too-much',
    message: `The ${element} ${id} has several resources (${names}), but Pacemaker only accepts one.`,
    remedy: 'Make a group of them, and use the group here.',
  };
};

/** Values that Pacemaker rejects. */
export const refusedValues: ConfigurationRule = ({ configuration, placeOf }) => {
  const found: Diagnostic[] = [];
  rewrite(configuration, (item, _within, owner) => {
    for (const { field, name, exact } of attributesOf(item.kind)) {
      const value = (item as unknown as Readonly<Record<string, unknown>>)[field];
      if (exact === undefined || typeof value !== 'string' || exact.fits.test(value)) continue;
      const { key = name, takes, example, words = [] } = exact;
      const meant = nearest(value, words);
      found.push(
        fault('pacemaker/refused-value', {
          place: placeOf(item, key) ?? placeOf(owner),
          message: `${nameOfItem(item)} has the ${name} ${shown(value)}, but Pacemaker only accepts ${takes}.${meant === undefined ? '' : ` Did you mean “${meant}”?`}`,
          remedy: meant === undefined ? `Write for example: ${key}: ${example}` : `Write ${meant}.`,
        }),
      );
    }
    return item;
  });
  return found;
};

/** Scores must be numbers or INFINITY. */
export const unreadableScores: ConfigurationRule = ({ configuration, placeOf }) => {
  const found: Diagnostic[] = [];
  rewrite(configuration, (item) => {
    const { score } = item as { readonly score?: unknown };
    const why = typeof score === 'string' ? wrongScore(score) : undefined;
    if (why !== undefined) found.push(fault('pacemaker/bad-score', { ...why, place: placeOf(item, 'score') }));
    return item;
  });
  return found;
};

/** `score` in the schema of the CIB. It does not allow the colours of node health. */
const isScore = /^\s*[+-]?(?:\d+|INFINITY)\s*$/;

const wrongScore = (score: string): { readonly message: string; readonly remedy: string } | undefined => {
  if (isScore.test(score)) return undefined;
  const meant = wrongValue('score', score)?.meant;
  return {
    message: `A score must be ${scoreTakes}, not ${shown(score)}.${meant === undefined ? '' : ` Did you mean “${meant}”?`}`,
    remedy: meant === undefined ? 'Write a number, for example 100.' : `Write ${meant}.`,
  };
};

/** Providers of agents. No agent has such a name. */
const providers = new Set(['heartbeat', 'pacemaker', 'linbit', 'openstack', 'suse']);

/** An agent with a missing part, which then means another agent. */
export const halfAgent: ConfigurationRule = ({ configuration, placeOf }) => {
  const templates = configuration.resources.filter((resource) => resource.kind === 'template');
  return [...primitivesIn(configuration).map(({ primitive }) => primitive), ...templates].flatMap((resource) => {
    const given = whatIsMissing(resource);
    if (given === undefined) return [];
    return [fault('pacemaker/half-agent', { ...given, place: placeOf(resource, 'agent') })];
  });
};

const whatIsMissing = ({ id = '', class: kind, provider, type }: Primitive | Template) => {
  if (type === '') return { message: `${id} has no agent.`, remedy: example };
  if (kind !== 'ocf') return undefined;
  if (provider === undefined || provider === '')
    return { message: `The agent of ${id} has no provider, but the class ocf needs one.`, remedy: example };
  return provider === 'heartbeat' && providers.has(type ?? '')
    ? {
        message: `${id} has the provider ${type}, but no agent.`,
        remedy: `Add the name of the agent: agent: ocf:${type}:…`,
      }
    : undefined;
};

const example = 'Write class, provider and name: agent: ocf:heartbeat:IPaddr2.';
