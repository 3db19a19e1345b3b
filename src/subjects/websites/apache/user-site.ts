/**
 * Apache's lines for a site with its own account. Apache reads the files of all sites, and .htaccess can ask it for any of them: by SetHandler, or by file() in an
 * expression of Header, Require, RewriteCond and others. So where a site writes, only a few directives count. See docs/decisions/site-users.md.
 */
import type { SiteConfig } from '../../../config/site-config.ts';
import { documentRoot, siteFolder } from '../../../config/site-names.ts';
import { programFolder } from '../../packaged/packaged-program.ts';
import { programNamed } from '../../packaged/program-list.ts';
import { type Form, inCluster } from '../../plain-server.ts';
import { phpSocketOf, poolName, sharedSockets } from '../../site-users/names.ts';
import { apachePhpLimit } from '../../visitors/servers.ts';
import { servedFolder } from '../sites.ts';
import { section } from './program-site.ts';

/** Apache tells its connections apart by the name after the socket. */
export const ownHandler = (site: SiteConfig): string => `proxy:unix:${phpSocketOf(site)}|fcgi://${poolName(site)}`;

/** Whether the site's user can write files that Apache reads, while Apache has another site. */
export const isGuarded = ({ serverName, program, isAlone, ownFolders = [] }: SiteConfig): boolean =>
  !isAlone &&
  ownFolders.some(
    (path) => programNamed(program)?.written !== undefined || path.startsWith(`${siteFolder(serverName)}/`),
  );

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

/** Has the top .htaccess of the admin's folder, which the site can't change here. */
export const rulesFile = ({ serverName }: SiteConfig, form: Form): string =>
  `/etc/apache2/${form}/${serverName}.htaccess`;

/** The highest folder that visitors get, and in which the site may write. */
export const writtenTop = (site: SiteConfig): string => {
  const program = programNamed(site.program);
  return program === undefined ? servedFolder(site) : `${programFolder(program.name)}/${program.written}`;
};

/** None of them takes an expression or a path. Any other gives HTTP 500, so a folder that it was to protect stays closed. */
const harmless = ['Order', 'Allow', 'Deny', '<Files', '<FilesMatch', '<IfModule', '<Limit', '<LimitExcept'];

export const ruleLines = (text: string): readonly string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => /^(?!#|<\/)./.test(line));

export const isUnfitRule = (line: string): boolean =>
  !new RegExp(String.raw`^(${harmless.join('|')})\s`, 'i').test(line);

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
