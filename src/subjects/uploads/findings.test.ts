import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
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
    return [node, { kind: 'reached', copies: seen }] as const;
  });
  const nodes = aStatus.nodes.map((node) => (offline.includes(node.name) ? { ...node, state: 'offline' } : node));
  const observed = { config, answers: new Map(answers) } as unknown as Observed;
  return copiedFolders(observed, { ...aStatus, nodes } as unknown as Judged);
};

it.each<[Partial<CopyTrouble>, string, RegExp, RegExp]>([
  [{ kind: 'stopped', user: 'www-data' }, 'error', /does not run there/, /systemctl restart relais-files@www-data/],
  [{ kind: 'stopped', user: 'www-data', passing: true }, 'warning', /is starting there/, /Wait a minute/],
  [
    { kind: 'unconnected', peer: 'lan-slave', said: 'timed out' },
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
    { kind: 'unconnected', peer: 'lan-slave', said: 'timed out', passing: true },
    'warning',
    /connecting again/,
    /Wait a minute/,
  ],
  [{ kind: 'folder-error', said: 'folder marker missing' }, 'error', /empty or not mounted/, /mount -a/],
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
  [{ kind: 'not-copied', count: 2, names: ['a (no)'] }, 'warning', /2 files .* are not copied/, /df -h/],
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
    /Type on lan-\w+: .* && runuser -u www-data -- sqlite3 -bail '\/srv\/it'\\''s.db' .* <\/var\/a.sql && rm \/var\/a.sql$/,
  ],
  [{ kind: 'no-snapshot', said: 'locked', at: 0 }, 'warning', /is not copied since .* locked/, /journalctl/],
  [{ kind: 'store', folders: ['/srv/index.db'] }, 'note', /LevelDB/, /except:/],
  [{ kind: 'unwatched', said: 'no space left on device' }, 'warning', /late/, /max_user_watches/],
  [{ kind: 'late', count: 2, names: ['a', 'b'] }, 'warning', /2 new files .* copied late/, /systemctl restart/],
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
