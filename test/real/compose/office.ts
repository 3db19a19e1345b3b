/** A small company's server with programs that others wrote: WordPress, Miniflux and HyperKitty, at one address. */
import { pagesIn, type Site } from '../../stories/site.ts';
import { makeImage } from '../../support/php-image.ts';
import { databaseName, rowsIn } from '../../support/probes/tables.ts';
import {
  hyperkitty,
  hyperkittyFiles,
  hyperkittyPage,
  hyperkittySite,
  makeHyperkittyImage,
} from '../../support/probes/work/hyperkitty.ts';
import { miniflux, minifluxFiles, minifluxSite } from '../../support/probes/work/miniflux.ts';
import { oneHolder, pageOfVersion, pages, wordpress } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';

/** A script for one node. */
export const makeOfficeImages = `set -- miniflux\n${makeImage}\nset --\n${makeHyperkittyImage}`;

export const office: Site = {
  name: 'office',
  debian: '13',
  engines: ['mariadb'],
  services: [[rowsIn.mariadb]],
  work: [oneHolder, pages, wordpress, miniflux, hyperkitty],
  files: ({ web1, web2, arbiter, addresses }, version) => ({
    'relais.yaml': `cluster: office
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
backups: arbiter
accept: [asynchronous-files:web]
services:
  web:
    address: ${addresses[0]}/24
    tls: { issuer: own, redirect: no }
    database: [postgresql, { engine: mariadb, names: [${databaseName}] }]
    nginx:
      packages: [php-mysql]
      sites:
        ${siteName}: { root: ./members, php: yes, user: www-data }
        blog.test: { program: wordpress }
        ${minifluxSite}: { compose: ./reader/compose.yaml, expect: /healthcheck }
        ${hyperkittySite}: { compose: ./lists/compose.yaml, expect: "${hyperkittyPage}" }
`,
    ...pagesIn('members', [rowsIn.mariadb]),
    'members/index.php': pageOfVersion(version),
    'members/failing.php': '<?php http_response_code(500);',
    ...minifluxFiles('reader', 'trust'),
    ...hyperkittyFiles('lists'),
    'lists/app/version': version,
  }),
};
