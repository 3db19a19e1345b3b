/** nginx with web sites: a server block for each. */

import * as z from 'zod';
import { runPaths } from '../../../command/run-paths.ts';
import type { ServerConfig } from '../../../config/cluster-config.ts';
import { described } from '../../../config/schema/fields.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { servedByHeader } from '../../../config/site-names.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { blocksNamed, readBlocks } from '../../../formats/nginx-blocks.ts';
import { readVirtualHost } from '../../../formats/virtual-hosts.ts';
import type { Element } from '../../../plan/element.ts';
import { marksOf, nginxBehindLocation, nginxMarksMap } from '../../current/marks.ts';
import { nginxGatesMap } from '../../hand-over/gate-lines.ts';
import { type Form, type PlainFile, rendered } from '../../plain-server.ts';
import type { ConfigurationFault, ConfiguredKind, ElementContext, ServerContext } from '../../service-kind.ts';
import { healthUserAgent } from '../../visitors/requests.ts';
import { nginxBusyLocation } from '../../visitors/servers.ts';
import { toBinding } from '../binding.ts';
import { databaseFiles } from '../database-files.ts';
import { trustedProxiesSchema } from '../front/trusted-proxies.ts';
import { configurationOn, headOf, pemFile, plainSites, siteElements } from '../sites.ts';
import { packagesSchema, sitesSchema } from '../sites-schema.ts';
import { plainUnknownNames, type UnknownNames, unknownNamesElements } from '../unknown-names.ts';
import { dump } from './dump.ts';
import { peerAddress, proxiesConf } from './front.ts';
import { asBrought, headerFile, hiddenPath, ownSiteConf, serverFile } from './own-site.ts';
import { ownSiteFaults } from './own-site-faults.ts';
import { siteConf } from './server-block.ts';
import { streamMap } from './streams.ts';

const etc = '/etc/nginx';
const unit = 'nginx.service';

/** If this file exists, every server block of relais reads it. */
const drillConf = `${etc}/relais-drill.conf`;
const acmeConf = (form: Form): string => `${etc}/${form}/acme.conf`;
const httpFile = (form: Form): string => `${etc}/conf.d/${form}.conf`;
const longNamesFile = (form: Form): string => `${etc}/conf.d/${form}-long-names.conf`;
const defaultSite = `${etc}/sites-enabled/default`;

/** systemd.unit(5): units that are ordered before Pacemaker stop after it. */
const unitOrder = `# Made by relais: the cluster starts and stops nginx, so at a shutdown the cluster goes first.
[Unit]
Before=pacemaker.service
`;

const elements = (context: ElementContext): readonly Element[] => {
  const { service, server, node } = context;
  const { file, link } = configurationOn(node.name, nginx.name);
  return [
    { ...file(`/etc/systemd/system/${unit}.d/relais.conf`, unitOrder, server.place), of: 'systemd' },
    file(httpFile('relais'), clusterHttpConf(server), server.place),
    ...(hasLongName(server.sites) ? [file(longNamesFile('relais'), longNamesConf('relais'), server.place)] : []),
    file(headerFile, headerConf(node.name), server.place),
    file(serverFile('relais'), clusterServerConf(node.name), server.place),
    // Debian's page would answer for unknown names. The link is not removed but made empty, because a later installation would create it again.
    link(defaultSite, '/dev/null', server.place),
    ...unknownNamesElements(context, nginx, unknownNames),
    ...siteElements(
      context,
      nginx,
      (site) => siteConf(service, site, pemFile(nginx, service, 'relais'), 'relais'),
      (own, site) => {
        // An admin who has lost the file copies it from a node.
        const text = own.includes(serverFile('relais')) ? asBrought(own) : own;
        return ownSiteConf(text, site, 'relais', (hasProgram) => marksOf(service, site, { text, hasProgram }));
      },
    ),
  ];
};

const plainFiles = (context: ServerContext): readonly PlainFile[] => [
  rendered(httpFile, `${headOf('site')}${connectionMap('site')}${proxiesConf(context.server, 'site')}`),
  rendered(serverFile, `${headOf('site')}${serverLines('site')}`),
  ...(hasLongName(context.server.sites) ? [rendered(longNamesFile, longNamesConf('site'))] : []),
  ...plainSites(
    context,
    nginx,
    (site) => siteConf(context.service, site, pemFile(nginx, context.service, 'site'), 'site'),
    (text, site) => ownSiteConf(asBrought(text), site, 'site'),
  ),
  ...plainUnknownNames(context, nginx, unknownNames),
  { kind: 'gone', path: `${etc}/conf.d/relais{,-long-names,-visitors}.conf` },
  { kind: 'gone', path: defaultSite, target: '/dev/null' },
];

