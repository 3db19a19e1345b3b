import { expect, it } from 'vitest';
import { recordingOf, statusOf } from '../../../test/status-of-recording.ts';
import type { RecordedEntry } from '../../../test/support/recorded-host.ts';

const lost = recordingOf('node-off');

/** lan-master has lan-slave in Corosync again, but not in Pacemaker. */
const survivor = (lost['lan-master'] ?? []).map((entry) => ({
  ...entry,
  stdout: entry.stdout?.replace(/(<node name="lan-slave" [^>]*unclean)="false"/, '$1="true"'),
}));

const stopped = recordingOf('node-stopped')['lan-slave'] ?? [];
const booting = [...stopped, { asked: 'system-state', stdout: 'starting\n' }];

it.each<[string, readonly RecordedEntry[], string]>([
  ['before its ssh answers', lost['lan-slave'] ?? [], 'lan-slave is joining the cluster.'],
  ['while systemd starts it', booting, 'lan-slave is joining the cluster.'],
  ['whose Pacemaker does not start', stopped, 'does not run there'],
])('a node that is back after a power cut, %s, is no reason to unplug it', async (_, slave, message) => {
  const { verdict, findings } = await statusOf({ 'lan-master': survivor, 'lan-slave': slave });
  expect([verdict, findings[0]?.message]).toEqual(['yellow', expect.stringContaining(message)]);
  expect(JSON.stringify(findings)).not.toContain('unplug');
});

it('a node whose Pacemaker has just started, and knows no member yet, has not lost contact', async () => {
  const healthy = recordingOf('healthy');
  const without = (node: string, members: RegExp) =>
    (healthy[node] ?? []).map((entry) => ({
      ...entry,
      stdout: entry.stdout
        ?.replaceAll(members, '$1="false"')
        .replaceAll(/<node name="lan-slave" id="2" cached[^>]*>/g, ''),
    }));
  const { verdict, findings } = await statusOf({
    'lan-master': without('lan-master', /(<node name="lan-slave" [^>]*online)="true"/g),
    'lan-slave': without('lan-slave', /(<node name=[^>]*online)="true"/g),
  });
  expect([verdict, findings[0]?.message]).toEqual(['yellow', 'lan-slave is joining the cluster.']);
});

it('a node that boots, and is not in Corosync yet, needs no apply', async () => {
  const { findings } = await statusOf({ ...lost, 'lan-slave': booting });
  expect(findings[0]).toMatchObject({ message: 'lan-slave is booting, and has not joined the cluster yet.' });
});
