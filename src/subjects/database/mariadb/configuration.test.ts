import { expect, it } from 'vitest';
import type { ClusterConfig } from '../../../config/cluster-config.ts';
import { configurationText } from './configuration.ts';

it.each([
  ['one service', [undefined], false],
  ['services with their own databases', [['shop'], ['blog']], false],
  ['services that name the same database', [['shop'], ['blog', 'shop']], true],
  ['a further service that may use any database', [['shop'], undefined], true],
])('lets each statement wait for the other node with %s: %j, %s', (_, lists, waits) => {
  const node = { name: 'one', address: '192.0.2.1' };
  const services = lists.map((names) => ({ databases: [{ engine: 'mariadb', names }] }));
  const config = { cluster: 'c', nodes: [node], failover: { profile: 'patient' }, services };
  expect(configurationText(config as unknown as ClusterConfig, node).includes('\nwsrep_sync_wait=7\n')).toBe(waits);
});
