/** Trouble beside, behind and before a server: healthy services go on, and visitors are led to where they are answered. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { cutCable, healCable } from '../../src/extras/lab/cut-cable.ts';
import { labForTests, networksForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { visit } from './ask-page.ts';
import { isAll } from './extent.ts';
import { visitWhile } from './visitors.ts';

const impossible = await realHostsImpossible();
const names = ['one', 'two'] as const;

/** Answers at port 3000 as the file /run/trouble says: with that status, or not before it is gone. */
const program = `use strict; use Socket; $SIG{CHLD} = 'IGNORE';
sub trouble { open my $file, '<', '/run/trouble' or return 200; chomp(my $what = <$file> // ''); $what }
socket my $door, PF_INET, SOCK_STREAM, 0; setsockopt $door, SOL_SOCKET, SO_REUSEADDR, 1;
bind $door, pack_sockaddr_in(3000, INADDR_LOOPBACK) or die; listen $door, 100;
while (1) {
  accept my $guest, $door or next;
  if (fork) { close $guest; next }
  sysread $guest, my $asked, 4096 or exit;
  select undef, undef, undef, 0.2 while trouble() eq 'hang';
  syswrite $guest, 'HTTP/1.0 ' . trouble() . " OK\\r\\n\\r\\nprogram\\n"; exit;
}`;

describe.skipIf(impossible !== undefined)('a healthy service', async () => {
  const [cluster = '', visitors = ''] = impossible === undefined ? await networksForTests(2) : [];
  const ip = `${visitors}.100`;
  const { lab } = labForTests({
    name: 'health',
    hosts: 'furnished',
    nodes: names.map((name, at) => ({ name, addresses: [`${cluster}.${11 + at}`, `${visitors}.${11 + at}`] })),
  });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-health-'));
  const { run, tryOn } = adminOf(lab, () => folder);
  const onBoth = (words: string) => Promise.all(names.map((name) => tryOn(name, words)));
  const ready = (): Promise<string> => tryOn('two', 'crm_mon -1A | grep -c "apache2-ready.*: 1"');
  const within = { timeout: 90_000, interval: 1000 };
  /** What Pacemaker did to servers since the last time. */
  const interventions = async (): Promise<string> =>
    (
      await onBoth(`journalctl -q --since "@$(cat /run/looked 2>/dev/null || echo 0)" -u pacemaker | grep -E 'Result of (start|stop) operation for apache2'
date +%s >/run/looked`)
    ).join('');

  beforeAll(async () => {
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site/index.html'), '<!doctype html><title>It is here.</title>\n');
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: health
nodes:
${names.map((name, at) => `  ${name}: { address: ${cluster}.${11 + at}, links: [${cluster}.${11 + at}, ${visitors}.${11 + at}] }`).join('\n')}
fencing: none
services:
  web:
    address: { ip: ${ip}/24, nic: eth1 }
    prefer: one
    apache: { sites: { inform.test: { root: ./site }, program.test: { proxy: 'http://127.0.0.1:3000' } } }
`,
    );
    await onBoth(`cat >/srv/program <<'END'
${program}
END
systemd-run --unit program perl /srv/program`);
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(isAll ? ['500', '503', 'hang'] : ['500', 'hang'])(
    'goes on while the program behind another site is in trouble on all nodes: %s',
    async (trouble) => {
      await expect.poll(ready, within).toBe('2');
      await interventions();
      const { unserved } = await visitWhile(ip, async () => {
        await onBoth(`echo ${trouble} >/run/trouble`);
        await expect.poll(ready, within).toBe('0');
        // Pacemaker asks every 5 s, and leaves a server alone that it could start again by now.
        const since = Date.now();
        await expect.poll(() => Date.now() - since, { ...within, timeout: 60_000 }).toBeGreaterThan(40_000);
        await onBoth('rm /run/trouble');
        await expect.poll(ready, within).toBe('2');
      });
      expect(unserved).toBe(0);
      expect(await interventions()).toBe('');
    },
  );

  it('is not stopped where systemd starts again under it', async () => {
    await interventions();
    const { unserved } = await visitWhile(ip, async () => {
      await onBoth('for turn in 1 2 3 4 5 6 7 8 9 10 11 12; do systemctl daemon-reexec; done');
    });
    expect([unserved, await interventions()]).toEqual([0, '']);
    expect(await tryOn('one', 'crm_mon -1rf | grep -ciE "blocked|fail-count"')).toBe('0');
  });

  it('is answered by the other node while a server hangs', async () => {
    const { longestGapMs } = await visitWhile(ip, async () => {
      await tryOn('one', 'pkill -STOP apache2');
      await expect.poll(() => visit(ip), within).toMatchObject({ kind: 'answered', node: 'two' });
    });
    process.stderr.write(`a server hangs: longest gap ${Math.round(longestGapMs)} ms\n`);
    // 2 to 3 s where it is quiet.
    expect(longestGapMs).toBeLessThan(8000);
    await expect.poll(() => visit(ip), within).toMatchObject({ kind: 'answered', node: 'one' });
  });

  it('stays whole when one of two links is cut', async () => {
    await cutCable(lab(), 'one', 0);
    await expect.poll(() => tryOn('two', 'corosync-cfgtool -s | grep -c disconnected'), within).toBe('1');
    await healCable(lab(), 'one', 0);
    await expect.poll(() => tryOn('two', 'corosync-cfgtool -s | grep -c disconnected'), within).toBe('0');
    expect(await tryOn('two', 'journalctl -q -u corosync | grep -c "Members left"')).toBe('0');
  });

  it('moves where the interface of its visitors has no link, and goes home when that is back', async () => {
    await cutCable(lab(), 'one', 1);
    await expect.poll(() => visit(ip), within).toMatchObject({ kind: 'answered', node: 'two' });
    expect((await run('check', '--output', 'plain')).stderr).toContain('eth1 of one');
    await healCable(lab(), 'one', 1);
    await expect.poll(() => visit(ip), within).toMatchObject({ kind: 'answered', node: 'one' });
  });
});
