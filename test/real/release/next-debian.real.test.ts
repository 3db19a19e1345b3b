/** `relais upgrade --release 13` while visitors read and write: none of them gets an error. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, describe, expect, it } from 'vitest';
import { realHostsImpossible } from '../../../src/extras/lab/choose-engine.ts';
import { labForTests } from '../../support/lab-for-tests.ts';
import { databases } from '../../support/numbered-databases.ts';
import { adminOf } from '../admin.ts';
import { examplesWithData } from '../examples-with-data.ts';
import { isAll } from '../extent.ts';
import type { Entry } from '../wordpress-author.ts';
import {
  addressIn,
  isUpgraded,
  losesNothing,
  machines,
  nodes,
  put,
  rowsIn,
  trimHosts,
  writeSites,
} from './old-cluster.ts';
import { storedFolder, stores } from './stores.ts';

const impossible = await realHostsImpossible();
const examples = path.join(import.meta.dirname, '../../../examples');

const proxy = `defaults
  mode http
  timeout connect 5s
  timeout client 60s
  timeout server 60s
frontend front
  bind :8080
  http-request return status 200 content-type text/plain string well
`;

const cases = [
  {
    engine: 'mariadb',
    example: 'wordpress',
    sites: [rowsIn('mariadb'), ...stores],
    services: (ip: string, sites: string, second: string) => `accept: [asynchronous-files:web]
services:
  web:
    address: ${ip}/24
    database: { engine: mariadb, names: [wordpress] }
    sync: [${storedFolder}]
    apache:
      packages: [php-mysql, php-sqlite3, php-xml]
      sites:
${sites}        blog.test: { root: ./wordpress, php: yes, writable: yes, expect: /readme.html }
  front: { address: ${second}/24, haproxy: { conf: ./haproxy.cfg }, ports: [8080], expect: "http://127.0.0.1:8080/" }
`,
  },
  {
    engine: 'postgresql',
    example: 'node-postgresql',
    sites: [rowsIn('postgresql')],
    services: (ip: string, sites: string) => `backups: arbiter
services:
  web:
    address: ${ip}/24
    database: { engine: postgresql, names: [relais_rows, entries] }
    nginx:
      packages: [php-pgsql]
      sites:
${sites}        entries.test: { proxy: "http://127.0.0.1:3000" }
  app:
    unit: { name: entries, file: ./entries.service, folder: ./app, packages: [nodejs, node-pg] }
    expect: http://127.0.0.1:3000/health
`,
  },
] as const;

/** Story C upgrades a site with MariaDB. */
const tried = cases.filter(({ engine }) => isAll || engine === 'postgresql');

describe.skipIf(impossible !== undefined).each(tried)(
  'from Debian 12 to 13 with $engine',
  ({ engine, sites, services, example: name }) => {
    const { lab } = labForTests({ name: `next-${engine}`, debian: '12', nodes: machines, hosts: engine });
    const folder = mkdtempSync(path.join(tmpdir(), 'relais-release-'));
    const admin = adminOf(lab, () => folder);
    const { on, relais, run } = admin;
    afterAll(() => rmSync(folder, { recursive: true }));

    it('fails no request, and loses no entry', { timeout: 5_400_000 }, async () => {
      const example = examplesWithData.find((each) => each.name === name);
      if (example === undefined) throw new Error(name);
      const place = { ip: addressIn(lab(), 100), site: example.site, patienceMs: 60_000 };
      cpSync(path.join(examples, name), folder, {
        recursive: true,
        filter: (file) => !file.endsWith('/wordpress/wordpress'),
      });
      example.prepare?.(folder);
      const [head, lines] = writeSites(lab(), folder, sites);
      put(folder, 'haproxy.cfg', proxy);
      put(folder, 'relais.yaml', head + services(place.ip, lines, addressIn(lab(), 101)));
      await trimHosts(lab());
      await relais('apply', '--yes', '--output', 'plain');
      await on(await admin.serving(), databases[engine].makeTable);
      await example.begin?.(place);
      if (engine === 'postgresql') await on(await admin.serving(), sortedTexts);
      for (const node of nodes)
        await on(node, "sed -i 's/^memory_limit.*/memory_limit = 333M/' /etc/php/8.2/fpm/php.ini");

      await on('one', "echo '# mine' >>/etc/systemd/journald.conf");

      const entries: Entry[] = [];
      const written = await losesNothing(lab(), sites, async () => {
        let ended: Awaited<ReturnType<typeof run>> | undefined;
        const upgrading = run('upgrade', '--release', '13', '--yes').then((result) => (ended = result));
        const refused: unknown[] = [];
        for (; ended === undefined; await pause(10_000))
          await example.write(place, `entry-${entries.length}-${refused.length}`).then(
            (entry) => entries.push(entry),
            (error) => refused.push(error),
          );
        const { exitCode, stderr } = await upgrading;
        process.stderr.write(stderr.replaceAll(/^.* running for .*\n/gm, ''));
        expect([exitCode, refused], stderr).toEqual([0, []]);
        expect(stderr).toMatch(/one keeps its changed configuration files.*journald.conf.dpkg-dist/);
        // Its own visitors keep a connection open, too.
        expect(stderr.match(/\w+(?= of \d+ requests failed)/g)).toEqual(['none', 'none']);
      });
      expect(written.flatMap(({ errors }) => [...errors])).toEqual([]);
      expect(await example.findMissing(place, entries)).toEqual([]);
      process.stderr.write(`${name}: ${entries.length} entries\n`);
      for (const node of nodes) expect(await on(node, 'php-fpm8.4 -i | grep ^memory_limit')).toContain('333M');
      if (engine === 'postgresql') await isNewPostgresql();
      else await makesSameTables();
      await isUpgraded(admin);
    });

    const sortedTexts = `cd /; runuser -u postgres -- psql -q entries -c 'CREATE TABLE words (word text COLLATE "de-x-icu" PRIMARY KEY);
INSERT INTO words SELECT md5(n::text) FROM generate_series(1, 50000) n'`;

    const isNewPostgresql = async (): Promise<void> => {
      const ask = (node: string, text: string) =>
        on(node, 'cd /; runuser -u postgres -- psql -XAtq entries -c "$1" 2>&1', text);
      for (const node of nodes) expect(await ask(node, 'SHOW server_version_num')).toMatch(/^17/);
      // PostgreSQL warns where an index was sorted by another version of the library.
      for (const node of nodes) expect(await ask(node, "SELECT count(*) FROM words WHERE word > ''")).toBe('50000');
      await relais('backup', 'test');
      const kept = await admin.remedyFor('the data of the former version of PostgreSQL');
      const [, node = '', remove = ''] = /type on (\w+):.*delete it there: (.*)$/s.exec(kept) ?? [];
      await on(node, remove);
    };

    const makesSameTables = async (): Promise<void> => {
      await on('one', "mariadb relais_rows -e 'CREATE TABLE later (word VARCHAR(9)) CHARACTER SET utf8mb4'");
      for (const node of nodes)
        expect(await on(node, "mariadb relais_rows -e 'SHOW CREATE TABLE later'")).toContain('utf8mb4_general_ci');
    };
  },
);
