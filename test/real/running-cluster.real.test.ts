/** Cases that share one cluster of two nodes with two networks. Each group applies its own file first, and leaves a cluster that serves. */
import { describe } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { corosyncChangesCases } from './corosync-changes-cases.ts';
import { harmfulChangesCases } from './harmful-changes-cases.ts';
import { missingNodeCases } from './missing-node-cases.ts';
import { quietTroublesCases } from './quiet-troubles-cases.ts';
import { releases } from './releases.ts';

const impossible = await realHostsImpossible();
const [first = '', second = ''] = impossible === undefined ? await networksForTests(2) : [];
const nodes = ['one', 'two'].map((name, at) => ({ name, addresses: [`${first}.${11 + at}`, `${second}.${11 + at}`] }));

describe.skipIf(impossible !== undefined).each(releases)('a running cluster on Debian %s', (debian) => {
  const { lab } = labForTests({ name: `running-${debian}`, debian, nodes, hosts: 'furnished' });

  describe('what would cut somebody off', () => harmfulChangesCases(lab, [first, second]));
  describe('changes of Corosync', () => corosyncChangesCases(lab, [first, second]));
  describe('troubles that no visitor notices', () => quietTroublesCases(lab));
  // Last, because it leaves a further site and a resource.
  describe('a node that is missing', () => missingNodeCases(lab));
});
