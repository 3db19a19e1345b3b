// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the syntax of Compose.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { BadText, interpolate, readVariables, splitWords } from './variables.ts';

const lookUp = (name: string): string | undefined => ({ A: 'a$B', EMPTY: '' })[name];
const seeded = { seed: 40 };

it.each([
  ['$A ${A}x $$A $ 1$', 'a$B a$Bx $A $ 1$'],
  ['${NO:-d} ${EMPTY:-d} [${EMPTY-d}] [$NO]', 'd d [] []'],
  ['${NO:-${NO2:-{x}}}!', '{x}!'],
  ['${A:+yes}[${EMPTY:+yes}]${EMPTY+yes}', 'yes[]yes'],
  ['${A:-${NO:?never needed}}', 'a$B'],
])('replaces the variables in %s', (text, wanted) => {
  expect(interpolate(text, lookUp)).toBe(wanted);
});

it.each(['${NO:?set it}', '${EMPTY:?}', '${A', '${}', '${A B}', '${X:-'.repeat(30) + '}'.repeat(30)])(
  'refuses %s',
  (text) => {
    expect(() => interpolate(text, lookUp)).toThrow(BadText);
  },
);

it('reads a .env as people save it', () => {
  const text = `\uFEFF# comment\r\nexport ONE=1 # why\r\n\r\nTWO = "a\\n$ONE \\$ONE \\" #"\nTHREE='$ONE\nx'\nHASH=a#b\nEMPTY=\nA\nGONE\nURL=http://x/?a=b`;
  expect(Object.fromEntries(readVariables(text, lookUp))).toEqual({
    ...{ ONE: '1', TWO: 'a\n1 $ONE " #', THREE: '$ONE\nx', HASH: 'a#b', EMPTY: '', A: 'a$B', URL: 'http://x/?a=b' },
  });
  expect(() => readVariables('A=1\nB="open\n')).toThrow('line 2');
});

it('gets back any text that was escaped', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: fc.constantFrom(...'a $\'"\\{}#=\n') })), (words) => {
      const text = words.join('');
      expect(interpolate(text.replaceAll('$', '$$$$'), lookUp)).toBe(text);
      expect(readVariables(`V="${text.replaceAll(/["\\$]/g, '\\$&')}"`).get('V')).toBe(text);
      expect(splitWords(words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' '))).toEqual(words);
    }),
    seeded,
  );
});

it('refuses any other text with a sentence, or reads it', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'A $\'"\\{}#=:-?\n'), maxLength: 40 }), (text) => {
      for (const read of [splitWords, readVariables, (each: string) => interpolate(each, lookUp)])
        try {
          read(text);
        } catch (error) {
          expect(error).toBeInstanceOf(BadText);
        }
    }),
    seeded,
  );
});
