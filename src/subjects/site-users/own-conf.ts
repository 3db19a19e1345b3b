/** The account of a site whose configuration the admin has written. */
import { refuseRisks } from '../../config/accept.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { sharedSockets } from '../../config/site-accounts.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { readVirtualHost } from '../../formats/virtual-hosts.ts';
import type { ControllerContent } from '../service-kind.ts';
import type { ServedFolders } from './users-element.ts';

type Texts = Pick<ControllerContent, 'textOf'>;

const ownSites = ({ services }: ClusterConfig, { textOf }: Texts) =>
  services.flatMap(({ server }) =>
    (server?.sites ?? []).flatMap(({ conf, ...site }) => {
      if (conf === undefined || server === undefined) return [];
      const text = textOf(conf).replaceAll(/^[ \t]*#.*/gm, '');
      const { serves } = readVirtualHost(server.kind === 'apache' ? 'apache' : 'nginx', text);
      const folders = serves.kind === 'own' ? serves.folders : serves.kind === 'folder' ? [serves.folder] : [];
      return { ...site, conf, server, text, folders };
    }),
  );

/** A site has its settings above its document root, too. So it gets the highest folder that has nothing of another site. */
export const servedFolders = (config: ClusterConfig, content: Texts): ServedFolders => {
  const sites = ownSites(config, content);
  const owners = config.services.flatMap(({ server }) => server?.sites ?? []);
  return Object.fromEntries(
    sites.flatMap(({ serverName, user, folders }) => {
      if (user === undefined) return [];
      const foreign = [
        ...sites.flatMap((each) => (each.user === user ? [] : each.folders)),
        ...owners.flatMap((each) => (each.user === user ? [] : (each.ownFolders ?? []))),
      ];
      const tops = folders.flatMap((folder) => {
        const [, base, rest = ''] =
          /^(\/(?:var\/www|srv|opt|home))\/((?!relais|programs|volumes)[\w./-]+?)\/?$/.exec(folder) ?? [];
        const above = rest.split('/').map((_, at, parts) => `${base}/${parts.slice(0, at + 1).join('/')}`);
        return base === undefined
          ? []
          : (above.find((top) => !foreign.some((each) => `${each}/`.startsWith(`${top}/`))) ?? []);
      });
      return [[serverName, [...new Set(tops)]]];
    }),
  );
};

export const ownConfFaults = (config: ClusterConfig, content: Texts): readonly Diagnostic[] =>
  ownSites(config, content).flatMap(
    ({ serverName, user, isUserUnwritten, isAlone, place, conf, server, text, folders, ownFolders = [] }) => {
      const lineOf = (pattern: RegExp) => {
        const at = text.split('\n').findIndex((line) => pattern.test(line.replaceAll(sharedSockets, '')));
        return at === -1 ? undefined : { file: conf, line: at + 1, column: 1 };
      };
      const pool = lineOf(/fastcgi_pass\s+(unix:[^;\s]|[\d[]|localhost)|proxy:(unix:[^|]|fcgi:)/);
      if (user !== undefined && pool !== undefined)
        return fault('site/other-pool', {
          place: pool,
          message: `${serverName} has its own account and php-fpm, but this line sends its PHP to another one.`,
          remedy:
            'Write /run/php/php-fpm.sock here: relais puts in the socket of the site. To keep your pool, replace php: yes and user: by packages: [php-fpm] next to sites.',
        });
      if (isAlone) return [];
      const hasPhp =
        server.packages.some((each) => /^(libapache2-mod-php|php[\d.]*(-fpm)?$)/.test(each)) ||
        server.sites.some(({ php }) => php);
      const isPhp =
        server.kind === 'apache'
          ? hasPhp && /\bindex\.php|php[\d.]*-fpm|AllowOverride\s+(?!None)/i.test(text)
          : text.match(sharedSockets) !== null;
      if (user === undefined && isUserUnwritten && isPhp && pool === undefined && folders.length > 0)
        return fault('site/shared-account', {
          place,
          message: `PHP of ${serverName} would run as www-data, who can read the files, sessions and databases of the other sites.`,
          remedy:
            'For an account of its own, write next to conf: php: yes\nTo share the account of the web server instead: user: www-data',
        });
      const rules =
        server.kind === 'apache' && user !== undefined && ownFolders.length > 0
          ? lineOf(/^\s*AllowOverride\s+(?!None)/i)
          : undefined;
      return refuseRisks(
        config.accept,
        rules === undefined
          ? []
          : [
              {
                name: `htaccess-writable:${serverName}`,
                place: rules,
                message: `${serverName} can write an .htaccess, by which Apache reads the files of other sites for it.`,
                remedy:
                  'Move the rules of its .htaccess files into this virtual host, and write here: AllowOverride None',
              },
            ],
      );
    },
  );
