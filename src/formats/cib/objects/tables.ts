/**
 * One table for each kind of object in the CIB. Its type, its XML, its keys in relais.yaml with their reference, and the checks of its
 * values are made from it.
 */
import type { XmlElement } from '../../xml/element.ts';
import type { Attribute } from './attribute.ts';
import { cluster } from './cluster.ts';
import { constraints } from './constraints.ts';
import { resources } from './resources.ts';
import { rules } from './rules.ts';

const tables = { ...cluster, ...resources, ...constraints, ...rules };

export type Kind = keyof typeof tables;

/** `kind` is the kind of an object, and an object with a method `then` would be taken for a promise. */
const otherNames = {
  // biome-ignore lint/suspicious/noThenProperty: XML's own word.
  order: { kind: 'orderKind', then: 'thenRsc' },
  'resource-set': { kind: 'orderKind' },
  'acl-permission': { kind: 'permission' },
} as const;

type OtherNames<K> = K extends keyof typeof otherNames ? (typeof otherNames)[K] : Record<never, never>;

type CamelCase<Name> = Name extends `${infer First}${'-' | '_'}${infer Rest}`
  ? `${First}${Capitalize<CamelCase<Rest>>}`
  : Name & string;

/** The field for an XML attribute: `with-rsc` is `withRsc`. */
export type FieldName<K, Name> = Name extends keyof OtherNames<K> ? OtherNames<K>[Name] & string : CamelCase<Name>;

/** Parts of an object's XML that relais has no fields for. */
export interface FromXml {
  /** XML attributes without a field, by name. */
  readonly extra?: Readonly<Record<string, string>>;
  /** Child elements without a field. */
  readonly others?: readonly XmlElement[];
  /**
   * The original element. New objects have none. A copy such as `{ ...object, field }` keeps it, so that unchanged parts are printed
   * identically.
   */
  readonly source?: XmlElement;
}

/** An object without the objects in it. */
export type CibObject<K extends Kind> = FromXml & { readonly kind: K } & {
  readonly [Name in keyof (typeof tables)[K] as FieldName<K, Name>]?: string;
};

/** The XML attributes of a kind. */
export type AttributeName<K extends Kind> = keyof (typeof tables)[K];

export const fieldName = (kind: Kind, name: string): string =>
  (otherNames as Readonly<Record<string, Readonly<Record<string, string>>>>)[kind]?.[name] ??
  name.replaceAll(/[-_]([a-z])/g, (_, letter: string) => letter.toUpperCase());

interface NamedAttribute extends Attribute {
  readonly name: string;
  /** Its name in the model. */
  readonly field: string;
}

const attributes = new Map<string, readonly NamedAttribute[]>(
  Object.entries(tables).map(([kind, table]) => [
    kind,
    Object.entries<string | Attribute>(table).map(([name, row]) => ({
      name,
      field: fieldName(kind as Kind, name),
      ...(typeof row === 'string' ? { about: row } : row),
    })),
  ]),
);

/** In the order of relais.yaml. Other things than objects of the CIB have none. */
export const attributesOf = (kind: string): readonly NamedAttribute[] => attributes.get(kind) ?? [];
