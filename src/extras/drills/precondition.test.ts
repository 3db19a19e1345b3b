import { expect, test } from 'vitest';
import { aContext, aStatus } from '../../../test/support/sample-cluster.ts';
import { fault, warning } from '../../diagnostic/diagnostic.ts';
import type { ClusterStatus, NodeStatus } from '../../work/status/cluster-status.ts';
import type { Drill, DrillContext } from './drill.ts';
import { drills } from './drill-list.ts';
import { powerOff } from './from-outside.ts';
import { seekPermission } from './precondition.ts';
import { standby } from './standby.ts';
import { stopCluster } from './stop-cluster.ts';

const withNode = (name: string, change: Partial<NodeStatus>): ClusterStatus => ({
  ...aStatus,
  nodes: aStatus.nodes.map((node) => (node.name === name ? { ...node, ...change } : node)),
});
const refusalsOf = async (
  status: ClusterStatus,
  drill: Drill = stopCluster,
  client = 'client',
  context: DrillContext = aContext,
) => {
  const permission = await seekPermission(drill, context, status, client);
  return permission.kind === 'granted' ? [] : permission.diagnostics.map(({ code }) => code);
};

test('a healthy cluster may be drilled, on the node that has the address', async () => {
  expect(await seekPermission(powerOff, aContext, aStatus, 'client')).toEqual({
    kind: 'granted',
    holder: 'lan-master',
  });
});

test('on real machines no power and no cluster traffic is cut; all else can be tried', async () => {
  const { switches: _, ...context } = aContext;
  const refused = await Promise.all(
    drills
      .filter(({ name }) => name !== 'network-restart')
      .map(async (drill) => [drill.name, ...(await refusalsOf(aStatus, drill, 'client', context))]),
  );
  expect(refused.filter(([, ...codes]) => codes.length > 0)).toEqual([
    ['power-off', 'drill/no-switch'],
    ['freeze-node', 'drill/no-switch'],
    ['pull-cable', 'drill/no-switch'],
    ['isolate', 'drill/no-switch'],
  ]);
});

test('with one node offline nobody could take over', async () => {
  expect(await refusalsOf(withNode('lan-slave', { state: 'offline' }))).toEqual(['drill/nobody-to-take-over']);
  expect(await refusalsOf(withNode('lan-slave', { ssh: 'unreachable' }))).toEqual(['drill/nobody-to-take-over']);
});

test('a cluster with a fault is not drilled, and the fault is told', async () => {
  const broken = fault('status/no-quorum', { message: 'No quorum.', remedy: 'Start the others.' });
  expect(await refusalsOf({ ...aStatus, findings: [broken] })).toEqual(['drill/not-healthy', 'status/no-quorum']);
});

test('what was not applied yet is not drilled', async () => {
  const unapplied = warning('status/not-applied', { message: 'web is not applied.', remedy: 'relais apply' });
  expect(await refusalsOf({ ...aStatus, findings: [unapplied] })).toEqual(['drill/not-applied', 'status/not-applied']);
});

test('a stand-by that is not warm is not relied upon', async () => {
  for (const code of ['status/instance-missing', 'status/database-stopped']) {
    const cold = warning(code, { host: 'lan-slave', message: 'It is not on lan-slave.', remedy: 'apply' });
    expect(await refusalsOf({ ...aStatus, findings: [cold] })).toEqual(['drill/stand-by-cold', 'work/nobody-left']);
  }
});

test('without the vote of the arbiter, only drills that leave the node in the cluster are allowed', async () => {
  const status = { ...aStatus, quorum: { quorate: 'yes', votes: 2, expected: 3, needed: 2, flags: [] } } as const;
  for (const drill of [powerOff, stopCluster])
    expect(await refusalsOf(status, drill)).toEqual(['drill/stand-by-cold', 'work/loses-quorum']);
  expect(await refusalsOf(status, standby)).toEqual([]);
});

test('the power is not cut while the database could not take over', async () => {
  const nodes = [
    { node: 'lan-master', state: 'ready' },
    { node: 'lan-slave', state: 'copying' },
  ];
  const noVote = warning('status/database-vote-missing', { message: 'No vote.', remedy: 'Start it.' });
  for (const status of [
    { ...aStatus, database: { engine: 'mariadb', nodes } },
    { ...aStatus, findings: [noVote] },
  ])
    expect(await refusalsOf(status, powerOff)).toEqual(['drill/stand-by-cold', 'work/no-failover']);
});

test('a node that would not come back by itself keeps its power', async () => {
  const status = withNode('lan-master', { startsAtBoot: 'no' });
  expect(await refusalsOf(status, powerOff)).toEqual(['drill/would-not-return']);
  expect(await refusalsOf(status, stopCluster)).toEqual([]);
});

test('a node is no client', async () => {
  expect(await refusalsOf(aStatus, stopCluster, 'lan-slave')).toEqual(['drill/client-is-node']);
  expect(await refusalsOf(aStatus, stopCluster, '10.213.2.11')).toEqual(['drill/client-is-node']);
});
