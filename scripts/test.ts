/**
 * `npm test`: the pure tests and the journey on real hosts, always the same ones. `npm run test:hosts [NAME…]`: the files on real hosts
 * whose path has one of these words, or the main ones. Closes with one line that counts, and says what could not run here, and why.
 */
import { isAll } from '../test/real/extent.ts';
import { mainFiles } from '../test/real/main-files.ts';
import { endWithCounts, prepareHosts, runProject } from './run-tests.ts';

const [which = 'all', ...names] = process.argv.slice(2);
const counts = which === 'hosts' ? [] : [runProject('pure')];
if ((await prepareHosts()) === 'ready')
  counts.push(
    which === 'hosts'
      ? runProject('hosts', names.length > 0 || isAll ? names : mainFiles.map((end) => `${end}.real.test.ts`))
      : runProject('journey'),
  );
endWithCounts(counts);
