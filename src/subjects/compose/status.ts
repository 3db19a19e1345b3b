/** The part of `relais status` about containers and their images. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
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
  afterApply: { lasts: ['status/stacks-not-isolated', 'status/data-outside-volumes'] },
  meanings: {
    'Jobs and programs': [
      ['status/container-fails', 'a [container](containers.md) ends again and again'],
      ['status/data-outside-volumes', 'a container writes outside of its [volumes](containers.md#volumes)'],
      ['status/stack-fails', 'the [health check](containers.md#health-check) of a stack fails, and why'],
      ['status/stack-restarted', 'a stack hung in the last hour, and was restarted'],
      ['status/stacks-not-isolated', 'the [isolation](containers.md#isolation) of stacks is incomplete'],
      ['status/stack-refused', 'a connection to an unpublished port of a stack was refused'],
      ['status/stack-connections status/stack-memory', 'a stack uses more than its share'],
      ['status/image-missing', 'a node lacks the image of a [container](containers.md)'],
      ['status/still-in-docker', 'Docker [still runs a stack](containers.md#a-stack-that-runs-already)'],
    ],
  },
};
