/** A node with a tenth of a core needs longer for everything. No command may take that for a fault. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { command, withTimeout } from '../../src/command/command.ts';
import { sshOfLab } from '../../src/extras/lab/log-in.ts';
import { openSshHost } from '../../src/hosts/ssh.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { limitProcessor } from './limit-processor.ts';
import { twoNodes } from './two-nodes.ts';

describe('a cluster in which one node has a tenth of a core', () => {
  const { lab } = labForTests({ name: 'slow', nodes: ['one', 'two'], hosts: 'furnished' });
  let folder = '';
  let removeLimit = (): void => {};
  const { readAll, status, serving, on } = adminOf(lab, () => folder);

  beforeAll(() => {
    ({ folder } = twoNodes(lab()));
    const file = path.join(folder, 'relais.yaml');
    const text = readFileSync(file, 'utf8');
    writeFileSync(file, text.replace('balanced', 'patient').replace(/ *prefer: .*\n/, ''));
    removeLimit = limitProcessor(lab(), 'two', 0.1);
  });

  afterAll(() => {
    removeLimit();
    rmSync(folder, { recursive: true, force: true });
  });

  const expectGreen = async (): Promise<void> => {
    const { verdict, findings } = await status();
    expect(verdict, JSON.stringify(findings)).toBe('green');
  };

  /** The login of a virtual machine under emulation takes so long. */
  const withSlowLogin = async (work: () => Promise<void>): Promise<void> => {
    await on('two', 'echo sleep 13 >/etc/ssh/sshrc');
    try {
      await work();
    } finally {
      await on('two', 'rm /etc/ssh/sshrc');
    }
  };

  it('gives a command on the slow node more time, and still ends one that hangs', async () => {
    const host = await openSshHost('two', sshOfLab(lab(), 'two'));
    onTestFinished(() => host.close());
    const sleep = (seconds: string) => host.run(withTimeout(command('sleep', seconds), 1000));
    const results = await Promise.all([sleep('1.5'), sleep('60')]);
    expect(results.map(({ exitCode }) => exitCode)).toEqual([0, 124]);
  });

  it('waits for an sshd that greets after 10 s', async () => {
    const pause = 'pid=$(cat /run/sshd.pid); kill -STOP $pid; (sleep 10; kill -CONT $pid) >/dev/null 2>&1 &';
    await on('two', pause);
    const host = await openSshHost('two', sshOfLab(lab(), 'two'));
    onTestFinished(() => host.close());
    expect(await host.run(command('true'))).toMatchObject({ exitCode: 0 });
  });

  it('passes the checks', async () => {
    expect(await readAll('check')).toContain('2 nodes are ready');
  });

  it('is whole when its first apply ends', async () => {
    expect(await readAll('apply', '--yes')).not.toContain('warning[status/');
    await expectGreen();
  });

  it('is GREEN if a login takes 13 s, too', () => withSlowLogin(expectGreen));

  it('moves the site to the slow node', async () => {
    await readAll('move', 'web', 'two', '--yes');
    expect(await serving()).toBe('two');
  });

  it('reboots the slow node', async () => {
    await readAll('reboot', 'two', '--yes');
    await expectGreen();
  });

  it('reports that node as unreachable, not as slow, when it is off', async () => {
    await readAll('lab', 'power', 'off', 'two', '--name', lab().name);
    expect((await status()).nodes[1]).toMatchObject({ name: 'two', ssh: 'unreachable' });
  });
});
