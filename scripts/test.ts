/**
 * `npm test`: all but the long pure tests, and the journey on real hosts. `npm run test:hosts [WORD…]`: the other files on real hosts, or those whose path
 * has one of these words. `ci`: what .ci/run has after the linter. Closes with one line that counts, and says what could not run here, and why.
 */
import { type Counts, endWithCounts, prepareHosts, runProject } from './run-tests.ts';

const [which = 'all', ...words] = process.argv.slice(2);
const isReady = (await prepareHosts()) === 'ready';

const onHosts = (project: string): readonly Counts[] => (isReady ? [runProject(project, words)] : []);
const npmTest = (): readonly Counts[] => [runProject('quick'), ...onHosts('journey')];

if (which === 'hosts') endWithCounts([...onHosts('hosts'), ...onHosts('heavy')]);
else if (which === 'ci')
  endWithCounts([...npmTest(), runProject('long'), runProject('exhaustive'), ...onHosts('stories')]);
else endWithCounts(npmTest());
