/** Finds settings in a site's folder that log in to the database as www-data, although the site has its own account. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import type { ControllerFile, ListedFolder } from '../hosts/controller-files.ts';

/** Libraries have thousands of files, so only those near the top or with a telling name are read. */
const mayHaveSettings = ({ path: name, sizeBytes }: ControllerFile): boolean =>
  sizeBytes < 65_536 &&
  /(\.(php|inc|ini|ya?ml|json)|(^|\/)\.env[\w.]*)$/.test(name) &&
  !/(^|\/)(vendor|node_modules|tests?|wp-(admin|includes))\//.test(name) &&
  (name.split('/').length <= 2 || /(config|setting|database|db|connect)[^/]*$/i.test(name));

const login = /^(?!\s*(\/\/|#|\*|;)).*?(['"]www-data['"]|=www-data\b|\/\/www-data[:@])/;

export const sharedLogins = async (
  { services }: ClusterConfig,
  folders: ReadonlyMap<string, ListedFolder>,
): Promise<readonly Diagnostic[]> => {
  if (services.every(({ databases }) => databases === undefined)) return [];
  const found: Diagnostic[] = [];
  for (const { serverName, user, isUserUnwritten, roots, place } of services.flatMap(
    ({ server }) => server?.sites ?? [],
  )) {
    const [root] = roots.values();
    if (user === undefined || !isUserUnwritten || root === undefined) continue;
    for (const file of folders.get(root)?.files.filter(mayHaveSettings) ?? []) {
      const text = await readFile(file.real, 'utf8').catch(() => '');
      const at = text.includes('www-data') ? text.split('\n').findIndex((line) => login.test(line)) : -1;
      if (at === -1) continue;
      // The line may have a password, so the place is that in relais.yaml.
      found.push(
        fault('site/logs-in-as-www-data', {
          place,
          message: `${path.basename(root)}/${file.path} names www-data in line ${at + 1}, but ${serverName} logs in to its database as ${user}.`,
          remedy: `Write getenv('USER') or ${user} there. If that line is no login, write at the site: user: ${user}\nTo share the account of the web server instead: user: www-data`,
        }),
      );
      break;
    }
  }
  return found;
};
