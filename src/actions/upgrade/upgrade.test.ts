import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { recordedConfig, servedBy } from '../../../test/status-of-recording.ts';
import { aCluster, installs } from '../../../test/support/cluster-for-work.ts';
import type { CommandResult } from '../../command/command.ts';
import { desiredState } from '../../plan/desired.ts';
import { textOf } from '../../plan/element.ts';
import { withoutContent } from '../../subjects/service-kind.ts';
import { predictUpgrade } from './predict-upgrade.ts';
import { changesFile, pointFolder } from './restore-point.ts';
import { carryOutUpgrade } from './upgrade.ts';
import { findOutdated } from './upgrade-node.ts';

/** Both lack a package, and need no reboot. */
const outdated = (line: string): Partial<CommandResult> => {
  if (line.includes('--simulate --with-new-pkgs')) return { stdout: 'package libssl3t64\n' };
  return line.includes('needs_reboot') ? { exitCode: 1 } : {};
};

test('packages are upgraded on one node after the other, that which serves nobody first, and each in standby', async () => {
  const { done, context } = aCluster(outdated);
  const predicted = await predictUpgrade(recordedConfig(), {}, context);
  expect(predicted).toMatchObject({ kind: 'fit', nodes: [{ node: 'lan-slave' }, { node: 'lan-master' }] });
  expect(done).toEqual([]);
  const end = await carryOutUpgrade(recordedConfig(), {}, context);
  expect(end).toMatchObject({ kind: 'carried out', result: { outcome: 'done' } });
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual([
    ...['standby on', 'packages of lan-slave', 'standby off'],
    ...['standby on', 'packages of lan-master', 'standby off'],
  ]);
});

test('a server that runs with replaced libraries is started anew by standby, though no package is left to upgrade', async () => {
  const { done, context } = aCluster((line, node) =>
    line.includes('--simulate') && node === 'lan-slave' ? { stdout: 'outdated apache2.service\n' } : { exitCode: 0 },
  );
  const predicted = await predictUpgrade(recordedConfig(), {}, context);
  expect(predicted).toMatchObject({ nodes: [{ node: 'lan-slave', packages: [], outdated: ['apache2.service'] }] });
  expect(done).toEqual([]);
});

test('units that run with replaced libraries are found by their processes', () => {
  const proc = mkdtempSync(path.join(tmpdir(), 'relais-proc-'));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  const library = 'ff-ff r-xp 00000000 fe:01 42  /usr/lib/x86_64-linux-gnu/libssl.so.3';
  for (const [pid, unit, maps] of [
    ['1', 'apache2.service', `${library} (deleted)`],
    ['2', 'apache2.service', `${library} (deleted)`],
    ['3', 'corosync.service', library],
    ['4', 'ssh.service', `${library} (deleted)`],
    ['5', 'pacemaker.service', '00-ff rw-s 00000000 00:01 7  /dev/shm/qb-so (deleted)'],
  ] as const) {
    mkdirSync(path.join(proc, pid));
    writeFileSync(path.join(proc, pid, 'maps'), `${maps}\n`);
    writeFileSync(path.join(proc, pid, 'cgroup'), `0::/system.slice/${unit}\n`);
  }
  const look = `${findOutdated.replaceAll('/proc', proc)}\nfind_outdated "$@"`;
  const units = ['corosync.service', 'pacemaker.service', 'apache2.service'];
  expect(execFileSync('sh', ['-c', look, 'sh', ...units], { encoding: 'utf8' })).toBe('apache2.service\n');
  expect(() => execFileSync('sh', ['-c', look, 'sh', 'corosync.service'])).toThrow();
});

test('an upgrade that fails leaves its node in standby, and does not touch the next one', async () => {
  const { done, context } = aCluster((line) => (installs.test(line) ? { exitCode: 100 } : outdated(line)));
  const end = await carryOutUpgrade(recordedConfig(), {}, context);
  expect(end).toMatchObject({
    kind: 'carried out',
    result: {
      outcome: 'failed',
      nodes: [{ outcome: 'unfinished' }, { outcome: 'not reached' }],
      diagnostics: [{ code: 'upgrade/packages-failed', host: 'lan-slave' }],
    },
  });
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual(['standby on', 'packages of lan-slave']);
});

