/** A PHP shop and a WordPress on Apache, with all that such a site has, in two places. */
import { logins } from '../../support/probes/logins.ts';
import { syncedFolder } from '../../support/probes/probe.ts';
import { databaseName, rowsIn, sqlite } from '../../support/probes/tables.ts';
import { uploads } from '../../support/probes/uploads.ts';
import { delegatedName } from '../../support/probes/work/delegated-name.ts';
import { noticesUrl } from '../../support/probes/work/listener.ts';
import { jobs, notices, reportingJobs, reportingWorker, worker } from '../../support/probes/work/reported.ts';
import { certificate, oneHolder, pageOfVersion, pages, wordpress } from '../../support/probes/work/served.ts';
import { siteUsers } from '../../support/probes/work/site-users.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { busyPages } from '../events/busy.ts';
import { pagesIn, type Site } from '../site.ts';

const probes = [rowsIn.mariadb, uploads, sqlite, logins];

export const siteA: Site = {
  name: 'story-a',
  debian: '13',
  isApart: true,
  engines: ['mariadb'],
  services: [probes],
  work: [oneHolder, delegatedName, pages, certificate, jobs, worker, notices, wordpress, siteUsers],
  files: ({ web1, web2, arbiter, gateway, client }, version) => ({
    'relais.yaml': `cluster: story-a
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: balanced
backups: arbiter
metrics: textfile
notify: [{ webhook: "${noticesUrl(gateway)}" }]
accept: [asynchronous-files:web]
services:
  web:
    address: { name: at.${siteName} }
    tls: { issuer: auto, redirect: no, directory: "https://${client}:14000/dir", ca: ./ca.pem }
    database: mariadb
    sync: [{ folder: ${syncedFolder}, site: ${siteName} }]
    jobs:
${reportingJobs(gateway, siteName)}
    workers:
      queue: { run: sh worker.sh, site: ${siteName} }
    apache:
      packages: [php-mysql, php-sqlite3]
      sites:
        ${siteName}: { root: ./shop, php: yes, user: shop, database: ${databaseName}, busy: ./busy.html }
        blog.test: { program: wordpress, user: blog }
`,
    ...pagesIn('shop', probes),
    ...busyPages('shop'),
    'shop/index.php': pageOfVersion(version),
    'shop/worker.sh': reportingWorker(gateway, version),
  }),
};
