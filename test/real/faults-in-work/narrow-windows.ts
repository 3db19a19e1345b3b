/** Faults at moments that chance rarely finds. */
import { setTimeout as pass } from 'node:timers/promises';
import { expect, vi } from 'vitest';
import { powerOff, powerOn, waitForLogin } from '../../../src/extras/lab/power.ts';
import type { Engine } from '../../support/probes/tables.ts';
import { patiently } from '../admin.ts';
import { recoveryLimitMs, type Scene, type Trial, takeoverLimitMs } from './watched-site.ts';

const expectTakeover = async (scene: Scene, node: string): Promise<void> => {
  expect(await scene.awaitWrites(node, Date.now(), takeoverLimitMs), scene.lastError()).toBeDefined();
  scene.problems.push(...(await scene.findMissing(node)));
};

const startsAlone: Trial = async (scene) => {
  const { lab, active, spare } = scene;
  await powerOff(lab, spare);
  await expectTakeover(scene, active);
  await pass(3000);
  await powerOff(lab, active);
  await powerOn(lab, spare);
  try {
    // The probe's own 503 has the message of PHP's exception.
    await vi.waitFor(() => expect(scene.lastError()).toMatch(/^HTTP 503 (?!SQLSTATE)/), patiently(takeoverLimitMs));
    expect(await scene.awaitWrites(spare, Date.now(), 30_000)).toBeUndefined();
  } finally {
    await powerOn(lab, active);
  }
};

const lostBeforeARestart: Trial = async (scene) => {
  const { lab, admin, active, spare } = scene;
  await powerOff(lab, active);
  await admin.on(spare, 'systemctl restart mariadb');
  await expectTakeover(scene, spare);
  await powerOn(lab, active);
};

const cutOffUpgrade: Trial = async ({ lab, admin, spare }) => {
  const damage = 'truncate -s 0 /var/lib/mysql/mysql/help_topic.MAI /var/lib/mysql/m*_upgrade_info; sync';
  await admin.on(spare, `systemctl stop mariadb; ${damage}`);
  await powerOff(lab, spare);
  await powerOn(lab, spare);
  await vi.waitFor(() => admin.on(spare, 'mariadb -e "SELECT 1 FROM mysql.help_topic"'), patiently(recoveryLimitMs));
};

const slowReplay: Trial = async (scene) => {
  const { lab, admin, active, spare } = scene;
  const startup = await admin.on(spare, 'pgrep -u postgres -f "^postgres: .* startup"');
  await admin.on(spare, 'kill -STOP "$1"', startup);
  await expectTakeover(scene, active);
  await powerOff(lab, active);
  await pass(20_000);
  await admin.on(spare, 'kill -CONT "$1"', startup);
  await expectTakeover(scene, spare);
  await powerOn(lab, active);
};

const noConnections = `nft 'table inet unconnected {
  chain out { type filter hook output priority 0; meta skuid postgres tcp dport 5432 reject with tcp reset; }
}'`;

const lostBeforeItsTimelineIsKnown: Trial = async (scene) => {
  const { lab, admin, active, spare } = scene;
  const beganMs = Date.now();
  await admin.on(active, noConnections);
  const moved = admin.run('move', 'web', spare, '--yes');
  const isWaiting = `runuser -u postgres -- psql -XAtc "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"`;
  await admin.on(spare, `for n in $(seq 300); do ! ${isWaiting} | grep -q . || exit 0; sleep 0.2; done; exit 1`);
  expect(await scene.awaitWrites(spare, beganMs, 3000)).toBeUndefined();
  await powerOff(lab, spare);
  await admin.on(active, 'nft delete table inet unconnected');
  await expectTakeover(scene, active);
  await powerOn(lab, spare);
  await moved;
};

/** It damages the table of the rows, as half a pg_rewind may, and then hangs. Once. */
const breakRewind = `set -- /usr/lib/postgresql/*/bin/pg_rewind
table=$(runuser -u postgres -- psql -XAtc "SELECT pg_relation_filepath('entries')" probes)
mv "$1" "$1.real"
cat >"$1" <<END
#!/bin/sh
[ "\\$1" != --help ] && [ ! -e /var/lib/postgresql/damaged ] || exec $1.real "\\$@"
$1.real "\\$@"; truncate -s 0 /var/lib/postgresql/*/main/$table; touch /var/lib/postgresql/damaged; sync; sleep 600
END
chmod +x "$1"; sync`;

const cutOffRewind: Trial = async (scene) => {
  const { lab, admin, active, spare } = scene;
  await admin.on(active, breakRewind);
  await powerOff(lab, active);
  await expectTakeover(scene, spare);
  await powerOn(lab, active);
  await vi.waitFor(() => admin.on(active, 'test -e /var/lib/postgresql/damaged && sync'), patiently(recoveryLimitMs));
  await powerOff(lab, active);
  await powerOn(lab, active);
  await waitForLogin(lab, active, recoveryLimitMs);
  await scene.untilWhole();
  await admin.on(
    active,
    'set -- /usr/lib/postgresql/*/bin/pg_rewind; mv "$1.real" "$1"; rm /var/lib/postgresql/damaged',
  );
};

export const narrowWindows: Readonly<Record<Engine, Readonly<Record<string, Trial>>>> = {
  mariadb: {
    'the spare restarts its server before it has noticed the loss': lostBeforeARestart,
    'mariadb-upgrade is cut off, and leaves an empty file': cutOffUpgrade,
    'a node that is behind starts alone': startsAlone,
  },
  postgresql: {
    'the spare has not applied its rows when it takes over': slowReplay,
    'the new primary is lost before the former one has connected': lostBeforeItsTimelineIsKnown,
    'pg_rewind is cut off': cutOffRewind,
    'a node that is behind starts alone': startsAlone,
  },
};
