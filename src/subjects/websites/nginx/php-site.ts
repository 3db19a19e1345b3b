/** The lines of nginx's server block for PHP, and for a program from Debian's packages. */

import { phpSocketOf } from '../../../config/site-accounts.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { notSetUpText, openMark, type PackagedProgram, programFolder } from '../../packaged/packaged-program.ts';
import type { Form } from '../../plain-server.ts';
import { slowestAnswerS } from '../sites.ts';
import { notShared, phpParameters } from './front.ts';
import { refuseHiddenInServer } from './own-site.ts';
import { ifStream, jumpTo } from './streams.ts';

/**
 * Events would wait until the buffer is full, and that is larger than nginx's own.
 * @param limit refuses requests while PHP's queue is full. It holds for events, too: each stream takes a worker.
 */
export const phpLines = (site: SiteConfig, limit: readonly string[], form: Form): readonly string[] => [
  ...phpLocation(site, [...limit, ifStream(form, jumpTo('@stream'))], phpParameters(site, form)),
  ...location('@stream', ['fastcgi_buffering off;', ...passToPhp(site, phpParameters(site, form))]),
];

type Environment = Readonly<Record<string, string>>;

/** Moodle, Nextcloud and MediaWiki have paths behind the name of the file: /index.php/Page (RFC 3875, PATH_INFO). */
const phpLocation = (site: SiteConfig, first: readonly string[], environment: Environment): readonly string[] =>
  location(String.raw`~ \.php(/|$)`, [...first, ...passToPhp(site, environment)]);

const passToPhp = (site: SiteConfig, environment: Environment): readonly string[] => [
  'include snippets/fastcgi-php.conf;',
  // The real folder, not the link to it: opcache would continue with the previous version.
  'fastcgi_param SCRIPT_FILENAME $realpath_root$fastcgi_script_name;',
  'fastcgi_param DOCUMENT_ROOT $realpath_root;',
  ...Object.entries(environment).map(([variable, value]) => `fastcgi_param ${variable} ${value};`),
  `fastcgi_read_timeout ${slowestAnswerS}s;`,
  'fastcgi_buffer_size 64k;',
  'fastcgi_buffers 8 64k;',
  `fastcgi_pass unix:${phpSocketOf(site)};`,
];

export const programLines = (
  site: SiteConfig,
  program: PackagedProgram,
  limit: readonly string[],
  form: Form,
): readonly string[] => {
  const { name, root, written, closed, answersAll } = program;
  const environment = { ...program.environment, ...phpParameters(site, form) };
  const missing = answersAll === true ? '/index.php?$args' : '=404';
  return [
    `root ${root};`,
    'index index.php;',
    `if (!-e ${openMark(name)}) { return 403 "${notSetUpText}"; }`,
    ...closed.map((path) => `if ($uri ~ "^${path}") { return 403; }`),
    ...refuseHiddenInServer(form),
    `location / { try_files $uri $uri/ ${missing}; }`,
    ...(written === undefined
      ? []
      : location(`^~ /${written}/`, [
          `root ${programFolder(name)};`,
          'add_header X-Content-Type-Options nosniff;',
          ...notShared(site),
          ...location(String.raw`~ /\.(?!well-known/)`, ['return 404;']),
          ...phpLocation(site, limit, environment),
          ...(site.user === undefined ? [] : ownLinksOnly(program)),
        ])),
    ...phpLocation(site, limit, environment),
    ...(site.user === undefined ? [] : location('@package', ['try_files $uri =404;'])),
  ];
};

/** nginx can read the files of all sites, so it follows a link only to files of the link's owner. */
export const refuseForeignLinks = (below: string): string => `disable_symlinks if_not_owner from=${below};`;

/** Themes and plugins from packages are links to files of root. nginx would log each request for them. */
const ownLinksOnly = ({ name, written }: PackagedProgram): readonly string[] => [
  refuseForeignLinks(programFolder(name)),
  ...location(`~ ^/${written}/(plugins|themes)/.*[^/]$`, ['error_log /dev/null;', 'try_files $uri @package;']),
];

export const location = (match: string, lines: readonly string[]): readonly string[] => [
  `location ${match} {`,
  ...lines.map((line) => `    ${line}`),
  '}',
];
