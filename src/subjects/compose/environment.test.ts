import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { escapeBytes } from '../../formats/bytes-as-text.ts';
import { readVariables } from './variables.ts';

const withFile = (content: string | Buffer, name = '.env') =>
  stackOf(app(`env_file: ${name}`), '', { [name]: content });

it.each(['.env', 'app.env'])('warns once of a $ in a password of %s, and shows no part of it', (name) => {
  const { found, text } = withFile('PASSWORD=abc$def\n', name);
  expect(found).toEqual(['warning unset']);
  expect(text).toContain(`PASSWORD in ${name}`);
  expect(text).not.toMatch(/abc|def/);
  const quoted = withFile("PASSWORD='abc$def'\n", name);
  expect([quoted.found, quoted.definition.containers[0]?.environment]).toEqual([[], { PASSWORD: 'abc$def' }]);
});

it.each(['.env', 'app.env'])('accepts Latin-1 in a comment of %s, and names the line of a value with it', (name) => {
  expect(withFile(Buffer.from('# Réglages\nA=1\n', 'latin1'), name).found).toEqual([]);
  const { text } = withFile(Buffer.from('A=1\nB=é\n', 'latin1'), name);
  expect(text).toMatch(new RegExp(`${name}(, which)? is not UTF-8 in line 2`));
  expect(withFile(Buffer.from('\uFEFFA=1\n', 'utf16le'), name).text).toContain('UTF-16');
});

it('reads the same values, whatever bytes a comment has', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ min: 32 }), fc.string({ unit: fc.constantFrom(...'aé€#😀') }), (comment, value) => {
      const bytes = Buffer.concat([Buffer.from(`\uFEFFA='${value}' # `), comment, Buffer.from('\nB=ü')]);
      expect(Object.fromEntries(readVariables(escapeBytes(bytes)))).toEqual({ A: value, B: 'ü' });
    }),
    { seed: 7 },
  );
});

it.each([
  ['letters', 'x'.repeat(200_000)],
  ['bytes', 'é'.repeat(70_000)],
])('refuses a variable with too many %s for Linux', (_, value) => {
  expect(withFile(`KEY=${value}`).text).toMatch(/KEY of more than 128 KiB.*\n.*secrets:/);
});

it('reports an external secret once, and accepts its remedy', () => {
  const services = `${app('secrets: [key]')}  worker: { image: shop, secrets: [key] }\nsecrets:\n  `;
  const { diagnostics, text } = stackOf(`${services}key: { external: true }`);
  expect(diagnostics).toMatchObject([{ place: { line: 5 } }]);
  expect(stackOf(services + text.split('under secrets: ')[1], '', { 'key.txt': 'x' }).found).toEqual([]);
});
