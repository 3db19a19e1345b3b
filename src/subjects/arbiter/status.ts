/** The part of `relais status` about the third vote. */
import type { StatusPart } from '../status-part.ts';
import { arbiterNotSetUp, arbiterSilent } from './findings.ts';

export const status: StatusPart = {
  findings: { takeover: [arbiterSilent, arbiterNotSetUp] },
  afterApply: { lasts: ['status/arbiter-not-set-up'] },
  meanings: {
    Cluster: [
      [
        'status/arbiter-silent',
        'the arbiter does not vote',
        'see [The arbiter is lost](trouble.md#the-arbiter-is-lost)',
      ],
      ['status/arbiter-not-set-up', 'the arbiter in the file is not in use yet'],
      ['status/device-stopped', 'a node does not ask the arbiter'],
    ],
  },
};
