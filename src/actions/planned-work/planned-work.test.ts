import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { recordedConfig, recordingOf, servedBy } from '../../../test/status-of-recording.ts';
import { lockableHost } from '../../../test/support/recorded-host.ts';
import type { Command, CommandResult } from '../../command/command.ts';
import { shellLine } from '../../command/quote.ts';
import { cibInForce, clusterXmlAnswer } from '../../facts/cib.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { type ActionContext, reportTo } from '../action-context.ts';
import { carryOutWork, predictWork } from './planned-work.ts';
import { unservedFile } from './unserved.ts';
import { carryOutUpgrade, predictUpgrade } from './upgrade.ts';
import { findOutdated } from './upgrade-node.ts';
import { visitorsText } from './work-text.ts';

const cib = `<cib validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0"><configuration>
<crm_config/><nodes><node id="1" uname="lan-master"/><node id="2" uname="lan-slave"/></nodes><resources/><constraints/>
</configuration><status/></cib>`;

/** What the commands change, by a word of theirs. */
const changes = [
  ['standby on', /crm_standby .*--update on/],
  ['standby off', /crm_standby .*--delete/],
  ['maintenance on', /maintenance-mode --update true/],
  ['packages', /apt-get .* upgrade \|\| /],
] as const;

/** Two healthy nodes, and what is done to them: in order, with what becomes of their locks. */
const aCluster = (answerTo: (line: string, node: string) => Partial<CommandResult> = () => ({})) => {
  const done: string[] = [];
  const answer = (command: Command, node: string): CommandResult => {
    const nothing = { exitCode: 0, stdout: '', stderr: '', elapsedMs: 1 };
    const line = shellLine(command).replaceAll('\n', ' ');
    const [change] = changes.find(([, fits]) => fits.test(line)) ?? [];
    if (change !== undefined) done.push(change === 'packages' ? `packages of ${node}` : change);
    return { ...nothing, ...answerTo(line, node) };
  };
  const startHost = (name: string): { readonly host: Host; readonly ready: Promise<void> } => {
    const host = lockableHost(name, recordingOf('healthy')[name] ?? [], { onLock: (event) => done.push(event) });
    const run = host.run.bind(host);
    host.run = async (command, options) => {
      // The recorded nodes were not asked for their CIB.
      if (command === cibInForce.ask) return { ...(await run(command, options)), stdout: clusterXmlAnswer({ cib }) };
      return await run(command, options).catch((error: unknown) => {
        if (error instanceof Error && error.message.includes('holds no answer')) return answer(command, name);
        throw error;
      });
    };
    return { host, ready: Promise.resolve() };
  };
  const context: ActionContext = {
    ...reportTo(),
    ...{ cwd: '/', env: {}, signal: new AbortController().signal, startHost },
    askPage: async () => servedBy('lan-master'),
  };
  return { done, context };
};

test('what work does is said without doing anything', async () => {
  const { done, context } = aCluster();
  const predicted = await predictWork({ kind: 'standby', node: 'lan-slave' }, recordedConfig(), context);
  expect(predicted).toMatchObject({ kind: 'fit', work: { kind: 'standby', node: 'lan-slave' } });
  expect(done).toEqual([]);
});

test('work is done under the lock of all nodes, and says what visitors saw', async () => {
  const { done, context } = aCluster();
  const end = await carryOutWork({ kind: 'maintenance', mode: 'on' }, recordedConfig(), {}, context);
  expect(done).toEqual([...['lock taken', 'lock taken', 'maintenance on', 'lock released', 'lock released']]);
  expect(end).toMatchObject({ kind: 'carried out', result: { outcome: 'done', visitors: [{ failed: 0 }] } });
  expect(end).not.toHaveProperty('result.unserved');
  expect(structuredClone(end)).toEqual(end);
});

