/** The part of `relais status` about containers and their images. */
import type { FactValues } from '../../facts/fact.ts';
import { inMessage, type StatusPart } from '../status-part.ts';
import { failingStacks, stackFindings } from './findings.ts';
import { isolationFindings, isolationState } from './isolation/findings.ts';
import { stackStates } from './stacks-fact.ts';

const facts = { stacks: stackStates, stackIsolation: isolationState };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  preventsTakeover: ['status/image-missing', 'status/still-in-docker'],
  findings: { pages: [failingStacks], work: [stackFindings, isolationFindings] },
  afterApply: { lasts: ['status/stacks-not-isolated'] },
  meanings: {
    'Jobs and programs': [
      ['status/container-fails', 'a [container](containers.md) ends again and again', inMessage],
      ['status/stack-fails', 'the [health check](containers.md#health-check) of a stack fails, and why', inMessage],
      ['status/stack-restarted', 'a stack hung in the last hour, and was restarted', 'read the log in the message'],
      ['status/stacks-not-isolated', 'the [isolation](containers.md#isolation) of stacks is incomplete', inMessage],
      ['status/stack-refused', 'a connection to an unpublished port of a stack was refused', inMessage],
      ['status/stack-connections status/stack-memory', 'a stack uses more than its share', inMessage],
      ['status/image-missing', 'a node lacks the image of a [container](containers.md)', '`relais apply`'],
      [
        'status/still-in-docker',
        'Docker [still runs a stack](containers.md#a-stack-that-runs-already)',
        '`relais adopt`',
      ],
    ],
  },
};
