/** nginx with a PHP site and a stack with PostgreSQL and Valkey, a second stack at an address of its own, and a BMC for each node. */
import { logins } from '../../support/probes/logins.ts';
import { stackPort, stackProbes, stackSite, uploadsAtPort } from '../../support/probes/stack.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { noticesUrl } from '../../support/probes/work/listener.ts';
import { notices } from '../../support/probes/work/reported.ts';
import {
  containers,
  containersOfSite,
  containersOnce,
  oneHolder,
  pageOfVersion,
  pages,
} from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { busyPages } from '../events/busy.ts';
import { pagesIn, type Site } from '../site.ts';

const inStack = Object.values(stackProbes);

/** A program that can't show its first page ends at once. */
const start = `php /pages/index.php >/dev/null && exec php -d extension=pdo -d extension=pdo_pgsql -d upload_max_filesize=32M -d post_max_size=32M -q -S 0.0.0.0:8080 -t /pages`;

const app = `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "${start}"]
    user: "1000"
    init: true
    ports: ["${stackPort}:8080"]
    environment: { PASSWORD: "\${PASSWORD}", PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [uploads:/uploads, ./pages:/pages, "/etc/hostname:/etc/node:ro"]
`;

const album = `${app}volumes: { uploads: }\n`;

const compose = `${app}    depends_on: [db, cache]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: ${databaseName}, POSTGRES_PASSWORD: "\${PASSWORD}" }
    volumes: [db:/var/lib/postgresql/data]
  cache:
    image: valkey/valkey:8
volumes: { uploads: , db: }
`;

const volumes = '{ uploads: sync, ./pages: copy, /etc/hostname: no }';

export const siteB: Site = {
  name: 'story-b',
  debian: '13',
  engine: 'postgresql',
  services: [[...inStack, logins], [uploadsAtPort]],
  work: [oneHolder, pages, containers, containersOfSite, containersOnce, notices],
  files: ({ web1, web2, arbiter, bmcs, addresses, gateway }, version) => ({
    'relais.yaml': `cluster: story-b
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing:
  web1: { ipmi: ${bmcs[0]}, username: ha, password: { file: ./bmc-password }, cipher: 3 }
  web2: { ipmi: ${bmcs[1]}, username: ha, password: { file: ./bmc-password }, cipher: 3 }
failover: balanced
backups: arbiter
notify: [{ webhook: "${noticesUrl(gateway)}" }]
services:
  web:
    address: ${addresses[0]}/24
    database: postgresql
    valkey: yes
    nginx:
      sites:
        ${siteName}: { root: ./members, php: yes, busy: ./busy.html }
        ${stackSite}: { compose: { file: ./compose.yaml, volumes: ${volumes} } }
  album:
    address: ${addresses[1]}/24
    compose: { file: ./album.yaml, volumes: ${volumes} }
`,
    'bmc-password': 'of-a-story',
    'compose.yaml': compose,
    'album.yaml': album,
    '.env': 'PASSWORD=of-a-story\n',
    ...pagesIn('pages', inStack),
    'pages/index.php': pageOfVersion(version),
    ...pagesIn('members', [logins]),
    ...busyPages('members'),
    'members/index.php': pageOfVersion(version),
  }),
};
