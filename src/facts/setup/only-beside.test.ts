/** The condition of a twin's cron jobs, on a node of a cluster whose address is a file. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { guardProgram } from './job-conditions.ts';

/** The node has the address. @param meanwhile what happens while the condition waits; without it, no move is under way */
const runsJob = (meanwhile?: string): boolean => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-only-beside-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, 'address'), 'inet 192.0.2.10/24');
  if (meanwhile !== undefined) writeFileSync(path.join(folder, 'relais-sends-web-ip'), '');
  const program = guardProgram.replace('find /run', 'find .').replace('/var/lib/pacemaker/cib/cib.last', '.');
  const script = `ip() { cat address; }; sleep() { ${meanwhile ?? 'exit 2'}; rm relais-sends-web-ip; }\n${program}`;
  return spawnSync('sh', ['-c', script, 'sh', '192.0.2.10'], { cwd: folder }).status === 0;
};

it('runs a job at once on the node with the address', () => {
  expect(runsJob()).toBe(true);
});

it('leaves a job to the node that the address is moving to', () => {
  expect(runsJob(': >address')).toBe(false);
});

it('runs it after a move that has left the address here', () => {
  expect(runsJob(':')).toBe(true);
});

/** The modes are those of Debian's packages and of relais. */
const machines: Readonly<Record<string, string>> = {
  'the machine that was copied': ': >etc/corosync/authkey; install -D /dev/null var/lib/pacemaker/cib/cib.xml',
  'its copy': 'mkdir -m 700 var/lib/before-copy var/lib/relais; : >var/lib/relais/second-machine',
  'a node':
    'mkdir -m 750 var/lib/pacemaker; install -D /dev/null var/lib/pacemaker/cib/cib.last; install -D /dev/null etc/systemd/system/multi-user.target.wants/pacemaker.service',
  'a removed node': ': >etc/corosync/corosync.conf.left',
};

it.skipIf(process.getuid?.() !== 0).each([0, 65_534])(
  'runs a job of user %d without the address only before there is a cluster',
  (uid) => {
    const running = Object.entries(machines).filter(([, setUp]) => {
      const cwd = mkdtempSync(path.join(tmpdir(), 'relais-only-beside-'));
      onTestFinished(() => rmSync(cwd, { recursive: true }));
      spawnSync('sh', ['-c', `umask 022; chmod 755 .; mkdir -p etc/corosync var/lib run; ${setUp}`], { cwd });
      const program = guardProgram.replaceAll(/ \/(?=run|etc|var)/g, ' ./');
      return spawnSync('sh', ['-c', `ip() { :; }\n${program}`], { cwd, uid, gid: uid }).status === 0;
    });
    expect(running.map(([name]) => name)).toEqual(['the machine that was copied']);
  },
);
