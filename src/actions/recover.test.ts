import { expect, it } from 'vitest';
import type { ClusterStatus, ResourceStatus } from '../work/status/cluster-status.ts';
import type { FailedAction } from '../work/status/queries/cluster-view.ts';
import { lostNodes, rememberedFailures } from './recover.ts';

const failed = (resource: string, node: string): FailedAction => ({
  ...{ resource, node, task: 'stop', result: 'error', reason: '', ending: '', when: '' },
});
const resource = (id: string, agent: string, node: string, more: Partial<ResourceStatus> = {}): ResourceStatus => ({
  ...{ id, agent, active: [{ node, role: 'Started' }], management: 'managed' },
  ...more,
});
const nodes = ['one', 'two'].map((name) => ({ name, state: 'online' })) as unknown as ClusterStatus['nodes'];

it('has Pacemaker try again what is blocked, and keeps an address that moved live from being started anew', () => {
  const resources = [
    resource('web-ip', 'ocf:relais:address', 'one'),
    resource('db', 'ocf:heartbeat:pgsql', 'one', { trouble: 'blocked', management: 'unmanaged' }),
    resource('other', 'ocf:pacemaker:Dummy', 'one', { owner: 'unmanaged' }),
  ];
  const failures = [failed('web-ip', 'one'), failed('web-ip', 'two'), failed('db', 'one'), failed('other', 'one')];
  expect(rememberedFailures(failures, { resources, nodes })).toEqual([
    { resource: 'web-ip', node: 'one', cameFrom: ['two'] },
    { resource: 'web-ip', node: 'two', cameFrom: [] },
    { resource: 'db', node: 'one', cameFrom: [] },
  ]);
});

it('asks about a node that is away where the arbiter can not say any more who has the newest data', () => {
  const seen = {
    nodes: [
      { name: 'one', state: 'offline', ssh: 'silent' },
      { name: 'two', state: 'online', ssh: 'reached' },
    ],
    viewOf: 'two',
    database: { engine: 'postgresql', nodes: [{ node: 'two', state: 'starting' }] },
  } as unknown as ClusterStatus;
  expect(lostNodes(seen)).toEqual([]);
  expect(lostNodes(seen, 'lost')).toEqual([{ node: 'one', why: 'database' }]);
});
