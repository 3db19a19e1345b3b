/** What nodes must agree on is changed under a site that answers all the while. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { adminOf, patiently } from './admin.ts';
import { runRelais } from './run-relais.ts';
import { type Project, twoNodes } from './two-nodes.ts';
import { expectServedWhile } from './visitors.ts';

const names = ['one', 'two'] as const;

/** The second parameter has the first three numbers of the lab's two networks. */
export const corosyncChangesCases = (lab: () => Lab, [own, beside]: readonly [string, string]): void => {
  const first = { one: `${own}.11`, two: `${own}.12` } as const;
  const second = { one: `${beside}.11`, two: `${beside}.12` } as const;
  let project: Project;
  const { run, status, tryOn } = adminOf(lab, () => project.folder);
  let yaml: string;
  /** @param links of each node. */
  const write = (links: (name: (typeof names)[number]) => readonly string[]): void => {
    const text = names.reduce(
      (before, name) =>
        before.replace(
          `  ${name}: ${first[name]}`,
          `  ${name}: { address: ${first[name]}, links: [${links(name).join(', ')}] }`,
        ),
      yaml,
    );
    writeFileSync(path.join(project.folder, 'relais.yaml'), text);
  };
  const relais = async (...words: readonly string[]): Promise<void> => {
    const { exitCode, stderr } = await run(...words, '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
  };
  const measured = async (what: string, work: () => Promise<void>): Promise<void> => {
    const gapMs = await expectServedWhile(project.ip, work);
    process.stderr.write(`${what}: longest gap ${Math.round(gapMs)} ms\n`);
  };
  const links = (host: string): Promise<string> => tryOn(host, 'corosync-cfgtool -s');
  const isEmpty = async (): Promise<void> => {
    expect((await run('plan', '--detailed-exitcode')).exitCode).toBe(0);
  };

  beforeAll(async () => {
    project = twoNodes(lab());
    yaml = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    await relais('apply');
  });
  afterAll(() => rmSync(project.folder, { recursive: true }));

  it('gets a second link, which is connected, without a restart', async () => {
    const pid = await tryOn('one', 'pidof corosync');
    write((name) => [first[name], second[name]]);
    await measured('a second link', () => relais('apply', '--yes'));
    const said = await links('one');
    expect(said).toContain(second.one);
    expect(said.match(/: +connected$|\tconnected$/gm)).toHaveLength(2);
    expect(await tryOn('one', 'pidof corosync')).toBe(pid);
  });

  it('moves to other addresses by a restart that no service notices', async () => {
    const before = await tryOn('one', 'pidof corosync; cat /run/apache2/apache2.pid');
    write((name) => [second[name]]);
    await measured('other addresses', () => relais('apply', '--yes'));
    const [corosync, apache] = (await tryOn('one', 'pidof corosync; cat /run/apache2/apache2.pid')).split('\n');
    expect(corosync).not.toBe(before.split('\n')[0]);
    expect(apache).toBe(before.split('\n')[1]);
    expect(await links('two')).toMatch(/connected/);
    expect(await tryOn('one', 'cibadmin --query | grep -c maintenance-mode; :')).toBe('0');
    await isEmpty();
  });

  it('takes maintenance mode away that an apply left on when it was killed, stopped nodes and all', async () => {
    write((name) => [first[name]]);
    const killed = await runRelais(project.folder, ['apply', '--yes', '--output', 'ndjson'], {
      when: (stdout) => stdout.includes('"title":"start Corosync and Pacemaker again"'),
      signal: 'SIGKILL',
    });
    expect(killed.exitCode).toBe(137);
    await measured('after a kill', () => relais('apply', '--yes', '--wait', '30'));
    expect(await tryOn('two', 'cibadmin --query | grep -c maintenance-mode; :')).toBe('0');
    await isEmpty();
  });

  it('is not left held when a new setting is interrupted before the restart, which the next apply makes up for', async () => {
    const before = readFileSync(path.join(project.folder, 'relais.yaml'), 'utf8');
    const mode = 'corosync-cmapctl -g totem.link_mode 2>&1; :';
    writeFileSync(path.join(project.folder, 'relais.yaml'), `${before}\ncorosync: { totem: { link_mode: active } }\n`);
    // What is under way in the cluster takes long: the hold waits for it.
    const tool = '/usr/sbin/crm_resource';
    await tryOn('one', `mv ${tool} ${tool}.slow; printf '#!/bin/sh\\nsleep 8\\n' >${tool}; chmod 755 ${tool}`);
    const cut = await runRelais(project.folder, ['apply', '--yes', '--output', 'ndjson'], {
      when: (stdout) =>
        stdout.split('\n').some((line) => line.includes('"kind":"started"') && line.includes('cluster/hold')),
      signal: 'SIGINT',
    });
    await tryOn('one', `mv -f ${tool}.slow ${tool}`);
    expect(cut.exitCode, cut.stderr).toBe(130);
    expect(await tryOn('two', 'cibadmin --query | grep -c maintenance-mode; :')).toBe('0');
    expect(await tryOn('two', mode)).not.toContain('active');

    await measured('a setting that was interrupted', () => relais('apply', '--yes', '--wait', '30'));
    for (const name of names) expect(await tryOn(name, mode)).toContain('= active');
    await isEmpty();
    writeFileSync(path.join(project.folder, 'relais.yaml'), before);
    await measured('the same taken away', () => relais('apply', '--yes'));
    for (const name of names) expect(await tryOn(name, mode)).not.toContain('active');
    await isEmpty();
  });

  it('gets a new key, and hears no host any more that has the old one', async () => {
    const key = 'sha256sum < /etc/corosync/authkey';
    const before = await tryOn('two', `cp -p /etc/corosync/authkey /root/old-key; ${key}`);
    const planned = await run('rotate-key', '--plan');
    expect(planned).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('/etc/corosync/authkey') });
    expect(await tryOn('two', key)).toBe(before);
    await measured('a new key', () => relais('rotate-key'));
    const [one, two] = await Promise.all(names.map((name) => tryOn(name, key)));
    expect(one).toBe(two);
    expect(one).not.toBe(before);
    expect(await links('one')).toMatch(/\tconnected$/m);
    await isEmpty();

    const start =
      'systemctl start corosync && for turn in $(seq 30); do corosync-cfgtool -s | grep -q "\\bconnected$" && break; sleep 0.1; done; corosync-cfgtool -s';
    const stop = 'systemctl stop pacemaker corosync';
    const said = await tryOn(
      'two',
      `${stop}; cp -p /etc/corosync/authkey /root/new-key; cp -p /root/old-key /etc/corosync/authkey; ${start}`,
    );
    await tryOn('two', `${stop}; cp -p /root/new-key /etc/corosync/authkey; systemctl start pacemaker`);
    expect(said).toContain('disconnected');
    await vi.waitFor(async () => expect((await status()).verdict).toBe('green'), patiently(120_000));
  });
};
