/** What configurations are made of: texts, ids, and some of each. */
import * as fc from 'fast-check';

/** Text that XML can hold, awkward characters included. */
const word = fc.oneof(
  fc.constantFrom(
    'a',
    'b',
    '10s',
    'INFINITY',
    'true',
    '',
    ' x ',
    '"',
    "'",
    '<&>',
    'é',
    '\t\n',
    '𝒳',
    '__proto__',
    ']]>',
    '--',
  ),
  fc.string({ unit: 'grapheme-ascii', maxLength: 8 }),
);

/** Drawn from few, so that two configurations have objects in common. */
export const id = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g-1', 'h.2');

export const texts = <K extends string>(...names: readonly K[]): fc.Arbitrary<{ readonly [N in K]?: string }> =>
  fc.record(Object.fromEntries(names.map((name) => [name, word])) as Record<K, fc.Arbitrary<string>>, {
    requiredKeys: [],
  });

export const some = <T>(one: fc.Arbitrary<T>, maxLength = 2): fc.Arbitrary<readonly T[]> =>
  fc.array(one, { maxLength });

/** The two parts as one object. */
export const both = <A extends object, B extends object>(
  one: fc.Arbitrary<A>,
  other: fc.Arbitrary<B>,
): fc.Arbitrary<A & B> => fc.tuple(one, other).map(([a, b]) => ({ ...a, ...b }));

/** Any character of Unicode. fast-check's own `binary` builds a table of all of them for each text that is described, in half a second. */
const character = fc.integer({ min: 0, max: 0x10_f7_ff }).map(
  (at) => String.fromCodePoint(at < 0xd8_00 ? at : at + 0x8_00),
  (text) => {
    const [only, ...more] = typeof text === 'string' ? text : '';
    const point = only?.codePointAt(0);
    if (point === undefined || more.length > 0) throw new Error('Not one character.');
    return point < 0xd8_00 ? point : point - 0x8_00;
  },
);

export const anyText = (maxLength?: number): fc.Arbitrary<string> =>
  fc.string({ unit: character, ...(maxLength !== undefined && { maxLength }) });