/** nginx reads the headers of all requests with the buffers of its first server block. */
const unknownNames: UnknownNames = ({ pem, hasIpv6, form }) => {
  const ports = ['80', ...(pem === undefined ? [] : ['443 ssl http2'])];
  const lines = [
    `include ${serverFile(form)};`,
    ...ports.flatMap((port) => [`listen ${port};`, ...(hasIpv6 ? [`listen [::]:${port};`] : [])]),
    'server_name unknown.invalid;',
    ...(pem === undefined ? [] : [`ssl_certificate ${pem};`, `ssl_certificate_key ${pem};`]),
    'large_client_header_buffers 4 32k;',
    'return 404;',
  ];
  return `server {\n${lines.map((line) => `    ${line}\n`).join('')}}`;
};

/**
 * nginx's usual bucket of 64 bytes holds a name of 46. It refuses a second setting, so there is none without need, and none for a `conf:`,
 * whose server may have its own.
 */
const hasLongName = (sites: readonly SiteConfig[]): boolean =>
  sites.some(
    ({ serverName, aliases, conf }) => conf === undefined && [serverName, ...aliases].some(({ length }) => length > 46),
  );

const longNamesConf = (form: Form): string => `${headOf(form)}server_names_hash_bucket_size 512;\n`;

/** Programs behind nginx get the browser's headers for WebSockets. */
const connectionMap = (form: Form): string => `map $http_upgrade $${form}_connection {
    "" "";
    default upgrade;
}
${streamMap(form)}`;

/** Health checks are not logged. */
const clusterHttpConf = (
  server: ServerConfig,
): string => `${headOf('relais')}map "${peerAddress(server)} $http_user_agent" $relais_logged {
    "127.0.0.1 ${healthUserAgent}" 0;
    default 1;
}
${nginxGatesMap}${nginxMarksMap}${connectionMap('relais')}map "$server_protocol $http_upgrade" $relais_close {
    "HTTP/1.1 " close;
    default "";
}
${proxiesConf(server, 'relais')}`;

/** nginx leaves out a header without a value. "close" counts, also next to its own "keep-alive" (RFC 9112, 9.3). */
const headerConf = (node: string): string => `${headOf('relais')}add_header ${servedByHeader} ${node} always;
add_header Connection $relais_closing always;
`;

/**
 * Every server block reads this first, also the admin's own. Only files that exist are refused: a program behind a proxy may have such paths.
 * For locations with their own folder, see own-site.ts.
 */
const serverLines = (form: Form): string => `include ${acmeConf(form).replace('.conf', '*.conf')};

# Hidden files belong to the programs of a site: .env, .git, .htpasswd, .user.ini. Only .well-known is for visitors (RFC 8615).
set ${hiddenPath(form)} "/.none";
if ($uri ~ "/\\.(?!well-known(/|$))") { set ${hiddenPath(form)} $uri; }

# SQLite databases and their logs.
if ($uri ~* "${databaseFiles}") { set ${hiddenPath(form)} $uri; }

# Copies that Syncthing writes when a file was changed on two nodes. They could be run as programs.
if ($uri ~ "\\.sync-conflict-") { return 404; }
`;

const clusterServerConf = (node: string): string => `${headerConf(node)}
# While the address goes to another node, each answer ends its connection, so that the next request goes there, too.
set $relais_closing "";
if (-e ${runPaths.ingressClosing}) { set $relais_closing $relais_close; }

include ${drillConf.replace('.conf', '*.conf')};
${serverLines('relais')}
${nginxBusyLocation(headerFile)}
${nginxBehindLocation(headerFile)}
`;

