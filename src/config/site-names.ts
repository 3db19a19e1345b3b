/** Names that a site has with any server: its account, its folders on the nodes, and the headers of its answers. */

import { createHash } from 'node:crypto';
import type { SiteConfig } from './site-config.ts';

/** The folder that holds every version of a site on a node. */
export const siteFolder = (serverName: string): string => `/srv/relais/${serverName}`;

/** The link to the version that is served. */
export const documentRoot = (serverName: string): string => `${siteFolder(serverName)}/current`;

/** The response header with the name of the node. */
export const servedByHeader = 'Relais-Node';

/** The response header with the name of the site. For unknown names, a server answers with its first site. */
export const servedSiteHeader = 'Relais-Site';

/** The folder on each node into which a site's program writes. It has the same path after every apply. */
export const writtenFolder = (serverName: string): string => `${siteFolder(serverName)}/live`;

export const isWildcard = (name: string): boolean => name.startsWith('*.');

/** Browsers, the DNS and certificates know bücher.example as xn--bcher-kva.example: RFC 5891. Any other text stays. */
export const toAsciiName = (text: string): string => {
  const [, star = '', name = ''] = /^(\*\.)?([\p{L}\p{M}\p{N}.-]{1,253})$/u.exec(text) ?? [];
  return /\P{ASCII}/u.test(name) ? `${star}${URL.parse(`http://${name}`)?.hostname ?? name}` : text;
};

/** The comment in /etc/passwd by which relais knows the accounts of sites. */
export const accountComment = 'web site';

/** The account of the web server. Sites share it only if the file says so. */
export const sharedAccount = 'www-data';

/** The account of a site without `user:`. It depends on nothing else in the file, and files and tables belong to it: a stored format. */
export const defaultAccount = (serverName: string): string => {
  const name = `site_${serverName.toLowerCase().replaceAll('.', '_')}`;
  return name.length <= 32
    ? name
    : `${name.slice(0, 25)}_${createHash('sha256').update(name).digest('hex').slice(0, 6)}`;
};

/** The path of a socket has up to 107 bytes. */
export const gateName = ({ serverName }: Pick<SiteConfig, 'serverName'>): string =>
  serverName.length <= 64 ? serverName : createHash('sha256').update(serverName).digest('hex');

/** The folder whose files visitors get. */
export const servedFolder = ({ serverName, public: shown }: Pick<SiteConfig, 'serverName' | 'public'>): string =>
  `${documentRoot(serverName)}${shown === undefined ? '' : `/${shown}`}`;
