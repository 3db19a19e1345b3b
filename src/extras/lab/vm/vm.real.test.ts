/** The lab's own commands on one bare virtual machine. The stories `installer` and `cloud` have a cluster on one. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { on, patiently } from '../../../../test/real/admin.ts';
import { realHostsImpossible } from '../choose-engine.ts';
import { cutCable, healCable } from '../cut-cable.ts';
import { downLab } from '../down-lab.ts';
import type { Lab } from '../lab.ts';
import { labStatus } from '../lab-status.ts';
import { runOn } from '../log-in.ts';
import { freeze, powerOff, powerOn, thaw, waitForLogin } from '../power.ts';
import { raiseLab } from '../raise-lab.ts';
import { revertHost, snapshotHost } from '../snapshot.ts';
import { watchHolders } from '../watch-holders.ts';

const name = `test-vm-${process.pid}`;

describe.skipIf((await realHostsImpossible()) !== undefined)('a virtual machine', () => {
  let lab: Lab;
  const run = (script: string, ...words: string[]): Promise<string> => on(lab, 'one', script, ...words);
  const stateNow = async () => (await labStatus(lab)).hosts[0]?.state;

  beforeAll(async () => {
    lab = await raiseLab({ name, debian: '13', hosts: [{ name: 'one', vm: { kind: 'cloud', memoryMb: 1024 } }] });
  });
  afterAll(() => downLab(name));

  it("has Debian's kernel, AppArmor, and an address by DHCP", async () => {
    expect(await run('systemctl is-system-running --wait || systemctl --failed')).toBe('running');
    expect(await run('uname -r; cat /sys/module/apparmor/parameters/enabled')).toMatch(/deb13-cloud-amd64\nY/);
    expect(await run('ip -o -4 address show dynamic')).toContain(`${lab.hosts[0]?.address}/`);
  });

  it('is kept from real providers, although cloud-init writes /etc/hosts', async () => {
    const hosts = await run('cat /etc/hosts');
    expect(hosts).toContain('manage_etc_hosts');
    expect(hosts).toMatch(new RegExp(`^${lab.networks[0]?.gateway}\t.*api.hetzner.cloud`, 'm'));
  });

  it('loses its carrier with its cable, and still runs commands', async () => {
    await cutCable(lab, 'one');
    await vi.waitFor(async () => expect(await run('cat /sys/class/net/ens3/carrier')).toBe('0'), patiently(30_000));
    const words = ['sh', '-c', 'cat; echo "$0" >&2; exit 7', "it's $HOME"];
    expect(await runOn(lab, 'one', words, { stdin: 'in' })).toMatchObject({
      exitCode: 7,
      stdout: 'in',
      stderr: "it's $HOME\n",
    });
    await healCable(lab, 'one');
    await waitForLogin(lab, 'one', 10_000);
  });

  it('accepts no login while it is frozen, but its kernel answers', async () => {
    await freeze(lab, 'one');
    expect(await stateNow()).toBe('frozen');
    await on(lab, 'client', 'ping -c 1 -W 5 "$1"', lab.hosts[0]?.address ?? '');
    await expect(waitForLogin(lab, 'one', 100)).rejects.toThrow('did not accept');
    await thaw(lab, 'one');
    await waitForLogin(lab, 'one', 10_000);
  });

  it('loses its addresses and what it has not synced at a power cut', async () => {
    await run('echo old >/srv/synced; sync');
    await snapshotHost(lab, 'one');
    const watch = await watchHolders(lab, '192.0.2.7');
    await run('ip address add 192.0.2.7/32 dev lo; echo new >/srv/synced; sync; echo new >/srv/unsynced');
    await powerOff(lab, 'one');
    await powerOn(lab, 'one');
    expect((await watch.stop()).turns.map(({ hosts }) => hosts)).toEqual([['one'], []]);
    await waitForLogin(lab, 'one', 60_000);
    expect(await run('grep -r new /srv')).toBe('/srv/synced:new');
  });

  it('boots from its snapshot, and is off after poweroff', async () => {
    await revertHost(lab, 'one');
    expect(await run('cat /srv/synced')).toBe('old');
    await runOn(lab, 'one', ['systemctl', 'poweroff']);
    await vi.waitFor(async () => expect(await stateNow()).toBe('off'), patiently(300_000));
  });
});
