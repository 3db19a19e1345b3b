/** PostgreSQL on real hosts: visitors write numbered rows while something fails, and none that was acknowledged is missing afterwards. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../../test/real/admin.ts';
import {
  type DatabaseSite,
  databaseFaults,
  dieAlone,
  findLostWhile,
  pass,
  takeSnapshot,
  triedFaults,
} from '../../../../test/real/database-faults.ts';
import { isAll } from '../../../../test/real/extent.ts';
import { releases } from '../../../../test/real/releases.ts';
import { labForTests } from '../../../../test/support/lab-for-tests.ts';
import {
  findLostInPostgresql,
  makeRowsInPostgresql,
  pagesForPostgresql,
} from '../../../../test/support/rows-in-postgresql.ts';
import { realHostsImpossible } from '../../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../../extras/lab/log-in.ts';
import { powerOff, powerOn } from '../../../extras/lab/power.ts';
import { revertHost } from '../../../extras/lab/snapshot.ts';

const impossible = await realHostsImpossible();
const nodes = ['one', 'two'] as const;
const patience = patiently(180_000);

/** The server that Debian has made. */
const data = '/var/lib/postgresql/*/main';
const postmaster = `$(head -n 1 ${data}/postmaster.pid)`;

/** sh: Debian has a newer PostgreSQL, in an archive of the node's own. */
const publishNewer = `set -e
mkdir -p /srv/newer/archive
cd /srv/newer
package=$(dpkg-query --show --showformat '\${Package}\\n' 'postgresql-[0-9]*' | grep -x 'postgresql-[0-9]*')
apt-get -qq download "$package"
dpkg-deb --raw-extract "$package"_*.deb files
sed -i 's/^Version: .*/&+newer/' files/DEBIAN/control
dpkg-deb -Znone --build files archive/newer.deb >/dev/null
{
  cat files/DEBIAN/control
  echo 'Filename: ./newer.deb'
  echo "Size: $(stat -c %s archive/newer.deb)"
  echo "SHA256: $(sha256sum archive/newer.deb | cut -d ' ' -f 1)"
} >archive/Packages
echo 'deb [trusted=yes] file:/srv/newer/archive ./' >/etc/apt/sources.list.d/newer.list`;

/** sh: fails where the server still runs the program that was replaced. */
const runsInstalled = `set -e
readlink "/proc/${postmaster}/exe" | grep -v deleted
dpkg-query --show 'postgresql-[0-9]*' | grep -F +newer`;

/** sh: docs/databases.md, "Rows that only a lost machine had", for the folder $1. */
const bringBackKept = `set -e
/usr/local/lib/relais/database kept "$1" | grep 'relais_rows public.numbered'
/usr/local/lib/relais/database kept "$1" relais_rows numbered >/tmp/rows.sql
PGSERVICEFILE=/etc/relais/database/pg_service.conf psql -q 'service=relais dbname=relais_rows' </tmp/rows.sql`;

