/** Reads and writes XML elements. Both directions use the same description of each kind, so that nothing is forgotten. */
import type { Draft, XmlElement } from '../../xml/element.ts';
import type { ObjectOf } from '../model/any-object.ts';
import type { FromXml } from '../objects/tables.ts';
import { attributesOf, type Kind } from '../objects/tables.ts';

/** Receives XML that the model has no field for. */
type Report = (finding: Finding) => void;

export interface Finding {
  readonly kind: 'unknown-attribute' | 'unknown-element' | 'repeated-element' | 'text';
  readonly element: XmlElement;
  /** Name of the attribute or child element, or the text. */
  readonly name: string;
}

export interface Codec {
  readonly kind: Kind;
  readonly decode: (element: XmlElement, report: Report) => Item;
  /** `name` is the name of the XML element. */
  readonly encode: (item: Item, name: string) => Draft;
}

/** Any object of the model. */
export type Item = FromXml & { readonly kind: string; readonly element?: string };

/** An element that a field of its parent can contain. */
export interface Entry {
  readonly name: string;
  readonly codec: Codec;
}

export interface Slot<Field extends string = string> {
  readonly field: Field;
  readonly entries: readonly Entry[];
  /** `section`: the field is a list inside an element of this name. `opaque`: the field is the element itself. */
  readonly mode: 'list' | 'one' | 'section' | 'opaque';
  readonly section?: string;
  /** Prints the section even if it is empty, unless the original text had none. */
  readonly required?: true;
}

export const list = <Field extends string>(field: Field, ...entries: readonly Entry[]): Slot<Field> => ({
  field,
  entries,
  mode: 'list',
});

export const one = <Field extends string>(field: Field, ...entries: readonly Entry[]): Slot<Field> => ({
  field,
  entries,
  mode: 'one',
});

export const entry = (name: string, codec: Codec): Entry => ({ name, codec });

interface Shape {
  readonly kind: Kind;
  /** In the order for new elements. */
  readonly attributes: ReadonlyMap<string, { readonly name: string; readonly field: string }>;
  readonly silent: readonly string[];
  readonly slots: () => readonly Slot[];
}

/** Kinds with several elements. The field `element` has the name of theirs. */
const namedByElement: ReadonlySet<Kind> = new Set(['clone', 'container', 'selected']);

/**
 * Makes a codec from the table of a kind.
 * @param children in the order for new elements. It is a function, because rules can contain rules.
 * @param silent attributes that go to `extra` without a report
 */
export const define = <K extends Kind>(
  kind: K,
  children: () => readonly Slot<keyof ObjectOf<K> & string>[] = () => [],
  silent: readonly string[] = [],
): Codec => {
  const isId = ({ name }: { readonly name: string }): boolean => name === 'id' || name === 'id-ref';
  const ids = attributesOf(kind).filter(isId);
  const others = attributesOf(kind).filter((each) => !isId(each));
  // The crm shell writes the id of an operation last.
  const inOrder = kind === 'op' ? [...others, ...ids] : [...ids, ...others];
  let slots: readonly Slot[] | undefined;
  const shape: Shape = {
    kind,
    attributes: new Map(inOrder.map((each) => [each.name, each])),
    silent,
    slots: () => {
      slots ??= children();
      return slots;
    },
  };
  return {
    kind,
    decode: (element, report) => decode(shape, element, report),
    encode: (item, name) => encode(shape, item, name),
  };
};

/** Converts an object to a draft of its element. */
const encode = (shape: Shape, item: Item, name: string): Draft => {
  const fields = item as unknown as Readonly<Record<string, unknown>>;
  const attributes = new Map<string, string>();
  for (const { field, name: attribute } of shape.attributes.values()) {
    const value = fields[field];
    if (typeof value === 'string') attributes.set(attribute, value);
  }
  for (const [attribute, value] of Object.entries(item.extra ?? {})) attributes.set(attribute, value);
  const slots = shape.slots().map((slot) => draftSlot(slot, fields));
  return draft(name, attributes, [...slots, item.others ?? []], item.source);
};

const draft = (
  name: string,
  attributes: ReadonlyMap<string, string>,
  slots: readonly (readonly (Draft | XmlElement)[])[],
  source: XmlElement | undefined,
): Draft => ({
  kind: 'draft',
  name,
  attributes,
  slots: slots.filter((slot) => slot.length > 0),
  ...(source && { source }),
});

const draftSlot = (slot: Slot, fields: Readonly<Record<string, unknown>>): readonly (Draft | XmlElement)[] => {
  const value = fields[slot.field];
  if (slot.mode === 'section') return draftSection(slot, fields);
  if (value === undefined) return [];
  if (slot.mode === 'opaque') return [value as XmlElement];
  return slot.mode === 'one'
    ? [draftItem(slot, value as Item)]
    : (value as readonly Item[]).map((item) => draftItem(slot, item));
};

