/** A small company: nginx with WordPress, a PHP site, two stacks and a program that runs once, both databases, a third stack at an address of its own, and a BMC for each node. */
import { escapeBytes } from '../../../src/formats/bytes-as-text.ts';
import { logins } from '../../support/probes/logins.ts';
import { stackProbes, stackSite, uploadsAtPort } from '../../support/probes/stack.ts';
import { databaseName, rowsIn } from '../../support/probes/tables.ts';
import { valkey } from '../../support/probes/valkey.ts';
import { noticesUrl } from '../../support/probes/work/listener.ts';
import { miniflux, minifluxFiles, minifluxSite } from '../../support/probes/work/miniflux.ts';
import { notes, notesFiles, notesOnce, notesRows, notesService } from '../../support/probes/work/once.ts';
import { owners, startAsRoot } from '../../support/probes/work/owners.ts';
import { notices } from '../../support/probes/work/reported.ts';
import {
  containers,
  containersOfSite,
  containersOnce,
  oneHolder,
  pageOfVersion,
  pages,
  wordpress,
} from '../../support/probes/work/served.ts';
import { siteUsers } from '../../support/probes/work/site-users.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { busyPages } from '../events/busy.ts';
import { pagesIn, type Site } from '../site.ts';
import { appService, appVolumes, dataServices } from './php-stack.ts';

const inStack = Object.values(stackProbes);
const ofMembers = [logins, rowsIn.mariadb, valkey];

const album = `${appService('php')}    user: "1000"\nvolumes: { uploads: }\n`;

const asRoot = 'php -d extension=posix -d extension=pdo -d extension=pdo_sqlite /pages/start.php';

const compose = (more: string): string => `${appService(asRoot, 'settings:/settings')}    depends_on: [db, cache]
${more}${dataServices}volumes: { uploads: , settings: , db: }
`;

/** Version 2 does without it. */
const mailerService = `  mailer:
    image: localhost/php:1
    command: php -d extension=pdo -d extension=pdo_pgsql /mailer.php
    environment: { PASSWORD: "\${PASSWORD}" }
    volumes: [./mailer.php:/mailer.php]
`;

export const lastTask = 'the last task is done';

/** A worker finishes its task after the signal. A standby refuses this statement. */
const mailer = `<?php pcntl_sigprocmask(SIG_BLOCK, [SIGTERM]); pcntl_sigwaitinfo([SIGTERM]); usleep(300000);
(new PDO('pgsql:host=db', '${databaseName}', getenv('PASSWORD')))->exec('CREATE TEMPORARY TABLE sent ()');
echo "${lastTask}\\n";`;

/**
 * Visitors wait for some 10 s, twice as long as a queue may stand in a rush. That counts from their last upload, so it is the same on a machine
 * that needs 8 s to replace a container.
 */
const slowly = (page: string): string =>
  page.replace('<?php', `<?php sleep(max(0, max([0, ...array_map('filemtime', glob('/uploads/*'))]) + 11 - time()));`);

const picture = '89504e470d0a1a0a00c3a9ff';
const checkPicture = `if (bin2hex(file_get_contents('/pages/logo.png')) != '${picture}') echo ' with a damaged picture';\n`;

const brokenWorker = `\n    workers: { queue: { run: "echo this worker is broken >&2; exit 1", site: ${siteName} } }`;

export const siteB: Site = {
  name: 'story-b',
  debian: '13',
  engines: ['postgresql', 'mariadb'],
  services: [[...inStack, ...ofMembers, notesRows], [uploadsAtPort]],
  work: [
    oneHolder,
    pages,
    containers,
    containersOfSite,
    containersOnce,
    owners,
    siteUsers,
    notices,
    wordpress,
    miniflux,
    notesOnce,
  ],
  files: ({ web1, web2, arbiter, bmcs, addresses, gateway }, version) => ({
    'relais.yaml': `cluster: story-b
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing:
  web1: { ipmi: ${bmcs[0]}, username: ha, password: { file: ./bmc-password }, cipher: 3 }
  web2: { ipmi: ${bmcs[1]}, username: ha, password: { file: ./bmc-password }, cipher: 3 }
failover: balanced
accept: [asynchronous-files:app, asynchronous-files:album, asynchronous-files:web]
backups: arbiter
notify: [{ webhook: "${noticesUrl(gateway)}" }]
services:
  web:
    address: ${addresses[0]}/24
    tls: { issuer: own, redirect: no }
    database: [postgresql, mariadb]
    sync: [${notes.data}]
    valkey: yes${version === 'half' ? brokenWorker : ''}
    nginx:
      packages: [php-mysql]
      sites:
        ${siteName}: { root: ./members, php: yes, user: shop, database: { name: ${databaseName}, engine: mariadb }, busy: ./busy.html }
        ${stackSite}: { compose: { file: ./compose.yaml, volumes: { ${appVolumes}, settings: sync } } }
        blog.test: { program: wordpress, user: blog }
        ${minifluxSite}: { compose: ./reader/compose.yaml }
        ${notes.site}: { proxy: "${notes.url}" }
${notesService}
  album:
    address: ${addresses[1]}/24
    compose: { file: ./album.yaml, volumes: { ${appVolumes} } }
`,
    'bmc-password': 'of-a-story',
    'compose.yaml': compose(version === '2' ? '' : mailerService),
    'mailer.php': mailer,
    'album.yaml': album,
    '.env': 'PASSWORD=of-a-story\n',
    ...pagesIn('pages', inStack),
    'pages/index.php': pageOfVersion(version) + checkPicture,
    'pages/logo.png': escapeBytes(Buffer.from(picture, 'hex')),
    'pages/start.php': version === '2' ? slowly(startAsRoot) : startAsRoot,
    ...pagesIn('members', ofMembers),
    ...minifluxFiles('reader'),
    ...notesFiles(version === '2' ? version : '1'),
    ...busyPages('members'),
    'members/index.php': pageOfVersion(version),
  }),
};
