/** Valkey on hosts: what needs the address, systemd, Corosync or a real disk. roles.long.test.ts has the stories of its data. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { cutCable, healCable } from '../../extras/lab/cut-cable.ts';
import { hostOfLab } from '../../extras/lab/log-in.ts';
import { powerOffAll, powerOn, waitForLogin } from '../../extras/lab/power.ts';
import { revertHost, snapshotHost } from '../../extras/lab/snapshot.ts';

const impossible = await realHostsImpossible();
const nodes = ['one', 'two'] as const;
const otherThan = (node: string): string => nodes.find((each) => each !== node) ?? '';

/** sh: the node's own server, with the password that its file has. */
const own = `REDISCLI_AUTH=$(sed -n 's/^requirepass //p' /etc/valkey/valkey.conf); [ -z "$REDISCLI_AUTH" ] || export REDISCLI_AUTH
own() { valkey-cli -h 127.0.0.2 "$@"; }
`;

/** sh: prints the last moments at which the node accepted a write, and had the address $1. */
const untilAddressHasLeft = `${own}touch /run/watching
while ip -o address | grep -qF " $1/"; do
  held=$(date +%s.%N)
  [ "$(own set isolated 1)" != OK ] || written=$held
  sleep 0.1
done
sleep 2
echo "$written $held $(own set isolated 1)" >/run/watched`;

