/** The order of test files: the longest begin first, or one of them would run alone at the end. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Ends of the paths of `*.long.test.ts`. */
const longest: readonly string[] = [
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
];

const rankOf = ({ moduleId }: TestSpecification): number => {
  const rank = longest.findIndex((end) => moduleId.endsWith(`/${end}.long.test.ts`));
  return rank === -1 ? longest.length : rank;
};

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
