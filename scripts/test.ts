/**
 * `npm test`: all but the long pure tests, and the journey on real hosts. `npm run test:hosts [WORD…]`: the other files on real hosts, or those whose path
 * has one of these words. `ci`: what .ci/run has after the linter. Closes with one line that counts, and says what could not run here, and why.
 */
import { execFileSync } from 'node:child_process';
import { hostSeconds } from '../test/host-seconds.ts';
import { chooseFiles } from './rotation.ts';
import { type Counts, endWithCounts, prepareHosts, runProject, stories, useQuickDisks } from './run-tests.ts';

const [which = 'all', ...words] = process.argv.slice(2);
const isReady = (await prepareHosts()) === 'ready';

const onHosts = (project: string, only = words): readonly Counts[] => (isReady ? [runProject(project, only)] : []);
const npmTest = (): readonly Counts[] => [runProject('quick'), ...onHosts('journey')];

/** CI is stopped after 90 minutes, and then says nothing. The times of the files in rotation are only estimates. */
const [storiesEndAfterS, ciEndsAfterS] = [88 * 60, 80 * 60];
const beganAtS = Number(process.env.RELAIS_CI_BEGAN);

const turnOfCommit = (): number =>
  Number.parseInt(execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { encoding: 'utf8' }), 16);

const inRotation = (): readonly Counts[] => {
  const leftS = beganAtS + ciEndsAfterS - Date.now() / 1000;
  const files = isReady ? chooseFiles(hostSeconds, turnOfCommit(), leftS) : [];
  if (files.length === 0) {
    console.log('\nNo other file on real hosts fits into the time that is left.');
    return [];
  }
  console.log(`\nIn the ${Math.floor(leftS / 60)} minutes that are left: npm run test:hosts ${files.join(' ')}`);
  return [runProject('hosts', files)];
};

/** A slow machine may have no time for the end of the last story. The commit decides which one that is. */
const allStories = (): readonly Counts[] => {
  useQuickDisks();
  process.env.RELAIS_STORY_ENDS_AT = String(beganAtS + storiesEndAfterS);
  const first = turnOfCommit() % stories.length;
  return [
    // Their power cuts prove nothing unless the lab's disks lose what was not synced.
    ...onHosts('heavy', ['own-disk']),
    ...[...stories.slice(first), ...stories.slice(0, first)].flatMap((name) => onHosts('stories', [`/${name}.story`])),
  ];
};

if (which === 'hosts') endWithCounts([...onHosts('hosts'), ...onHosts('heavy')]);
else if (which === 'ci')
  endWithCounts([...npmTest(), runProject('long'), runProject('exhaustive'), ...allStories(), ...inRotation()]);
else endWithCounts(npmTest());
