/**
 * `npm test`: all but the long pure tests, and the journey on real hosts, always the same ones. `npm run test:hosts [NAME…]`: the files on real hosts
 * whose path has one of these words, or the main ones. `ci`: what .ci/run has after the linter. Closes with one line that counts, and says what could not
 * run here, and why.
 */
import { isAll } from '../test/real/extent.ts';
import { mainFiles } from '../test/real/main-files.ts';
import { type Counts, endWithCounts, prepareHosts, runProject } from './run-tests.ts';

const [which = 'all', ...names] = process.argv.slice(2);
const hostFiles = names.length > 0 || isAll ? names : mainFiles.map((end) => `${end}.real.test.ts`);
const isReady = (await prepareHosts()) === 'ready';

const npmTest = (): readonly Counts[] => [runProject('quick'), ...(isReady ? [runProject('journey')] : [])];

if (which === 'hosts') endWithCounts(isReady ? [runProject('hosts', hostFiles)] : []);
else if (which === 'ci') endWithCounts([...npmTest(), runProject('long'), runProject('exhaustive')]);
else endWithCounts(npmTest());
