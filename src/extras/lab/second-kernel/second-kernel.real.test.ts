import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { isAll } from '../../../../test/real/extent.ts';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import { openEngine, realHostsImpossible } from '../choose-engine.ts';
import { cutCable, healCable } from '../cut-cable.ts';
import { downLab } from '../down-lab.ts';
import type { DebianRelease } from '../lab.ts';
import { hostOfLab, runOn } from '../log-in.ts';
import { freeze, powerOff, powerOn, thaw, waitForLogin } from '../power.ts';
import { raiseLab } from '../raise-lab.ts';
import { reinstallHost } from '../snapshot.ts';
import { secondKernelPackages } from './second-kernel.ts';

const impossible = await realHostsImpossible();
const releases: readonly DebianRelease[] = isAll ? ['13', '12'] : ['13'];

const files = '/var/lib/relais-volumes/web';
const mount = 'mount -o noatime,data=journal,journal_async_commit /dev/drbd7 /mnt';
const loopOf = (name: string): string => `$(losetup --noheadings --output NAME --associated ${files}/${name}.img)`;

const startVolume = `modprobe -a drbd dm_snapshot loop
  attach() { losetup --find --show --direct-io=on --sector-size 4096 ${files}/$1.img; }
  dmsetup create relais-web --table "0 $(($(stat -c %s ${files}/data.img) / 512)) linear $(attach data) 0"
  dmsetup create relais-web-meta --table "0 8192 linear $(attach meta) 0"`;

const resource = (one: string, two: string): string => `resource web {
  device /dev/drbd7 minor 7; disk /dev/mapper/relais-web; meta-disk /dev/mapper/relais-web-meta;
  net { protocol C; ping-int 2; ping-timeout 30; connect-int 2; }
  disk { fencing resource-and-stonith; c-plan-ahead 0; resync-rate 100M; }
  handlers { fence-peer "/root/fence-peer"; }
  on one { address ${one}:7788; }
  on two { address ${two}:7788; }
}`;

/** Only the container has this /run. The exit code 4 means that the peer is outdated. */
const fencePeer = `#!/bin/sh
echo "$DRBD_RESOURCE $(drbdsetup role 7)" >/run/asked
while [ -e /run/undecided ]; do sleep 0.1; done
exit 4`;

const readOrNothing = (path: string): string => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};

/** ext4 grows while it is mounted only with CAP_SYS_RESOURCE, which this machine may lack. */
const canGrowMounted =
  (BigInt(`0x${/^CapBnd:\s*(\w+)/m.exec(readOrNothing('/proc/self/status'))?.[1] ?? 0}`) >> 24n) % 2n === 1n;

