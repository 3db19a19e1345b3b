/** A server on Debian 12 that somebody has set up by hand: site-c.sh. `relais twin` writes its relais.yaml. */
import { hostOfLab } from '../../../src/extras/lab/log-in.ts';
import { openBrowser } from '../../real/packaged/browser.ts';
import { logins } from '../../support/probes/logins.ts';
import { rowsIn } from '../../support/probes/tables.ts';
import { uploads } from '../../support/probes/uploads.ts';
import { cronJob } from '../../support/probes/work/reported.ts';
import { oneHolder, pageOfVersion, pages } from '../../support/probes/work/served.ts';
import { siteName, type WorkProbe } from '../../support/probes/work/work-probe.ts';
import { pagesIn, type Site } from '../site.ts';

const probes = [rowsIn.mariadb, uploads, logins];

/** Each node has what the admin wrote into /etc. */
const settings: WorkProbe = {
  name: 'settings',
  watch: (site) => async () => {
    const ask = (node: string) => openBrowser(hostOfLab(site.lab, node).address, siteName)('/settings.php');
    const answers = await Promise.all(site.nodes.map(ask));
    return answers.flatMap(({ text }, at) =>
      text === '32M the town hall\n' ? [] : [`${site.nodes[at]} has: ${text}`],
    );
  },
};

/** The files of /var/www/town, below `town/`. */
export const townPages: Readonly<Record<string, string>> = {
  ...pagesIn('town', probes),
  'town/index.php': pageOfVersion('1'),
  'town/settings.php': "<?php echo ini_get('upload_max_filesize'), ' ', file_get_contents('/etc/town/name');\n",
};

export const siteC: Site = {
  name: 'story-c',
  debian: '12',
  engine: 'mariadb',
  services: [probes],
  work: [oneHolder, pages, settings, cronJob],
  files: ({ web1, web2, arbiter, addresses }) => ({
    'lab.yaml': `cluster: story-c
nodes: { web1: ${web1}, web2: ${web2} }
arbiter: ${arbiter}
fencing: none
services: { web: { address: ${addresses[0]}/24 } }
`,
  }),
};
