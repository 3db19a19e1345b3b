import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';
import { aStatus, configFor } from '../../../test/support/sample-cluster.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Judged } from '../../work/status/judged.ts';
import type { Observed } from '../../work/status/observed.ts';
import { type CopyTrouble, copies } from './copies-fact.ts';
import { copiedFolders } from './findings.ts';

const uploads = '/var/www/uploads';
const config = { ...configFor, services: configFor.services.map((service) => ({ ...service, sync: [uploads] })) };

/** @param said by each node's own program. @param offline names of nodes. */
const findingsOf = (
  said: Readonly<Record<string, readonly Partial<CopyTrouble>[]>>,
  offline: readonly string[] = [],
): readonly Diagnostic[] => {
  const answers = Object.entries(said).map(([node, troubles]) => {
    const stdout = JSON.stringify({ troubles: troubles.map((one) => ({ folders: [uploads], ...one })) });
    const seen = copies.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 });
    return [node, { kind: 'reached', copies: seen, members: [] }] as const;
  });
  const nodes = aStatus.nodes.map((node) => (offline.includes(node.name) ? { ...node, state: 'offline' } : node));
  const observed = { config, answers: new Map(answers) } as unknown as Observed;
  return copiedFolders(observed, { ...aStatus, nodes } as unknown as Judged);
};

it.each<[Partial<CopyTrouble>, string, RegExp, RegExp]>([
  [{ kind: 'stopped', user: 'www-data' }, 'error', /does not run there/, /systemctl restart relais-files@www-data/],
  [{ kind: 'stopped', user: 'www-data', passing: true, why: 'timed out' }, 'warning', /timed out there/, /uptime/],
  [{ kind: 'stopped', user: 'www-data', passing: true }, 'warning', /is starting there/, /Wait a minute/],
  [
    { kind: 'unconnected', peer: 'lan-slave', why: 'timed out' },
    'error',
    /no connection \(timed out\)/,
    /TCP port 22000/,
  ],
  [
    { kind: 'unconnected', peer: 'lan-slave', strangers: ['x'] },
    'error',
    /lan-slave: it has a new key/,
    /relais apply/,
  ],
  [
    { kind: 'unconnected', peer: 'lan-slave', why: 'timed out', passing: true },
    'warning',
    /connecting again/,
    /Wait a minute/,
  ],
  [{ kind: 'folder-error', why: 'folder marker missing' }, 'error', /empty or not mounted/, /mount -a/],
  [
    { kind: 'missing', peers: ['x'], count: 1, names: ['film.mp4'] },
    'error',
    /1 file .* only on x.*film\.mp4/,
    /Start x/,
  ],
  [
    { kind: 'missing', peers: ['x'], count: 2, names: ['film.mp4'], passing: true },
    'warning',
    /2 files .* only on x/,
    /Start x/,
  ],
  [{ kind: 'not-copied', count: 2, names: ['a (no)'] }, 'warning', /2 files .* are not replicated/, /df -h/],
  [{ kind: 'incomplete', peer: 'lan-slave', count: 3, items: 9 }, 'warning', /3 of 9 files/, /Wait/],
  [{ kind: 'conflicts', count: 1, names: ['a'] }, 'warning', /changed on two nodes: a/, /sync-conflict/],
  [
    {
      kind: 'rows-kept',
      user: 'www-data',
      peer: 'lan-slave',
      count: 2,
      folders: ["/srv/it's.db"],
      names: ['/var/a.sql'],
    },
    'warning',
    /2 entries .* only lan-slave had them/,
    /Type on lan-\w+: .* && runuser -u www-data -- sqlite3 -bail '\/srv\/it'\\''s.db' .* <\/var\/a.sql && rm \/var\/a.sql\n.* -- truncate -s 0 \/var\/a.sql$/,
  ],
  [{ kind: 'no-snapshot', why: 'locked', at: 0 }, 'warning', /is not replicated since .* locked/, /journalctl/],
  [{ kind: 'not-read', count: 1, names: ['a (file changed during hashing)'] }, 'warning', /not replicated/, /pauses/],
  [{ kind: 'unwatched', why: 'no space left on device' }, 'warning', /late/, /max_user_watches/],
  [{ kind: 'late', count: 2, names: ['a', 'b'] }, 'warning', /2 new files .* replicated late/, /systemctl restart/],
  [{ kind: 'deleted', count: 400, at: 0 }, 'warning', /400 files .* deleted/, /relais files restore/],
  [{ kind: 'written-here', names: ['a'] }, 'warning', /writes into/, /cron/],
])('says what is wrong, and what leads out: %j', (trouble, severity, message, remedy) => {
  const [finding, ...more] = findingsOf({ 'lan-master': [trouble] });
  expect(more).toEqual([]);
  expect(finding).toMatchObject({
    severity,
    message: expect.stringMatching(message),
    remedy: expect.stringMatching(remedy),
  });
});

