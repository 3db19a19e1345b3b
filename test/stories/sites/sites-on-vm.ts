/** Sites whose node web2 is a virtual machine. It may be emulated, so they have few visitors, and `failover: patient`. */
import { linesOn, syncedFolder } from '../../support/probes/probe.ts';
import { stackProbes, stackSite } from '../../support/probes/stack.ts';
import { databaseName, rowsIn } from '../../support/probes/tables.ts';
import { uploads } from '../../support/probes/uploads.ts';
import { delegatedName } from '../../support/probes/work/delegated-name.ts';
import {
  certificate,
  containersOfSite,
  containersOnce,
  oneHolder,
  pageOfVersion,
  pages,
} from '../../support/probes/work/served.ts';
import { siteName, type WorkProbe } from '../../support/probes/work/work-probe.ts';
import { pagesIn, type Site } from '../site.ts';
import { appService, appVolumes } from './php-stack.ts';

export const virtualNode = 'web2';

const readComplaints = `log=$(journalctl -q -o cat _TRANSPORT=kernel _TRANSPORT=audit) || exit
case $log in *'apparmor="STATUS"'*) ;; *) echo 'the journal has no line of AppArmor' ;; esac
printf '%s\\n' "$log" | sed -nE '/apparmor="DENIED"|Out of memory/p'`;

/** In all boots, AppArmor has denied nothing, and no program was killed for its memory. */
const quietKernel: WorkProbe = {
  name: 'kernel',
  watch:
    ({ lab }) =>
    () =>
      linesOn(lab, virtualNode, readComplaints),
};

/** The README's file, with the lab's ACME authority. */
export const siteOnInstaller: Site = {
  name: 'story-installer',
  debian: '13',
  hosts: 'mariadb-and-watchdog',
  labOptions: ['--vm', virtualNode],
  engines: ['mariadb'],
  services: [[rowsIn.mariadb, uploads]],
  writeEveryMs: 3000,
  work: [oneHolder, pages, certificate, quietKernel],
  files: ({ web1, web2, arbiter, addresses, client }, version) => {
    const fileWith = (fencing: string): string => `cluster: story-installer
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: ${fencing}
failover: patient
accept: [asynchronous-files:web]
services:
  web:
    address: ${addresses[0]}/24
    tls: { issuer: auto, redirect: no, directory: "https://${client}:14000/dir", ca: ./ca.pem }
    database: { engine: mariadb, names: [${databaseName}] }
    sync: [${syncedFolder}]
    apache:
      packages: [php-mysql]
      sites: { ${siteName}: { root: ./shop, php: yes, user: www-data } }
`;
    return {
      // A container has a watchdog only if the lab's file asks for one.
      'lab.yaml': fileWith('watchdog'),
      'relais.yaml': fileWith('none'),
      ...pagesIn('shop', [rowsIn.mariadb, uploads]),
      'shop/index.php': pageOfVersion(version),
    };
  },
};

/** The smallest machine that providers rent out. */
const smallCloudServer = {
  debian: '13',
  hosts: 'stacks-in-two-places',
  labOptions: ['--vm', `${virtualNode}=cloud`, '--vm-memory', '1024'],
  writeEveryMs: 3000,
} as const;

/** Two places, with a database. */
export const siteOnCloud: Site = {
  ...smallCloudServer,
  name: 'story-cloud',
  isApart: true,
  engines: ['mariadb'],
  services: [[rowsIn.mariadb]],
  work: [oneHolder, delegatedName, pages, quietKernel],
  files: ({ web1, web2, arbiter }, version) => ({
    'relais.yaml': `cluster: story-cloud
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: patient
services:
  web:
    address: { name: at.${siteName} }
    database: { engine: mariadb, names: [${databaseName}] }
    nginx:
      packages: [php-mysql]
      sites: { ${siteName}: { root: ./shop, php: yes, user: www-data } }
`,
    ...pagesIn('shop', [rowsIn.mariadb]),
    'shop/index.php': pageOfVersion(version),
  }),
};

/** A stack with a replicated volume. Together with the site above, it is too much for an emulated processor. */
export const stackOnCloud: Site = {
  ...smallCloudServer,
  name: 'story-apparmor',
  engines: [],
  services: [[stackProbes.uploads]],
  work: [oneHolder, containersOfSite, containersOnce, quietKernel],
  files: ({ web1, web2, arbiter, addresses }, version) => ({
    'relais.yaml': `cluster: story-apparmor
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
accept: [asynchronous-files:app]
failover: patient
services:
  web:
    address: ${addresses[0]}/24
    nginx:
      sites:
        ${stackSite}: { compose: { file: ./compose.yaml, volumes: { ${appVolumes} } } }
`,
    'compose.yaml': `${appService('php')}volumes: { uploads: }\n`,
    '.env': 'PASSWORD=of-a-story\n',
    ...pagesIn('pages', [stackProbes.uploads]),
    'pages/index.php': pageOfVersion(version),
  }),
};
