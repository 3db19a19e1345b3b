/** The findings of `relais status` in docs/findings.md are printed from the list beside their code. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { headings } from '../src/subjects/status-part.ts';
import { statusParts } from '../src/subjects/subject-list.ts';
import { clusterMeanings } from '../src/work/status/findings/finding-meanings.ts';

const root = path.join(import.meta.dirname, '..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');

/** Codes that the product can report. Those of an apply are in a status as well, as long as it is the last one. */
const reported = new Set(
  readdirSync(path.join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter(
      (file) => file.endsWith('.ts') && !/\.test\.ts$|finding-meanings\.ts$|^subjects\/.*\/status\.ts$/.test(file),
    )
    .flatMap((file) => {
      const codes = file.endsWith('last-apply-notices.ts') ? /'((?:status|apply)\/[a-z-]+)'/g : /'(status\/[a-z-]+)'/g;
      return [...read(`src/${file}`).matchAll(codes)].map(([, code = '']) => code);
    }),
);

const tables = [clusterMeanings, ...statusParts.map(({ meanings }) => meanings)];
const findingMeanings = Object.fromEntries(
  headings.map((heading) => [heading, tables.flatMap((table) => table[heading] ?? [])]),
);

const explained = Object.values(findingMeanings).flatMap((rows) => rows.flatMap(([codes]) => codes.split(' ')));

it('every finding of relais status is explained once, in its subject or in finding-meanings.ts', () => {
  expect(reported.size).toBeGreaterThan(90);
  expect(explained.toSorted()).toEqual([...reported].toSorted());
});

const printFindings = (): string =>
  Object.entries(findingMeanings)
    .map(([title, rows]) => {
      const lines = rows.map(
        ([codes, meaning, advice]) =>
          `| \`${codes.replaceAll(' ', '`, `')}\` | ${advice === undefined ? meaning : `${meaning}: ${advice}`} |`,
      );
      return [`## ${title}`, '| code | meaning |', '|---|---|', ...lines, ''].join('\n');
    })
    .join('\n');

it('docs/findings.md has them as printed (printed again by: vitest run --project pure test/findings.test.ts -u)', async () => {
  const page = read('docs/findings.md');
  const from = page.indexOf('\n## ') + 1;
  expect(from).not.toBe(0);
  await expect(`${page.slice(0, from)}${printFindings()}`).toMatchFileSnapshot('../docs/findings.md');
});
