/** The agent's monitor in namespaces of its own, with the addresses in the order in which systemd-networkd 252 leaves them after a lost carrier. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { putAgent } from '../../../test/support/put-agent.ts';

const scene = `set -e
mount -t sysfs sysfs /sys; mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /etc
mkdir -p /run/systemd/netif /etc/corosync; : >/run/systemd/netif/state
echo '    ring0_addr: 192.0.2.11' >/etc/corosync/corosync.conf
ip link add one type veth peer name other; ip link set one up; ip link set other up
for last in $2; do ip address add 192.0.2.$last/24 dev one; done
ip route add default via 192.0.2.254
export OCF_RESKEY_ip=192.0.2.20 OCF_RESKEY_cidr_netmask=24 OCF_RESKEY_CRM_meta_interval=2000
"$1" monitor
echo $(ip -o -4 address show one | grep -o '[0-9]*/[0-9]*') $(ip route get 198.51.100.1 | grep -o 'src [^ ]*')`;

describe.skipIf(spawnSync('unshare', ['--net', '--mount', 'true']).status !== 0)('the service address', () => {
  it.each([
    ['goes behind the node’s own, which is the sender again', '20 11', '11/24 20/24 src 192.0.2.11'],
    ['stays where it is if the node’s own is the first', '11 20 21', '11/24 20/24 21/24 src 192.0.2.11'],
    ['does not change places with another service address', '20 1', '20/24 1/24 src 192.0.2.20'],
    ['stays if it is alone', '20', '20/24 src 192.0.2.20'],
  ])('%s', (_, order, after) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-sender-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const words = ['--net', '--mount', '--pid', '--fork', 'sh', '-c', scene, 'sh', putAgent(folder, 'address'), order];
    expect(execFileSync('unshare', words, { encoding: 'utf8' }).trim()).toBe(after);
  });
});
