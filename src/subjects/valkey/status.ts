/** The part of `relais status` about Valkey. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { valkeyFindings } from './findings.ts';
import { stackValkeyStates, valkeyState } from './valkey-fact.ts';

const facts = { valkey: valkeyState, stackValkeys: stackValkeyStates };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  required: { valkey: 'whether Valkey runs', stackValkeys: 'whether the Valkeys of its stacks run' },
  findings: { writes: [valkeyFindings] },
  afterApply: { lasts: ['status/valkey-memory-scarce'] },
  meanings: {
    'Files that programs write': [
      ['status/two-valkeys', 'Valkey accepts writes on two nodes'],
      ['status/valkey-read-only status/valkey-stopped', 'Valkey refuses writes, or does not answer'],
      ['status/valkey-not-on-disk', 'Valkey can’t write to its disk'],
      ['status/valkey-memory-scarce', 'Valkey uses over 90 % of its `maxmemory`, and `noeviction` will refuse writes'],
      ['status/valkey-not-copied', 'a node does not get what programs write to Valkey'],
      ['status/valkey-kept', 'data of Valkey that only one node had'],
    ],
  },
};