it.skipIf(spawnSync('sqlite3', ['--version']).status !== 0)(
  'enters all missing rows or none, only where the address is, and also while a visitor writes',
  async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-entries-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [database, file] = [path.join(folder, "it's.db"), path.join(folder, 'rows.sql')];
    const sql = (text: string): string => execFileSync('sqlite3', [database, text], { encoding: 'utf8' }).trim();
    const [finding] = findingsOf({
      'lan-master': [{ kind: 'rows-kept', user: 'u', folders: [database], names: [file] }],
    });
    const command = /Type on \S+: (.*)/.exec(finding?.remedy ?? '')?.[1]?.replace('runuser -u u -- ', '') ?? 'false';
    const type = (addresses = 'the address'): number | null =>
      spawnSync('sh', ['-c', `ip() { echo ${addresses}; }; ${command}`]).status;
    sql('create table orders (n unique)');

    writeFileSync(file, 'insert into orders values (1);\ninsert into orders values (1);\n');
    expect([type(), sql('select count(*) from orders'), existsSync(file)]).toEqual([1, '0', true]);

    writeFileSync(file, 'insert into orders values (1);\n');
    expect([type(''), sql('select count(*) from orders'), existsSync(file)]).toEqual([1, '0', true]);
    const visitor = spawn('sqlite3', [database, 'begin immediate', '.shell echo locked', '.shell sleep 0.3', 'commit']);
    await once(visitor.stdout, 'data');
    expect([type(), sql('select count(*) from orders'), existsSync(file)]).toEqual([0, '1', false]);
  },
);

it('says once what both nodes see', () => {
  const seen = (peer: string) => [{ kind: 'unconnected', peer }];
  expect(findingsOf({ 'lan-master': seen('lan-slave'), 'lan-slave': seen('lan-master') })).toHaveLength(1);
});

it('has no complaint of a connection to a node that is lost, and says what may be only there', () => {
  const found = findingsOf({ 'lan-master': [{ kind: 'unconnected', peer: 'lan-slave' }] }, ['lan-slave']);
  expect(found.map(({ code }) => code)).toEqual(['status/uploads-away']);
});

it('expects no files from a machine that was reinstalled', () => {
  expect(findingsOf({ 'lan-master': [], 'lan-slave': [] }, ['lan-slave'])).toEqual([]);
});

/** Returns the findings for the errors that Syncthing lists for a real folder on lan-master. */
const findingsOfErrors = (folder: string, errors: Readonly<Record<string, string>>): readonly Diagnostic[] => {
  const program = `import json, sys
from relais.uploads.errors import sort_errors
errors = [{"path": path, "error": error} for path, error in json.load(sys.stdin).items()]
print(json.dumps(sort_errors(sys.argv[1], "www-data", errors, len(errors))))`;
  const cwd = path.join(import.meta.dirname, '../../node');
  const printed = execFileSync('python3', ['-B', '-c', program, folder], { cwd, input: JSON.stringify(errors) });
  return findingsOf({ 'lan-master': JSON.parse(printed.toString()) });
};

it.skipIf(!hasPython)('names a file whose name can not be copied, with a command that renames it', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-names-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(path.join(folder, 'é'));
  writeFileSync(Buffer.concat([Buffer.from(`${folder}/é/`), Buffer.from("gr\xfcn's $(x).png", 'latin1')]), '');
  writeFileSync(path.join(folder, 'é/mu\u0308de.png'), '');
  const errors = {
    "é/gr\ufffdn's $(x).png": 'scan: item is not in UTF8 encoding',
    'é/mu\u0308de.png': 'normalizing path: item is not in the correct UTF8 normalization form',
  };
  for (const count of ['2 files', '1 file']) {
    const [finding] = findingsOfErrors(folder, errors);
    expect(finding?.message).toMatch(new RegExp(`^${count} of .* only on lan-master: é/`));
    execFileSync('bash', ['-c', finding?.remedy.split('runuser -u www-data -- ')[1] ?? 'false']);
  }
  expect(readdirSync(path.join(folder, 'é')).toSorted()).toEqual(["grün's $(x).png", 'müde.png']);
  expect(findingsOfErrors(folder, errors)).toEqual([]);
});

it.skipIf(!hasPython)('says whether a file does not arrive at a node, or does not leave it', () => {
  const errors = { a: 'syncing: no space left on device', b: 'hashing: open b: permission denied' };
  expect(findingsOfErrors(uploads, errors).map(({ message }) => message)).toEqual([
    `1 file of ${uploads} is not replicated to lan-master: a (no space left on device).`,
    `1 file of ${uploads} is not replicated from lan-master: b (permission denied).`,
  ]);
});
