/** Writes Apache's virtual host of a site. */

import type { Served } from '../../../config/served.ts';
import { isOnOneNode, type SiteConfig } from '../../../config/site-config.ts';
import { documentRoot, isWildcard, servedFolder, servedSiteHeader } from '../../../config/site-names.ts';
import { apacheBehind } from '../../current/marks.ts';
import { apacheGate } from '../../hand-over/gate-lines.ts';
import { programNamed } from '../../packaged/program-list.ts';
import { type Form, inCluster } from '../../plain-server.ts';
import { isGuarded } from '../../site-users/htaccess-rules.ts';
import { healthUserAgent, peerAddress } from '../../visitors/requests.ts';
import { apacheLimit, portOfProxy, siteVariable } from '../../visitors/servers.ts';
import { apacheMaintenance } from '../front/maintenance.ts';
import { headOf, slowestAnswerS, withSlash } from '../sites.ts';
import { behindProxyLines, rewriteToHttps } from './front.ts';
import { withPassword } from './password.ts';
import { programLines } from './program-site.ts';
import { ownHandler, userLines } from './user-site.ts';

export const phpFpm = 'proxy:unix:/run/php/php-fpm.sock|fcgi://localhost';

/**
 * The virtual host of one site. It listens on all addresses, because Apache searches a name only among the virtual hosts that match an address
 * best. Otherwise it would never find the admin's own virtual hosts. Health checks are not logged.
 */
export const siteConf = (service: Served, site: SiteConfig, pem: string, form: Form): string => {
  const { tls } = service;
  const gate = inCluster(form, ...apacheGate(service, site), ...apacheBehind(service, site));
  const lines = [...answerOf(site, form), ...userLines(site, form), ...behindProxyLines(site), ...gate];
  const answer = site.maintenance
    ? [...apacheMaintenance(site), ...behindProxyLines(site)]
    : withPassword(service, site, lines, form);
  if (tls === undefined) return `${headOf(form)}${virtualHost(80, site, answer, form)}`;
  const hsts = tls.hsts === 'yes' ? ['Header always set Strict-Transport-Security "max-age=31536000"'] : [];
  const secured = ['SSLEngine on', `SSLCertificateFile ${pem}`, ...hsts, ...answer];
  // An ACME authority also requests the aliases, and possibly only an alias leads here.
  const toHttps = `RedirectMatch permanent "^/(?!\\.well-known/acme-challenge/)(.*)" "https://${site.serverName}/$1"`;
  const redirect = site.isBehindProxy || site.aliases.some(isWildcard) ? rewriteToHttps(site) : [toHttps];
  const forProxy = site.isBehindProxy ? [...hsts, ...answer] : undefined;
  const plain = tls.http === 'serve' ? (forProxy ?? answer) : [...redirect, ...(forProxy ?? [])];
  return `${headOf(form)}${virtualHost(80, site, plain, form)}${virtualHost(443, site, secured, form)}`;
};

const withoutHealthChecks = (site: SiteConfig): string =>
  `"expr=! (${peerAddress(site)} == '127.0.0.1' && %{HTTP_USER_AGENT} == '${healthUserAgent}')"`;

/** For the admin's own virtual hosts. A log that has a condition keeps it. */
export const withQuietLogs = (text: string, site: SiteConfig): string =>
  text.replaceAll(
    /^[ \t]*CustomLog(?:[ \t]+(?:"(?:[^"\\\n]|\\.)*"|[^\s"\\]+)){2}(?=[ \t]*\r?$)/gim,
    (line) => `${line} ${withoutHealthChecks(site)}`,
  );

export const withoutQuietLogs = (text: string, site: SiteConfig): string =>
  text.replaceAll(` ${withoutHealthChecks(site)}`, '');

const virtualHost = (port: number, site: SiteConfig, answer: readonly string[], form: Form): string => {
  const { serverName, aliases } = site;
  const lines = [
    `ServerName ${serverName}`,
    ...aliases.map((alias) => `ServerAlias ${alias}`),
    ...(aliases.some(isWildcard) ? inCluster(form, `SetEnvIfExpr true ${siteVariable}=${serverName}`) : []),
    ...inCluster(form, `Header always set ${servedSiteHeader} ${serverName}`),
    ...answer,
    `ErrorLog \${APACHE_LOG_DIR}/${serverName}-error.log`,
    [
      `CustomLog \${APACHE_LOG_DIR}/${serverName}-access.log combined`,
      ...inCluster(form, withoutHealthChecks(site)),
    ].join(' '),
  ];
  return `<VirtualHost *:${port}>\n${lines.map((line) => `    ${line}\n`).join('')}</VirtualHost>\n`;
};

