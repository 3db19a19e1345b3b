import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { impactLines } from '../plan-text.ts';
import { withDatabaseMove } from './database-move.ts';
import type { Impact } from './impact.ts';
import type { PlannedWork } from './planned-work.ts';

const configFor = (engine: string) => {
  const { config } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
services:
  shop: { address: 192.0.2.20/24, database: ${engine} }
  pages: { address: 192.0.2.21/24 }
`,
    'relais.yaml',
  );
  if (config === undefined) throw new Error('The test has a broken file.');
  return config;
};

/** Pacemaker moves an address live. */
const unnoticed: Impact = {
  ...{ prediction: 'asked', needs: [], actions: [] },
  effects: [{ of: 'service', name: 'shop', effect: 'unnoticed', says: ['the address moves from one to two'] }],
};

const linesFor = (work: PlannedWork, engine = 'postgresql', writesOn = 'one'): string =>
  impactLines(
    withDatabaseMove(unnoticed, work, configFor(engine), { database: { engine, writesOn, nodes: [] } }),
    (_, text) => text,
  ).join('\n');

it('names the pause while PostgreSQL moves along', () => {
  expect(linesFor({ kind: 'move', service: 'shop', node: 'two' })).toContain(
    'shop: the address moves from one to two; nothing can be entered until PostgreSQL has moved from one to two; expected gap roughly 6.0 s',
  );
  expect(linesFor({ kind: 'reboot', node: 'one' })).toContain('PostgreSQL has moved from one to another node');
});

it.each<readonly [PlannedWork, string]>([
  [{ kind: 'reboot', node: 'two' }, 'postgresql'],
  [{ kind: 'move', service: 'pages', node: 'two' }, 'postgresql'],
  [{ kind: 'resume', node: 'one' }, 'postgresql'],
  // All its nodes accept writes.
  [{ kind: 'reboot', node: 'one' }, 'mariadb'],
])('has nothing to add for %j with %s', (work, engine) => {
  expect(linesFor(work, engine)).toContain('No service is interrupted.');
});
