/** The order of test files: the longest begin first, or one of them would run alone at the end. `npm run test:hosts` prints the seconds of each. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { mainFiles } from './real/main-files.ts';

/** The pure tests that take longest. `npm test` has seven minutes, so it leaves them to CI. */
export const slowFiles: readonly string[] = [
  'src/subjects/database/mariadb/node/program.long.test.ts',
  'src/subjects/sqlite/databases.long.test.ts',
  'test/killed/killed-apply.long.test.ts',
  'src/subjects/sqlite/going-back.long.test.ts',
  'src/subjects/provider/hetzner.long.test.ts',
  'src/subjects/tls/certificates.long.test.ts',
  'test/python-lint.long.test.ts',
  'src/subjects/uploads/after-boot.long.test.ts',
  'src/subjects/sessions/copy-sessions.long.test.ts',
  'src/subjects/program-data/site-content-killed.long.test.ts',
];

/** Ends of paths. */
const longest: readonly string[] = [
  ...['jobs-and-moves', 'provider', 'packaged', 'leave/leave', 'twin/twin', ...mainFiles].map(
    (end) => `${end}.real.test.ts`,
  ),
  ...slowFiles,
  ...['agent/health.long.test.ts', 'jobs-program.long.test.ts'],
];

const rankOf = ({ moduleId }: TestSpecification): number => {
  const rank = longest.findIndex((end) => moduleId.endsWith(`/${end}`));
  return rank === -1 ? longest.length : rank;
};

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