/** Programs in containers believe the proxy in front of them, so these headers must not be the visitor's own. mod_proxy adds the true ones. */
const visitorAlone = [
  ...['X-Forwarded-For', 'X-Forwarded-Host', 'Forwarded'].map((name) => `RequestHeader unset ${name}`),
  'RequestHeader set X-Real-IP expr=%{REMOTE_ADDR}',
];

const answerOf = ({ proxy, redirect, php, ...site }: SiteConfig, form: Form): readonly string[] => {
  if (redirect !== undefined) return [`Redirect permanent / ${withSlash(redirect)}`];
  if (proxy !== undefined) {
    const to = withSlash(proxy);
    // Only a new connection waits while the program restarts.
    const fresh = isOnOneNode(site) ? 'disablereuse=On ' : '';
    return [
      'ProxyPreserveHost On',
      // As nginx does. Otherwise curl's uploads hang where the application never answers `Expect: 100-continue`.
      'Proxy100Continue Off',
      'RequestHeader set X-Forwarded-Proto expr=%{REQUEST_SCHEME}',
      ...(site.stack === undefined ? [] : visitorAlone),
      // The program gets a path as the visitor sent it: /a%2Fb.
      'AllowEncodedSlashes NoDecode',
      // Without retry=0, mod_proxy would not use a restarted program for a minute.
      // No `max`: WebSockets and long polls would use it up. See docs/decisions/visitors.md.
      `ProxyPass / ${to} retry=0 ${fresh}upgrade=websocket timeout=${slowestAnswerS} responsefieldsize=65536 nocanon`,
      `ProxyPassReverse / ${to}`,
      ...inCluster(form, ...apacheLimit(site, portOfProxy(proxy))),
    ];
  }
  const program = programNamed(site.program);
  const handler = site.user === undefined ? phpFpm : ownHandler(site);
  if (program !== undefined) return programLines(program, handler);
  const root = servedFolder(site);
  return [
    `DocumentRoot ${root}`,
    ...(php === true ? ['DirectoryIndex index.php index.html'] : []),
    `<Directory ${root}>`,
    '    Options FollowSymLinks',
    '    AllowOverride All',
    '    Require all granted',
    // As with nginx: PHP gets the passwords and tokens of WebDAV and APIs. Symfony has no .htaccess for its links.
    ...(php === true ? ['    CGIPassAuth On'] : []),
    ...(php === true && site.public !== undefined ? ['    FallbackResource /index.php'] : []),
    '</Directory>',
    ...(php === true
      ? [
          '<FilesMatch "\\.ph(?:p|tml)$">',
          `    SetHandler "${handler}"`,
          // A site that writes there could make .htversion a link to any file.
          ...(isGuarded(site) ? [] : inCluster(form, ...versionForPhp(site))),
          '</FilesMatch>',
        ]
      : []),
  ];
};

/**
 * PHP gets the real folder, not the link to it, because opcache would continue with the previous version. Each version has its own name, see
 * work/steps/place-tree.ts.
 */
const versionForPhp = ({ serverName, public: shown }: Pick<SiteConfig, 'serverName' | 'public'>): readonly string[] => {
  const current = documentRoot(serverName);
  const [site, name] = [current.replace(/current$/, ''), `${current}/.htversion`];
  const path = `m#^(.*${site.replaceAll('.', '\\.')})current(/.*)$#`;
  return [
    `    ProxyFCGISetEnvIf "-f '${name}' && reqenv('SCRIPT_FILENAME') =~ ${path}" SCRIPT_FILENAME "$1versions/%{file:${name}}$2"`,
    `    ProxyFCGISetEnvIf "-f '${name}'" DOCUMENT_ROOT "${site}versions/%{file:${name}}${shown === undefined ? '' : `/${shown}`}"`,
  ];
};