describe.skipIf(impossible !== undefined).each(releases)('DRBD on lab hosts with Debian %s', (debian) => {
  const { lab } = labForTests({ name: `drbd-${debian}`, debian, nodes: ['one', 'two'], volumes: true });
  const on = async (host: string, script: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await runOn(lab(), host, ['sh', '-ec', script], { timeoutMs: 300_000 });
    expect(exitCode, `${host}: ${script}\n${stderr}`).toBe(0);
    return stdout.trim();
  };
  const onBoth = (script: string): Promise<readonly string[]> => Promise.all([on('one', script), on('two', script)]);
  const until = (host: string, script: string): Promise<string> =>
    vi.waitFor(() => on(host, script), { timeout: 120_000, interval: 500 });
  const untilMirrored = (): Promise<unknown> =>
    Promise.all(['one', 'two'].map((host) => until(host, 'drbdadm dstate web | grep UpToDate/UpToDate')));
  const rejoin = async (host: string): Promise<void> => {
    await waitForLogin(lab(), host, 60_000);
    await on(host, `${startVolume}; drbdadm up web`);
    await untilMirrored();
  };
  /** Returns a function that lists what this boot of the host still has on this machine. */
  const watchRemains = async (host: string): Promise<() => readonly string[]> => {
    const folder = await on(host, 'basename /dev/lab-kernel-*');
    const pid = await (await openEngine(lab().engine)).pidOf(hostOfLab(lab(), host).container);
    const id = /[0-9a-f]{64}/.exec(readOrNothing(`/proc/${pid}/cgroup`))?.[0] ?? 'no container';
    const remains = (): readonly string[] => [
      ...readdirSync('/sys/block').filter((name) =>
        readOrNothing(`/sys/block/${name}/loop/backing_file`).includes(folder),
      ),
      ...readdirSync('/proc').filter((name) => readOrNothing(`/proc/${name}/cgroup`).includes(id)),
    ];
    expect(remains()).toEqual(expect.arrayContaining([expect.stringMatching('loop'), String(pid)]));
    return remains;
  };
  const freezeWrites = async (host: string): Promise<void> => {
    await on(host, 'rm -f /run/asked /run/written; touch /run/undecided');
    await cutCable(lab(), host);
    await on(host, 'systemd-run --quiet sh -c "date >/mnt/late && sync /mnt/late && touch /run/written"');
    expect(await until(host, 'grep . /run/asked')).toBe('web Primary/Unknown');
  };

  it('mirrors a volume that the host itself mounts', async () => {
    await onBoth(`export DEBIAN_FRONTEND=noninteractive
      apt-get -qq update; apt-get -qq install --no-install-recommends drbd-utils dmsetup kmod e2fsprogs
      mkdir -p ${files}; cd ${files}; fallocate -l 96M data.img; fallocate -l 4M meta.img; fallocate -l 16M changes.img
      echo '${resource(hostOfLab(lab(), 'one').address, hostOfLab(lab(), 'two').address)}' >/etc/drbd.d/relais-web.res
      echo '${fencePeer}' >/root/fence-peer; chmod +x /root/fence-peer; sync
      ${startVolume}; drbdadm create-md --force web; drbdadm up web`);
    await until('one', 'drbdadm cstate web | grep -x Connected');
    await on('one', 'drbdadm new-current-uuid --clear-bitmap web/0');
    await untilMirrored();
    await on('one', `drbdadm primary web; mkfs.ext4 -qF -b 4096 /dev/drbd7; ${mount}; echo first >/mnt/page`);
    expect(await on('one', '! drbdadm secondary web 2>&1')).toContain('held open');
    await on('two', `! ${mount}`);
  }, 900_000);

  it('moves the volume back and forth, and shows no old content', async () => {
    // Its mount namespace has a copy of the mount.
    await on('one', 'systemd-run --quiet --service-type exec --property PrivateTmp=yes sleep 600');
    for (const [from, to, was, next] of [
      ['one', 'two', 'first', 'second'],
      ['two', 'one', 'second', 'third'],
    ] as const) {
      await on(from, 'umount /mnt; drbdadm secondary web');
      expect(await on(to, `drbdadm primary web; ${mount}; cat /mnt/page; echo ${next} >/mnt/page`)).toBe(was);
    }
  });

  it('streams events, and ends the command with its caller', async () => {
    expect(await on('one', 'timeout 5 drbdsetup events2 web || true')).toContain(
      'exists resource name:web role:Primary',
    );
    // Each process of the guest is a process of the host, too.
    const count = 'pgrep -c linux.uml';
    const before = await on('one', count);
    await on('one', 'timeout --signal KILL 2 drbdsetup events2 web || true');
    await until('one', `[ "$(${count})" -le ${before} ]`);
  });

  it('grows the volume while it is in use', async () => {
    await onBoth(`fallocate -l 128M ${files}/data.img; sync ${files}/data.img; losetup --set-capacity ${loopOf('data')}
      dmsetup load relais-web --table "0 262144 linear ${loopOf('data')} 0"; dmsetup resume relais-web`);
    const device = '"$(findmnt -no SOURCE /mnt)"';
    expect(await on('one', `drbdadm resize web; blockdev --getsz ${device}`)).toBe('262144');
    const unmounted = `umount /mnt; e2fsck -fp /dev/drbd7; resize2fs /dev/drbd7; ${mount}`;
    await on('one', canGrowMounted ? `resize2fs ${device}` : unmounted);
    expect(Number(await on('one', 'stat --file-system --format %b /mnt')) * 4096).toBeGreaterThan(96 * 2 ** 20);
    await untilMirrored();
  });

  it('takes a snapshot on the secondary', async () => {
    await on('one', 'echo before >/mnt/page; sync /mnt/page');
    await on(
      'two',
      `data=${loopOf('data')} changes=$(losetup --find --show --direct-io=on --sector-size 4096 ${files}/changes.img)
      dmsetup suspend relais-web; dmsetup create relais-web-snapshot --table "0 262144 snapshot $data $changes N 64"
      dmsetup load relais-web --table "0 262144 snapshot-origin $data"; dmsetup resume relais-web`,
    );
    await on('one', 'echo after >/mnt/page; sync /mnt/page');
    const page = await on(
      'two',
      `unshare --mount sh -ec 'mount /dev/mapper/relais-web-snapshot /mnt; cat /mnt/page; umount /mnt'
      dmsetup remove relais-web-snapshot; [ ! -L /dev/mapper/relais-web-snapshot ]; losetup --detach ${loopOf('changes')}
      dmsetup load relais-web --table "0 262144 linear ${loopOf('data')} 0"; dmsetup resume relais-web`,
    );
    expect(page).toBe('before');
  });

  it('stops with a frozen host, and obeys the firewall of a host', async () => {
    await freeze(lab(), 'two');
    await until('one', 'drbdadm cstate web | grep -x WFConnection');
    await thaw(lab(), 'two');
    await untilMirrored();
    const from = hostOfLab(lab(), 'one').address;
    const rules = `table ip test { chain input { type filter hook input priority 0; ip saddr ${from} drop; }; }`;
    await on('two', `nft '${rules}'`);
    await until('one', 'drbdadm cstate web | grep -x WFConnection');
    await on('two', 'nft delete table ip test');
    await untilMirrored();
  });

  it('connects from an address that comes later, as that of a tunnel does', async () => {
    const { address } = hostOfLab(lab(), 'one');
    const later = address.replace(/\d+$/, '99');
    await onBoth(`drbdadm disconnect --force web; sed -i 's/${address}:/${later}:/' /etc/drbd.d/relais-web.res`);
    expect(await on('one', '! drbdadm connect web 2>&1')).toContain(`IP ${later} not found`);
    await on('one', `ip address add ${later}/32 dev eth0`);
    await onBoth('drbdadm connect web');
    await untilMirrored();
    await onBoth(`drbdadm disconnect --force web; sed -i 's/${later}:/${address}:/' /etc/drbd.d/relais-web.res; sync`);
    await onBoth('drbdadm connect web');
    await untilMirrored();
  });

  it('freezes writes after a cut cable, until the handler in the container has decided', async () => {
    await freezeWrites('one');
    await on('one', 'drbdsetup events2 --now web | grep suspended:fencing; [ ! -e /run/written ]; rm /run/undecided');
    await until('one', '[ -e /run/written ]');
    await healCable(lab(), 'one');
    await untilMirrored();
  });

  it('has all synced files on the other host after a power cut', async () => {
    const sums = 'cd /mnt; sha256sum file*';
    const write = 'for n in $(seq 20); do head -c 300K /dev/urandom >/mnt/file$n; sync /mnt/file$n; done';
    const written = await on('one', `${write}; ${sums}`);
    const remains = await watchRemains('one');
    await powerOff(lab(), 'one');
    await expect.poll(remains, { timeout: 20_000 }).toEqual([]);
    expect(await on('two', `drbdadm disconnect --force web; drbdadm primary web; ${mount}; ${sums}`)).toBe(written);
    await on('two', 'drbdadm connect web');
    await powerOn(lab(), 'one');
    await rejoin('one');
  });

  it('outlives the units of a host at a reboot', async () => {
    const stop = 'drbdadm down web && touch /root/stopped';
    await on('one', `systemd-run --quiet --remain-after-exit --property 'ExecStop=sh -c "${stop}"' true`);
    await runOn(lab(), 'one', ['systemctl', 'reboot']);
    await until('one', '[ -e /root/stopped ] && [ ! -L /dev/drbd7 ] && systemctl is-active ssh');
    await rejoin('one');
  });

  it('leaves nothing after a power cut with frozen writes, and keeps what was synced', async () => {
    await on('two', 'echo last >/mnt/page; sync /mnt/page');
    await freezeWrites('two');
    const remains = await watchRemains('two');
    await powerOff(lab(), 'two');
    await expect.poll(remains, { timeout: 20_000 }).toEqual([]);
    await healCable(lab(), 'two');
    await powerOn(lab(), 'two');
    await waitForLogin(lab(), 'two', 60_000);
    const alone = `${startVolume}; drbdadm up web; drbdadm disconnect --force web; drbdadm primary --force web; ${mount}; cat /mnt/page`;
    expect(await on('two', alone)).toMatch(/last$/);
  });

  it('comes with a reinstalled host, and stays as it is at a repeated lab up', async () => {
    await reinstallHost(lab(), 'one');
    await on('one', `dpkg --status ${secondKernelPackages.join(' ')}; systemctl is-active lab-kernel`);
    await raiseLab({ name: lab().name, debian, hosts: [{ name: 'one' }, { name: 'two' }], volumes: true });
    expect(await on('one', 'modprobe drbd; losetup --find')).toBe('/dev/loop0');
    expect(await on('two', 'drbdadm role web')).toMatch(/^Primary/);
    await on('client', '[ ! -e /usr/local/sbin/drbdadm ]');
  }, 900_000);

  it('leaves nothing after lab down', async () => {
    const remains = await watchRemains('two');
    await downLab(lab().name);
    await expect.poll(remains, { timeout: 20_000 }).toEqual([]);
  });
});
