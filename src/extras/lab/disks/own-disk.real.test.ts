import { readFile } from 'node:fs/promises';
import { setTimeout as pass } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import { openEngine, realHostsImpossible } from '../choose-engine.ts';
import { hostOfLab, runOn } from '../log-in.ts';
import { freeze, powerOff, powerOffAll, powerOn, waitForLogin } from '../power.ts';
import { reinstallHost, revertHost, snapshotHost } from '../snapshot.ts';

const impossible = await realHostsImpossible();

describe.skipIf(impossible !== undefined)('the disks of a lab', () => {
  const { lab } = labForTests({ name: 'disks', nodes: ['one', 'two'], watchdogs: true });
  const on = async (host: string, script: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, ['sh', '-ec', script]);
    expect(exitCode, `${script}\n${stderr}`).toBe(0);
    return stdout.trim();
  };
  const boot = (...hosts: string[]): Promise<unknown> =>
    Promise.all(hosts.map((host) => powerOn(lab(), host).then(() => waitForLogin(lab(), host, 60_000))));
  const pidOf = async (host: string): Promise<number | undefined> =>
    (await openEngine(lab().engine)).pidOf(hostOfLab(lab(), host).container);
  /** The content of a file, or `gone`, or `empty`. */
  const read = (host: string, file: string): Promise<string> =>
    on(host, `if [ ! -e ${file} ]; then echo gone; elif [ ! -s ${file} ]; then echo empty; else cat ${file}; fi`);
  const lost = expect.stringMatching(/^(gone|empty)$/);

  const writeTable = (folder: string): string => `mkdir -p ${folder}/folder; cd ${folder}
    echo whole >synced; echo old >replaced; sync synced replaced .
    echo whole >unsynced; echo whole >new; mv new renamed; echo new >new; mv new replaced`;
  const readTable = async (host: string, folder: string): Promise<Readonly<Record<string, string>>> => {
    const names = ['synced', 'unsynced', 'renamed', 'replaced'];
    await on(host, `test -d ${folder}/folder`);
    return Object.fromEntries(
      await Promise.all(names.map(async (name) => [name, await read(host, `${folder}/${name}`)])),
    );
  };

  it('lose what was not synced, on all hosts of a cut', async () => {
    const folders = { one: '/var/lib/cut', two: '/usr/local/lib/cut' };
    for (const [host, folder] of Object.entries(folders)) await on(host, writeTable(folder));
    await powerOffAll(lab(), ['one', 'two']);
    await boot('one', 'two');
    for (const [host, folder] of Object.entries(folders)) {
      // The journal commits every 5 s, so it may have the names.
      const replaced = expect.stringMatching(/^(old|new)$/);
      expect(await readTable(host, folder)).toEqual({ synced: 'whole', unsynced: lost, renamed: lost, replaced });
    }
  });

  it('leave new files empty if the journal commits first', async () => {
    await on('one', writeTable('/var/lib/empty-files'));
    await powerOffAll(lab(), ['one'], 'data');
    await boot('one');
    expect(await readTable('one', '/var/lib/empty-files')).toEqual({
      synced: 'whole',
      unsynced: 'empty',
      renamed: 'empty',
      replaced: 'new',
    });
  });

  it('have a file after 35 s, but not the younger ones beside it', async () => {
    await on('one', 'echo whole >/root/new; mv /root/new /root/aged; echo whole >/usr/local/aged');
    await pass(20_000);
    await on('one', 'echo whole >/root/young');
    await pass(15_000);
    await powerOff(lab(), 'one');
    await boot('one');
    const found = await Promise.all(['/root/aged', '/usr/local/aged', '/root/young'].map((file) => read('one', file)));
    expect(found).toEqual(['whole', 'whole', 'empty']);
  });

  it('are saved by a sync in their own host, and not by one in another', async () => {
    await on('two', 'echo whole >/root/beside');
    await on('one', 'echo whole >/root/beside; sync');
    await freeze(lab(), 'two');
    await powerOffAll(lab(), ['one', 'two']);
    await boot('one', 'two');
    expect([await read('one', '/root/beside'), await read('two', '/root/beside')]).toEqual(['whole', lost]);
  });

  it('lose what was not synced when the watchdog resets the host', async () => {
    const before = await pidOf('two');
    await on('two', 'echo whole >/root/reset; printf 1 >/dev/watchdog');
    await expect.poll(() => pidOf('two'), { timeout: 60_000, interval: 1000 }).not.toBe(before);
    await boot('two');
    expect(await read('two', '/root/reset')).toEqual(lost);
  });

  it('lose nothing at a reboot, after which the host boots again, nor at a poweroff, after which it stays off', async () => {
    await runOn(lab(), 'two', ['sh', '-c', 'echo whole >/root/poweroff; systemctl --no-block poweroff']);
    for (const [at, reboot] of ['systemctl reboot', 'shutdown -r now'].entries()) {
      const before = await pidOf('one');
      await runOn(lab(), 'one', ['sh', '-c', `echo whole >/root/reboot-${at}; ${reboot}`]);
      await expect.poll(() => pidOf('one'), { timeout: 60_000, interval: 1000 }).not.toBeOneOf([before, undefined]);
      await waitForLogin(lab(), 'one', 60_000);
      expect(await read('one', `/root/reboot-${at}`)).toBe('whole');
    }
    expect(await pidOf('two')).toBeUndefined();
    await powerOff(lab(), 'two');
    await boot('two');
    expect(await read('two', '/root/poweroff')).toBe('whole');
  });

  it('stay without power after a cut in the middle of a reboot', async () => {
    await runOn(lab(), 'two', ['sh', '-c', 'systemctl reboot; sleep 60']);
    await powerOff(lab(), 'two');
    // The other host begins later, so this one would be back first.
    const before = await pidOf('one');
    await runOn(lab(), 'one', ['reboot']);
    await expect.poll(() => pidOf('one'), { timeout: 60_000, interval: 1000 }).not.toBeOneOf([before, undefined]);
    await waitForLogin(lab(), 'one', 60_000);
    expect(await pidOf('two')).toBeUndefined();
    await boot('two');
  });

  it('go back to the snapshot of a running host, which has only what was synced', async () => {
    await expect(revertHost(lab(), 'one')).rejects.toMatchObject({ diagnostic: { code: 'lab/no-snapshot' } });
    const writer = 'while :; do date >>/root/busy; sync /root/busy; done';
    await on('one', `systemd-run --quiet sh -c '${writer}'; echo then >/root/age; sync; echo whole >/root/late`);
    const before = await pidOf('one');
    await snapshotHost(lab(), 'one');
    expect([await pidOf('one'), await read('one', '/root/late')]).toEqual([before, 'whole']);
    for (const _ of ['once', 'again']) {
      await on('one', 'echo later >/root/age; echo later >/usr/bin/later; sync');
      await revertHost(lab(), 'one');
      const found = await Promise.all(['/root/age', '/usr/bin/later', '/root/late'].map((file) => read('one', file)));
      expect(found).toEqual(['then', 'gone', lost]);
    }
  });

  it('go back to the snapshot of a host that was shut down, also after it was reinstalled', async () => {
    const id = await read('two', '/etc/machine-id');
    await runOn(lab(), 'two', ['sh', '-c', 'echo whole >/root/last; rm /usr/bin/ping; systemctl --no-block poweroff']);
    await expect.poll(() => pidOf('two'), { timeout: 60_000, interval: 1000 }).toBeUndefined();
    await snapshotHost(lab(), 'two');
    await reinstallHost(lab(), 'two');
    expect([await read('two', '/root/last'), await on('two', 'hostname; command -v ping')]).toEqual([
      'gone',
      'two\n/usr/bin/ping',
    ]);
    expect(await read('two', '/etc/machine-id')).not.toBe(id);
    await revertHost(lab(), 'two');
    const found = await Promise.all(
      ['/root/last', '/usr/bin/ping', '/etc/machine-id'].map((file) => read('two', file)),
    );
    expect(found).toEqual(['whole', 'gone', id]);
  });

  it('are written back without an error', async () => {
    expect(await readFile(`${hostOfLab(lab(), 'one').disk}/write-back.log`, 'utf8')).toBe('');
  });
});
