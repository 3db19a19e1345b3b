/**
 * `npm test`: all but the long pure tests, and the journey on real hosts. `npm run test:hosts [WORD…]`: the other files on real hosts, or those whose path
 * has one of these words. `ci`: what .ci/run has after the linter. Closes with one line that counts, and says what could not run here, and why.
 */
import { execFileSync } from 'node:child_process';
import { hostSeconds } from '../test/host-seconds.ts';
import { chooseFiles } from './rotation.ts';
import { type Counts, endWithCounts, prepareHosts, runProject, useQuickDisks } from './run-tests.ts';

const [which = 'all', ...words] = process.argv.slice(2);
const isReady = (await prepareHosts()) === 'ready';

const onHosts = (project: string, only = words): readonly Counts[] => (isReady ? [runProject(project, only)] : []);
const npmTest = (): readonly Counts[] => [runProject('quick'), ...onHosts('journey')];

/** CI is stopped after 90 minutes. The rest is for images that have to be built, and for a slow machine. */
const ciEndsAfterS = 80 * 60;

const inRotation = (): readonly Counts[] => {
  const leftS = Number(process.env.RELAIS_CI_BEGAN) + ciEndsAfterS - Date.now() / 1000;
  const commit = execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { encoding: 'utf8' });
  const files = isReady ? chooseFiles(hostSeconds, Number.parseInt(commit, 16), leftS) : [];
  if (files.length === 0) {
    console.log('\nNo other file on real hosts fits into the time that is left.');
    return [];
  }
  console.log(`\nIn the ${Math.floor(leftS / 60)} minutes that are left: npm run test:hosts ${files.join(' ')}`);
  return [runProject('hosts', files)];
};

/** The power cuts of the stories prove nothing unless the lab's disks lose what was not synced. */
const stories = (): readonly Counts[] => {
  useQuickDisks();
  return [...onHosts('heavy', ['own-disk']), ...onHosts('stories')];
};

if (which === 'hosts') endWithCounts([...onHosts('hosts'), ...onHosts('heavy')]);
else if (which === 'ci')
  endWithCounts([...npmTest(), runProject('long'), runProject('exhaustive'), ...stories(), ...inRotation()]);
else endWithCounts(npmTest());
