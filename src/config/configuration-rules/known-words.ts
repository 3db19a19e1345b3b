/** Finds names and values that Pacemaker accepts but ignores. */
import { type Diagnostic, fault, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { nearest } from '../../diagnostic/nearest.ts';
import type { Item } from '../../formats/cib/codec/codec.ts';
import type { AttributeSet, NvPair } from '../../formats/cib/model/attributes.ts';
import { attributesOf } from '../../formats/cib/objects/tables.ts';
import { OLD_PROPERTIES, type OldWord } from '../../formats/cib/schema/old-constructs.ts';
import { rewrite } from '../../formats/cib/version/rewrite.ts';
import { alertMeta, clusterProperties, operationMeta, resourceMeta } from '../../formats/cib/words/known-names.ts';
import { type KnownNames, type ValueKind, wrongValue } from '../../formats/cib/words/value-kind.ts';
import { pairsOfPacemaker } from '../../pacemaker/settings.ts';
import { shown } from '../grammar/grammar.ts';
import type { ConfigurationRule } from './configuration-rule.ts';

export const knownWords: ConfigurationRule = ({ configuration, placeOf }) => {
  const found: Diagnostic[] = [];
  rewrite(configuration, (item, within, owner) => {
    if (item.kind === 'attribute-set') {
      const about = wordsOf(within, owner);
      if (about !== undefined) found.push(...ofPairs(item as AttributeSet, about, placeOf));
    } else found.push(...ofAttributes(item, placeOf));
    return item;
  });
  return found;
};

interface Words {
  readonly known: KnownNames;
  /** The noun in the message, such as "cluster property". */
  readonly what: string;
}

const properties: Words = { known: clusterProperties, what: 'cluster property' };

const ofResources: Words = { known: resourceMeta, what: 'meta-attribute of resources' };

const ofOperations: Words = { known: operationMeta, what: 'attribute of operations' };

const ofAlerts: Words = { known: alertMeta, what: 'meta-attribute of alerts' };

const wordsOf = (within: string, owner: Item): Words | undefined => {
  switch (within) {
    case 'crmConfig':
      return properties;
    case 'rscDefaults':
      return ofResources;
    case 'opDefaults':
      return ofOperations;
    case 'metaAttributes':
      return owner.kind === 'op'
        ? ofOperations
        : owner.kind === 'alert' || owner.kind === 'recipient'
          ? ofAlerts
          : ofResources;
    default:
      return undefined;
  }
};

type PlaceOf = (object: object, field?: string) => Place | undefined;

const ofPairs = ({ pairs }: AttributeSet, { known, what }: Words, placeOf: PlaceOf): readonly Diagnostic[] =>
  pairs.flatMap((pair) => {
    if (pair.name === undefined) return [];
    const kind = known.get(pair.name);
    if (kind === undefined) return [unknownName(pair, pair.name, { known, what }, placeOf)];
    const place = placeOf(pair);
    return pair.value === undefined ? [] : wrongValues(pair.name, pair.value, kind, place);
  });

const ofAttributes = (item: Item, placeOf: PlaceOf): readonly Diagnostic[] =>
  attributesOf(item.kind).flatMap(({ field, name, values }) => {
    const value = (item as unknown as Readonly<Record<string, unknown>>)[field];
    return typeof value === 'string' && values ? wrongValues(name, value, values, placeOf(item, name)) : [];
  });

const unknownName = (pair: NvPair, name: string, { known, what }: Words, placeOf: PlaceOf): Diagnostic => {
  const place = placeOf(pair);
  const old = known === clusterProperties ? OLD_PROPERTIES.get(name) : undefined;
  if (old !== undefined) return oldName(name, pair.value, old, place);
  const meant = meantName(name, [...known.keys()]);
  return meant === undefined
    ? note('pacemaker/unknown-name', {
        place,
        message: `Pacemaker has no ${what} ${shown(name)}.`,
        remedy: 'Remove it, unless an agent or a tool of yours uses it.',
      })
    : warning('pacemaker/unknown-name', {
        place,
        message: `Pacemaker has no ${what} ${shown(name)}. Did you mean “${meant}”?`,
        remedy: `Write ${meant}.`,
      });
};

/** Reports a name that Pacemaker rejects with any value, according to its schemas since 3.0. */
const oldName = (name: string, value: string | undefined, { now }: OldWord, place: Place | undefined): Diagnostic => {
  const isEqual = now !== undefined && (now.value === undefined || now.value.from === value);
  const today = `${now?.name}: ${now?.value?.to ?? value}`;
  return fault('pacemaker/old-name', {
    place,
    message: `${name} is a name of Pacemaker 1. Later versions refuse it.${now === undefined ? '' : ` Today it is ${now.name}${now.section === undefined ? '' : ` in ${now.section}`}.`}`,
    remedy: !isEqual
      ? 'Remove it.'
      : `Write ${now.section === undefined ? today : `${now.section}: { ${today} } instead`}.`,
  });
};

/** Finds the known name for a misspelt one, or for a part of it: `stickiness`. */
const meantName = (name: string, known: readonly string[]): string | undefined =>
  nearest(name, known) ?? known.find((each) => each.endsWith(`-${name}`));

const wrongValues = (name: string, value: string, kind: ValueKind, place: Place | undefined): readonly Diagnostic[] => {
  const why = wrongValue(kind, value);
  if (why === undefined) return [];
  const { takes, meant, advice } = why;
  return [
    warning('pacemaker/wrong-value', {
      place,
      message: `${name} must be ${takes}, not ${shown(value)}.${meant === undefined ? '' : ` Did you mean “${meant}”?`}`,
      remedy: `Write ${meant ?? advice}.`,
    }),
  ];
};

/** Pacemaker itself writes these properties. It would change them at its next start. */
export const writtenByPacemaker: ConfigurationRule = ({ configuration, placeOf }) => {
  const pairs = pairsOfPacemaker(configuration);
  const [first] = pairs;
  if (first === undefined) return [];
  const names = pairs.map(({ name }) => name).join(', ');
  return [
    warning('pacemaker/of-pacemaker', {
      place: placeOf(first),
      message: `Pacemaker sets ${names} by itself. relais apply does not change it.`,
      remedy: pairs.length === 1 ? 'Remove this line.' : `Remove these lines: ${names}.`,
    }),
  ];
};
