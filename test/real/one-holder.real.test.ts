/** Without fencing, one node has the address whatever hangs, and a move leaves no constraint however it ends. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Diagnostic } from '../../src/diagnostic/diagnostic.ts';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { heal, isolate } from '../../src/extras/lab/cut-cable.ts';
import { freeze, powerOff, powerOn, thaw } from '../../src/extras/lab/power.ts';
import { labForTests } from '../support/lab-for-tests.ts';
import { syncedFolder } from '../support/probes/probe.ts';
import { adminOf, patiently } from './admin.ts';
import { arbiter, nodes, siteWithData } from './site-with-data.ts';
import { startRelais } from './start-relais.ts';
import { serverName } from './two-nodes.ts';
import { expectServedWhile } from './visitors.ts';

const impossible = await realHostsImpossible();

const uploadPage = `<?php
if (file_put_contents('${syncedFolder}/' . uniqid(), file_get_contents('php://input')) === false) http_response_code(500);
else echo 'stored ', gethostname();
`;

/** Uploads ten times a second until /run/visit is gone, and prints the time and the node of each acknowledgement. */
const visitor = `ip=$1 site=$2
while [ -e /run/visit ]; do
  { answer=$(curl --silent --max-time 1 --connect-to "::$ip:" --data picture "http://$site/upload.php") &&
    echo "$(date +%s%3N) $answer"; } &
  sleep 0.1
done
wait`;

/** A node that lost the address within seconds of the first apply may take its last upload for that of a cron job. */
const isTrouble = ({ severity, message }: Diagnostic): boolean =>
  severity !== 'note' && !/but visitors use/.test(message);

