/**
 * Apache's lines for a site with its own account. Apache reads the files of all sites, and .htaccess can ask it for any of them: by SetHandler, or by file() in an
 * expression of Header, Require, RewriteCond and others. So where a site writes, only a few directives count. See docs/decisions/site-users.md.
 */

import { phpSocketOf, poolName, sharedSockets } from '../../../config/site-accounts.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { documentRoot } from '../../../config/site-names.ts';
import { programFolder } from '../../packaged/packaged-program.ts';
import { programNamed } from '../../packaged/program-list.ts';
import { type Form, inCluster } from '../../plain-server.ts';
import { harmless, isGuarded, rulesFile, writtenTop } from '../../site-users/htaccess-rules.ts';
import { apachePhpLimit } from '../../visitors/servers.ts';
import { section } from './program-site.ts';

/** Apache tells its connections apart by the name after the socket. */
export const ownHandler = (site: SiteConfig): string => `proxy:unix:${phpSocketOf(site)}|fcgi://${poolName(site)}`;

/** Sends the PHP of the admin's own virtual hosts to the site's php-fpm. The last section of a virtual host wins. */
export const withOwnPhp = (text: string, site: SiteConfig): string =>
  site.user === undefined
    ? text
    : text
        .replaceAll(
          new RegExp(String.raw`proxy:unix:${sharedSockets.source}\|fcgi://localhost/?`, 'g'),
          ownHandler(site),
        )
        .replaceAll(
          /^(?=[ \t]*<\/VirtualHost>)/gim,
          phpLines(site, 'site')
            .map((line) => `    ${line}\n`)
            .join(''),
        );

/** They follow the usual lines of the site, and win over these. */
export const userLines = (site: SiteConfig, form: Form): readonly string[] =>
  site.user === undefined ? [] : [...phpLines(site, form), ...(isGuarded(site) ? guardLines(site, form) : [])];

/** No file of the site may reach the pool of www-data, also not as x.php.jpg or x.phar. */
const phpLines = (site: SiteConfig, form: Form): readonly string[] =>
  site.php
    ? [
        `AddHandler "${ownHandler(site)}" .php .phtml`,
        ...section('FilesMatch', String.raw`"\.ph(?:ar|p|tml)$"`, [
          `SetHandler "${ownHandler(site)}"`,
          ...inCluster(form, ...apachePhpLimit(site)),
        ]),
      ]
    : section('FilesMatch', String.raw`"(?i)\.ph(?:ar|p|tml)(?:\.|$)"`, ['Require all denied']);

const guardLines = (site: SiteConfig, form: Form): readonly string[] => {
  const [top, program] = [writtenTop(site), programNamed(site.program)];
  // A type map names other files, too.
  const closed = ['Options SymLinksIfOwnerMatch', 'AllowOverride None', 'RemoveHandler .var'];
  const limited = [...closed, `AllowOverrideList ${harmless.join(' ')}`];
  if (program !== undefined && !program.hasPlugins)
    return section('Directory', programFolder(program.name), [...closed, 'Header set X-Content-Type-Options nosniff']);
  if (program !== undefined)
    return [
      ...section('Directory', programFolder(program.name), closed),
      ...section('Directory', top, limited),
      '# Themes and plugins from packages are links to files of root.',
      'RewriteEngine On',
      `RewriteCond ${top}/$1 -l`,
      `RewriteRule ^/${program.written}/([^/]+/[^/]+)/.* ${program.root}$0 [L]`,
    ];
  return [
    ...section('Directory', top, [
      ...(site.php ? ['FallbackResource /index.php'] : []),
      `Include ${rulesFile(site, form)}`,
    ]),
    ...[...new Set([documentRoot(site.serverName), top])].flatMap((folder) =>
      section('Directory', folder, [...closed, 'AllowOverrideList None']),
    ),
    ...section('Directory', `${top}/*`, limited),
  ];
};
