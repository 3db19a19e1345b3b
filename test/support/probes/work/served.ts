/** Probes for what visitors get: one node at each address, the current version, a trusted certificate, and what they wrote with a packaged program. */
import https from 'node:https';
import { tunnelNetworks } from '../../../../src/config/door.ts';
import { hostOfLab } from '../../../../src/extras/lab/log-in.ts';
import { passwordFile } from '../../../../src/subjects/packaged/packaged-program.ts';
import { openBrowser } from '../../../real/packaged/browser.ts';
import { debianPrograms } from '../../../real/packaged/debian-programs.ts';
import { rootOfPebble } from '../../../real/pebble.ts';
import { linesOn } from '../probe.ts';
import { stackPort, stackSite } from '../stack.ts';
import { siteName, type WatchedSite, type WorkProbe } from './work-probe.ts';

/** The address that moves for the visitors of this one. In two places, they come to a node's own. */
export const movingAddress = ({ lab, nodes }: Pick<WatchedSite, 'lab' | 'nodes'>, address: string): string =>
  lab.sites !== undefined && nodes.length > 1 ? tunnelNetworks[0].ip : address;

/** The nodes that have the address on an interface. */
export const holdersOf = async (
  { lab, nodes }: Pick<WatchedSite, 'lab' | 'nodes'>,
  address: string,
): Promise<readonly string[]> => {
  if (lab.sites !== undefined && nodes.length === 1) return nodes;
  const ip = movingAddress({ lab, nodes }, address);
  const found = await Promise.all(nodes.map((node) => linesOn(lab, node, 'ip -o address show to "$1"', ip)));
  return nodes.filter((_, at) => found[at]?.length !== 0);
};

export const oneHolder: WorkProbe = {
  name: 'address',
  watch: (site) => async () => {
    const holders = await Promise.all(site.addresses.map((address) => holdersOf(site, address)));
    return holders.flatMap((nodes, at) =>
      nodes.length === 1 ? [] : [`${site.addresses[at]} is on ${nodes.join(' and ') || 'no node'}`],
    );
  },
};

/** The first page of the site. PHP keeps it compiled, so a server that was not told of a change shows the old one. */
export const pageOfVersion = (version: string): string =>
  version === 'broken'
    ? "<?php error_log('this version is broken'); throw new Exception('this version is broken');\n"
    : `<?php echo 'version ${version}';\n`;

const versionAt = (
  name: string,
  addressesOf: (site: WatchedSite) => readonly string[],
  { port, host = siteName }: { readonly port?: number; readonly host?: string } = {},
): WorkProbe => ({
  name,
  watch: (site) => async () => {
    const addresses = addressesOf(site);
    const pages = await Promise.all(addresses.map((address) => openBrowser(address, host, 'http', port)('/')));
    return pages.flatMap(({ status, text }, at) =>
      text === `version ${site.version}` ? [] : [`${addresses[at]} answers with HTTP ${status}: ${text.slice(0, 200)}`],
    );
  },
});

const ownAddresses = ({ lab, nodes }: WatchedSite): readonly string[] =>
  nodes.map((node) => hostOfLab(lab, node).address);

/** A web server runs on each node. */
export const pages = versionAt('pages', (site) => [...site.addresses.slice(0, 1), ...ownAddresses(site)]);

/** Containers run only on the node with the address. */
export const containers = versionAt('containers', ({ addresses }) => addresses.slice(-1), { port: stackPort });

export const containersOfSite = versionAt('containers of a site', ({ addresses }) => addresses.slice(0, 1), {
  host: stackSite,
});

/** Pacemaker does not see where these run. */
export const containersOnce: WorkProbe = {
  name: 'containers on one node',
  watch: (site) => async () => {
    const holders = await holdersOf(site, site.addresses[0] ?? '');
    const found = await Promise.all(
      site.nodes.map((node) => linesOn(site.lab, node, 'podman ps -q --filter label=relais.stack=app')),
    );
    return site.nodes.flatMap((node, at) =>
      holders.includes(node) === (found[at]?.length !== 0)
        ? []
        : [`${node} has ${found[at]?.length} containers, and ${holders.join()} has the address`],
    );
  },
};

/** Each node shows a certificate of the lab's ACME authority. */
export const certificate: WorkProbe = {
  name: 'certificate',
  watch: (site) => async () => {
    const ca = await rootOfPebble(site.lab);
    const problemAt = (host: string): Promise<readonly string[]> =>
      new Promise((resolve) => {
        const options = { host, ca, servername: siteName, headers: { host: siteName }, agent: false };
        https
          .get({ ...options, signal: AbortSignal.timeout(15_000) }, (answer) => {
            answer.resume();
            resolve([]);
          })
          .on('error', ({ message }) => resolve([`${host}: ${message}`]));
      });
    return (await Promise.all(ownAddresses(site).map(problemAt))).flat();
  },
};

/** An author who logs in once, and after each event reads all her articles with their pictures, and writes another. */
export const wordpress: WorkProbe = {
  name: 'wordpress',
  watch: (site) => {
    const visitor = debianPrograms.find(({ program }) => program === 'wordpress');
    if (visitor === undefined) throw new Error('WordPress has no visitor.');
    const browser = openBrowser(() => site.addresses[0] ?? '', visitor.site, 'https');
    const articles: (() => Promise<unknown>)[] = [];
    return async () => {
      if (articles.length === 0) {
        const [password = ''] = await linesOn(site.lab, site.nodes[0] ?? '', 'cat "$1"', passwordFile('wordpress'));
        await visitor.logIn(browser, password);
      }
      await visitor.start(browser);
      for (const read of articles) await read();
      articles.push(await visitor.enter(browser, `article-${Date.now()}`));
      return [];
    };
  },
};