test('after a node that was finished the next is not left unasked where visitors would notice', async () => {
  const folder = path.join(import.meta.dirname, '../../formats/transition/recorded/debian-12');
  const moves = readFileSync(path.join(folder, 'move.xml'), 'utf8');
  const answerTo = (line: string, node: string): Partial<CommandResult> => {
    if (line.includes('simulate() {')) return { stdout: moves };
    return line.includes('--simulate') && node === 'lan-slave' ? { stdout: 'begun\n' } : outdated(line);
  };
  const upgraded = async (interruptions: 'yes' | 'as predicted'): Promise<unknown> => {
    const end = await carryOutUpgrade(recordedConfig(), { interruptions }, aCluster(answerTo).context);
    return end.kind === 'carried out' ? end.result : end;
  };
  expect(await upgraded('as predicted')).toMatchObject({
    nodes: [{ outcome: 'upgraded' }, { outcome: 'not reached' }],
    diagnostics: [{ code: 'upgrade/next-interrupts', host: 'lan-master' }],
  });
  expect(await upgraded('yes')).toMatchObject({ nodes: [{ outcome: 'upgraded' }, { outcome: 'upgraded' }] });
});

/** The scripts of the package `tix` change the database on the first node. Each site answers a node that asks itself. */
const withMigration = () => {
  const cluster = aCluster((line, node) => {
    if (installs.test(line) && node === 'lan-slave') cluster.files.set(`${node}:${changesFile}`, 'mariadb\ttix\n');
    if (line.includes('--simulate --with-new-pkgs')) return { stdout: 'package tix\nsource tix tix\n' };
    if (line.includes('sqlite_copies')) return { stdout: '[]' };
    return line.startsWith('curl') ? { stdout: '200 1 0.1  ' } : outdated(line);
  });
  for (const each of desiredState(recordedConfig(), withoutContent).nodes.get('lan-master')?.values() ?? [])
    if (each.kind === 'file') cluster.files.set(`lan-master:${each.path}`, textOf(each));
  return cluster;
};

test('the data are changed once, behind the maintenance page, before the upgraded node may serve', async () => {
  const { done, context, files } = withMigration();
  const end = await carryOutUpgrade(recordedConfig(), {}, context);
  expect(end).toMatchObject({ result: { outcome: 'done', restorePoint: expect.stringMatching(/^[\d-]{15}$/) } });
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual([
    ...['standby on', 'packages of lan-slave', 'page on', 'data of lan-master', 'page off', 'standby off'],
    ...['standby on', 'packages of lan-master', 'standby off'],
  ]);
  expect(JSON.parse(files.get(`lan-slave:${pointFolder}/point.json`) ?? '')).toMatchObject({
    ...{ state: 'finished', migrated: { node: 'lan-master', databases: [{ engine: 'mariadb', name: 'tix' }] } },
  });
});

const withoutPage = { result: { outcome: 'failed', diagnostics: [{ code: 'upgrade/no-maintenance-page' }] } };

test('the data stay as they are if the last apply has not brought the maintenance page', async () => {
  const { done, context, files } = withMigration();
  for (const [name, text] of files) files.set(name, text.replaceAll('behind/upgrade', 'behind/files'));
  expect(await carryOutUpgrade(recordedConfig(), {}, context)).toMatchObject(withoutPage);
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual(['standby on', 'packages of lan-slave']);
});

test.each([
  [503, { result: { outcome: 'done' } }, ['page on', 'data of lan-master', 'page off']],
  [200, withoutPage, ['page on', 'page off']],
])('the data are changed only if visitors of a program get the maintenance page: %i', async (status, end, steps) => {
  const { done, context } = withMigration();
  const config = recordedConfig();
  Object.assign(config.services[0]?.server?.sites[0] ?? {}, { proxy: 'http://127.0.0.1:3000' });
  const askPage = async () => ({ ...servedBy('lan-master'), status: done.at(-1) === 'page on' ? status : 200 });
  expect(await carryOutUpgrade(config, {}, { ...context, askPage })).toMatchObject(end);
  expect(done.filter((each) => /^(page|data)/.test(each))).toEqual(steps);
});

test('no maintenance page is shown unasked', async () => {
  const { done, context } = withMigration();
  const end = await carryOutUpgrade(recordedConfig(), { interruptions: 'as predicted' }, context);
  expect(end).toMatchObject({ result: { outcome: 'failed', diagnostics: [{ code: 'upgrade/changes-data' }] } });
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual(['standby on', 'packages of lan-slave']);
});

test('the packages of the kernel and the cluster get no copies, with all others of their source', async () => {
  const sources = [
    'libcfg7 corosync',
    'libextra1 corosync',
    'linux-image-amd64 linux',
    'tix tix',
    'libssl3t64 openssl',
  ];
  const stdout = sources.map((each) => `package ${each.split(' ')[0]}\nsource ${each}\n`).join('');
  const { context } = aCluster((line) => (line.includes('--simulate --with-new-pkgs') ? { stdout } : {}));
  expect(await predictUpgrade(recordedConfig(), {}, context)).toMatchObject({
    nodes: [{ applications: ['libssl3t64', 'tix'] }, {}],
  });
});
