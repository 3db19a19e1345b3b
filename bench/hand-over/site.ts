/** A lab for a static site, PHP on MariaDB, and a stack on PostgreSQL that needs 4 s to start, all at one address. */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { realHostsImpossible } from '../../src/extras/lab/choose-engine.ts';
import { downLab } from '../../src/extras/lab/down-lab.ts';
import { findLab } from '../../src/extras/lab/find-lab.ts';
import { writeFiles } from '../../test/stories/scene.ts';
import { networkOf } from '../../test/stories/site.ts';
import { packagesOf } from '../../test/support/host-kinds.ts';
import { networksForTests } from '../../test/support/lab-for-tests.ts';
import { makeImage } from '../../test/support/php-image.ts';
import { on, relais } from '../two-places/site.ts';

const impossible = await realHostsImpossible();
if (impossible !== undefined) {
  console.log(`Left out: it wants real hosts, and ${impossible}.`);
  process.exit(0);
}

export const name = `hand-over-${process.pid}`;
export const folder = path.join(tmpdir(), `relais-${name}`);
const { web1, web2, arbiter, addresses } = networkOf((await networksForTests(1))[0] ?? '');
export const [ip] = addresses;

export const fileText = (ofStack: string): string => `cluster: ${name}
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services:
  web:
    address: ${ip}/24
    database: [postgresql, { engine: mariadb, names: [shop] }]
    nginx:
      packages: [php-mysql]
      sites:
        static.test: { root: ./static }
        php.test: { root: ./shop, php: yes, user: www-data }
        stack.test: { compose: { file: ./compose.yaml, volumes: { ./pages: copy }${ofStack} } }
`;

const orderPage = (login: string): string => `<?php http_response_code(500);
$database = new PDO(${login});
try { $database->exec('INSERT INTO orders VALUES (DEFAULT)'); http_response_code(200); }
catch (PDOException) { $database->exec('CREATE TABLE IF NOT EXISTS orders (id SERIAL PRIMARY KEY)'); }
`;

const files = {
  'relais.yaml': fileText(''),
  'compose.yaml': `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "php -r 'sleep(4);' && exec php -d extension=pdo -d extension=pdo_pgsql -q -S 0.0.0.0:8080 -t /pages"]
    ports: ["8080:8080"]
    environment: { PHP_CLI_SERVER_WORKERS: 4 }
    volumes: [./pages:/pages]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD: of-a-bench }
`,
  'static/index.html': 'static',
  'shop/index.php': 'shop',
  'shop/order.php': orderPage("'mysql:host=localhost;dbname=shop', 'www-data'"),
  'pages/index.php': 'stack',
  'pages/order.php': orderPage("'pgsql:host=db;dbname=app', 'app', 'of-a-bench'"),
};

/** Nothing is applied yet when the work begins. */
export const withLab = async (work: () => Promise<void>): Promise<void> => {
  try {
    writeFiles(folder, files);
    await relais({ folder }, 'lab', 'up', '--packages', packagesOf('both-databases-and-stacks').join());
    await on({ lab: await findLab(name) }, 'web1', makeImage);
    // Only the stack uses PostgreSQL. The image of the hosts has its driver for other tests.
    for (const node of ['web1', 'web2']) await on({ lab: await findLab(name) }, node, 'phpdismod pgsql pdo_pgsql');
    await work();
  } finally {
    await downLab(name);
    rmSync(folder, { recursive: true, force: true });
  }
};
