/** The lines by which nginx and Apache log for the counter, and refuse requests while a queue is full. See docs/decisions/visitors.md. */

import { runPaths } from '../../command/run-paths.ts';
import { phpQueueOf } from '../../config/site-accounts.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { isWildcard } from '../../config/site-names.ts';
import { healthUserAgent, maintenanceVariable, peerAddress } from './requests.ts';

export const runFolder = runPaths.visitors;
export const pagesFolder = '/usr/local/lib/relais/busy';

export type Limited = Pick<SiteConfig, 'serverName' | 'busyPage' | 'waitsWhenBusy' | 'isBehindProxy'>;

/** No site has the name of the usual page. */
export const pageName = ({ serverName, busyPage }: Limited): string =>
  `${busyPage === undefined ? '_' : serverName}.html`;

/** The name of the queue in front of the program of a `proxy:`. Undefined for a program on another machine. */
export const portOfProxy = (url: string): string | undefined => {
  const { hostname, port, protocol } = new URL(url);
  if (!/^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname)) return undefined;
  return port || (protocol === 'https:' ? '443' : '80');
};

const retryAfterS = 10;

const head = '# Made by relais: logs for relais-visitors.service, without addresses and queries. See docs/rush.md\n';

/** Short words in small letters, such as `wp-admin`, `order.php` or `v2`. Tokens and numbers look different. */
const plainSegment = '(?:[a-z]{1,14}(?:[._-][a-z]{1,14}){0,2}|v[0-9])';

/** What follows one of these may be a secret, however it looks. */
const afterNoSecret = '(?<!reset|token|share|invite|confirm|verify|password|key|/s)';

/**
 * Finds the beginning of a path that may be logged. The second group is a slash if more follows. The web server itself cuts the path, so that the rest
 * reaches no file of relais. `read_path` in logs.py reads both groups, with a slash between them.
 */
export const loggedPath = `^(?<relais_start>(?:${afterNoSecret}/${plainSegment}(?=[/?]|$)){0,3})(?<relais_cut>/(?=[^?])|)`;

// ---- nginx ----
const nginxLog = '/var/log/nginx/relais-visitors.log';

/** A block with its own access_log ignores those above it, so it needs this line, too. */
export const nginxCount = `access_log ${nginxLog} relais_visitors buffer=32k flush=250ms if=$relais_counted;`;

const nginxConf = String.raw`${head}map $http_user_agent $relais_counted { ${healthUserAgent} 0; default 1; }
map $request_uri $relais_path { "~${loggedPath}" $relais_start/$relais_cut; }
map $upstream_addr $relais_program_path { "" ""; default $relais_path; }
map $status $relais_shown { 500 $relais_path; 502 $relais_path; 504 $relais_path; default $relais_program_path; }
map $limit_req_status$limit_conn_status $relais_refusal { "~REJECTED(?!_)" full; default $sent_http_relais_queue; }
log_format relais_visitors 'n\t$server_name\t$status\t$request_method\t$upstream_addr\t$upstream_header_time\t'
    '$request_time\t$relais_refusal\t$relais_shown';
${nginxCount}

# Health checks are never refused.
map $relais_logged $relais_queue { 1 ${runFolder}/full; default ${runFolder}/never; }
`;

/** For a location that sends requests to a program. @param queue `php`, or a port */
export const nginxLimit = (site: Limited, queue: string | undefined): readonly string[] =>
  queue === undefined || site.waitsWhenBusy === true
    ? []
    : [`if (-e $relais_queue-${queue}) { ${nginxRefusal(site)} }`];

export const nginxRefusal = (site: Limited): string => `error_page 503 /.relais-busy/${pageName(site)}; return 503;`;

/** For every server block. */
export const nginxBusyLocation = (headerFile: string): string =>
  `location ^~ /.relais-busy/ { internal; alias ${pagesFolder}/; include ${headerFile}; add_header Relais-Queue full always; add_header Retry-After ${retryAfterS} always; add_header Cache-Control no-store always; }`;

// ---- Apache ----
export const isVisitor = (site: Limited | undefined): string =>
  `!(${peerAddress(site)} == '127.0.0.1' && %{HTTP_USER_AGENT} == '${healthUserAgent}')`;

const ifFull = (site: Limited | undefined, queue: string, more = ''): string =>
  `<If "-f '${runFolder}/full-${queue}' && ${isVisitor(site)}${more}">`;

const errorDocument = (page: string): string => `ErrorDocument 503 "%{file:${pagesFolder}/${page}}"`;

/** Apache would declare every such page as Latin-1. */
const pageLines = (page: string): readonly string[] => [
  errorDocument(page),
  'SetEnvIfExpr true suppress-error-charset',
];