describe.skipIf(impossible !== undefined)('Valkey on two nodes', () => {
  const { lab } = labForTests({ name: 'valkey', nodes: [...nodes, 'arbiter'], hosts: 'mariadb-and-all' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-valkey-'));
  const { on, relais, readAll, run, serving, status, remedyFor } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ip = (): string => addressOf('arbiter').replace(/\d+$/, '100');
  const untilGreen = (): Promise<void> =>
    vi.waitFor(
      async () => expect((await status()).findings.filter(({ severity }) => severity !== 'note')).toEqual([]),
      patiently(240_000),
    );
  const untilServedBy = (node: string): Promise<void> =>
    vi.waitFor(async () => expect(await serving()).toBe(node), patiently(120_000));

  const written: string[] = [];
  /** As a program does it. Returns when it is older than the two seconds that a power cut may cost. */
  const write = async (node: string, name: string): Promise<void> => {
    expect(await on(node, `${own}valkey-cli sadd written "$1"; sleep 2`, name)).toBe('1');
    written.push(name);
  };
  const expectAllOnEachNode = async (): Promise<void> => {
    await untilGreen();
    for (const node of nodes)
      expect((await on(node, `${own}own smembers written`)).split('\n').toSorted(), node).toEqual(written.toSorted());
  };

  beforeAll(async () => {
    mkdirSync(path.join(folder, 'site'));
    writeFileSync(path.join(folder, 'site/index.html'), 'shop\n');
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: shop
nodes: { one: ${addressOf('one')}, two: ${addressOf('two')} }
arbiter: ${addressOf('arbiter')}
fencing: none
services:
  web:
    address: ${ip()}/24
    valkey: yes
    apache: { sites: { shop.test: { root: ./site } } }
`,
    );
    await relais('apply', '--yes', '--output', 'plain');
    await untilGreen();
    await write('one', 'first');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('copies with a password, and moves only while the other node gets the writes', async () => {
    const node = await serving();
    await on(node, "echo 'requirepass s3cret' >>/etc/valkey/valkey.conf; valkey-cli config set requirepass s3cret");
    await on(otherThan(node), 'systemctl restart valkey-server');
    await remedyFor('has another password');
    const refused = await run('move', '--yes');
    expect(refused.stdout + refused.stderr).toContain("Valkey can't follow");
    expect(await serving()).toBe(node);

    await on(otherThan(node), "echo 'requirepass s3cret' >>/etc/valkey/valkey.conf; systemctl restart valkey-server");
    await untilGreen();
    await write(otherThan(await serving()), 'with a password');
    await relais('move', '--yes');
    await expectAllOnEachNode();
  });

  it('can be restarted while it writes its first AOF', async () => {
    const slowAof = 'own config set appendonly no rdb-key-save-delay 1000000; own config set appendonly yes';
    const restart = 'timeout 100 systemctl restart valkey-server && cat /var/log/valkey/valkey-server.log';
    expect(await on(otherThan(await serving()), `${own}${slowAof}; ${restart}`)).toContain("initial AOF, can't exit");
    await expectAllOnEachNode();
  });

  it('gives a node whose server is dead no visitors, and keeps the site up when all are dead', async () => {
    const node = await serving();
    await on(node, 'systemctl stop valkey-server');
    await untilServedBy(otherThan(node));
    await write(node, 'beside a dead server');
    await on(otherThan(node), 'systemctl stop valkey-server');
    const remedy = await remedyFor(`Valkey does not answer on ${node}`);
    const [look = '', start = ''] = remedy.split('\n').map((line) => line.slice(line.indexOf(': ') + 2));
    expect(await on(node, look)).toContain('ready to exit');
    expect(await on('arbiter', 'sleep 5; curl -s -H Host:shop.test "http://$1/"', ip())).toBe('shop');

    await on(node, `rm -r /var/lib/valkey; ${start}`);
    await on(otherThan(node), start);
    await expectAllOnEachNode();
  });

  it('accepts no writes on a node that is cut off for longer than it has the address', async () => {
    const node = await serving();
    const watch = 'systemd-run -q sh -c "$1" sh "$2"; until [ -e /run/watching ]; do sleep 0.1; done; sleep 1';
    await on(node, watch, untilAddressHasLeft.replaceAll('$', '$$$$'), ip());
    await cutCable(lab(), node);
    const cutS = Date.now() / 1000;
    await untilServedBy(otherThan(node));
    await write(otherThan(node), 'while the other one is cut off');
    const watched = await on(node, 'until [ -s /run/watched ]; do sleep 1; done; cat /run/watched');
    const [writtenS = 0, heldS = 0] = watched.split(' ').map((word) => Number(word) - cutS);
    process.stderr.write(
      `load ${Math.round(loadavg()[0] ?? 0)}: writes for ${writtenS.toFixed(1)} s, address for ${heldS.toFixed(1)} s\n`,
    );
    expect(watched).toContain('READONLY');
    expect(writtenS).toBeLessThan(heldS);

    await healCable(lab(), node);
    const kept = 'until ls /var/lib/valkey/*.kept-* 2>/dev/null; do sleep 1; done';
    expect(await on(node, `/usr/local/lib/relais/valkey kept "$(${kept})" get isolated`)).toBe('1');
    await on(node, 'rm /var/lib/valkey/*.kept-*');
    await expectAllOnEachNode();
  });

  it('has all writes after a power cut of all machines, with zeros in one file and an old snapshot on the other node', async () => {
    const node = await serving();
    await snapshotHost(lab(), node);
    await write(node, 'after the snapshot');
    await on(otherThan(node), 'sleep 1; systemctl kill -s STOP valkey-server');
    await on(
      otherThan(node),
      'for file in /var/lib/valkey/appendonlydir/*.incr.aof; do :; done; truncate -s +149 "$file"; sync "$file"',
    );
    await powerOffAll(lab(), [...nodes, 'arbiter'], 'data');
    await Promise.all([revertHost(lab(), node), powerOn(lab(), otherThan(node)), powerOn(lab(), 'arbiter')]);
    await powerOn(lab(), node);
    for (const each of nodes) await waitForLogin(lab(), each, 120_000);
    await expectAllOnEachNode();
  });

  it('is a single server after relais leave, and keeps its data through a power cut', async () => {
    const node = await serving();
    expect(await readAll('leave', '--dry-run')).toContain('Valkey with all its data');
    await relais('leave', '--yes');
    await write(node, 'alone');
    await powerOffAll(lab(), nodes, 'data');
    for (const each of nodes) await powerOn(lab(), each);
    for (const each of nodes) await waitForLogin(lab(), each, 120_000);
    const members = await on(node, `${own}systemctl start valkey-server; valkey-cli smembers written`);
    expect(members.split('\n').toSorted()).toEqual(written.toSorted());
    await write(node, 'after a boot');
    const isEnabled = (host: string) => on(host, 'systemctl is-enabled valkey-server || :');
    expect([await isEnabled(node), await isEnabled(otherThan(node))]).toEqual(['enabled', 'disabled']);
  });
});
