/** An upgrade that ended at a package's failure, by Ctrl-C or by a kill: status says what to type, and that goes on to the end, at the node that was left first. */

import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { adminOf } from './admin.ts';
import { isAll } from './extent.ts';
import { startRelais } from './start-relais.ts';
import { type Project, twoNodes } from './two-nodes.ts';

const impossible = await realHostsImpossible();
const nodes = ['one', 'two'] as const;

/** sh: puts version $1 of the package `slow` into an archive of the node's own. Its configuration fails, or takes its time, where a file in /run says so. */
const publish = `set -e
rm -rf /srv/slow && mkdir -p /srv/slow/DEBIAN /srv/archive && cd /srv
printf 'Package: slow\\nVersion: %s\\nArchitecture: all\\nMaintainer: test <test@example.org>\\nDescription: slow\\n' "$1" >slow/DEBIAN/control
printf '#!/bin/sh\\n[ ! -e /run/slow-fails ] || exit 1\\n[ ! -e /run/slow-waits ] || { : >/run/slow-is-waiting; sleep 15; }\\n' >slow/DEBIAN/postinst
chmod 755 slow/DEBIAN/postinst
dpkg-deb --build slow archive/slow.deb >/dev/null
{ cat slow/DEBIAN/control; echo "Filename: ./slow.deb"; echo "Size: $(stat -c %s archive/slow.deb)"; echo "SHA256: $(sha256sum archive/slow.deb | cut -d ' ' -f 1)"; } >archive/Packages
echo 'deb [trusted=yes] file:/srv/archive ./' >/etc/apt/sources.list.d/slow.list`;

describe.skipIf(impossible !== undefined)('an upgrade that was cut off', () => {
  const { lab } = labForTests({ name: 'cut-upgrade', nodes: [...nodes], hosts: 'furnished' });
  let project: Project;
  const { run, status } = adminOf(lab, () => project.folder);

  const on = async (host: string, ...argv: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, argv, { timeoutMs: 180_000 });
    expect(exitCode, `${host}: ${argv.join(' ')}: ${stderr}`).toBe(0);
    return stdout;
  };
  const onAll = async (text: string, ...words: readonly string[]): Promise<readonly string[]> =>
    await Promise.all(nodes.map((node) => on(node, 'sh', '-c', text, 'sh', ...words)));
  /** Where one node was left behind; the other serves, and was not touched. */
  const isToldAndEnds = async (version: string): Promise<void> => {
    const { findings, services, verdict } = await status();
    const told = findings.filter(({ code }) => code === 'status/upgrade-cut-off');
    expect(told, JSON.stringify(findings)).toMatchObject([
      { remedy: expect.stringMatching(/^To continue: relais upgrade$/m) },
    ]);
    process.stderr.write(`${told[0]?.message}\n`);
    expect(verdict).toBe('yellow');
    expect(services[0]?.pages[0]?.answer).toMatchObject({ kind: 'answered', status: 200 });
    await onAll('rm -f /run/slow-*');
    const { exitCode, stderr } = await run('upgrade', '--yes');
    expect(exitCode, stderr).toBe(0);
    expect(await onAll("dpkg --list slow | awk 'END { print $1, $3 }'")).toEqual(nodes.map(() => `ii ${version}\n`));
    expect((await status()).verdict).toBe('green');
  };

  beforeAll(async () => {
    project = twoNodes(lab());
    const { exitCode, stderr } = await run('apply', '--yes', '--output', 'plain');
    expect(exitCode, stderr).toBe(0);
    await onAll(publish, '1');
    await onAll('apt-get -qq update && apt-get -qqy install slow');
  });
  afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

  it('by a package that can not be configured', async () => {
    await onAll(publish, '2');
    await onAll(': >/run/slow-fails');
    const { exitCode, stderr } = await run('upgrade', '--yes');
    expect(exitCode).toBe(1);
    expect(stderr).toContain('upgrade/packages-failed');
    await isToldAndEnds('2');
  });

  const signals = [
    ['SIGINT', 130, '3'],
    ['SIGKILL', 137, '4'],
  ] as const;

  it.each(signals.filter(([signal]) => isAll || signal === 'SIGKILL'))(
    'by %s while apt is at work',
    async (signal, exitCode, version) => {
      await onAll(publish, version);
      await onAll(': >/run/slow-waits');
      const upgrade = startRelais(project.folder, ['upgrade', '--yes']);
      // The node that serves nobody is upgraded first.
      await vi.waitFor(() => on('two', 'test', '-e', '/run/slow-is-waiting'), { timeout: 240_000, interval: 1000 });
      upgrade.kill(signal);
      expect((await upgrade.ended).exitCode).toBe(exitCode);
      await isToldAndEnds(version);
    },
  );
});