describe.skipIf(impossible !== undefined).each(releases)('a site with PostgreSQL on Debian %s', (debian) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-postgresql-'));
  const plan = {
    name: 'postgresql',
    debian,
    nodes: [...nodes, 'arbiter'],
    hosts: 'postgresql',
    watchdogs: true,
  } as const;
  const { lab } = labForTests(plan);
  const { run, relais, readAll, remedyFor, on } = adminOf(lab, () => folder);
  let site: DatabaseSite;

  const reportOf = async (node: string): Promise<{ state?: string; serving?: boolean }> =>
    JSON.parse((await on(node, '/usr/local/lib/relais/database state').catch(() => '')) || '{}');
  const untilWhole = (): Promise<readonly [string, string]> =>
    vi.waitFor(async () => {
      const [one, two] = await Promise.all(nodes.map(reportOf));
      const isFirst = one?.state === 'ready';
      expect(isFirst ? [one, two] : [two, one]).toMatchObject([
        { state: 'ready', serving: true },
        { state: 'standby' },
      ]);
      return isFirst ? (['one', 'two'] as const) : (['two', 'one'] as const);
    }, patiently(400_000));
  const sql = (node: string, text: string): Promise<string> =>
    on(node, 'cd /; runuser -u postgres -- psql -XAtqc "$1" relais_rows', text);
  const writeFile = (fencing: 'none' | 'watchdog'): void => {
    const [one, two, arbiter] = [...nodes, 'arbiter'].map((name) => hostOfLab(lab(), name).address);
    writeFileSync(
      path.join(folder, 'relais.yaml'),
      `cluster: rows
nodes: { one: ${one}, two: ${two} }
arbiter: ${arbiter}
fencing: ${fencing}
services:
  web:
    address: ${site.rows.ip}/24
    database: { engine: postgresql, names: [relais_rows] }
    apache: { packages: [php-pgsql], sites: { rows.test: { root: ./site, php: yes, user: www-data } } }
`,
    );
  };

  beforeAll(async () => {
    site = {
      ...{ lab: lab(), label: `Debian ${debian}`, relais, untilWhole },
      rows: { ip: hostOfLab(lab(), 'one').address.replace(/\d+$/, '100'), site: 'rows.test' },
      server: { unit: 'patroni', data },
      signalServer: (node, signal) => on(node, `pid=${postmaster}; kill "-$1" "$pid" $(pgrep -P "$pid")`, signal),
      findLost: (node, acknowledged) => findLostInPostgresql(lab(), node, acknowledged),
    };
    mkdirSync(path.join(folder, 'site'));
    for (const [name, text] of Object.entries(pagesForPostgresql)) writeFileSync(path.join(folder, 'site', name), text);
    // A folder that came with the image can't be renamed, as one on a disk can.
    const fromImage =
      'for each in /var/lib/postgresql/*/main; do [ ! -d "$each" ] || { cp -a "$each" "$each.new" && rm -r "$each" && mv "$each.new" "$each"; }; done';
    for (const node of nodes) await on(node, fromImage);
    writeFile('none');
    await relais('apply', '--yes', '--output', 'plain');
  }, 1_800_000);
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is set up by one apply', async () => {
    expect(await readAll('plan')).toContain('Nothing to do');
    const [leader] = await untilWhole();
    await on(leader, makeRowsInPostgresql);
  });

  it.runIf(isAll)(
    'goes on with all rows where the arbiter loses its disk, and gets a new vote by an apply',
    async () => {
      const lost = await findLostWhile(site, 'the arbiter loses its disk', async () => {
        await on('arbiter', 'systemctl stop relais-etcd-rows; rm -r /var/lib/relais-etcd/rows');
        expect(await remedyFor(/^The arbiter does not answer PostgreSQL/)).toContain('relais apply');
        await relais('apply', '--yes');
      });
      expect(lost).toEqual([]);
    },
  );

  it.runIf(isAll)('goes on with all rows where the arbiter loses its disk while both nodes are off', async () => {
    const lost = await findLostWhile(site, 'the arbiter loses its disk, both nodes their power', async () => {
      await Promise.all(nodes.map((node) => powerOff(lab(), node)));
      await on('arbiter', 'systemctl stop relais-etcd-rows; rm -r /var/lib/relais-etcd/rows');
      await Promise.all(nodes.map((node) => powerOn(lab(), node)));
      expect(await remedyFor(/has lost that note/)).toContain('relais recover');
      await relais('recover');
    });
    expect(lost).toEqual([]);
  });

  it('keeps the rows that only a lost node had, where the other one was told to go on', async () => {
    let gone = '';
    const lost = await findLostWhile(
      site,
      'the only node with the newest rows is given up',
      async (_, serving, other) => {
        gone = serving;
        await dieAlone(site, serving, other);
        expect(await remedyFor(new RegExp(`${serving} has the newest data, and is lost`))).toContain('relais recover');
        const asked = await run('recover');
        expect([asked.exitCode, asked.stderr]).toEqual([2, expect.stringContaining(`relais recover --off ${serving}`)]);
        await relais('recover', '--off', serving);
        await pass(5);
        await powerOn(lab(), serving);
      },
    );
    expect(lost.length).toBeGreaterThan(0);
    const [, kept = ''] =
      /rm -r (\S+\.kept-\S+)/.exec(await remedyFor(/entries of its database that no other node has/)) ?? [];
    await on(gone, bringBackKept, kept);
    await pass(2);
    for (const node of nodes) expect(await site.findLost(node, lost)).toEqual([]);
  });

  it('waits for the admin where the only node with the newest rows goes back to a snapshot', async () => {
    const [leader, other] = await untilWhole();
    await sql(leader, 'CREATE TABLE steps AS SELECT 1 AS n');
    await takeSnapshot(site, leader);
    await sql(leader, 'INSERT INTO steps VALUES (2)');
    await powerOff(lab(), other);
    await vi.waitFor(() => sql(leader, 'INSERT INTO steps VALUES (3)'), patience);
    await pass(10);
    await powerOff(lab(), leader);
    await revertHost(lab(), leader);
    await Promise.all(nodes.map((node) => powerOn(lab(), node)));
    expect(await remedyFor(/none has every acknowledged row/)).toContain('relais recover');
    for (const node of nodes)
      await vi.waitFor(async () => expect(await reportOf(node)).toMatchObject({ state: 'waiting' }), patience);
    expect(await readAll('recover')).toContain(`${other} has the newest data`);
    await untilWhole();
    for (const node of nodes) expect(await sql(node, 'SELECT n FROM steps ORDER BY n')).toBe('1\n2');
  });

  it('brings back a node that was off for longer than the log is kept, with every row', async () => {
    const [leader, other] = await untilWhole();
    const limits = ['max_slot_wal_keep_size=64MB', 'wal_keep_size=32MB', 'max_wal_size=128MB', 'min_wal_size=80MB'];
    const configure = `cd /; runuser -u postgres -- patronictl -c /etc/patroni/config.yml edit-config --force "$@"`;
    await on(leader, configure, ...limits.flatMap((limit) => ['-p', limit]));
    await powerOff(lab(), other);
    for (let turn = 0; turn < 4; turn += 1) {
      await sql(leader, 'CREATE TABLE IF NOT EXISTS much AS SELECT 1 AS id, md5(random()::text) AS text');
      await sql(leader, 'INSERT INTO much SELECT n, repeat(md5(n::text), 30) FROM generate_series(1, 80000) n');
      await sql(leader, 'CHECKPOINT');
    }
    await powerOn(lab(), other);
    await untilWhole();
    expect(await sql(other, 'SELECT count(*) FROM much')).toBe('320001');
    expect(await on(other, 'journalctl --quiet --identifier=relais --output=cat')).toContain(
      'this node gets a new copy',
    );
    await sql(leader, 'DROP TABLE much');
  });

  it('loses rows where commits do not wait for the other node: this test can fail', async () => {
    // Each of them keeps a node that lacks rows from taking over.
    const safe = ['synchronous_mode=true', 'failsafe_mode=true'];
    const careless = ['synchronous_mode=false', 'failsafe_mode=false'];
    const set = (leader: string, settings: readonly string[]): Promise<string> =>
      on(
        leader,
        `cd /; runuser -u postgres -- patronictl -c /etc/patroni/config.yml edit-config --force "$@"`,
        ...settings.flatMap((setting) => ['-s', setting]),
      );
    const lost = await findLostWhile(site, 'without synchronous_mode', async (_, serving, other) => {
      await set(serving, careless);
      await pass(10);
      await dieAlone(site, serving, other);
      await vi.waitFor(async () => expect(await reportOf(other)).toMatchObject({ state: 'ready' }), patience);
      await powerOn(lab(), serving);
      await set(other, safe);
    });
    expect(lost.length).toBeGreaterThan(0);
  });

  it.each(triedFaults(databaseFaults))('keeps every acknowledged row when %s', async (name, fault) => {
    expect(await findLostWhile(site, name, fault)).toEqual([]);
  });

  it.runIf(isAll)(
    'still waits for the other node with each row when Patroni has started again beside PostgreSQL',
    async () => {
      const lost = await findLostWhile(site, 'Patroni is killed', async (_, serving, other) => {
        const started = (): Promise<string> => on(serving, 'systemctl show --property=MainPID --value patroni.service');
        const before = await started();
        await on(serving, 'systemctl kill --signal=KILL --kill-whom=main patroni.service');
        await vi.waitFor(async () => expect(['0', before]).not.toContain(await started()), patience);
        // Its first turns, in which it writes PostgreSQL's settings.
        await pass(10);
        expect(await sql(serving, 'SHOW synchronous_standby_names')).toBe(other);
      });
      expect(lost).toEqual([]);
    },
  );

  it.runIf(isAll)('lets the other node take over where it lacks only rows that nobody acknowledged', async () => {
    const lost = await findLostWhile(site, 'cut off, then without power', async (_, serving, other) => {
      const { address } = hostOfLab(lab(), serving);
      await on(other, 'ip route add blackhole "$1/32"', address);
      // Patroni reports how far the server is every 2 s, and PostgreSQL gives the other node up after 5.
      await pass(2.5);
      await powerOff(lab(), serving);
      await on(other, 'ip route del blackhole "$1/32"', address);
      await vi.waitFor(async () => expect(await reportOf(other)).toMatchObject({ state: 'ready' }), patience);
      await powerOn(lab(), serving);
    });
    expect(lost).toEqual([]);
  });

  it.runIf(isAll)('keeps every row while all nodes get a newer PostgreSQL', async () => {
    await Promise.all(nodes.map((node) => on(node, publishNewer)));
    const lost = await findLostWhile(site, 'upgrade', () => relais('upgrade', '--yes'));
    expect(lost).toEqual([]);
    for (const node of nodes) await on(node, runsInstalled);
  });

  it.runIf(isAll)('keeps every row with `fencing: watchdog`', async () => {
    writeFile('watchdog');
    await relais('apply', '--yes', '--output', 'plain');
    for (const name of ['the node that serves loses its power', 'its cable is pulled']) {
      const fault = databaseFaults[name];
      if (fault === undefined) throw new Error(name);
      expect(await findLostWhile(site, `fencing: watchdog, ${name}`, fault)).toEqual([]);
    }
  });

  it('reports the pause of a move before and after it', async () => {
    const said = await readAll('move', '--yes');
    expect(said).toContain('nothing can be entered until PostgreSQL has moved');
    expect(said).toMatch(/nothing could be entered for \d+\.\d s/);
  });

  it('brings back a deleted table from a backup while visitors write', async () => {
    const [leader] = await untilWhole();
    await sql(leader, 'CREATE TABLE orders AS SELECT generate_series(1, 5000) AS id');
    const lost = await findLostWhile(site, 'backup and restore', async () => {
      await relais('backup', 'now');
      await sql(leader, 'DROP TABLE orders');
      await relais('backup', 'restore', 'relais_rows.orders', '--yes');
    });
    expect(lost).toEqual([]);
    for (const node of nodes) expect(await sql(node, 'SELECT count(*) FROM orders')).toBe('5000');
  });

  it('replaces a whole database, and keeps the one that was there', async () => {
    const [leader] = await untilWhole();
    await sql(leader, 'DELETE FROM orders WHERE id > 4000');
    await relais('backup', 'restore', 'relais_rows', '--yes');
    expect(await sql(leader, 'SELECT count(*) FROM orders')).toBe('5000');
    const kept = await sql(leader, "SELECT datname FROM pg_database WHERE datname ~ '^relais_rows_before_'");
    expect(kept).toMatch(/^relais_rows_before_\d{8}_\d{6}$/);
  });
});
