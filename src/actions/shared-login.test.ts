import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { assert, expect, it, onTestFinished } from 'vitest';
import { readConfig } from '../config/read-config.ts';
import { listFolder } from '../hosts/controller-files.ts';
import { sharedLogins } from './shared-login.ts';

const faultsOf = async (name: string, text: string, more = ''): Promise<readonly string[]> => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-login-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, root] = [path.join(folder, 'relais.yaml'), path.join(folder, 'shop')];
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), text);
  const { config } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web: { address: 192.0.2.9/24, database: mariadb, nginx: { sites: { a.test: { root: ./shop, php: yes${more} } } } }
`,
    file,
  );
  assert(config);
  const faults = await sharedLogins(
    config,
    new Map([[root, await listFolder(root, { file, holds: 'program', shown: 'public' })]]),
  );
  return faults.map(({ message }) => message);
};

it.each([
  ['db.php', "<?php\nnew PDO('mysql:dbname=web', 'www-data');"],
  ['app/Config/database.php', '<?php\r\nreturn ["user" => "www-data"];\r\n'],
  ['.env', 'A=1\nDB_USERNAME=www-data\n'],
  ['.env.local', 'A=1\nDATABASE_URL=mysql://www-data@localhost/web\n'],
])('finds the login in %s', async (name, text) => {
  expect(await faultsOf(name, text)).toEqual([
    `shop/${name} names www-data in line 2, but a.test logs in to its database as site_a_test.`,
  ]);
  expect(await faultsOf(name, text, ', user: www-data')).toEqual([]);
});

it.each([
  ['db.php', "<?php\n// new PDO('mysql:dbname=web', 'www-data');"],
  ['index.php', '<?php echo "chown www-data:www-data uploads";'],
  ['vendor/a/config.php', "<?php $user = 'www-data';"],
])('takes nothing in %s for a login', async (name, text) => {
  expect(await faultsOf(name, text)).toEqual([]);
});
