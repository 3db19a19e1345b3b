import { expect, it } from 'vitest';
import type { Host } from '../hosts/host.ts';
import { enginesNamed } from '../subjects/database-engines.ts';
import type { BackedUpDatabase } from './backed-up.ts';
import { chooseEngine } from './choose-engine.ts';

const databases = enginesNamed(['mariadb', 'postgresql']).map((engine) => ({ engine }) as BackedUpDatabase);

/** @param second the databases of PostgreSQL; null if it does not answer */
const choose = async (what: string, second: string | null, engine?: string): Promise<string> => {
  const run = async (asked: unknown) => {
    const stdout = JSON.stringify(asked).includes('backup-database-postgresql') ? second : 'blog\nshop\n';
    return { exitCode: stdout === null ? 1 : 0, stdout: stdout ?? '' };
  };
  const hosts = new Map([['one', { run } as unknown as Host]]);
  const found = await chooseEngine({ what, engine }, { databases, title: 'shop' }, hosts, new AbortController());
  return 'code' in found ? found.message : found.engine.name;
};

it.each([
  ['blog.posts', 'shop\nreader\n', undefined, 'mariadb'],
  ['reader', 'shop\nreader\n', undefined, 'postgresql'],
  ['shop.orders', 'shop\n', 'postgresql', 'postgresql'],
  ['shop.orders', 'shop\n', undefined, 'Both servers have the database of shop.orders at present.'],
  ['blogs', 'shop\n', undefined, 'Neither server has the database of blogs at present.'],
  ['blog', null, undefined, 'PostgreSQL does not say whether it has blog.'],
  ['all', '', undefined, '“all” restores the databases of one server, and there are two.'],
])('finds the server of %s, and never guesses', async (what, second, engine, expected) => {
  expect(await choose(what, second, engine)).toBe(expected);
});
