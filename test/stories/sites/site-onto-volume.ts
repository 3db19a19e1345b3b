/** A stack with SQLite and uploads, whose files Syncthing has copied so far. Its `files` have no `accept:`, so they ask for the volume. */
import { mirroredProbes } from '../../support/probes/mirrored.ts';
import { stackSite } from '../../support/probes/stack.ts';
import { containersOfSite, containersOnce, oneHolder, pageOfVersion } from '../../support/probes/work/served.ts';
import { pagesIn, type Site } from '../site.ts';

const probes = [mirroredProbes.uploads, mirroredProbes.sqlite];

const serve = '-d extension=pdo -d extension=pdo_sqlite -d upload_max_filesize=32M -d post_max_size=32M -q';

export const siteOntoVolume: Site = {
  name: 'story-onto-volume',
  debian: '13',
  hosts: 'both-databases-and-volumes',
  engines: [],
  services: [probes],
  isCheckedAtRest: true,
  work: [oneHolder, containersOfSite, containersOnce],
  files: ({ web1, web2, arbiter, addresses }, version) => ({
    'relais.yaml': `cluster: story-onto-volume
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: patient
backups: none
services:
  web:
    address: ${addresses[0]}/24
    nginx:
      sites:
        static.test: { root: ./static, default: yes }
        ${stackSite}: { compose: { file: ./compose.yaml, volumes: { uploads: sync, old: sync, ./pages: copy, /etc/hostname: no }, writes-as: { app: any } } }
`,
    'compose.yaml': `services:
  app:
    image: localhost/php:1
    command: php ${serve} -S 0.0.0.0:8080 -t /pages
    user: "1000"
    ports: ["8080:8080"]
    environment: { PHP_CLI_SERVER_WORKERS: 6 }
    volumes: [uploads:/uploads, old:/old, ./pages:/pages, "/etc/hostname:/etc/node:ro"]
volumes: { uploads: , old: }
`,
    'static/index.html': 'static',
    ...pagesIn('pages', probes),
    'pages/index.php': pageOfVersion(version),
  }),
};
