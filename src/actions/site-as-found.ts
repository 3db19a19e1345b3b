/** Completes a site of `relais init` by what its folder has. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { NewSite } from '../config/new-file.ts';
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
