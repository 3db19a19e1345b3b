/** The manual stays short enough to be read. If this fails, leave a topic out: CONTRIBUTING.md, "The manual". */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const root = path.join(import.meta.dirname, '..');

it('the README and the pages of docs/ have at most 25,000 words without the reference, as wc counts them', () => {
  const pages = readdirSync(path.join(root, 'docs'))
    .filter((name) => name.endsWith('.md') && name !== 'reference.md')
    .map((name) => `docs/${name}`);
  const words = ['README.md', ...pages].flatMap(
    (name) => readFileSync(path.join(root, name), 'utf8').match(/\S+/g) ?? [],
  );
  expect(words.length).toBeLessThanOrEqual(25_000);
});
