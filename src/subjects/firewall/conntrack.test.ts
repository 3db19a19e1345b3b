import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { codes, recordingOf, statusOf } from '../../../test/status-of-recording.ts';

const settings = ['buckets', 'max'].map((name) => `proc/sys/net/netfilter/nf_conntrack_${name}`);
const setTo = (value: number) => Object.fromEntries(settings.map((file) => [file, `${value}\n`]));

const runWith = (files: Readonly<Record<string, string>>) => {
  const root = mkdtempSync(path.join(tmpdir(), 'relais-conntrack-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const modprobe = `#!/bin/sh\nmkdir -p proc/sys/net/netfilter; echo 8192 | tee ${settings.join(' ')}`;
  for (const [file, text] of Object.entries({ 'proc/meminfo': 'MemTotal:  984000 kB\n', modprobe, ...files })) {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), text, { mode: 0o755 });
  }
  const env = { PATH: `${root}:/usr/bin:/bin` };
  const result = spawnSync('sh', [path.join(import.meta.dirname, 'conntrack.sh'), root], { cwd: root, env });
  return { ...result, read: () => settings.map((file) => Number(readFileSync(path.join(root, file), 'utf8'))) };
};

it.each([
  ['is raised with 1 GB', setTo(8192), 123_000],
  ['is raised at a boot, where the module is not loaded yet', {}, 123_000],
  ['has a ceiling', { ...setTo(65_536), 'proc/meminfo': 'MemTotal: 4000000 kB\n' }, 262_144],
  ['stays if the admin’s is higher', setTo(500_000), 500_000],
  ['stays off', setTo(0), 0],
  ['stays in a container', { ...setTo(8192), 'run/systemd/container': 'lxc' }, 8192],
])('the limit of the conntrack table %s', (_, files, limit) => {
  const { status, read } = runWith(files);
  expect([status, ...read()]).toEqual([0, limit, limit]);
});

it('a kernel without the setting is logged, and fails no apply', () => {
  const { status, stderr } = runWith({ modprobe: '#!/bin/sh\nexit 1' });
  expect([status, String(stderr)]).toEqual([0, expect.stringContaining('nf_conntrack_max stays as it is')]);
});

it.each([
  ['6554\n8192\n', ['status/conntrack-full']],
  ['6553\n8192\n', []],
  ['6554\n0\n', []],
  ['', []],
])('status reports %j as %j', async (stdout, found) => {
  const healthy = recordingOf('healthy');
  const entries = [...(healthy['lan-slave'] ?? []), { asked: 'conntrack', stdout }];
  expect(codes(await statusOf({ ...healthy, 'lan-slave': entries }))).toEqual(found);
});
