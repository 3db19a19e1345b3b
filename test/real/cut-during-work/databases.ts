/** Power cuts during a nightly backup, just after one, and during a full copy of the database. */
import { expect, vi } from 'vitest';
import { patiently } from '../admin.ts';
import { holdWhen, limitMs, type Moment, sql, untilSentBy } from './scene.ts';

const folder = '/var/backups/relais';
const settings = '/etc/relais/backups.json /etc/systemd/system/relais-backup.timer';

/** The night comes at the next full minute, on this node alone. */
const bringNightForward = `tar -cPf /var/tmp/night.tar ${settings}
sed -i "s/04:30/$(date -d '70 seconds' +%H:%M)/" ${settings}
sync ${settings} /var/tmp/night.tar /etc/relais; systemctl daemon-reload`;

export const duringNightlyBackup: Moment = async (scene) => {
  const { on, spare } = scene;
  // Otherwise the sender may still need a backup, and make it in place of the timer.
  await untilSentBy(scene, spare);
  await holdWhen(scene, spare, {
    first: bringNightForward,
    condition: `[ -n "$(find ${folder}/.making-* -type f -size +100k 2>/dev/null)" ]`,
    pids: 'pidof mariadb-backup pg_basebackup',
  });
  const cutS = Date.now() / 1000;
  await scene.powerOff(spare);
  await scene.powerOn(spare);
  try {
    await vi.waitFor(async () => {
      const unit = await on(spare, 'systemctl show relais-backup.service -p ExecMainCode -p ExecMainStatus');
      expect(unit.split('\n').toSorted(), 'the timer starts it again').toEqual(['ExecMainCode=1', 'ExecMainStatus=0']);
    }, patiently(limitMs));
    const { backups } = JSON.parse(await on(spare, '/usr/local/lib/relais/backups state'));
    expect(backups[0].isGood).toBe(true);
    expect(backups[0].at).toBeGreaterThan(cutS);
  } finally {
    await on(spare, 'tar -xPf /var/tmp/night.tar; sync -f /etc; systemctl daemon-reload');
  }
};

export const afterNightlyBackup: Moment = async (scene) => {
  const { on, spare } = scene;
  const digests = `cd ${folder}/$1 && find . -type f | sort | xargs sha256sum`;
  // The other node may have the turn.
  const { name } = await vi.waitFor(
    async () => JSON.parse(await on(spare, '/usr/local/lib/relais/backups now')),
    patiently(limitMs),
  );
  const before = await on(spare, digests, name);
  await scene.powerOff(spare);
  await scene.powerOn(spare);
  expect(await on(spare, digests, name)).toBe(before);
};

const copies = {
  mariadb: {
    first: 'systemctl stop mariadb; find /var/lib/mysql -mindepth 1 -delete; systemctl start --no-block mariadb',
    condition: '[ -n "$(find /var/lib/mysql/.sst -type f -size +100k 2>/dev/null)" ]',
    pids: 'pidof mbstream',
  },
  postgresql: {
    first: `. /etc/relais/database/patroni.env; data=$PATRONI_POSTGRESQL_DATA_DIR
systemctl stop patroni; find "$data" -mindepth 1 -delete; systemctl start --no-block patroni`,
    condition: '[ -d "$data/base" ]',
    pids: 'pidof pg_basebackup',
  },
};

/** The node has lost its data, as with a new disk, and gets all of them from the other one. */
export const duringFullCopy: Moment = async (scene) => {
  const { active, spare, engine } = scene;
  await holdWhen(scene, spare, copies[engine]);
  await scene.powerOff(spare);
  await scene.powerOn(spare);
  const sum = 'SELECT COUNT(*), SUM(LENGTH(filler)) FROM ballast';
  const wanted = await vi.waitFor(() => sql(scene, active, sum), patiently(limitMs));
  await vi.waitFor(async () => expect(await sql(scene, spare, sum)).toBe(wanted), patiently(limitMs));
};
