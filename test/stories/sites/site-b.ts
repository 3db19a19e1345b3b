/** A stack of containers with PostgreSQL and Valkey at one address, a PHP site on nginx at another, and a BMC for each node. */
import { logins } from '../../support/probes/logins.ts';
import { stackPort, stackProbes } from '../../support/probes/stack.ts';
import { databaseName } from '../../support/probes/tables.ts';
import { noticesUrl } from '../../support/probes/work/listener.ts';
import { notices } from '../../support/probes/work/reported.ts';
import { containers, oneHolder, pageOfVersion, pages } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { busyPages } from '../events/busy.ts';
import { pagesIn, type Site } from '../site.ts';

const inStack = Object.values(stackProbes);

/** A program that can't show its first page ends at once. */
const start = `php /pages/index.php >/dev/null && exec php -d extension=pdo -d extension=pdo_pgsql -d upload_max_filesize=32M -d post_max_size=32M -q -S 0.0.0.0:8080 -t /pages`;

const compose = `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "${start}"]
    user: "1000"
    init: true
    ports: ["${stackPort}:8080"]
    environment: { PASSWORD: "\${PASSWORD}", PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [uploads:/uploads, ./pages:/pages, "/etc/hostname:/etc/node:ro"]
    depends_on: [db, cache]
  db:
    image: postgres:17
    environment: { POSTGRES_USER: ${databaseName}, POSTGRES_PASSWORD: "\${PASSWORD}" }
    volumes: [db:/var/lib/postgresql/data]
  cache:
    image: valkey/valkey:8
volumes: { uploads: , db: }
`;

/** Makes the image from Debian's packages, so that no registry has it. */
export const makeImage = `set -e
top=$(mktemp -d); cd "$top"; mkdir -p root/usr/bin root/usr/lib root/usr/lib64 root/etc debs/partial; mkdir -m 1777 root/tmp; : >none
for folder in bin lib lib64; do ln -s "usr/$folder" "root/$folder"; done
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends podman runc >/dev/null
apt-get -qq -o Dir::State::status="$top/none" -o Dir::Cache="$top" -o Dir::Cache::archives="$top/debs" \\
  install --download-only --no-install-recommends dash php-cli php-pgsql
for deb in debs/*.deb; do dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C root --exclude=./usr/share/doc; done
ln -sf "$(basename root/usr/bin/php[0-9]*)" root/usr/bin/php
tar -c -C root . | podman import -q --change 'ENV PATH=/usr/bin' - localhost/php:1
cd /; rm -r "$top"`;

export const siteB: Site = {
  name: 'story-b',
  debian: '13',
  engine: 'postgresql',
  services: [inStack, [logins]],
  work: [oneHolder, pages, containers, notices],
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
    compose:
      file: ./compose.yaml
      volumes: { uploads: sync, ./pages: copy, /etc/hostname: no }
  members:
    address: ${addresses[1]}/24
    nginx: { sites: { ${siteName}: { root: ./members, php: yes, busy: ./busy.html } } }
`,
    'bmc-password': 'of-a-story',
    'compose.yaml': compose,
    '.env': 'PASSWORD=of-a-story\n',
    ...pagesIn('pages', inStack),
    'pages/index.php': pageOfVersion(version),
    ...pagesIn('members', [logins]),
    ...busyPages('members'),
    'members/index.php': pageOfVersion(version),
  }),
};
