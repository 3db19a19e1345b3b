/** One site on a pair with an arbiter, and the same site on a plain Debian server with Debian's settings. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import { runRelais } from '../../test/real/run-relais.ts';
import { type DatabaseName, databases } from '../../test/support/numbered-databases.ts';

export const servers = ['nginx', 'apache'] as const;
export type ServerName = (typeof servers)[number];

export const [phpSite, proxySite, staticSite] = ['shop.test', 'app.test', 'static.test'];

const logins = {
  mariadb: "'mysql:host=localhost;dbname=shop', 'www-data', null",
  postgresql: "'pgsql:dbname=shop', null, null",
};

const staticPage = `${'A shop. '.repeat(100)}\n`;

/** PHP keeps its connection. */
const pagesOf = (engine: DatabaseName): Readonly<Record<string, string>> => {
  const open = `<?php $db = new PDO(${logins[engine]}, [PDO::ATTR_PERSISTENT => true, PDO::ATTR_EMULATE_PREPARES => true]);`;
  const insert = `$db->exec("INSERT INTO orders (item) VALUES ('a book')"); echo 'ok';`;
  const key = engine === 'mariadb' ? 'INT AUTO_INCREMENT' : 'SERIAL';
  return {
    'index.html': staticPage,
    'prepare.php': `${open} $db->exec('CREATE TABLE IF NOT EXISTS orders (id ${key} PRIMARY KEY, item TEXT)'); for ($n = 0; $n < 10; $n++) { ${insert} }`,
    'read.php': `${open} echo json_encode($db->query('SELECT * FROM orders ORDER BY id LIMIT 10')->fetchAll());`,
    'write.php': `${open} ${insert}`,
    'session.php': `<?php session_start(); $_SESSION['basket'] = 1; echo 'ok';`,
    'work.php': `${open} $until = spent() + 25000; while (spent() < $until) for ($n = 0; $n < 2000; $n++) md5("$n"); ${insert}
function spent() { $used = getrusage(); return $used['ru_utime.tv_sec'] * 1e6 + $used['ru_utime.tv_usec']; }`,
    'stuck.php': '<?php sleep(20);',
  };
};

/** A program with one thread, which accepts every connection. Each page takes 25 ms. */
const program = `import asyncio
turn = asyncio.Lock()
async def answer(reader, writer):
    if await reader.read(65536):
        async with turn:
            await asyncio.sleep(0.025)
        writer.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 2\\r\\nConnection: close\\r\\n\\r\\nok")
    writer.close()
async def main():
    await (await asyncio.start_server(answer, "127.0.0.1", 3000, backlog=4096)).serve_forever()
asyncio.run(main())`;

const startProgram = `systemctl is-active --quiet program ||
systemd-run --quiet --unit program -p LimitNOFILE=65536 python3 -c "$1"`;

export const onHost = async (lab: Lab, host: string, script: string, ...words: readonly string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await runOn(lab, host, ['sh', '-ec', script, 'sh', ...words], {
    timeoutMs: 600_000,
  });
  if (exitCode !== 0) throw new Error(`${host}: ${script}\n${stdout}${stderr}`);
  return stdout;
};

export const addressOf = ({ hosts }: Lab, name: string): string =>
  hosts.find((host) => host.name === name)?.address ?? '';

export const setUpPair = async (lab: Lab, folder: string, engine: DatabaseName, server: ServerName): Promise<void> => {
  for (const name of ['site', 'static']) mkdirSync(path.join(folder, name), { recursive: true });
  writeFileSync(path.join(folder, 'static/index.html'), staticPage);
  for (const [name, text] of Object.entries(pagesOf(engine))) writeFileSync(path.join(folder, 'site', name), text);
  writeFileSync(
    path.join(folder, 'relais.yaml'),
    `cluster: busy-day
nodes: { web1: ${addressOf(lab, 'web1')}, web2: ${addressOf(lab, 'web2')} }
arbiter: ${addressOf(lab, 'arbiter')}
fencing: none
failover: balanced
services:
  web:
    address: ${lab.services[0]?.address}
    database: { engine: ${engine}, names: [shop] }
    ${server}:
      packages: [${databases[engine].phpPackage}]
      sites:
        ${phpSite}: { root: ./site, php: yes, user: www-data }
        ${staticSite}: { root: ./static }
        ${proxySite}: { proxy: "http://127.0.0.1:3000" }
`,
  );
  await Promise.all(['web1', 'web2'].map((node) => onHost(lab, node, startProgram, program)));
  const other = server === 'nginx' ? 'apache2' : 'nginx';
  const { exitCode, stdout, stderr } = await runRelais(folder, ['apply', '--yes', '--allow', `stop:${other}`]);
  if (exitCode !== 0) throw new Error(`relais apply failed:\n${stdout}${stderr}`);
};

const plainDatabase = {
  mariadb: `systemctl start mariadb
mariadb -e "CREATE DATABASE IF NOT EXISTS shop; GRANT ALL ON shop.* TO 'www-data'@localhost IDENTIFIED VIA unix_socket"`,
  postgresql: `[ -n "$(pg_lsclusters -h)" ] || pg_createcluster "$(ls /usr/lib/postgresql)" main
systemctl start "postgresql@$(ls /usr/lib/postgresql)-main"; cd /
runuser -u www-data -- psql -c '' shop 2>/dev/null ||
  runuser -u postgres -- psql -c 'CREATE USER "www-data"' -c 'CREATE DATABASE shop OWNER "www-data"'`,
};

const plainServer = {
  nginx: `systemctl stop apache2 2>/dev/null || :
apt-get -qq install nginx
cat >/etc/nginx/sites-enabled/default <<'END'
server {
  listen 80; server_name ${phpSite}; root /var/www/shop; index index.php index.html;
  location / { try_files $uri $uri/ /index.php?$args; }
  location ~ \\.php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php-fpm.sock; }
}
server { listen 80; server_name ${staticSite}; root /var/www/shop; location / { try_files $uri $uri/ =404; } }
server { listen 80; server_name ${proxySite}; location / { proxy_pass http://127.0.0.1:3000; } }
END
systemctl restart nginx`,
  apache: `systemctl stop nginx 2>/dev/null || :
a2enmod -q proxy_fcgi proxy_http; a2enconf -q 'php*-fpm'
cat >/etc/apache2/sites-enabled/000-default.conf <<'END'
<VirtualHost *:80>
  ServerName ${phpSite}
  ServerAlias ${staticSite}
  DocumentRoot /var/www/shop
  CustomLog /var/log/apache2/access.log combined
  <Directory /var/www/shop>
    AllowOverride All
  </Directory>
</VirtualHost>
<VirtualHost *:80>
  ServerName ${proxySite}
  ProxyPass / http://127.0.0.1:3000/
</VirtualHost>
END
systemctl restart apache2`,
};

export const setUpPlain = async (lab: Lab, engine: DatabaseName, server: ServerName): Promise<void> => {
  for (const [name, text] of Object.entries(pagesOf(engine)))
    await onHost(lab, 'plain', 'mkdir -p /var/www/shop; printf %s "$2" >"/var/www/shop/$1"', name, text);
  const script = `export DEBIAN_FRONTEND=noninteractive; apt-get -qq update
${plainDatabase[engine]}\n${plainServer[server]}\nsystemctl start "$(basename /usr/lib/systemd/system/php*-fpm.service)"`;
  await onHost(lab, 'plain', `${script}\n${startProgram}`, program);
};
