/** A node without power: the others are changed without it, and it takes no service when it is back until it is level. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { awaitLogin } from '../../src/extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../src/extras/lab/power.ts';
import { adminOf } from './admin.ts';
import { visit } from './ask-page.ts';
import { type Project, twoNodes } from './two-nodes.ts';
import { expectServedWhile } from './visitors.ts';

/** How long a node that is back is watched for a service that it must not take. */
const watchedMs = 8000;

export const missingNodeCases = (lab: () => Lab): void => {
  let project: Project;
  const { run, tryOn } = adminOf(lab, () => project.folder);
  let yaml: string;
  const newPage =
    '<!doctype html><title>new</title><p>This is the page of the second apply, and longer than the first.\n';
  /** Fails when the condition is not so within a minute. */
  const until = async (what: string, isSo: () => Promise<boolean>): Promise<void> => {
    for (const began = performance.now(); !(await isSo());) {
      if (performance.now() - began > 60_000) throw new Error(`after a minute: not yet ${what}`);
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  };
  const runsOn = (host: string): Promise<string> => tryOn(host, 'ip -4 -o address');

  beforeAll(async () => {
    project = twoNodes(lab());
    yaml = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    expect(await visit(project.ip)).toMatchObject({ node: 'one' });
    await powerOff(lab(), 'one');
    writeFileSync(path.join(project.folder, 'site', 'index.html'), newPage);
    writeFileSync(
      path.join(project.folder, 'relais.yaml'),
      `${yaml.trimEnd()}\n        www.test: { root: ./site }\nresources:\n  extra: { agent: 'ocf:pacemaker:Dummy' }\n`,
    );
    await until('taken over', async () => (await tryOn('two', 'crm_mon -1')).includes('OFFLINE: [ one ]'));
  });
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it('is a reason to refuse, and named with what to do', async () => {
    const { exitCode, stderr } = await run('apply', '--output', 'plain');
    expect(exitCode).toBe(1);
    expect(stderr).toContain("No plan was made, because relais can't read one.");
    expect(stderr).toContain('relais apply --allow-missing');
    expect(await tryOn('two', 'ls /srv/relais')).toBe('inform.test');
  });

  it('is put in standby before the others are changed without it, and nobody notices', async () => {
    const longestGapMs = await expectServedWhile(project.ip, async () => {
      const { exitCode, stderr } = await run('apply', '--allow-missing', '--output', 'plain');
      expect(exitCode, stderr).toBe(0);
      expect(stderr).toMatch(/put the missing node one in standby.*copy the content/s);
    });
    process.stderr.write(`an apply without a node: longest gap ${Math.round(longestGapMs)} ms\n`);
    expect(await visit(project.ip)).toMatchObject({ node: 'two', bytes: newPage.length });
    await until('told by the status', async () =>
      /one has missed the apply of .* UTC by \S+ at \S+, and is offline/.test((await run('status')).stdout),
    );
    expect((await run('history')).stdout).toContain('without one, which could not be reached');
    expect((await run('plan', '--allow-missing', '--detailed-exitcode')).exitCode).toBe(0);
    expect((await run('apply', '--allow-missing', '--output', 'plain')).stderr).toContain(
      "nothing to change; without one, which can't be reached",
    );
  });

  it('joins when it is back, and takes no service with what it has from before', async () => {
    const served = new Set<string>();
    await powerOn(lab(), 'one');
    await until('joined', async () => (await tryOn('two', 'crm_mon -1')).includes('Node one: standby'));
    for (const began = performance.now(); performance.now() - began < watchedMs;) {
      const answer = await visit(project.ip);
      served.add(answer.kind === 'answered' ? `${answer.node} ${answer.bytes}` : answer.kind);
      expect(await runsOn('one')).not.toContain(project.ip);
      await new Promise((resolve) => setTimeout(resolve, 250));
    }
    expect([...served]).toEqual([`two ${newPage.length}`]);
    expect(await tryOn('one', 'pgrep -x apache2; :')).toBe('');
    await until('told by the status', async () =>
      /one has missed the apply .* It serves nothing until it is updated/.test((await run('status')).stdout),
    );
  });

  it('is brought level first, and then let out of standby, which leaves no trace', async () => {
    const longestGapMs = await expectServedWhile(project.ip, async () => {
      const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
      expect(exitCode, stderr).toBe(0);
      expect(stderr).toMatch(/copy the content.*end the standby of one/s);
    });
    process.stderr.write(`the node is level and takes part again: longest gap ${Math.round(longestGapMs)} ms\n`);
    expect(await visit(project.ip)).toMatchObject({ node: 'one', bytes: newPage.length });
    expect(await tryOn('two', 'cibadmin --query | grep -c "relais-missing\\|standby"; :')).toBe('0');
    expect((await run('plan', '--detailed-exitcode')).exitCode).toBe(0);
    // A machine under load may take longer to answer than a status waits.
    await until('well', async () => (await run('status')).exitCode === 0);
  });

  it('is waited for by an apply without change that is run as soon as all have booted', async () => {
    await Promise.all(lab().hosts.map(({ name }) => powerOff(lab(), name)));
    await Promise.all(lab().hosts.map(({ name }) => powerOn(lab(), name)));
    // As soon as an admin can.
    await Promise.all(lab().hosts.map((host) => awaitLogin(lab(), host, 60_000)));
    const { exitCode, stderr, elapsedMs } = await run('apply', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    // "not yet: …", unless the cluster was whole before the apply had looked.
    expect(stderr).toContain('nothing to change');
    expect(await visit(project.ip)).toMatchObject({ kind: 'answered', bytes: newPage.length });
    process.stderr.write(`an apply right after the boot of all: ${(elapsedMs / 1000).toFixed(1)} s\n`);
  });
};