describe.skipIf(impossible !== undefined)('the address of a cluster without fencing', () => {
  const { lab } = labForTests({ name: 'one-holder', nodes: [...nodes, arbiter], hosts: 'mariadb' });
  let [folder, ip, holder, spare] = ['', '', '', ''];
  const { run, relais, status, on } = adminOf(lab, () => folder);

  beforeAll(async () => {
    ({ folder, ip } = siteWithData(lab(), { probes: [] }));
    const file = path.join(folder, 'relais.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('packages: []', 'packages: [curl]'));
    writeFileSync(path.join(folder, 'site', 'upload.php'), uploadPage);
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  beforeEach(async () => {
    await vi.waitFor(async () => {
      // A failed monitor would count for a minute.
      await on(nodes[0], 'crm_resource --cleanup --resource web-ip');
      const { findings, services } = await status();
      expect(findings.filter(isTrouble)).toEqual([]);
      holder = services[0]?.carriers[0] ?? '';
    }, patiently(180_000));
    spare = nodes.find((node) => node !== holder) ?? '';
  }, 200_000);

  const hasAddress = async (node: string): Promise<boolean> =>
    (await on(node, 'ip -o address show to "$1"', ip)) !== '';

  /** The client sends to the holder's MAC address all the time, as a router that ignores announcements. The spare uploads to the address, too. */
  const uploadWhile = async (
    work: () => Promise<void>,
  ): Promise<{ readonly old: number[]; readonly next: number[] }> => {
    const client = lab().client.name;
    const mac = await on(holder, 'cat /sys/class/net/eth0/address');
    await on(client, 'ip neighbour replace "$1" lladdr "$2" dev eth0 nud permanent', ip, mac);
    await Promise.all([client, spare].map((host) => on(host, ': >/run/visit')));
    const visits = [client, spare].map((host) => on(host, visitor, ip, serverName));
    try {
      await pass(1500);
      await work();
    } finally {
      await Promise.all([client, spare].map((host) => on(host, 'rm /run/visit')));
      await on(client, 'ip neighbour delete "$1" dev eth0', ip);
    }
    const lines = (await Promise.all(visits)).join('\n').split('\n');
    const timesOf = (node: string): number[] =>
      lines.filter((line) => line.endsWith(` stored ${node}`)).map((line) => Number.parseInt(line, 10));
    return { old: timesOf(holder), next: timesOf(spare) };
  };

  const signal = (name: string, programs: string) => async (): Promise<void> =>
    void (await on(holder, `kill -${name} $(pidof ${programs})`));
  const signalRenewer = (name: string): Promise<string> =>
    on(holder, 'systemctl kill --kill-whom=main --signal="$1" relais-lease', name);

  const faults: readonly (readonly [string, () => Promise<unknown>, () => Promise<unknown>])[] = [
    ['Corosync hangs', signal('STOP', 'corosync'), signal('CONT', 'corosync')],
    ['all its programs are frozen', () => freeze(lab(), holder), () => thaw(lab(), holder)],
    [
      'Corosync and the renewer hang, just after a firewall has flushed the rules',
      async () => {
        await on(holder, 'nft flush ruleset; until nft list table inet relais_lease; do sleep 0.1; done');
        await Promise.all([signalRenewer('STOP'), signal('STOP', 'corosync')()]);
      },
      signal('CONT', 'corosync'),
    ],
    [
      'it has lost the other node and the arbiter',
      () =>
        on(
          holder,
          `nft 'table inet cut {
        chain in { type filter hook input priority 0; udp dport 5405 drop; tcp sport 5403 drop; }
        chain out { type filter hook output priority 0; udp dport 5405 drop; tcp dport 5403 drop; }
      }'`,
        ),
      () => on(holder, 'nft delete table inet cut'),
    ],
  ];

  it.each(faults)('is silent on the old node before the other one serves, if %s', async (what, cause, repair) => {
    let beganMs = 0;
    const { old, next } = await uploadWhile(async () => {
      await cause();
      beganMs = Date.now();
      await vi.waitFor(async () => expect(await hasAddress(spare)).toBe(true), { timeout: 60_000, interval: 1000 });
      await pass(5000);
      await repair();
      await pass(10_000);
    });
    const [lastMs, firstMs] = [Math.max(...old), Math.min(...next)];
    const gapMs = Math.max(...next.toSorted().map((atMs, at, all) => atMs - (all[at - 1] ?? atMs)));
    process.stderr.write(
      `${what}: old until ${lastMs - beganMs} ms, new from ${firstMs - beganMs} ms, later gap ${gapMs} ms\n`,
    );
    expect([old.length, next.length]).not.toContain(0);
    expect(lastMs).toBeLessThan(firstMs);
    expect([await hasAddress(holder), await hasAddress(spare)]).toEqual([false, true]);
  });

  it('leaves a node whose Pacemaker has ended when the other one starts it', async () => {
    const { old, next } = await uploadWhile(async () => {
      await on(holder, 'kill -STOP $(pidof pacemakerd); kill -KILL $(pidof pacemaker-controld)');
      await vi.waitFor(async () => expect(await hasAddress(spare)).toBe(true), { timeout: 60_000, interval: 1000 });
      await pass(3000);
    });
    await signal('CONT', 'pacemakerd')();
    process.stderr.write(`no controller: both served for ${Math.max(...old) - Math.min(...next)} ms\n`);
    expect(Math.max(...old) - Math.min(...next)).toBeLessThan(500);
  });

  it('stays while the renewer is killed, the spare is lost, or Corosync restarts in maintenance mode', async () => {
    await expectServedWhile(ip, async () => {
      await signalRenewer('KILL');
      await pass(3000);
      await isolate(lab(), spare);
      await pass(6000);
      await heal(lab(), spare);
      await vi.waitFor(async () => expect((await status()).findings.filter(isTrouble)).toEqual([]), patiently(120_000));
      await relais('maintenance', 'on', '--yes');
      await on(holder, 'systemctl stop corosync; sleep 6; systemctl start corosync-qdevice pacemaker');
      await vi.waitFor(() => relais('maintenance', 'off', '--yes'), patiently(120_000));
    });
    expect(await hasAddress(holder)).toBe(true);
    await on(holder, 'nft list table inet relais_lease');
  });

  it('comes back on the same node after the renewer has hung', async () => {
    let endedMs = 0;
    const { old, next } = await uploadWhile(async () => {
      await signalRenewer('STOP');
      await pass(9000);
      endedMs = Date.now();
    });
    expect(next).toEqual([]);
    expect(Math.max(...old)).toBeGreaterThan(endedMs - 1000);
  });

  const constraints = (node: string): Promise<string> => on(node, 'cibadmin --query --scope constraints');
  const untilMoving = (): Promise<string> =>
    on(
      holder,
      'timeout 60 sh -c "until cibadmin --query --scope constraints | grep -q relais-moves-; do sleep 0.1; done"',
    );
  const untilRemoved = (node: string): Promise<void> =>
    vi.waitFor(async () => expect(await constraints(node)).not.toMatch(/relais-moves-|cli-/), patiently(60_000));

  it('moves without a failed request, and keeps no constraint', async () => {
    await expectServedWhile(ip, async () => void (await relais('move', 'web', spare, '--yes')));
    expect(await hasAddress(spare)).toBe(true);
    expect(await constraints(spare)).not.toMatch(/relais-moves-|cli-/);
  });

  it('keeps no constraint when relais is killed during a move', async () => {
    const moving = startRelais(folder, ['move', 'web', spare, '--yes']);
    await untilMoving();
    moving.kill('SIGKILL');
    await untilRemoved(holder);
  });

  it('keeps no constraint, and the move fails, when the node that was asked and is the target loses its power', async () => {
    if (spare !== nodes[0]) await relais('move', 'web', spare, '--yes', '--wait', '60');
    [spare, holder] = nodes;
    const moving = run('move', 'web', spare, '--yes', '--wait', '60');
    await untilMoving();
    await powerOff(lab(), spare);
    expect((await moving).exitCode).toBe(1);
    await untilRemoved(holder);
    await powerOn(lab(), spare);
  });
});
