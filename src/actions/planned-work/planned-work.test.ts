import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { recordedConfig } from '../../../test/status-of-recording.ts';
import { aCluster } from '../../../test/support/cluster-for-work.ts';
import { HostError } from '../../hosts/host.ts';
import { carryOutWork, predictWork } from './planned-work.ts';
import { unservedFile } from './unserved.ts';
import { visitorsText } from './work-text.ts';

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
