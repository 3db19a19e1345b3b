/** Cases that share one cluster of two nodes and an arbiter. */
import { describe } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { arbiterCases } from './arbiter-cases.ts';
import { notifyCases } from './notify-cases.ts';

const impossible = await realHostsImpossible();

describe.skipIf(impossible !== undefined)('two nodes and a third machine', () => {
  const { lab } = labForTests({ name: 'arbiter', nodes: ['one', 'two', 'arbiter'], hosts: 'furnished' });

  describe('an arbiter', () => arbiterCases(lab));
  describe('people are told', () => notifyCases(lab));
});
