/** A server without a cluster on real hosts: it sends backups by sftp, gets a table back, burns, and returns on a new machine. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pass } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { isAll } from '../../../test/real/extent.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { makeRowsTable, missingIn, pagesForRows, writeRowsWhile } from '../../../test/support/numbered-rows.ts';
import { makeRowsInPostgresql, pagesForPostgresql } from '../../../test/support/rows-in-postgresql.ts';
import { realHostsImpossible } from '../lab/choose-engine.ts';
import { powerOff } from '../lab/power.ts';

const impossible = await realHostsImpossible();

const engines = [
  {
    packages: 'mariadb-server php-mysql',
    pages: pagesForRows,
    move: `systemctl stop mariadb; mv /var/lib/mysql /srv/database
printf '[mysqld]\\ndatadir=/srv/database\\nlog_bin=own-log\\n' >/etc/mysql/mariadb.conf.d/55-disk.cnf; systemctl start mariadb`,
    make: `mariadb -e "${makeRowsTable}"`,
    ask: 'mariadb -NB relais_rows -e "$1"',
    loss: 'DROP TABLE numbered',
    rewrite: 'CREATE TABLE other (n INT)',
  },
  {
    packages: 'postgresql php-pgsql',
    pages: pagesForPostgresql,
    move: `set -- $(ls /etc/postgresql) main; systemctl stop "postgresql@$1-$2"; mv "/var/lib/postgresql/$1/$2" /srv/database
pg_conftool "$@" set data_directory /srv/database; systemctl start "postgresql@$1-$2"`,
    make: `cd /; runuser -u postgres -- sh -c 'createuser www-data; createdb -O www-data relais_rows'; ${makeRowsInPostgresql}`,
    ask: 'cd /; runuser -u postgres -- psql -XAtq relais_rows -c "$1"',
    // As an import does.
    loss: 'BEGIN; CREATE TEMPORARY TABLE loaded (n int) ON COMMIT DROP; TRUNCATE numbered; COMMIT',
    rewrite: 'VACUUM FULL numbered',
  },
] as const;

const servers = (['13', '12'] as const).flatMap((debian) => engines.map((engine) => ({ ...engine, debian })));

const setUp = `export DEBIAN_FRONTEND=noninteractive
apt-get -qq update && apt-get -qq install --no-install-recommends apache2 libapache2-mod-php cron $1 >/dev/null || exit
install -d -o www-data /srv/shop /srv/shop/uploads
printf '<VirtualHost *:80>\\nDocumentRoot /srv/shop\\n<Directory /srv/shop>\\nRequire all granted\\n</Directory>\\n</VirtualHost>\\n' \\
  >/etc/apache2/sites-available/shop.conf
a2dissite -q 000-default; a2ensite -q shop; systemctl restart apache2
mkdir /opt/tool; echo program >/opt/tool/run
useradd --create-home anna; echo '0 7 * * * true' | crontab -u anna -`;

/** Story C has MariaDB on Debian 12. */
const tried = servers.filter(({ debian, packages }) => isAll || (debian === '13' && packages.includes('postgresql')));

