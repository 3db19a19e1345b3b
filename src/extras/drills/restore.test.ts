import { expect, test } from 'vitest';
import { aStatus } from '../../../test/support/sample-cluster.ts';
import { warning } from '../../diagnostic/diagnostic.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { notAsBefore } from './restore.ts';

test('the same again is as before', () => {
  expect(notAsBefore(aStatus, aStatus)).toEqual([]);
});

test('a node that is not back, an instance that does not run and an operation under way are told', () => {
  const now: ClusterStatus = {
    ...aStatus,
    nodes: aStatus.nodes.map((node) => (node.name === 'lan-master' ? { ...node, state: 'pending' } : node)),
    resources: aStatus.resources.map((resource) =>
      resource.id === 'apache'
        ? { ...resource, active: resource.active.slice(1) }
        : { ...resource, pending: 'Starting' },
    ),
  };
  expect(notAsBefore(aStatus, now)).toEqual([
    'lan-master is pending, but was online',
    'web-ip has a running operation: Starting',
    'apache runs on 1 nodes, but ran on 2',
  ]);
});

test('with prefer the address must be home again; without it either node is right', () => {
  const away: ClusterStatus = {
    ...aStatus,
    services: aStatus.services.map((service) => ({ ...service, carriers: ['lan-slave'] })),
  };
  expect(notAsBefore(aStatus, away)).toEqual(['web is on lan-slave, but was on lan-master']);
  const { prefer: _, ...free } = aStatus.services[0] as ClusterStatus['services'][number];
  expect(
    notAsBefore({ ...aStatus, services: [free] }, { ...away, services: [{ ...free, carriers: ['lan-slave'] }] }),
  ).toEqual([]);
});

test('a node that is online is not back while its database catches up, or its page has errors', () => {
  const withDatabase = (state: string): ClusterStatus => ({
    ...aStatus,
    database: { engine: 'mariadb', nodes: [{ node: 'lan-master', state }] },
  });
  expect(notAsBefore(withDatabase('ready'), withDatabase('copying'))).toEqual([
    'the database on lan-master is copying',
  ]);
  expect(notAsBefore(withDatabase('ready'), aStatus)).toEqual(['the database on lan-master is unknown']);
  expect(notAsBefore(withDatabase('ready'), withDatabase('ready'))).toEqual([]);
  const silent = warning('status/instance-silent', { message: 'The page has errors.', remedy: 'Read the log.' });
  expect(notAsBefore(aStatus, { ...aStatus, findings: [silent] })).toEqual(['The page has errors.']);
});
