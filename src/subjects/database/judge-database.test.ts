import { expect, it } from 'vitest';
import type { Observed } from '../../work/status/observed.ts';
import { databaseRows } from './database-status.ts';
import { databaseQuestions, databaseStatusOf } from './judge-database.ts';

it.each([
  [{ kind: 'reached', unknown: [databaseQuestions.database] }, 'not known which node accepts writes'],
  [{ kind: 'reached', database: { engine: 'mariadb', state: 'waiting' } }, 'no node accepts writes'],
])('does not take a missing answer for a refusal of writes: %j', (one, row) => {
  const two = { kind: 'reached', database: { engine: 'mariadb', state: 'joining' } };
  const observed = {
    config: { services: [{ databases: [{ engine: 'mariadb' }] }] },
    answers: new Map(Object.entries({ one, two })),
  };
  expect(databaseRows(databaseStatusOf(observed as unknown as Observed, 'mariadb'))[0]).toEqual(['mariadb', row]);
});
