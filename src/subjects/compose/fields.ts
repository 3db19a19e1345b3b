/** Values of a compose.yaml, which may have any shape. */
import { BadText } from './variables.ts';

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});

export const listOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : value == null ? [] : [value];

/** @throws BadText for a list or a map */
export const scalar = (value: unknown): string => {
  if (typeof value === 'object' && value !== null)
    throw new BadText(
      'has a list or a map where a text belongs',
      'Put the value in quotes if it has “: ” or begins with a bracket: - "NAME=a: b"',
    );
  return String((value as string | number | boolean | null | undefined) ?? '');
};

/** A variable gives a text where a boolean belongs. Compose also accepts the words of YAML 1.1. */
export const isYes = (value: unknown): boolean => /^(true|y|yes|on)$/i.test(scalar(value));

/** Reads `[A=1, B]` and `{ A: 1, B: }`. A name without a value has undefined. */
export const pairsOf = (value: unknown, sign = /=/): readonly (readonly [string, string | undefined])[] =>
  Array.isArray(value)
    ? value.map(scalar).map((text) => {
        const at = text.search(sign);
        return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
      })
    : Object.entries(fieldsOf(value)).map(([name, each]) => [name, each === null ? undefined : scalar(each)]);

export const mapFields = (fields: Fields, change: (value: unknown, key: string) => unknown): Fields =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, change(value, key)]));