const draftSection = (slot: Slot, fields: Readonly<Record<string, unknown>>): readonly Draft[] => {
  const name = slot.section ?? '';
  const rest = (fields.sections as Readonly<Record<string, FromXml>> | undefined)?.[name];
  const items = (fields[slot.field] as readonly Item[]).map((item) => draftItem(slot, item));
  const isAsked = slot.required !== undefined && fields.source === undefined;
  if (items.length === 0 && rest === undefined && !isAsked) return [];
  return [draft(name, new Map(Object.entries(rest?.extra ?? {})), [items, rest?.others ?? []], rest?.source)];
};

export const draftItem = (slot: Slot, item: Item): Draft => {
  const entry = slot.entries.find(
    ({ name, codec }) => codec.kind === item.kind && (item.element === undefined || item.element === name),
  );
  if (entry === undefined) throw new Error(`The CIB field ${slot.field} cannot contain ${item.kind}.`);
  return entry.codec.encode(item, entry.name);
};

type Fields = Record<string, unknown>;

/** Converts an XML element to an object. */
const decode = (shape: Shape, element: XmlElement, report: Report): Item => {
  const fields: Fields = { kind: shape.kind };
  if (namedByElement.has(shape.kind)) fields.element = element.name;
  const extra = readAttributes(shape, element, fields, report);
  const slots = shape.slots();
  for (const slot of slots) if (slot.mode === 'list' || slot.mode === 'section') fields[slot.field] = [];
  const others = readChildren(slots, element, fields, report);
  if (extra !== undefined) fields.extra = extra;
  if (others.length > 0) fields.others = others;
  fields.source = element;
  return fields as unknown as Item;
};

const readAttributes = (
  { attributes, silent }: Pick<Shape, 'attributes' | 'silent'>,
  element: XmlElement,
  fields: Fields,
  report: Report,
): Readonly<Record<string, string>> | undefined => {
  let extra: Record<string, string> | undefined;
  for (const { name, value } of element.attributes) {
    const known = attributes.get(name);
    if (known !== undefined) {
      fields[known.field] = value;
    } else {
      extra ??= {};
      // An assignment would lose the name __proto__.
      Object.defineProperty(extra, name, { value, enumerable: true, configurable: true, writable: true });
      if (!silent.includes(name)) report({ kind: 'unknown-attribute', element, name });
    }
  }
  return extra;
};

const readChildren = (slots: readonly Slot[], element: XmlElement, fields: Fields, report: Report): XmlElement[] => {
  const others: XmlElement[] = [];
  for (const child of element.children) {
    if (child.kind === 'text' && /[^ \t\r\n]/.test(child.text))
      report({ kind: 'text', element, name: child.text.trim() });
    if (child.kind !== 'element') continue;
    const slot = slots.find((each) =>
      each.section === undefined ? each.entries.some(({ name }) => name === child.name) : each.section === child.name,
    );
    if (slot === undefined) {
      others.push(child);
      report({ kind: 'unknown-element', element: child, name: child.name });
    } else if (!fill(slot, child, fields, report)) {
      others.push(child);
      report({ kind: 'repeated-element', element: child, name: child.name });
    }
  }
  return others;
};

/** Returns false if the field already has a value. */
const fill = (slot: Slot, child: XmlElement, fields: Fields, report: Report): boolean => {
  if (slot.mode === 'section') return fillSection(slot, child, fields, report);
  if (slot.mode !== 'list' && fields[slot.field] !== undefined) return false;
  const codec = slot.entries.find(({ name }) => name === child.name)?.codec;
  const value = codec === undefined || slot.mode === 'opaque' ? child : codec.decode(child, report);
  if (slot.mode === 'list') (fields[slot.field] as unknown[]).push(value);
  else fields[slot.field] = value;
  return true;
};

const noAttributes = { attributes: new Map(), silent: [] };

const fillSection = (slot: Slot, child: XmlElement, fields: Fields, report: Report): boolean => {
  const sections = (fields.sections ?? {}) as Record<string, FromXml>;
  if (sections[child.name] !== undefined) return false;
  const extra = readAttributes(noAttributes, child, {}, report);
  const others = readChildren([{ field: slot.field, entries: slot.entries, mode: 'list' }], child, fields, report);
  const rest: FromXml = { ...(extra && { extra }), ...(others.length > 0 && { others }), source: child };
  fields.sections = { ...sections, [child.name]: rest };
  return true;
};