test('work names the errors that other visitors got meanwhile, on all nodes', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-unserved-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { context } = aCluster((line, node) => {
    if (!line.includes(unservedFile)) return {};
    const [file, nowS] = [path.join(folder, node), Math.ceil(Date.now() / 1000)];
    if (node === 'lan-master') writeFileSync(`${file}.1`, `${nowS - 600} 500 500\n${nowS} 1 100\n`);
    const torn = `17${nowS} 9 9\n${nowS} 1${nowS} 9 9\n`;
    writeFileSync(file, `${torn}${nowS} 2 10\n`);
    return { stdout: execFileSync('sh', ['-c', line.replace(unservedFile, file)], { encoding: 'utf8' }) };
  });
  const end = await carryOutWork({ kind: 'maintenance', mode: 'on' }, recordedConfig(), {}, context);
  expect(end.kind === 'carried out' && visitorsText(end.result)).toMatch(
    /none of \d+ requests failed\. Among the requests of all visitors, 5 got an error and 120 found a full queue\. $/,
  );
});

test('a node whose services do not leave it serves again', async () => {
  const { done, context } = aCluster((line) => (line.includes('} await_idle 300') ? { exitCode: 124 } : {}));
  const end = await carryOutWork({ kind: 'standby', node: 'lan-master' }, recordedConfig(), {}, context);
  expect(end).toMatchObject({
    kind: 'carried out',
    result: { outcome: 'put back', diagnostics: [{ severity: 'error' }] },
  });
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual(['standby on', 'standby off']);
});

test('the remedy of a move that loses its node does not move the service back', async () => {
  const config = recordedConfig();
  const anywhere = { ...config, services: config.services.map((each) => ({ ...each, prefer: undefined })) };
  const { context } = aCluster((line, node) => {
    if (line.includes('--allow-create')) throw new HostError(node, 'lost', '');
    return {};
  });
  expect(await carryOutWork({ kind: 'move', service: 'web' }, anywhere, {}, context)).toMatchObject({
    result: { outcome: 'failed', diagnostics: [{ remedy: expect.stringMatching(/relais move web lan-slave$/) }] },
  });
});

test('a move is not done where the address is on its former node in the end', async () => {
  const config = recordedConfig();
  const anywhere = { ...config, services: config.services.map((each) => ({ ...each, prefer: undefined })) };
  expect(await carryOutWork({ kind: 'move', service: 'web' }, anywhere, {}, aCluster().context)).toMatchObject({
    result: { outcome: 'failed', diagnostics: [{ message: 'web did not stay on lan-slave: it is on lan-master.' }] },
  });
});

test('a node is not left while the other one can not have all that visitors wrote', async () => {
  const config = recordedConfig();
  const synced = { ...config, services: config.services.map((each) => ({ ...each, sync: ['/var/www/uploads'] })) };
  const full = '/var/www/uploads: 3 files are not copied, such as a.jpg: no space left on device';
  const { done, context } = aCluster((line, node) =>
    line.includes(' prepare ') && node === 'lan-slave' ? { exitCode: 1, stdout: `refused ${full}\n` } : {},
  );
  const end = await carryOutWork({ kind: 'standby', node: 'lan-master' }, synced, {}, context);
  expect(end).toMatchObject({
    kind: 'carried out',
    result: {
      outcome: 'failed',
      diagnostics: [{ code: 'work/files-missing', message: expect.stringContaining(full) }],
    },
  });
  expect(done.filter((each) => !each.startsWith('lock'))).toEqual([]);
});

/** Both lack a package, and need no reboot. */
const outdated = (line: string): Partial<CommandResult> => {
  if (line.includes('--simulate --with-new-pkgs')) return { stdout: 'package libssl3t64\n' };
  return line.includes('needs_reboot') ? { exitCode: 1 } : {};
};

test('packages are upgraded on one node after the other, that which serves nobody first, and each in standby', async () => {
  const { done, context } = aCluster(outdated);
  const predicted = await predictUpgrade(recordedConfig(), context);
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
  const predicted = await predictUpgrade(recordedConfig(), context);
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
  const { done, context } = aCluster((line) => (changes[3][1].test(line) ? { exitCode: 100 } : outdated(line)));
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
