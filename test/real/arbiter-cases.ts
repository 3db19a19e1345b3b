/** A third machine, named in one line: it comes to a cluster that runs and goes again while visitors read on, and of two halves one goes on. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { heal, isolate } from '../../src/extras/lab/cut-cable.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { adminOf, patiently } from './admin.ts';
import { cutOff } from './cut-off.ts';
import { type Project, twoNodes } from './two-nodes.ts';
import { expectServedWhile } from './visitors.ts';

const nodes = ['one', 'two'] as const;

export const arbiterCases = (lab: () => Lab): void => {
  let project: Project;
  const { run, status } = adminOf(lab, () => project.folder);
  let without: string;
  let arbiter: string;

  const on = async (host: string, ...argv: readonly string[]): Promise<string> =>
    (await runOn(lab(), host, argv, { timeoutMs: 60_000 })).stdout;
  const votes = (count: number): Promise<void> =>
    vi.waitFor(
      async () => {
        for (const node of nodes)
          expect(await on(node, 'corosync-quorumtool', '-s')).toMatch(new RegExp(`^Total votes: +${count}$`, 'm'));
      },
      { timeout: 60_000, interval: 200 },
    );
  const applied = async (text: string): Promise<void> => {
    writeFileSync(path.join(project.folder, 'relais.yaml'), text);
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
  };
  const findings = async (): Promise<readonly string[]> => (await status()).findings.map(({ code }) => code);
  const holders = async (): Promise<readonly string[]> => {
    const seen = await Promise.all(nodes.map((node) => on(node, 'ip', '-brief', 'address')));
    return nodes.filter((_, at) => seen[at]?.includes(`${project.ip}/`));
  };

  beforeAll(async () => {
    const { hosts } = lab();
    arbiter = hosts.find(({ name }) => name === 'arbiter')?.address ?? '';
    project = twoNodes({ ...lab(), hosts: hosts.filter(({ name }) => name !== 'arbiter') });
    // Without a preference the address stays where it is moved to.
    without = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8').replace(/ +prefer: .*\n/, '');
    await applied(without);
  });
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

  it('comes to a cluster that runs, goes, and comes back by a rollback, and visitors notice nothing', async () => {
    const gapMs = await expectServedWhile(project.ip, async () => {
      await applied(`arbiter: ${arbiter}\n${without}`);
      await votes(3);
      await applied(without);
      await votes(2);
      expect((await run('rollback', '--yes')).exitCode).toBe(0);
      await votes(3);
    });
    process.stderr.write(`arbiter added, taken away, added: longest gap ${Math.round(gapMs)} ms\n`);
    writeFileSync(path.join(project.folder, 'relais.yaml'), `arbiter: ${arbiter}\n${without}`);
    expect((await run('plan', '--detailed-exitcode')).exitCode).toBe(0);
  });

  it('requires certificates, also after an earlier relais has set it up, and visitors notice nothing', async () => {
    const summary = (): Promise<string> => on('arbiter', 'corosync-qnetd-tool', '-s');
    expect(await summary()).toMatch(/^TLS:\s+Required/m);
    const asDebian = 'rm -r /etc/systemd/system/$0.d && systemctl daemon-reload && systemctl restart $0';
    await on('arbiter', 'sh', '-c', asDebian, 'corosync-qnetd.service');
    await votes(3);
    const { stdout, stderr } = await run('check');
    expect(stdout + stderr).toContain('check/arbiter-without-tls');
    await expectServedWhile(project.ip, () => applied(`arbiter: ${arbiter}\n${without}`));
    expect(await summary()).toMatch(/^TLS:\s+Required/m);
    await votes(3);
  });

  it('that an apply was cut off from is there after the next one', async () => {
    await applied(without);
    writeFileSync(path.join(project.folder, 'relais.yaml'), `arbiter: ${arbiter}\n${without}`);
    const step = 'one/unit corosync-qdevice.service';
    await cutOff(lab(), project.folder, { cut: 'relais killed', step, node: 'one', words: ['--yes'] });
    await applied(`arbiter: ${arbiter}\n${without}`);
    await votes(3);
  });

  it.each(nodes)('has %s go on where it serves, and the two lose each other', async (holder) => {
    await vi.waitFor(async () => expect((await status()).verdict).toBe('green'), patiently(90_000));
    if (!(await holders()).includes(holder)) {
      const { exitCode, stderr } = await run('move', 'web', holder, '--yes');
      expect(exitCode, stderr).toBe(0);
    }
    await isolate(lab(), 'one');
    try {
      await vi.waitFor(async () => expect(await findings()).toContain('status/apart'), patiently(90_000));
      for (let look = 0; look < 10; look++) expect(await holders()).toEqual([holder]);
    } finally {
      await heal(lab(), 'one');
    }
    await vi.waitFor(async () => expect((await status()).verdict).toBe('green'), patiently(90_000));
  });

  it('is missed by status as soon as it is away, and by nobody else', async () => {
    await powerOff(lab(), 'arbiter');
    await vi.waitFor(async () => expect(await findings()).toEqual(['status/arbiter-silent']), patiently(90_000));
    expect(await holders()).toHaveLength(1);
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining("arbiter can't be reached by ssh")]);
    await powerOn(lab(), 'arbiter');
    await votes(3);
  });
};