describe.skipIf(impossible !== undefined).each(tried)('one server with $packages on Debian $debian', (server) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-single-'));
  const { lab } = labForTests({ name: 'single', debian: server.debian, nodes: ['shop', 'store', 'new', 'spare'] });
  const { run, relais, readAll, on, tryOn } = adminOf(lab, () => folder);
  const addressOf = (name: string): string => lab().hosts.find((host) => host.name === name)?.address ?? '';
  const store = (): string => `sftp://keeper@${addressOf('store')}/shop`;
  const write = (host: string, work: () => Promise<unknown>) =>
    writeRowsWhile({ ip: addressOf(host), site: 'shop' }, work);

  beforeAll(async () => {
    await on('store', "useradd --create-home --password '*' keeper");
    await on('shop', setUp, server.packages);
    await on('shop', server.move);
    await on('shop', server.make);
    for (const [name, text] of Object.entries(server.pages))
      await on('shop', 'printf %s "$2" >/srv/shop/"$1"', name, text);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it('begins with backups once the store has the key that relais names', async () => {
    const start = ['backup', 'start', addressOf('shop'), '--to', store(), '--yes'];
    const { exitCode, stderr } = await run(...start);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('backups/key-refused')]);
    const [, key = '', there = ''] = /echo '(.*)' \| ssh .* '(.*)'/.exec(stderr) ?? [];
    await on('store', 'echo "$1" | runuser -l keeper -c "$2"', key, there);
    process.stdout.write(await readAll(...start));
    if (server.packages.startsWith('mariadb'))
      expect(await on('shop', server.ask, 'SELECT @@log_bin_basename')).toBe('/srv/database/own-log');
  });

  it('keeps the database in the backups if it does not answer at a second start', async () => {
    const unit = server.packages.startsWith('mariadb') ? 'mariadb' : 'postgresql@*';
    const [stopped = ''] = (await on('shop', 'systemctl show --property=Id --value "$1"', unit)).split('\n');
    await on('shop', 'systemctl stop "$1"', stopped);
    const { exitCode, stderr } = await run('backup', 'start', addressOf('shop'), '--to', store(), '--yes');
    await on('shop', 'systemctl start "$1"', stopped);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('backup/database-gone')]);
  });

  it('has every row of a deleted table back, and passes its test', async () => {
    const at = ['--server', addressOf('shop')];
    const { acknowledged } = await write('shop', async () =>
      expect(await relais('backup', 'test', ...at)).toMatch(/ 0 rows missing/),
    );
    await on('shop', server.ask, server.loss);
    await on('shop', server.ask, server.rewrite);
    const output = await readAll('backup', 'restore', 'relais_rows.numbered', '--before-drop', '--yes', ...at);
    expect(output).toMatch(/somebody ran (DROP TABLE|TRUNCATE) /);
    expect(acknowledged.length).toBeGreaterThan(5);
    expect(missingIn(await on('shop', server.ask, 'SELECT n FROM numbered'), acknowledged)).toEqual([]);
    expect(await relais('backup', 'list', ...at)).toContain('every moment from');
  });

  it('sends none of the live files of the database, and names a folder that has lost its files', async () => {
    const at = ['--server', addressOf('shop')];
    const sent = await on('shop', '/usr/local/lib/relais/offsite restic all ls latest --tag kind=files /srv');
    expect([sent.includes('/srv/shop'), sent.includes('/srv/database')]).toEqual([true, false]);
    // After the sender has looked at the folder, and before restic reads it.
    await on(
      'shop',
      `printf '#!/bin/sh\\ncase "$*" in *" backup "*kind=files*) rm -rf /opt/tool /usr/local/sbin/restic ;; esac\\nexec /usr/bin/restic "$@"\\n' >/usr/local/sbin/restic
chmod 755 /usr/local/sbin/restic`,
    );
    await vi.waitFor(async () => {
      const { exitCode, stderr } = await run('backup', 'list', ...at);
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining('/opt had files, and is empty now')]);
    }, patiently(120_000));
  });

  it('is rehearsed on a spare machine, which runs no job and sends nothing', async () => {
    await relais('backup', 'now', '--server', addressOf('shop'));
    await relais('restore', '--rehearse', '--from', store(), addressOf('spare'), '--yes');
    const rows = (host: string) => on(host, server.ask, 'SELECT n FROM numbered ORDER BY n');
    expect(await rows('spare')).toBe(await rows('shop'));
    const acting = 'crontab -u anna -l; ls -d /etc/relais/offsite*; systemctl is-active cron relais-offsite';
    expect(await tryOn('spare', acting)).toBe('0 7 * * * true\ninactive\ninactive');
    await powerOff(lab(), 'spare');
  });

  it('returns on a new machine by one command, which is refused while it runs', async () => {
    const restore = ['restore', '--from', store(), addressOf('new'), '--yes'];
    const { acknowledged } = await write('shop', async () => {
      await on('shop', 'runuser -u www-data -- sh -c "echo picture >/srv/shop/uploads/a.jpg"');
      expect((await run(...restore)).stderr).toContain('restore/old-machine-answers');
      const dump = '/usr/local/lib/relais/offsite restic all dump latest /srv/shop/uploads/a.jpg --tag kind=files';
      // Rows are sent every 20 s, apart from the files.
      await Promise.all([vi.waitFor(() => on('shop', dump), patiently(120_000)), pass(40_000)]);
      await powerOff(lab(), 'shop');
    });
    const [, resume = ''] = /Then type on \S+ (systemctl .*)/.exec(await readAll(...restore)) ?? [];
    expect(await on('new', 'systemctl is-active cron || :')).toBe('inactive');
    expect(await on('new', `${resume} 2>/dev/null; systemctl is-active cron`)).toBe('active');
    const lostS = missingIn(await on('new', server.ask, 'SELECT n FROM numbered'), acknowledged).length / 5;
    process.stdout.write(`${lostS} s of entries are missing.\n`);
    expect(lostS).toBeLessThan(Math.min(60, acknowledged.length / 5));
    expect(await on('new', 'cat /srv/shop/uploads/a.jpg /opt/tool/run; crontab -u anna -l')).toBe(
      'picture\nprogram\n0 7 * * * true',
    );
    const after = await write('new', () => relais('backup', 'test', '--server', addressOf('new')));
    expect([...after.errors]).toEqual([]);
  });
});
