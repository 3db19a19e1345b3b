/** The site of CI's story: nginx with a PHP shop on MariaDB and its uploads, and a stack with PostgreSQL, Valkey and a volume of its own. */
import { inFolder, shopPages } from '../../real/differential/sites.ts';
import { logins } from '../../support/probes/logins.ts';
import { mirroredProbes } from '../../support/probes/mirrored.ts';
import { type Probe, syncedFolder } from '../../support/probes/probe.ts';
import { stackProbes, stackSite } from '../../support/probes/stack.ts';
import { databaseName, rowsIn } from '../../support/probes/tables.ts';
import { uploads } from '../../support/probes/uploads.ts';
import { containersOfSite, containersOnce, oneHolder, pageOfVersion, pages } from '../../support/probes/work/served.ts';
import { siteName } from '../../support/probes/work/work-probe.ts';
import { pagesIn, type Site } from '../site.ts';
import { appService, appVolumes, dataServices } from './php-stack.ts';

/** Its power cut hits one of two running nodes. */
const losingNothing = (probe: Probe): Probe => ({ ...probe, mayLoseMs: 0 });

const ofShop = {
  copied: [rowsIn.mariadb, uploads, logins],
  mirrored: [rowsIn.mariadb, ...[uploads, logins].map(losingNothing)],
};
const ofStack = {
  copied: Object.values(stackProbes),
  mirrored: Object.values({ ...stackProbes, uploads: mirroredProbes.uploads }).map(losingNothing),
};

/** In a move, this runs before PostgreSQL has arrived. */
const start = `php -d extension=pdo -d extension=pdo_pgsql <<'END'
<?php $database = new PDO('pgsql:host=db;dbname=${databaseName}', '${databaseName}', getenv('PASSWORD'));
echo 'starts with a ', $database->query('SELECT pg_is_in_recovery()')->fetchColumn() ? 'standby' : 'primary', PHP_EOL;
END
exec php "$@"
`;

/** `patient` is the manual's profile for overloaded machines, and these three may share one core. The journey has `balanced`. */
export const shopWithStack = (name: string, files: 'mirrored' | 'copied', ofShopSite = ''): Site => ({
  name,
  debian: '13',
  hosts: files === 'mirrored' ? 'both-databases-and-volumes' : 'both-databases-and-stacks',
  engines: ['postgresql', 'mariadb'],
  services: [[...ofShop[files], ...ofStack[files]]],
  // Three requests a second in all, so that one core can carry the lab.
  writeEveryMs: 2000,
  // Each look reads a snapshot through the second kernel. On a slow machine, it would never catch up with the visitors.
  ...(files === 'mirrored' && { isCheckedAtRest: true }),
  work: [oneHolder, pages, containersOfSite, containersOnce],
  files: ({ web1, web2, arbiter, addresses }, version) => ({
    'relais.yaml': `cluster: ${name}
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
failover: patient
${files === 'copied' ? 'accept: [asynchronous-files:app, asynchronous-files:web]\n' : ''}services:
  web:
    address: ${addresses[0]}/24
    database: [postgresql, { engine: mariadb, names: [${databaseName}] }]
    sync: [${syncedFolder}]
    nginx:
      packages: [php-mysql]
      sites:
        ${siteName}: { root: ./shop, php: yes${ofShopSite} }
        ${stackSite}: { compose: { file: ./compose.yaml, volumes: { ${appVolumes} } } }
`,
    'compose.yaml': `${appService('dash /pages/start.sh')}    user: "1000"
    depends_on: [db, cache]
${dataServices}volumes: { uploads: , db: }
`,
    '.env': 'PASSWORD=of-a-story\n',
    ...pagesIn('pages', ofStack[files]),
    'pages/index.php': pageOfVersion(version),
    'pages/start.sh': start,
    ...inFolder('shop', shopPages),
    ...pagesIn('shop', ofShop[files]),
    'shop/index.php': pageOfVersion(version),
  }),
});

export const siteCi = shopWithStack('story-ci', 'mirrored');
