/** The order of test files: the longest begin first, or one of them would run alone at the end. `npm run test:hosts` prints the seconds of each. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Ends of paths, without `.test.ts`. */
const longest: readonly string[] = [
  ...[
    'cut-during-work',
    'release-faults',
    'next-debian',
    'way-back',
    'released-with-data',
    'power-cuts',
    'jobs-and-moves',
    'provider',
    'packaged',
    'leave/leave',
    'twin/twin',
    'running-cluster',
    'postgresql',
    'fencing',
  ].map((end) => `${end}.real`),
  ...[
    'node/program',
    'sqlite/databases',
    'killed-apply',
    'unanswered',
    'going-back',
    'hetzner',
    'certificates',
    'python-lint',
    'after-boot',
    'copy-sessions',
    'agent/health',
  ].map((end) => `${end}.long`),
];

const rankOf = ({ moduleId }: TestSpecification): number => {
  const rank = longest.findIndex((end) => moduleId.endsWith(`/${end}.test.ts`));
  return rank === -1 ? longest.length : rank;
};

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
