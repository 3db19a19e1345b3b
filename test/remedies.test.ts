import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const src = path.join(import.meta.dirname, '../src');

it('no remedy only asks the admin to correct it', () => {
  const files = readdirSync(src, { recursive: true, encoding: 'utf8' }).filter((file) => /(?<!\.test)\.ts$/.test(file));
  const isEmpty = /['`](Correct|Fix) (it|this|them)( in the file)?[.,]/;
  expect(files.filter((file) => isEmpty.test(readFileSync(path.join(src, file), 'utf8')))).toEqual([]);
});
