/** The subject of a host test: the paths whose change makes it due. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Run } from './ledger.ts';

const ofApply = ['plan', 'work/steps', 'work/apply.ts', 'work/transaction.ts', 'actions/apply.ts'];
const ofRollback = ['work/rollback', 'work/rollback-timer', 'work/history'];
const ofFiles = ['subjects/uploads', 'subjects/sqlite'];
const ofData = [...ofFiles, 'subjects/database', 'subjects/valkey', 'subjects/sessions'];
const ofMoves = ['subjects/address', 'subjects/hand-over', 'actions/planned-work'];
const ofRestore = ['subjects/offsite', 'extras/restore'];

/** Paths below src/, by the beginning of a test's path below test/. A test in src/ needs no line: its folder is its subject. */
const sources: Readonly<Record<string, readonly string[]>> = {
  install: ['../bin', '../package.json', '../scripts/build.mjs', '../scripts/package.ts'],
  'real/acme': ['subjects/tls'],
  'real/applications/': [...ofFiles, ...ofRestore, 'subjects/compose', '../test/real/applications'],
  'real/apply': ofApply,
  'real/arbiter-and-notify': ['subjects/arbiter', 'subjects/notify'],
  'real/compose/': ['subjects/compose'],
  'real/cut-during-work': [...ofRollback, 'subjects/database', 'subjects/offsite', 'subjects/tls'],
  'real/cut-off-upgrade': ['subjects/updates', 'actions/planned-work'],
  'real/differential/': [
    ...['subjects/websites', 'subjects/visitors', 'subjects/door', 'subjects/compose'],
    '../test/real/differential',
  ],
  'real/faults-in-work/': [...ofMoves, 'subjects/database', '../test/real/faults-in-work'],
  'real/defaults': ['subjects/site-users', 'subjects/firewall', 'subjects/valkey', 'subjects/offsite'],
  'real/examples': ['../examples'],
  'real/fencing': ['subjects/fencing'],
  'real/front': ['subjects/websites'],
  'real/site-restore': ['extras/site-restore', 'subjects/offsite'],
  'real/site-users': ['subjects/site-users'],
  'real/health': ['subjects/websites', 'subjects/address'],
  'real/imported-live': ['extras/import'],
  'real/job-record': ['subjects/jobs'],
  'real/jobs-and-moves/': [...ofMoves, 'subjects/jobs', 'subjects/workers'],
  'real/journey': ofApply,
  'real/killed-': [...ofApply, ...ofRollback],
  'real/leave/': ['extras/leave'],
  'real/look-back': ['extras/web', 'actions/look-back', 'subjects/visitors', 'node/relais/visitors', 'work/status'],
  'real/membership': ['plan'],
  'real/migrations/': [
    'subjects/migrations',
    'subjects/volume-versions',
    'actions/files.ts',
    'actions/applications.ts',
    'subjects/compose',
  ],
  'real/one-holder': ['subjects/address', 'actions/planned-work'],
  'real/packaged': ['subjects/packaged'],
  'real/power-cuts': [...ofData, 'subjects/power-outage'],
  'real/predicted': ['plan/impact', 'work/predict.ts'],
  'real/program-data/': ['subjects/program-data'],
  'real/provider': ['subjects/provider', 'extras/lab/providers'],
  'real/put-back': ofRollback,
  'real/quorum-device': ['subjects/arbiter'],
  'real/rehearsal': ofRestore,
  'real/release/': ['extras/release'],
  'real/restore': ofRestore,
  'real/running-cluster': [...ofApply, 'checks'],
  'real/scheduler-cibs': ['formats/cib', 'pacemaker', 'extras/import'],
  'real/secrets': ['command', 'subjects/fencing'],
  'real/sites': ['subjects/websites'],
  'real/slow-node': ['hosts', 'checks', 'work/steps', 'actions/planned-work'],
  'real/soak/': ['actions/planned-work', 'work/status'],
  'real/stored-data': [...ofData, ...ofRestore, 'subjects/compose', '../test/release/left'],
  'real/twin/': ['extras/twin'],
  'real/two-at-once': ['work/lock', 'work/steps'],
  'real/two-places/': ['subjects/door', 'extras/lab/sites'],
  'real/uploads': ofFiles,
  'real/wordpress-taken-over': ['subjects/database/mariadb', 'subjects/uploads'],
  'stories/a.': [...ofData, ...ofMoves, ...ofRestore, 'subjects/door', 'subjects/visitors', 'subjects/websites'],
  'stories/apparmor.': ['extras/lab/vm', 'subjects/compose/node'],
  'stories/volume.': [...ofMoves, ...ofRestore, 'subjects/volume', 'node/relais/volume', 'subjects/compose'],
  'stories/folders.': [...ofFiles, ...ofMoves, ...ofRestore, 'subjects/volume', 'node/relais/volume'],
  'stories/onto-volume.': [...ofFiles, 'subjects/volume', 'subjects/compose'],
  'stories/b.': [...ofData, ...ofMoves, ...ofRestore, 'subjects/compose', 'subjects/visitors', 'subjects/websites'],
  'stories/c.': [...ofRestore, 'extras/single-server', 'extras/twin', 'extras/level', 'extras/release'],
  'stories/cloud.': ['extras/lab/vm', 'hosts', 'subjects/door'],
  'stories/cut-moves.': [...ofMoves, ...ofData],
  'stories/hand-over.': [...ofMoves, ...ofData, 'subjects/compose/node'],
  'stories/library.': ['extras/twin', 'extras/level', 'subjects/setup', 'subjects/database/postgresql'],
  'stories/mail.': ['extras/twin', 'subjects/volume', 'node/relais/volume'],
  'stories/office.': ['extras/twin', 'extras/level', 'subjects/setup', 'subjects/ssh', 'subjects/websites'],
  'stories/installer.': [...ofMoves, 'extras/lab/vm', 'hosts', 'subjects/fencing'],
};

