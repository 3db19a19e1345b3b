import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import type { Step } from '../../plan/step.ts';
import type { Compared } from '../compared.ts';
import { settingsOf } from '../site-users/settings.ts';
import { migrationRecords, unfinishedMigrations } from './findings.ts';
import { migrationsWithNewUser } from './new-user.ts';

const { config } = readConfig(
  `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web: { address: 192.0.2.10/24, nginx: { sites: { shop.test: { root: ./a, migrate: m, user: shop } } } }
`,
  '/admin/relais.yaml',
);
if (config === undefined) throw new Error('The file has a fault.');
const applied = JSON.stringify(settingsOf(config, 10), undefined, 2);

it.each([
  ['refuses a migration with a new user', ['', ''], 'migrate', 1],
  ['refuses a migration with another user', [applied.replace('"shop"', '"old"')], 'migrate', 1],
  ['accepts a migration with a new node', [applied, ''], 'migrate', 0],
  ['accepts a new site with both', ['', ''], 'first-migrate', 0],
])('an apply %s', (_, onNodes, wave, faults) => {
  const actual = new Map(
    onNodes.map((settings, at) => [at, new Map([['site-users', { kind: 'site-users', seen: { settings } }]])]),
  );
  const step = { wave, action: { kind: 'migrate', id: 'shop.test' } } as Step;
  expect(migrationsWithNewUser({ config, actual } as unknown as Compared, [step])).toHaveLength(faults);
});

it.each([
  [['done', 'begun'], 1],
  [['done', 'failed'], 1],
  [['begun', 'done'], 0],
])('status goes by the newest of the records %j', (states, findings) => {
  const answers = states.map((state, at) => {
    const record = { format: 1, serial: at + 1, done: [], last: { state, version: 'v', node: 'one', backups: {} } };
    const answer = { stdout: `shop.test ${JSON.stringify(record)}\n`, stderr: '', exitCode: 0, elapsedMs: 0 };
    return [at, { kind: 'reached', migrationRecords: migrationRecords.read(answer) }] as const;
  });
  expect(unfinishedMigrations({ config, answers: new Map(answers) } as never, {} as never)).toHaveLength(findings);
});
