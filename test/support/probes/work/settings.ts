/** Asks each node for a page of site C that shows what its admin wrote into /etc. */
import { hostOfLab } from '../../../../src/extras/lab/log-in.ts';
import { openBrowser } from '../../../real/packaged/browser.ts';
import { siteName, type WorkProbe } from './work-probe.ts';

export const settings: WorkProbe = {
  name: 'settings',
  watch: (site) => async () => {
    const ask = (node: string) => openBrowser(hostOfLab(site.lab, node).address, siteName)('/settings.php');
    const answers = await Promise.all(site.nodes.map(ask));
    return answers.flatMap(({ text }, at) =>
      text === '32M the town hall\n' ? [] : [`${site.nodes[at]} has: ${text}`],
    );
  },
};