/** The parts of the product that the file tests. */
export const sourcesOf = (file: string): readonly string[] =>
  file.startsWith('src/')
    ? [/^src\/(?:subjects|extras|formats)\/[^/]+(?=\/)/.exec(file)?.[0] ?? path.dirname(file)]
    : Object.entries(sources).flatMap(([start, paths]) =>
        file.startsWith(`test/${start}`) ? paths.map((each) => path.join('src', each)) : [],
      );

/** A subject's programs for the nodes are in a folder of its name. */
const modulesOf = (source: string): readonly string[] => {
  if (!/^src\/(subjects\/|extras\/|plan$)/.test(source)) return [];
  const name = path.basename(source).replaceAll('-', '_');
  return (folders[name] ?? [name]).map((folder) => `src/node/relais/${folder}`);
};

const folders: Readonly<Record<string, readonly string[]>> = {
  database: ['mariadb_tools', 'nightly', 'postgresql'],
  restore: ['offsite'],
  site_restore: ['offsite'],
  single_server: ['offsite'],
  level: ['setup'],
  door: ['ingress'],
  plan: ['site_content'],
};

/** Compares the working tree with the run's commit: the file, its sources, and its direct imports. An unknown commit counts as a change. */
export const hasSubjectChanged = (file: string, { commit }: Pick<Run, 'commit'>, root = '.'): boolean => {
  if (commit.endsWith('+')) return true;
  const imports = [...readFileSync(path.join(root, file), 'utf8').matchAll(/ from '(\.[^']+)';$/gm)].map(
    ([, relative = '']) => path.join(path.dirname(file), relative),
  );
  const sources = sourcesOf(file).flatMap((each) => [each, ...modulesOf(each)]);
  const diff = ['diff', '--name-only', commit, '--', file, ...sources, ...imports];
  const { status, stdout } = spawnSync('git', diff, { cwd: root, encoding: 'utf8' });
  return (
    status !== 0 || stdout.split('\n').some((name) => name === file || (name !== '' && !name.endsWith('.test.ts')))
  );
};
