/** One address with each kind of part: PHP with MariaDB, uploads, SQLite and Valkey, a stack with PostgreSQL, Valkey and a volume, and a static site. */
import { logins } from '../../support/probes/logins.ts';
import { stackProbes } from '../../support/probes/stack.ts';
import { rowsIn, sqlite } from '../../support/probes/tables.ts';
import { uploads } from '../../support/probes/uploads.ts';
import { valkey } from '../../support/probes/valkey.ts';
import { pagesIn, type Site } from '../site.ts';
import { shopWithStack } from './site-ci.ts';

const ofShop = [rowsIn.mariadb, uploads, logins, sqlite, valkey];
const shop = shopWithStack('story-cut-moves', 'copied');

export const siteWithParts: Site = {
  ...shop,
  services: [[...ofShop, ...Object.values(stackProbes)]],
  files: (network, version) => {
    const files = shop.files(network, version);
    const text = (files['relais.yaml'] ?? '')
      .replace('backups: arbiter\n', '')
      .replace('    nginx:', '    valkey: yes\n$&')
      .replace('php-mysql', '$&, php-sqlite3');
    return {
      ...files,
      ...pagesIn('shop', ofShop),
      'static/index.html': 'static',
      'relais.yaml': `${text}        static.test: { root: ./static }\n`,
    };
  },
};
