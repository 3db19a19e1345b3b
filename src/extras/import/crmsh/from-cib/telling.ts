/** Options and helpers for the conversion of a CIB to the crm language. */
import type { FromXml } from '../../../../formats/cib/objects/tables.ts';

export interface Telling {
  /**
   * `keep`: can be read again. Objects are in the order of the CIB, with all ids that are not the default. `show`: for people. Sorted, and
   * without unused ids, like `crm configure show`.
   */
  readonly purpose: 'keep' | 'show';
  /** Ids that are used by an `id-ref`. */
  readonly referred: ReadonlySet<string>;
}

/** Tells whether an id must be written. `made` is its default. */
export const isGiven = (telling: Telling, id: string | undefined, made: string): id is string =>
  id !== undefined && (telling.referred.has(id) || (telling.purpose === 'keep' && id !== made));

/** Fields with another name than their attribute. */
const otherwise: Readonly<Record<string, string>> = { orderKind: 'kind', thenRsc: 'then', permission: 'kind' };

/** `booleanOp` is `boolean-op`. */
export const attributeName = (field: string): string =>
  otherwise[field] ?? field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** Returns for example `<rule id="web-rule">`, or `rule web-rule` for an object that was not read from XML. */
export const elementWords = (item: object): string => {
  const { kind = '', id, source } = item as FromXml & { readonly kind?: string; readonly id?: string };
  if (source === undefined) return [kind, id ?? ''].join(' ').trim();
  return `<${source.name}${id === undefined ? '' : ` id="${id}"`}>`;
};

/** Describes a field that is not an attribute, if possible by its elements. */
export const fieldWords = (field: string, ...values: readonly unknown[]): string => {
  const [first] = values.flat().filter((value): value is FromXml => typeof value === 'object' && value !== null);
  if (field === 'extra') return values.flatMap((value) => Object.keys(value ?? {})).join(', ');
  if (field === 'others') return `<${(first as { readonly name?: string } | undefined)?.name ?? ''}>`;
  return first?.source === undefined ? attributeName(field) : `<${first.source.name}>`;
};

/** Sorts by the position in the original XML. New items come last. */
export const inSourceOrder = <T extends FromXml>(items: readonly T[]): T[] =>
  items.toSorted((one, other) => startOf(one) - startOf(other));

const startOf = (item: FromXml): number => item.source?.span?.start ?? Number.MAX_SAFE_INTEGER;

/** Returns the fields of an object as XML names and values, in the order of the XML, without missing ones. */
export const fieldsInOrder = <T extends FromXml>(
  item: T,
  names: Readonly<Record<string, keyof T & string>>,
): (readonly [name: string, value: string])[] => {
  const at = new Map((item.source?.attributes ?? []).map((attribute, index) => [attribute.name, index]));
  const known = Object.entries(names).map(([name, field]): readonly [string, unknown] => [name, item[field]]);
  return [...known, ...Object.entries(item.extra ?? {})]
    .filter((each): each is readonly [string, string] => typeof each[1] === 'string')
    .toSorted((one, other) => (at.get(one[0]) ?? at.size) - (at.get(other[0]) ?? at.size));
};
