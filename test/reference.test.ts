import { expect, test } from 'vitest';
import { printJsonSchema } from '../src/config/schema-at.ts';
import { printReference } from './print-reference.ts';

const reference = printReference(JSON.parse(printJsonSchema()));

test('docs/reference.md has every field as the schema explains it (printed again by: vitest run --project pure test/reference.test.ts -u)', async () => {
  await expect(reference).toMatchFileSnapshot('../docs/reference.md');
});

test('each link inside the page leads to one heading', () => {
  const anchors = [...reference.matchAll(/^##+ (.*)$/gm)].map(([, title = '']) =>
    title.toLowerCase().replaceAll('.', '').replaceAll(' ', '-'),
  );
  const links = [...reference.matchAll(/\]\(#([^)]*)\)/g)].map(([, anchor]) => anchor);
  expect(links.length).toBeGreaterThan(30);
  expect(links.filter((link) => !anchors.includes(link ?? ''))).toEqual([]);
  expect(new Set(anchors).size).toBe(anchors.length);
});

test('a description ends with its default (“Default: 5s.”), so that the table has it in its column', () => {
  const rows = reference.split('\n').filter((line) => line.startsWith('| '));
  const meanings = rows.map((row) => row.split(' | ').at(-1) ?? '');
  expect(meanings.filter((text) => /\bdefault\b|when absent|without this field/i.test(text))).toEqual([]);
});
