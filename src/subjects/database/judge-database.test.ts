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
  const database = databaseStatusOf(observed as unknown as Observed, 'mariadb');
  expect(databaseRows({ database, findings: [] })[0]).toEqual(['mariadb', row]);
});

it('does not claim the same data next to a table that is not replicated', () => {
  const of = (engine: string) => ({ engine, writesOn: 'one', nodes: [{ node: 'two', state: 'ready' }] });
  const findings = [{ code: 'status/database-tables' }];
  const rows = databaseRows({ database: of('postgresql'), secondDatabase: of('mariadb'), findings });
  expect([rows[1]?.[1], rows[3]?.[1]]).toEqual(['the same data on two', 'the same data on two, except in some tables']);
});
