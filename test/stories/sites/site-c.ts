/** A server on Debian 12 that somebody has set up by hand: site-c.sh. `relais twin` writes its relais.yaml. */
import { logins } from '../../support/probes/logins.ts';
import { rowsIn } from '../../support/probes/tables.ts';
import { uploads } from '../../support/probes/uploads.ts';
import { cronJob, mailingCronJob } from '../../support/probes/work/reported.ts';
import { oneHolder, pageOfVersion, pages } from '../../support/probes/work/served.ts';
import { settings } from '../../support/probes/work/settings.ts';
import { pagesIn, type Site } from '../site.ts';

const probes = [rowsIn.mariadb, uploads, logins];

/** The files of /var/www/town, below `town/`. */
export const townPages: Readonly<Record<string, string>> = {
  ...pagesIn('town', probes),
  'town/index.php': pageOfVersion('1'),
  'town/old-news.txt': 'from last year\n',
  'town/settings.php': "<?php echo ini_get('upload_max_filesize'), ' ', file_get_contents('/etc/town/name');\n",
};

export const siteC: Site = {
  name: 'story-c',
  debian: '12',
  engines: ['mariadb'],
  services: [probes],
  work: [oneHolder, pages, settings, cronJob, mailingCronJob],
  files: ({ web1, web2, arbiter, addresses }) => ({
    'lab.yaml': `cluster: story-c
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services: { web: { address: ${addresses[0]}/24, sync: [/srv/files] } } # so that the hosts get DRBD
`,
  }),
};
