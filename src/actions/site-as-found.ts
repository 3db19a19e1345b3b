/** Completes a site of `relais init` by what its folder has. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { NewFile, NewSite } from '../config/new-file.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { publicFolders } from '../hosts/controller-files.ts';

/** A start page in PHP needs `php:`, and one in a folder such as `public` needs that folder. @param folder of relais.yaml */
export const siteAsFound = (site: NewSite, folder: string): NewSite => {
  if (!('root' in site)) return site;
  const has = (...parts: readonly string[]): boolean => existsSync(path.resolve(folder, site.root, ...parts));
  // Drupal and CakePHP may have an index.php above that folder, too.
  const shown = publicFolders.find((name) => has(name, 'index.php'));
  if (shown !== undefined && (has('composer.json') || !has('index.php'))) return { ...site, public: shown, php: 'yes' };
  return has('index.php') ? { ...site, php: 'yes' } : site;
};

/** A file in the place of a site's folder is its virtual host, and shows the web server. @param folder of relais.yaml */
export const withVirtualHosts = (answers: NewFile, folder: string): NewFile | Diagnostic => {
  const sites: NewSite[] = [];
  let server: NewFile['server'];
  for (const site of answers.sites) {
    const text = 'root' in site ? textIn(path.resolve(folder, site.root)) : undefined;
    if (!('root' in site) || (text === undefined && !site.root.endsWith('.conf'))) {
      sites.push(site);
      continue;
    }
    const own = serverOf(text ?? '');
    if (own === undefined)
      return fault('init/no-virtual-host', {
        message: `${site.root} is neither a folder nor a file with a server block of nginx or a VirtualHost of Apache.`,
        remedy: `Write its path from the folder of relais.yaml: --site ${site.name}=./FOLDER, or ./FILE.conf`,
      });
    if (own !== (server ?? own))
      return fault('init/two-servers', {
        message: `${site.root} is for ${own}, and an earlier site is for ${server}. One address has one web server.`,
        remedy: 'Name the folder of one of these sites in place of its file.',
      });
    server = own;
    sites.push({ name: site.name, conf: site.root });
  }
  return { ...answers, sites, ...(server && { server }) };
};

const textIn = (file: string): string | undefined => {
  try {
    return statSync(file).isFile() ? readFileSync(file, 'utf8') : undefined;
  } catch {
    return undefined;
  }
};

const serverOf = (text: string): NewFile['server'] => {
  if (/^[^#\n]*<VirtualHost\s/im.test(text)) return 'apache';
  return /^[^#\n]*\bserver\s*\{/m.test(text) ? 'nginx' : undefined;
};
