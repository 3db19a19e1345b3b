import { expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { planParts } from '../hand-over/parts.ts';
import { inventoryOf } from '../subject-list.ts';

const postgres = '  db: { image: postgres:17, environment: { POSTGRES_USER: a, POSTGRES_PASSWORD: b } }\n';

it.each([
  ['while', 'it only names the database', 'depends_on: [db]', ''],
  ['after', 'it waits for a healthy database', 'depends_on: { db: { condition: service_healthy } }', ''],
  ['after', 'it may have the socket', 'volumes: [/run/postgresql:/socket]', 'volumes: { /run/postgresql: no }'],
])('a stack starts %s PostgreSQL moves if %s', (when, _, ofApp, fields) => {
  const { config, text } = stackOf(app(ofApp) + postgres, fields);
  if (config?.services[0] === undefined) throw new Error(text);
  const parts = planParts(config.services[0], inventoryOf(config).parts);
  const [stack, database] = ['stack shop', 'PostgreSQL'].map((name) => parts.find((each) => each.name === name));
  expect(stack?.needs).toContain('PostgreSQL');
  expect([stack?.precedes, database?.marks?.[0]]).toEqual(
    when === 'while' ? [['PostgreSQL'], '/run/relais-stacks/.early-shop'] : [undefined, undefined],
  );
});
