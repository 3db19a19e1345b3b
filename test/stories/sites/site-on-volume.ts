/** A stack with a server of its own, and so on a mirrored volume. RELAIS_MONGODB names a folder with bin/mongod, which adds MongoDB. */
import { makeImageOf } from '../../support/php-image.ts';
import { etcdOptions, mirroredProbes, mongodbProbe } from '../../support/probes/mirrored.ts';
import { stackSite } from '../../support/probes/stack.ts';
import { containersOfSite, containersOnce, oneHolder, pageOfVersion } from '../../support/probes/work/served.ts';
import { pagesIn, type Site } from '../site.ts';

export const mongodbFolder = process.env.RELAIS_MONGODB;

const probes = [...Object.values(mirroredProbes), ...(mongodbFolder ? [mongodbProbe] : [])];

/** relais knows a server by the name of its image. */
export const makeImages = `${makeImageOf('php', ['php-cli', 'php-sqlite3', 'etcd-server', ...(mongodbFolder ? ['php-mongodb'] : [])])}
for name in etcd mongo; do podman tag localhost/php:1 localhost/$name:1; done`;

const extensions = ['pdo', 'pdo_sqlite', ...(mongodbFolder ? ['mongodb'] : [])].map((name) => `-d extension=${name}`);
const serve = `${extensions.join(' ')} -d upload_max_filesize=32M -d post_max_size=32M -q -S 0.0.0.0:8080 -t /pages`;
const etcdUrls = '--listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://etcd:2379';

/** As a program that opens its database at its start. */
const awaitServers = `<?php
foreach (${mongodbFolder ? "['etcd:2379', 'mongodb:27017']" : "['etcd:2379']"} as $server) while (!@stream_socket_client($server)) usleep(20000);
`;

const mongodb = `  mongodb:
    image: localhost/mongo:1
    command: /opt/mongodb/bin/mongod --dbpath /data/db --bind_ip_all --quiet --wiredTigerCacheSizeGB 0.25
    volumes: [mongodb:/data/db, "/opt/mongodb:/opt/mongodb:ro"]
`;

export const siteOnVolume: Site = {
  name: 'story-volume',
  debian: process.env.RELAIS_DEBIAN === '12' ? '12' : '13',
  hosts: 'mirrored-volume',
  engines: [],
  services: [probes],
  writeEveryMs: 400,
  isCheckedAtRest: true,
  // In a lab without CAP_SYS_RESOURCE: docs/lab.md
  mayReport: ({ message }) => message.includes('Permission denied to resize filesystem'),
  work: [oneHolder, containersOfSite, containersOnce],
  files: ({ web1, web2, arbiter, addresses }, version) => ({
    'relais.yaml': `cluster: story-volume
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: patient
services:
  web:
    address: ${addresses[0]}/24
    nginx:
      sites:
        ${stackSite}:
          compose:
            file: ./compose.yaml
            volumes: { uploads: sync, etcd: sync, ./pages: copy, /etc/hostname: no${mongodbFolder ? ', mongodb: sync, /opt/mongodb: no' : ''} }
`,
    'compose.yaml': `services:
  app:
    image: localhost/php:1
    command: [dash, -c, "php /pages/index.php >/dev/null && php /pages/await.php && exec php ${serve}"]
    user: "1000"
    ports: ["8080:8080"]
    environment: { PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [uploads:/uploads, ./pages:/pages, "/etc/hostname:/etc/node:ro"]
    depends_on: [etcd${mongodbFolder ? ', mongodb' : ''}]
  etcd:
    image: localhost/etcd:1
    command: etcd --data-dir=/etcd/data ${etcdUrls} ${etcdOptions}
    volumes: [etcd:/etcd]
${mongodbFolder ? mongodb : ''}volumes: { uploads: , etcd: , mongodb: }
`,
    ...pagesIn('pages', probes),
    'pages/await.php': awaitServers,
    'pages/index.php': pageOfVersion(version),
  }),
};
