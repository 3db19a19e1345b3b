/** `relais upgrade --release 13` meets a fault in each of its steps. Typed again, it continues, and no acknowledged row is lost. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { powerOff, powerOn, waitForLogin } from '../../../src/extras/lab/power.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { adminOf, patiently } from '../admin.ts';
import { isAll } from '../extent.ts';
import { startRelais } from '../start-relais.ts';
import { addressIn, applyFragileSite, isUpgraded, losesNothing, machines, rowsIn } from './old-cluster.ts';

const impossible = await realHostsImpossible();
const engines = isAll ? (['postgresql', 'mariadb'] as const) : (['postgresql'] as const);
const words = ['upgrade', '--release', '13', '--yes'];

describe.skipIf(impossible !== undefined).each(engines)('faults on the way to Debian 13, with %s', (engine) => {
  const { lab } = labForTests({ name: `faults-${engine}`, debian: '12', nodes: machines, hosts: engine });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-release-'));
  const admin = adminOf(lab, () => folder);
  const { on, tryOn, relais, run, status } = admin;
  afterAll(() => rmSync(folder, { recursive: true }));

  const say = (text: string): boolean =>
    process.stderr.write(`${new Date().toTimeString().slice(0, 8)} ${engine}: ${text}\n`);

  const cutPower = async (machine: string): Promise<void> => {
    await powerOff(lab(), machine);
    await powerOn(lab(), machine);
    await waitForLogin(lab(), machine, 600_000);
  };

  /** Types the command, waits until a machine has come so far, causes the fault, and kills relais. */
  const interrupt = async (
    title: string,
    machine: string,
    isThere: string,
    fault: () => Promise<unknown>,
  ): Promise<void> => {
    const upgrade = startRelais(folder, [...words, '--wait', '60']);
    let ended: string | undefined;
    void upgrade.ended.then(({ stderr }) => (ended = stderr));
    const wait = `for turn in $(seq 100); do if ${isThere}; then echo there; exit; fi 2>/dev/null; sleep 0.1; done`;
    while ((await tryOn(machine, wait).catch(() => '')) !== 'there') expect(ended, title).toBeUndefined();
    say(title);
    await fault();
    upgrade.kill('SIGKILL');
    await upgrade.ended;
  };

  const fails = async (code: string): Promise<string> => {
    const { exitCode, stderr } = await run(...words, '--wait', '60');
    say(stderr.slice(stderr.indexOf('error[')));
    expect(exitCode, stderr).toBe(1);
    expect(stderr).toContain(code);
    return stderr;
  };

  const untilServed = (node: string): Promise<void> =>
    vi.waitFor(async () => {
      const { services, database } = await status();
      expect(services[0]?.pages.map(({ answer }) => answer)).toMatchObject([{ status: 200 }, { status: 200 }]);
      // These pages answer before the database does.
      expect([services[0]?.carriers, database?.writesOn]).toEqual([[node], node]);
    }, patiently(300_000));

  const unpacked = (count: number): string =>
    `[ -e /var/lib/relais/release/switched ] && [ "$(grep -c ^Unpacking /run/relais-release.log)" -ge ${count} ]`;
  /** The lines of an earlier run of apt would cause the fault before the next one has begun. */
  const emptyLog = ': >/run/relais-release.log';
  const isInPhase = (phase: string): string => `grep -q ' ${phase}' /var/lib/relais/release/phase`;

  it('continues each time', { timeout: 7_200_000 }, async () => {
    const [old, first] = await applyFragileSite(lab(), admin, folder, engine);
    await on(old, 'apt-mark hold bash');
    await on(old, /Type on \w+: (.*)/.exec(await fails('release/packages-held'))?.[1] ?? 'false');

    await losesNothing(lab(), [rowsIn(engine)], async () => {
      await interrupt('the arbiter loses its power in apt', 'arbiter', unpacked(40), () => cutPower('arbiter'));
      await firstNode(first, old);
      await secondNode(first, old);
      if (engine === 'postgresql') await databaseStep();
      say(await admin.readAll(...words, '--wait', '60').then((text) => text.trim().split('\n').at(-1) ?? ''));
    });
    await isUpgraded(admin);
  });

  const firstNode = async (first: string, old: string): Promise<void> => {
    const stopped = startRelais(folder, [...words, '--wait', '60']);
    await vi.waitFor(() => on(first, unpacked(1)), patiently(1_200_000));
    stopped.kill('SIGINT');
    expect((await stopped.ended).exitCode).toBe(130);
    // Ctrl-C does not wait for apt, and does not end it.
    await on(first, 'systemctl is-active relais-release.service');
    // While apt replaces its libraries, sshd refuses logins for some seconds.
    await admin.remedyFor(`${first} is on its way to Debian 13`);
    expect((await status()).findings.filter(({ remedy }) => remedy.includes('relais apply'))).toEqual([]);
    const killApt = () => on(first, 'systemctl kill --signal=KILL relais-release.service');
    await interrupt('apt is killed', first, unpacked(30), killApt);
    expect(await admin.remedyFor(`${first} is on its way to Debian 13`)).toBe(
      'To continue: relais upgrade --release 13',
    );
    expect((await run('apply', '--yes')).stderr).toContain('check/release-under-way');
    await on(first, emptyLog);
    await interrupt(
      'the first node loses its power in apt',
      first,
      'grep -q "^Setting up" /run/relais-release.log',
      () => cutPower(first),
    );
    await untilServed(old);
    say('the node that serves loses its power, while the other one is away');
    await cutPower(old);
    await untilServed(old);
    expect(await fails('release/page-fails')).toContain('http://new.test/ answers with 500');
    await untilServed(old);
    await on(first, 'touch /var/lib/mended && sync -f /var/lib/mended');
    await cutPower(first);
  };

  const secondNode = async (first: string, old: string): Promise<void> => {
    await interrupt(
      'relais is killed with the visitors on Debian 13',
      first,
      `ip -o address show to ${addressIn(lab(), 100)} | grep -q . && attrd_updater -Q -n database-ready | grep -q '"1"'`,
      async () => {},
    );
    expect(await admin.remedyFor(`${old} has Debian 12`)).toContain(`relais move web ${old}`);
    await run('resume', old, '--wait', '60');
    expect((await run('reboot', old, '--yes')).stderr).toContain('work/old-release');
    say('the way back');
    await vi.waitFor(() => relais('move', 'web', old, '--yes', '--wait', '60'), patiently(120_000));
    await untilServed(old);
    say('the old node loses its power while it serves');
    await cutPower(old);
    await untilServed(first);
    await admin.remedyFor(`${old} can't rejoin the cluster`);
    await vi.waitFor(
      async () => expect(await on(old, '/usr/local/lib/relais/database state')).toMatch(/"state": ?"(ready|standby)"/),
      patiently(180_000),
    );
    await on(old, 'mkdir -p /usr/share/php8.4-common && mount -t tmpfs -o size=4k tmpfs /usr/share/php8.4-common');
    expect(await fails('release/packages-failed')).toContain('No space left');
    await on(old, `umount /usr/share/php8.4-common && ${emptyLog}`);
    await interrupt('the second node loses its power in apt', old, unpacked(1), () => cutPower(old));
    say('the arbiter loses its power, while that node is away');
    await cutPower('arbiter');
    await untilServed(first);
    await interrupt('the second node loses its power when it joins', old, isInPhase('join'), () => cutPower(old));
  };

  const databaseStep = async (): Promise<void> => {
    const isAt = (phase: string): string => `grep -q '"${phase}"' /var/lib/relais/database-upgrade.json`;
    const version = (node: string) => on(node, 'cd /; runuser -u postgres -- psql -XAtc "SHOW server_version_num"');
    const leader = await admin.serving();
    const other = leader === 'one' ? 'two' : 'one';
    const isLinking = `${isAt('linking')} && [ -e /var/lib/postgresql/15/main/global/pg_control.old ]`;
    await interrupt('the power fails in pg_upgrade', leader, isLinking, () => cutPower(leader));
    await vi.waitFor(async () => say(`PostgreSQL ${await version(leader)} serves again`), patiently(300_000));
    const goesOn = (await version(leader)).startsWith('15');
    if (goesOn)
      await interrupt(
        'the power fails right after pg_upgrade',
        leader,
        `${isAt('switched')} || ${isAt('started')}`,
        () => cutPower(leader),
      );
    await untilServed(leader);
    expect(await version(leader)).toMatch(/^17/);
    say('the other node boots with the old version');
    await cutPower(other);
    await untilServed(leader);
    await interrupt('it loses its power during its copy', other, 'grep -q /17/ /etc/relais/database/patroni.env', () =>
      cutPower(other),
    );
  };
});
