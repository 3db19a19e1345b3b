/**
 * A file that is renamed into place without a sync is empty after a power cut. This test reads the source: it finds a
 * program that renames and never syncs. It can't tell whether a sync stands at the right place: the tests on hosts cut the power.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const src = path.join(import.meta.dirname, '../src');

const renames =
  /(?:^|[\s;&|({`'"])mv (?:-\w+ |-- )*["$\w./]|"mv",|\bos\.(?:replace|rename)\(|\brename[ (]["$]|\bawait \(?[^;\n]*\brename\(/m;
const syncs =
  /(?:^|[\s;&|({`])sync (?:-f |-- )*(?:["$./]|\w+\.)|['"]sync['"], |\bsync\(|fsync\(|->sync\b|flush: true|sync_path|sync_files|save_to_disk/m;

const withoutComments = (text: string): string => text.replace(/^\s*(?:#|\/\/|\/?\*).*$/gm, '');

const isUnsynced = (text: string): boolean => renames.test(withoutComments(text)) && !syncs.test(withoutComments(text));

const onlyMoves = 'it moves what is on the disk already';

/** Programs that need no sync of their own, and why. */
const exceptions: Readonly<Record<string, string>> = {
  'node/relais/hand_over/queues.py': 'an empty file in /run',
  'node/relais/offsite/postgresql.py': 'the folder of a trial, which is made again',
  'node/relais/offsite/site_restore/store.py': 'a draft, which is fetched again',
  ...Object.fromEntries(
    ['files', 'moves', 'old_files', 'postgresql'].map((name) => [
      `node/relais/offsite/restore/${name}.py`,
      'note_done syncs each part before it counts',
    ]),
  ),
  'node/relais/postgresql/watch/archive.py': 'empty files, of which only the name counts',
  'node/relais/postgresql/single.py': onlyMoves,
  'node/relais/postgresql/upgrade/finish.py': onlyMoves,
  'node/relais/postgresql/upgrade/phases.py': onlyMoves,
  'node/relais/setup/follow/exchange.py': 'an empty file in /run',
  'node/relais/valkey/servers.py': 'set-aside syncs it next',
  'node/relais/visitors/unserved.py': onlyMoves,
  'node/relais/volume/bound/folders.py': 'direct.commit syncs the volume next',
  'actions/known-agents.ts': 'a cache: a file that can’t be read is ignored',
  'actions/upgrade/restore-point.ts': onlyMoves,
  'checks/cluster.ts': 'a remedy for the admin',
  'extras/leave/remove.sh': onlyMoves,
  'subjects/database/mariadb/single-mariadb.sh': onlyMoves,
  'extras/release/judge-machine.ts': 'a remedy for the admin',
  'plan/elements/file.ts': 'a link, which has no content',
  'plan/gone-changes.ts': onlyMoves,
  'plan/leave-database.sh': onlyMoves,
  'plan/removed-nodes.ts': onlyMoves,
  'subjects/jobs/same-jobs.ts': 'a remedy for the admin',
  'subjects/sqlite/first-databases.ts': 'a remedy for the admin',
  'subjects/volume/checks.ts': 'a remedy for the admin',
  'subjects/uploads/prepare-copy.sh': onlyMoves,
};

it.each([
  ['cat >"$1.new" && mv -f -- "$1.new" "$1"', 'sync "$1.new"'],
  ['os.replace(f"{path}.new", path)', 'os.fsync(file.fileno())'],
  ['close $file and rename "$path.new", $path;', '$file->sync;'],
  ['await rename(draft, target);', 'await writeFile(draft, text, { flush: true });'],
])('finds %s, unless the program has %s', (rename, sync) => {
  expect([rename, `# ${sync}\n${rename}`, `${sync}\n${rename}`].map(isUnsynced)).toEqual([true, true, false]);
});

it('every program that renames a file into place syncs, or is listed with its reason', () => {
  const found = readdirSync(src, { recursive: true, encoding: 'utf8' })
    // The lab stands for the hardware, and the importers only read other programs' commands.
    .filter(
      (file) => /\.(?:sh|pl|py|ts)$/.test(file) && !/\.test\.ts$|^node\/tests\/|^extras\/(?:lab|import)\//.test(file),
    )
    .filter((file) => isUnsynced(readFileSync(path.join(src, file), 'utf8')));
  expect(
    found.filter((file) => !(file in exceptions)),
    'Sync the new file before the rename, and its folder after it. If it may be lost, add it to `exceptions`.',
  ).toEqual([]);
});
