/** One table for each object of Pacemaker: it gives the object's schema in the file, reads it and writes it. */
import * as z from 'zod';
import type { ObjectOf } from '../formats/cib/model/any-object.ts';
import type { FromXml } from '../formats/cib/objects/tables.ts';
import {
  type AttributeName,
  attributesOf,
  type FieldName,
  fieldName,
  type Kind,
} from '../formats/cib/objects/tables.ts';
import { readUnknown, unknownShape, writeUnknown } from './unknown.ts';
import { asYaml, described, idToWrite, idWord, type Path, type Reading, type Writing, word } from './word.ts';

/** A value as the schema has accepted it. */
export type Given = Readonly<Record<string, unknown>>;

/** Converts one kind of value. `owner` is the id from which inner ids are made. */
export interface Form<T> {
  readonly schema: z.ZodType;
  readonly read: (given: never, owner: string, path: Path, reading: Reading) => T;
  /** Returns undefined for a value that the file leaves out. */
  readonly write: (value: T, owner: string, writing: Writing) => unknown;
}

/** A key of an object, with its description for people. */
export interface Key extends Form<never> {
  readonly about: string;
  readonly examples: readonly unknown[];
  /** The object's own id. It is left out where it is the usual one. */
  readonly isOwnId?: true;
}

export const key = <T>(form: Form<T>, about: string, ...examples: unknown[]): Key =>
  ({ ...form, about, examples }) as unknown as Key;

/** Plain text. */
export const text = (about: string, ...examples: unknown[]): Key =>
  key<string | undefined>(
    { schema: word, read: (given) => given, write: (value) => (value === undefined ? undefined : asYaml(value)) },
    about,
    ...examples,
  );

/** The keys for the XML attributes of an object. An id that is the object's own key is left out. */
export const keysOf = <K extends Kind>(kind: K) =>
  Object.fromEntries(
    attributesOf(kind)
      .filter(({ id }) => id !== 'outside')
      .map(({ name, about, example, id }) => {
        const plain = example === undefined ? text(about) : text(about, example);
        return [name, id === 'own' ? { ...plain, schema: idWord, isOwnId: true } : plain] as const;
      }),
  ) as { readonly [Name in AttributeName<K>]: Key };

/** `idAt` returns the usual id of the object at this position. */
export const list = <T>(form: Form<T>, idAt: (owner: string, index: number) => string): Form<readonly T[]> => ({
  schema: z.array(form.schema),
  read: (given: readonly never[] | undefined, owner, path, reading) =>
    (given ?? []).map((one, index) => form.read(one, idAt(owner, index), [...path, index], reading)),
  write: (values, owner, writing) =>
    values.length === 0 ? undefined : values.map((one, index) => form.write(one, idAt(owner, index), writing)),
});

/** A part of an object that the CIB has at most once. */
export const one = <T>(form: Form<T>): Form<T | undefined> => ({
  schema: form.schema,
  read: (given: never, owner, path, reading) =>
    given === undefined ? undefined : form.read(given, owner, path, reading),
  write: (value, owner, writing) => (value === undefined ? undefined : form.write(value, owner, writing)),
});

type Keys = Readonly<Record<string, Key>>;

/** Accepts only keys of an object of this kind. `Fields` has the fields that are not named like their key. */
type Checked<K extends Kind, Names, Fields> = {
  readonly [Name in keyof Names]: (
    Name extends keyof Fields
      ? Fields[Name]
      : FieldName<K, Name>
  ) extends keyof ObjectOf<K>
    ? Key
    : never;
};

interface Table<K extends Kind, Names, Fields> {
  readonly kind: K;
  /** In the order of the file. Default: the XML attributes. */
  readonly keys?: Names & Checked<K, Names, Fields>;
  /** The key whose value can stand for the whole object: `web` for `{ id: web }`. */
  readonly short?: string;
  /** Fields of the model that are not named like their key. */
  readonly fields?: Fields;
}

interface ObjectForm<T> extends Form<T> {
  readonly shape: Readonly<Record<string, z.ZodOptional<z.ZodType>>>;
}

export const shapeOf = (keys: Keys): ObjectForm<never>['shape'] =>
  Object.fromEntries(
    Object.entries(keys).map(([name, { schema, about, examples }]) => [
      name,
      (about === '' ? schema : described(schema, about, ...examples)).optional(),
    ]),
  );