const headerLines = [
  'Header always set Relais-Queue full',
  `Header always set Retry-After ${retryAfterS}`,
  'Header always set Cache-Control no-store',
];

const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `    ${line}`);

const namesOf = (sites: readonly SiteConfig[]): string =>
  `{ ${sites.flatMap(({ serverName, aliases }) => [serverName, ...aliases].map((name) => `'${name}'`)).join(', ')} }`;

/** The virtual host of a wildcard names its site in this variable, because SERVER_NAME is what the visitor has typed. */
export const siteVariable = 'RELAIS_SITE';

const isOneOf = (sites: readonly SiteConfig[]): string =>
  ['%{SERVER_NAME}', ...(sites.some(({ aliases }) => aliases.some(isWildcard)) ? [`reqenv('${siteVariable}')`] : [])]
    .map((name) => `${name} in ${namesOf(sites)}`)
    .join(' || ');

const phpRefusal = (page: string): readonly string[] => [
  '# No program is there, which gives 503. With a Redirect, mod_dir would show index.html instead of index.php.',
  `SetHandler "proxy:unix:${runFolder}/nobody|fcgi://full"`,
  'LogLevel proxy:crit proxy_fcgi:crit',
  ...pageLines(page),
  ...headerLines,
];

/** For the PHP files of a site with its own queue. */
export const apachePhpLimit = (site: SiteConfig): readonly string[] =>
  site.waitsWhenBusy ? [] : [ifFull(site, phpQueueOf(site)), ...indented(phpRefusal(pageName(site))), '</If>'];

/** It is outside of the virtual hosts, so that it holds for the admin's own, too. */
const apacheConf = (sites: readonly SiteConfig[]): string => {
  const waiting = sites.filter(({ waitsWhenBusy, user }) => waitsWhenBusy === true || user !== undefined);
  const ownPages = sites
    .filter(({ busyPage }) => busyPage !== undefined)
    .flatMap((site) => [`<If "${isOneOf([site])}">`, ...indented([errorDocument(pageName(site))]), '</If>']);
  const limit = [
    ifFull(sites[0], 'php', waiting.length === 0 ? '' : ` && !(${isOneOf(waiting)})`),
    ...indented([...phpRefusal('_.html'), ...ownPages]),
    '</If>',
    ...sites
      .filter(({ conf, user, waitsWhenBusy }) => conf !== undefined && user !== undefined && !waitsWhenBusy)
      .flatMap((site) => [
        ifFull(site, phpQueueOf(site), ` && (${isOneOf([site])})`),
        ...indented(phpRefusal(pageName(site))),
        '</If>',
      ]),
  ];
  const format = String.raw`a\t%v\t%>s\t%<m\t%R\t%{ms}T\t%B %{Content-Length}i\t%503{Relais-Queue}o\t%<{RELAIS_PATH}e`;
  const isOpen = sites.some(({ maintenance }) => maintenance) ? ` && -z reqenv('${maintenanceVariable}')` : '';
  return `${head}SetEnvIf Request_URI "${loggedPath}" RELAIS_PATH=$1/$2
GlobalLog \${APACHE_LOG_DIR}/relais-visitors.log "${format}" "expr=%{HTTP_USER_AGENT} != '${healthUserAgent}'${isOpen}"

<FilesMatch "\\.ph(?:p|tml)$">
${indented(limit).join('\n')}
</FilesMatch>
`;
};

/** For the virtual host of a `proxy:`. An application's own 503 passes unchanged. */
export const apacheLimit = (site: Limited, queue: string | undefined): readonly string[] =>
  queue === undefined || site.waitsWhenBusy === true
    ? []
    : [...pageLines(pageName(site)), ...[ifFull(site, queue), ...indented(['Redirect 503', ...headerLines]), '</If>']];

export const apacheRefusal = (site: Limited): readonly string[] => [
  'Redirect 503',
  ...pageLines(pageName(site)),
  ...headerLines,
];

// ---- By the name of the server ----
interface Counted {
  readonly log: string;
  /** Has the visitors for whom the server had no connection. */
  readonly errorLog?: string;
  readonly path: string;
  readonly conf: (sites: readonly SiteConfig[]) => string;
  /** Each waiting request has a thread, so further ones wait at the server's own ports. */
  readonly hasThreads: boolean;
}

export const countedServers: Readonly<Record<string, Counted | undefined>> = {
  nginx: {
    log: nginxLog,
    errorLog: '/var/log/nginx/error.log',
    path: '/etc/nginx/conf.d/relais-visitors.conf',
    conf: () => nginxConf,
    hasThreads: false,
  },
  apache: {
    log: '/var/log/apache2/relais-visitors.log',
    path: '/etc/apache2/conf-enabled/relais-visitors.conf',
    conf: apacheConf,
    hasThreads: true,
  },
};
