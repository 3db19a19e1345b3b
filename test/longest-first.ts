/** The order of test files: the longest begin first, or one of them would run alone at the end. `npm run test:hosts` prints the seconds of each. */
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Ends of paths, without `.test.ts`. */
const longest: readonly string[] = [
  'postgresql/postgresql.real',
  'mariadb/mariadb.real',
  'running-cluster.real',
  'fencing.real',
  'arbiter-and-notify.real',
  'jobs-and-moves.real',
  'provider.real',
  'packaged.real',
  'leave/leave.real',
  'twin/twin.real',
  'everything.real',
  'own-data.real',
  'examples.real',
  'put-back.real',
  'real/uploads.real',
  'health.real',
  'agent/health.long',
  'node/program.long',
  'install.long',
  'hetzner.long',
  'sqlite/databases.long',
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