/** Makes the schema of an object and both directions from its table. */
export const object = <
  K extends Kind,
  const Names extends Keys = Record<never, never>,
  const Fields extends Readonly<Record<string, string>> = Record<never, never>,
>(
  table: Table<K, Names, Fields>,
): ObjectForm<ObjectOf<K>> => {
  type T = ObjectOf<K>;
  const { kind, short = '' } = table;
  const keys: Keys = table.keys ?? keysOf(kind);
  const fields: Readonly<Record<string, string>> = table.fields ?? {};
  const isOutside = attributesOf(kind).some(({ name, id }) => name === 'id' && id === 'outside');
  const fieldOf = (name: string): string => fields[name] ?? fieldName(kind, name);
  const shape = { ...shapeOf(keys), ...unknownShape };
  const long = z.strictObject(shape);
  const rows = Object.entries(keys).map(([name, row]) => ({ name, row, field: fieldOf(name) }));
  const hasOwnId = keys.id?.isOwnId === true;
  return {
    shape,
    schema: keys[short] === undefined ? long : z.union([keys[short].schema, long]),
    read: (given: Given | string | readonly unknown[], usual, path, reading) => {
      const isShort = typeof given === 'string' || Array.isArray(given);
      const value = (isShort ? { [short]: given } : given) as Given;
      const owner = hasOwnId ? ((value.id as string | undefined) ?? usual) : usual;
      const isReference = value['id-ref'] !== undefined && value.id === undefined;
      const item = Object.fromEntries(
        rows.flatMap(({ name, row, field }) => {
          if (row.isOwnId) return isReference ? [] : [['id', owner]];
          const read: unknown = row.read(value[name] as never, owner, isShort ? path : [...path, name], reading);
          return read === undefined ? [] : [[field, read]];
        }),
      );
      return reading.note(
        { kind, ...(isOutside && { id: usual }), ...item, ...readUnknown(value) } as unknown as T,
        path,
      );
    },
    write: (item, usual, writing) => {
      const { id, idRef } = item as { readonly id?: string; readonly idRef?: string };
      const own = hasOwnId ? idToWrite(id, idRef === undefined ? usual : undefined, writing) : {};
      const all = rows.map(({ name, row, field }) => {
        const value = (item as unknown as Given)[field] as never;
        return [name, row.isOwnId ? own.id : row.write(value, own.id ?? usual, writing)] as const;
      });
      const given: Given = {
        ...Object.fromEntries(all.filter(([, value]) => value !== undefined)),
        ...writeUnknown(item),
      };
      const alone = given[short] ?? (Array.isArray((item as unknown as Given)[fieldOf(short)]) ? [] : undefined);
      return alone !== undefined && Object.keys(given).every((name) => name === short) ? alone : given;
    },
  };
};

/** Objects whose key in the file is their id. */
export const byId = <T extends FromXml>(
  form: Form<T>,
  idSchema: z.ZodType<string, string> = idWord,
): Form<readonly T[]> => ({
  schema: z.record(idSchema, form.schema),
  read: (given: Given | undefined, _, path, reading) =>
    Object.entries(given ?? {}).map(([id, value]) => form.read(value as never, id, [...path, id], reading)),
  write: (items, _, writing) =>
    items.length === 0
      ? undefined
      : Object.fromEntries(
          items.map((item) => {
            const { id = '' } = item as { readonly id?: string };
            return [id, form.write(item, id, writing)];
          }),
        ),
});

/** A part that has the id of its owner with a suffix. */
export const inside = <T>(form: Form<T>, suffix: string): Form<T> => ({
  ...form,
  read: (given, owner, path, reading) => form.read(given, `${owner}-${suffix}`, path, reading),
  write: (value, owner, writing) => form.write(value, `${owner}-${suffix}`, writing),
});

/** Objects of several kinds, each kind under its own key. */
export const byKind = <T extends { readonly kind: string }>(
  keys: Readonly<Record<string, Key>>,
): Form<readonly T[]> => ({
  schema: z.strictObject(shapeOf(keys)),
  read: (given: Given = {}, owner, path, reading) =>
    Object.entries(keys).flatMap(([name, each]): readonly T[] =>
      each.read(given[name] as never, owner, [...path, name], reading),
    ),
  write: (items, owner, writing) =>
    Object.fromEntries(
      Object.entries(keys).flatMap(([name, each]) => {
        const own = items.filter(({ kind }) => kind === name || kind === `acl-${name}`);
        return own.length === 0 ? [] : [[name, each.write(own as never, owner, writing)]];
      }),
    ),
});
