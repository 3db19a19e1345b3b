/** The two projects of docker-server.sh. Their probes find the data in Docker as long as that has them. */
import { pagesIn, type Site } from '../../stories/site.ts';
import { mirroredProbes } from '../../support/probes/mirrored.ts';
import { linesOn, type Probe } from '../../support/probes/probe.ts';
import { stackProbes } from '../../support/probes/stack.ts';
import { databaseName, probeOfTable } from '../../support/probes/tables.ts';
import { uploadsIn } from '../../support/probes/uploads.ts';
import { valkeyAt } from '../../support/probes/valkey.ts';
import { startAsRoot } from '../../support/probes/work/owners.ts';
import { oneHolder, pageOfVersion } from '../../support/probes/work/served.ts';

const password = 'of-a-story';

const idOf = (name: string): string => `$(docker ps --quiet --filter 'name=${name}-1$')`;

/** @param container a pattern for its name. While it runs, `inDocker` reads the data. */
const either = (container: string, inDocker: Probe, own: Probe): Probe => ({
  ...own,
  read: async (lab, node) =>
    await ((await linesOn(lab, node, `echo ${idOf(container)}`)).join('') === '' ? own : inDocker).read(lab, node),
});

const table = (ask: string): Probe =>
  probeOfTable({
    ...{ name: 'rows', driver: 'php-mysql', mayLoseMs: 0, counter: 'INT AUTO_INCREMENT PRIMARY KEY', ask },
    login: `'mysql:host=db;dbname=shop', getenv('DB_USER'), getenv('PASSWORD')`,
  });

const addressOfCache = `"$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${idOf('app-cache')})"`;

const ofApp = [
  either('app-db', table(`docker exec ${idOf('app-db')} psql -XAt -U ${databaseName} -c "$1"`), stackProbes.rows),
  either('^/?app-app', uploadsIn('', '/var/lib/docker/volumes/app_uploads/_data'), mirroredProbes.uploads),
  either('app-cache', valkeyAt('', `-h ${addressOfCache}`), stackProbes.valkey),
];

const ofShop = [
  either(
    'shop-db',
    table(`docker exec ${idOf('shop-db')} mariadb -NB shop -e "$1"`),
    table('mariadb -NB shop -e "$1"'),
  ),
  either('^/?shop-app', uploadsIn('', '/opt/shop/uploads'), uploadsIn('/uploads', '/srv/volumes/shop/uploads')),
];

const serve = `-d extension=mysqlnd -d extension=pdo -d extension=pdo_pgsql -d extension=pdo_mysql -d upload_max_filesize=32M -d post_max_size=32M -q -S 0.0.0.0:8080 -t /pages`;

const program = (php: string, port: number, volumes: string, user = databaseName): string => `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "exec ${php} ${serve}"]
    init: true
    restart: always
    ports: ["127.0.0.1:${port}:8080"]
    environment: { DB_USER: ${user}, PASSWORD: "\${PASSWORD}", PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [${volumes}, "./pages:/pages:ro", "/etc/hostname:/etc/node:ro"]
`;

const asRoot = 'php -d extension=posix -d extension=pdo -d extension=pdo_sqlite /pages/start.php';

/** Below /opt. */
export const projects: Readonly<Record<string, string>> = {
  'app/compose.yaml': `${program(asRoot, 8081, 'uploads:/uploads, settings:/settings')}    depends_on: [db, cache]
  db:
    image: localhost/postgres:17
    restart: always
    environment: { POSTGRES_USER: ${databaseName}, POSTGRES_PASSWORD: "\${PASSWORD}" }
    volumes: [db:/var/lib/postgresql/data]
  cache:
    image: localhost/valkey:8
    restart: always
    volumes: [/data]
volumes: { uploads: , settings: , db: }
`,
  'app/.env': `PASSWORD=${password}\n`,
  ...pagesIn('app/pages', ofApp),
  'app/pages/index.php': pageOfVersion('1'),
  'app/pages/start.php': startAsRoot,
  'shop/docker-compose.yml': `${program('php', 8082, './uploads:/uploads', 'root')}    user: "1000"
  db:
    image: localhost/mariadb:11
    environment: { MARIADB_DATABASE: shop, MARIADB_ROOT_PASSWORD: "\${PASSWORD}" }
    volumes: [./db:/var/lib/mysql]
`,
  'shop/.env': `PASSWORD=${password}\n`,
  ...pagesIn('shop/pages', ofShop),
  'shop/pages/index.php': pageOfVersion('1'),
};

/**
 * Stands for MongoDB. It refuses a copy that was made while it ran. Its last write leaves the time of the file as it was, like one through mmap.
 */
const server = `<?php
if (is_file('/store/lock') && file_get_contents('/store/lock') != fileinode('/store/lock')) { echo "torn files\\n"; exit(1); }
if (!is_file('/store/mapped')) file_put_contents('/store/mapped', random_bytes(16));
touch('/store/lock');
file_put_contents('/store/lock', fileinode('/store/lock'));
pcntl_async_signals(true);
pcntl_signal(SIGTERM, function () {
  $at = filemtime('/store/mapped');
  file_put_contents('/store/mapped', random_bytes(16));
  touch('/store/mapped', $at);
  unlink('/store/lock');
  exit;
});
while (true) sleep(1);
`;

/** Below /opt: `app` with a server of its own. */
export const withServer: Readonly<Record<string, string>> = {
  'app/pages/server.php': server,
  'app/compose.yaml': (projects['app/compose.yaml'] ?? '').replace('[db, cache]', '[db, cache, store]').replace(
    'volumes: { uploads: ,',
    `  store:
    image: localhost/mongo:8
    command: [php, /pages/server.php]
    restart: always
    volumes: [store:/store, "./pages:/pages:ro"]
volumes: { store: , uploads: ,`,
  ),
};

export const dockerSite: Site = {
  name: 'story-docker',
  debian: '13',
  engines: ['postgresql', 'mariadb'],
  services: [[...ofApp, ...ofShop.map((probe) => ({ ...probe, site: 'shop.test' }))]],
  work: [oneHolder],
  files: ({ web1, web2, arbiter, addresses }) => ({
    'lab.yaml': `cluster: story-docker
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${addresses[0]}/24
    nginx: { sites: { app.test: { compose: { file: ./compose.yaml, volumes: { files: sync } } } } }
`,
    // So that the hosts get DRBD.
    'compose.yaml': `services: { app: { image: localhost/php:1, ports: ["80:80"], volumes: ["files:/files"] } }
volumes: { files: }
`,
  }),
};