/** @param words what `nginx -t` printed: `… [emerg] 12#12: unknown directive "x" in FILE:3`. */
const readFault = (words: string): ConfigurationFault => {
  const line = words.split('\n').find((each) => /\[emerg\]|\[crit\]/.test(each)) ?? words.split('\n')[0] ?? '';
  const place = / in (?<file>\/[^:]+):(?<line>\d+)$/.exec(line.trim())?.groups;
  const output = line
    .trim()
    .replace(/^.*?\[(emerg|crit)\]\s*(\d+#\d+:\s*)?/, '')
    .replace(/ in \/[^:]+:\d+$/, '');
  return {
    output: output === '' ? 'it does not say why' : visible(output.slice(0, 300)),
    at: place?.file === undefined ? undefined : { file: visible(place.file), line: Number(place.line) },
  };
};

export const nginx: ConfiguredKind = {
  name: 'nginx',
  title: 'nginx',
  schema: described(
    z.strictObject({
      sites: sitesSchema(),
      packages: packagesSchema.optional(),
      'trusted-proxies': trustedProxiesSchema.optional(),
    }),
    'nginx always runs on every node. Only the address moves.',
    { sites: { 'inform.test': { root: './site' } } },
  ),
  packages: ['nginx', 'curl'],
  unit,
  process: 'nginx',
  ports: [80],
  readsHtaccess: false,
  configuration: {
    folder: etc,
    test: 'nginx -t',
    readFault,
    remedyForUnknown: (directive, beside) => {
      const known = packageOf(directive);
      return known === undefined
        ? `Correct its spelling. If it belongs to a module of nginx, add the package of that module ${beside}: packages: [libnginx-mod-…]`
        : `Add its package ${beside}: packages: [${known}]`;
    },
    certificateLines: (pem) => `ssl_certificate ${pem}; ssl_certificate_key ${pem};`,
    bindingsIn: (text) =>
      blocksNamed('server', readBlocks(text)).flatMap(({ statements }) =>
        statements.flatMap(({ words: [name, address = '', ...rest], line }) =>
          name === 'listen' ? toBinding(line, address, (port) => `${['listen', port, ...rest].join(' ')};`) : [],
        ),
      ),
    ownSiteFaults,
    dump,
    readSite: (text) => readVirtualHost('nginx', asBrought(text)),
    reload: 'gracefully (no request is lost)',
  },
  acme: {
    pathIn: acmeConf,
    // In the server block itself, so that it comes before the admin's locations, redirects and passwords.
    answer: `if ($uri ~ "^/\\.well-known/acme-challenge/([A-Za-z0-9_-]+)$") { return 200 "$1.THUMBPRINT"; }
`,
  },
  elements,
  plainFiles,
  errorLog: (serverName) => `/var/log/nginx/${serverName === undefined ? '' : `${serverName}-`}error.log`,
  errorPages: () => ({ path: drillConf, content: 'return 500;\n' }),
};

/** Debian packages with modules of nginx, by directive. */
const modulePackages: readonly (readonly [RegExp, string])[] = [
  [/^brotli/, 'libnginx-mod-http-brotli-filter, libnginx-mod-http-brotli-static'],
  [/^more_(set|clear)_/, 'libnginx-mod-http-headers-more-filter'],
  [/^geoip2/, 'libnginx-mod-http-geoip2'],
  [/^geoip/, 'libnginx-mod-http-geoip'],
  [/_by_lua|^lua_/, 'libnginx-mod-http-lua'],
  [/^js_/, 'libnginx-mod-http-js'],
  [/^dav_ext/, 'libnginx-mod-http-dav-ext'],
  [/^fancyindex/, 'libnginx-mod-http-fancyindex'],
  [/^image_filter/, 'libnginx-mod-http-image-filter'],
  [/^xslt|^xml_entities/, 'libnginx-mod-http-xslt-filter'],
  [/^auth_pam/, 'libnginx-mod-http-auth-pam'],
  [/^subs_filter/, 'libnginx-mod-http-subs-filter'],
  [/^echo/, 'libnginx-mod-http-echo'],
  [/^(fastcgi|proxy|scgi|uwsgi)_cache_purge/, 'libnginx-mod-http-cache-purge'],
  [/^perl/, 'libnginx-mod-http-perl'],
  [/^(rtmp)/, 'libnginx-mod-rtmp'],
  [/^(stream)$/, 'libnginx-mod-stream'],
];

/** @param directive that nginx does not know */
const packageOf = (directive: string): string | undefined =>
  modulePackages.find(([words]) => words.test(directive))?.[1];
