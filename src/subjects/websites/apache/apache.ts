/** Apache with web sites: a virtual host for each, read from a folder that relais owns. */

import * as z from 'zod';
import { runPaths } from '../../../command/run-paths.ts';
import type { NodeConfig, ServerConfig } from '../../../config/cluster-config.ts';
import { textOf } from '../../../config/grammar/grammar.ts';
import { described } from '../../../config/schema/fields.ts';
import type { Served } from '../../../config/served.ts';
import { isWildcard, servedByHeader } from '../../../config/site-names.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { readVirtualHost } from '../../../formats/virtual-hosts.ts';
import type { Element, LinkElement } from '../../../plan/element.ts';
import { apacheBehind } from '../../current/marks.ts';
import { type Form, type PlainFile, rendered } from '../../plain-server.ts';
import type {
  ConfigurationFault,
  ConfiguredKind,
  ControllerContent,
  ElementContext,
  ServerContext,
} from '../../service-kind.ts';
import { isGuarded, rulesFile } from '../../site-users/htaccess-rules.ts';
import { linesOf, toBinding } from '../binding.ts';
import { databaseFiles } from '../database-files.ts';
import { trustedProxiesSchema } from '../front/trusted-proxies.ts';
import { configurationOn, headOf, pemFile, plainSites, siteElements } from '../sites.ts';
import { packagesSchema, sitesSchema } from '../sites-schema.ts';
import { plainUnknownNames, type UnknownNames, unknownNamesElements } from '../unknown-names.ts';
import { dump } from './dump.ts';
import { proxiesConf } from './front.ts';
import { moduleFiles, modulesFor } from './modules.ts';
import { ownSiteFaults } from './own-site-faults.ts';
import { passwordModules } from './password.ts';
import { section } from './program-site.ts';
import { withOwnPhp } from './user-site.ts';
import { phpFpm, siteConf, withoutQuietLogs, withQuietLogs } from './virtual-host.ts';
import { plainWildcards, wildcardElements, withoutWildcards } from './wildcard-hosts.ts';

const etc = '/etc/apache2';
const unit = 'apache2.service';

/**
 * systemd.unit(5): units that are ordered before Pacemaker stop after it. Without a PID file, systemd must guess which process is Apache's
 * main process.
 */
const unitOrder = `# Made by relais: the cluster starts and stops Apache, so at a shutdown the cluster goes first.
[Unit]
Before=pacemaker.service

[Service]
PIDFile=/run/apache2/apache2.pid
TimeoutStopSec=20
`;

const elements = (context: ElementContext): readonly Element[] => {
  const { service, server, node, content } = context;
  const { file, link } = configurationOn(node.name, apache.name);
  return [
    // Other programs may use a module, so it stays enabled when no site is left.
    ...moduleFiles(modulesOf(service, server, node, content)).map((name): LinkElement => {
      return { ...link(`${etc}/mods-enabled/${name}`, `../mods-available/${name}`, server.place), keep: 'always' };
    }),
    { ...file(`/etc/systemd/system/${unit}.d/relais.conf`, unitOrder, server.place), of: 'systemd' },
    file(serverFile('relais'), `${clusterConf(node.name)}${proxiesConf(server)}`, server.place),
    ...server.sites.filter(isGuarded).map((site) => {
      const rules = content.accessRulesOf(site.roots.get(node.name) ?? '', site.public ?? '.');
      // SetEnv may have a password.
      return { ...file(rulesFile(site, 'relais'), rules, site.place), mode: 0o600 };
    }),
    ...siteElements(
      context,
      apache,
      (site) => siteConf(service, withoutWildcards(site), pemFile(apache, service), 'relais'),
      (text, site) => withQuietLogs(withOwnPhp(text, site), site),
    ),
    ...unknownNamesElements(context, apache, unknownNames),
    ...wildcardElements(context, apache),
    ...server.sites.flatMap((site) => {
      if (site.conf === undefined) return [];
      const text = content.textOf(site.conf);
      const lines = apacheBehind(service, site, { text, hasProgram: namesProgram.test(text) });
      const path = `${etc}/conf-enabled/relais-behind-${site.serverName}.conf`;
      return [file(path, `${headOf('relais')}${lines.join('\n')}\n`, site.place)];
    }),
  ];
};

/** Directives that send requests to a program. PHP's files are known by their names. */
const namesProgram = /^\s*(ProxyPass|SetHandler|ScriptAlias|WSGIScriptAlias|Passenger|RewriteRule.*[[,]P[\],])/im;

const plainFiles = (context: ServerContext): readonly PlainFile[] => [
  rendered(serverFile, `${headOf('site')}${serverLines}${proxiesConf(context.server)}`),
  ...plainSites(
    context,
    apache,
    (site) => siteConf(context.service, withoutWildcards(site), pemFile(apache, context.service, 'site'), 'site'),
    withoutQuietLogs,
  ),
  ...context.server.sites
    .filter(isGuarded)
    .map((site): PlainFile => ({ kind: 'copy', path: rulesFile(site, 'site'), from: rulesFile(site, 'relais') })),
  ...plainWildcards(context, apache),
  ...plainUnknownNames(context, apache, unknownNames),
  { kind: 'gone', path: `${etc}/conf-enabled/relais{,-acme,-drill,-visitors}.conf` },
  { kind: 'gone', path: `${etc}/conf-enabled/relais-behind-*.conf` },
];

const unknownNames: UnknownNames = ({ pem }) =>
  [[80], ...(pem === undefined ? [] : [[443, 'SSLEngine on', `SSLCertificateFile ${pem}`]])]
    .flatMap(([port, ...lines]) =>
      section('VirtualHost', `*:${port}`, [
        'ServerName unknown.invalid',
        ...lines.map(String),
        String.raw`RedirectMatch 404 "^/(?!\.well-known/acme-challenge/)"`,
      ]),
    )
    .join('\n');

const serverFile = (form: Form): string => `${etc}/conf-enabled/${form}.conf`;

const modulesOf = (
  { tls }: Served,
  server: ServerConfig,
  node: NodeConfig,
  content: ControllerContent,
): readonly string[] => [
  'headers',
  'proxy_fcgi',
  'setenvif',
  ...(tls === undefined ? [] : ['ssl']),
  ...(server.trustedProxies === undefined ? [] : ['remoteip', 'rewrite']),
  ...server.modules,
  ...server.sites.flatMap(({ php, writable, program, proxy, conf, roots, aliases, basicAuth }) => [
    // Such a program writes its .htaccess on the node, so relais cannot read which modules it needs. WordPress needs mod_rewrite for its links.
    ...(program !== undefined || (php === true && writable === true) ? ['rewrite', 'expires'] : []),
    ...(aliases.some(isWildcard) ? ['rewrite'] : []),
    ...(basicAuth === undefined ? [] : passwordModules),
    ...(proxy === undefined ? [] : ['proxy_http']),
    ...modulesFor(conf === undefined ? '' : content.textOf(conf)),
    ...modulesFor(content.accessRulesOf(roots.get(node.name) ?? '')),
  ]),
];

/**
 * Also applies to the admin's own virtual hosts. <If> comes after all other sections, so that no <Location> opens these files again. It looks only
 * at files below DocumentRoot, or of an Alias: a program behind a proxy may have such paths.
 */
const serverLines = `LimitRequestFieldSize 32768

# Hidden files belong to the programs of a site: .env, .git, .htpasswd, .user.ini. Only .well-known is for visitors (RFC 8615).
<If "%{REQUEST_FILENAME} -strmatch '*/.*' && '%{DOCUMENT_ROOT}|%{REQUEST_FILENAME}' =~ m#^([^|]*)\\|(?>\\1|).*/\\.(?!well-known(/|$))# && -e %{REQUEST_FILENAME}">
    Require all denied
</If>

# SQLite databases and their logs. A virtual host that publishes them has: SetEnvIfExpr true PUBLIC_DATABASES
<If "%{REQUEST_FILENAME} =~ m#${databaseFiles}#i && -z reqenv('PUBLIC_DATABASES') && -f %{REQUEST_FILENAME}">
    Require all denied
</If>

# Copies that Syncthing writes when a file was changed on two nodes. They could be run as programs.
<FilesMatch "\\.sync-conflict-">
    Require all denied
</FilesMatch>

# Visitors never get PHP's source. Where no module and no line of a site runs these files, php-fpm does, or they are an error (503).
AddHandler "${phpFpm}" .php .phtml

# php-fpm takes a chunked upload for empty, and answers 200. With this, Apache reads it first and sends its length.
<IfModule env_module>
    <FilesMatch "\\.ph(?:p|tml)$">
        SetEnv proxy-sendcl 1
    </FilesMatch>
</IfModule>
`;

const clusterConf = (node: string): string => `${headOf('relais')}Header always set ${servedByHeader} ${node}
${serverLines}
# While the address goes to another node, each open connection ends after its next answer, so that the request after that goes there, too.
SetEnvIfExpr "-f '${runPaths.ingressClosing}'" nokeepalive

# Debian shows the URLs of all visitors to local programs, and so to each site. A .htaccess could open the page again.
<IfModule status_module>
    ExtendedStatus Off
    <Location /server-status>
        SetHandler none
    </Location>
</IfModule>
`;

/** @param words what `apache2ctl configtest` printed. */
const readFault = (words: string): ConfigurationFault => {
  const lines = words
    .slice(0, 4000)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !/^(AH00558|Action '|The Apache error log|Syntax OK)/.test(line));
  const place = lines.map((line) => /on line (?<line>\d+) of (?<file>\/[^:]+):?$/.exec(line)?.groups).find(Boolean);
  const output = visible(
    lines
      .filter((line) => !/on line \d+ of \/[^:]+:?$/.test(line))
      .join(' ')
      .replace(/^(AH\d+: |apache2: )+/, '')
      .replace(/, perhaps misspelled or defined by a module.*$/, '')
      .slice(0, 300),
  );
  return {
    output: output === '' ? 'it does not say why' : output,
    at: place?.file === undefined ? undefined : { file: visible(place.file), line: Number(place.line) },
  };
};

const moduleName = textOf({
  code: 'config/bad-module',
  why: (text) => (/^[a-z0-9_]{1,60}$/.test(text) ? undefined : 'is not the name of a module'),
  pattern: '^[a-z0-9_]+$',
  remedy: 'Write its name as for a2enmod(8): auth_openidc.',
});

export const apache: ConfiguredKind = {
  name: 'apache',
  title: 'Apache',
  schema: described(
    z.strictObject({
      sites: sitesSchema(),
      packages: packagesSchema.optional(),
      'trusted-proxies': trustedProxiesSchema.optional(),
      modules: described(
        z.array(moduleName),
        'Modules of Apache that your own configuration needs, but that relais does not detect.',
        ['auth_openidc'],
      ).optional(),
    }),
    'Apache always runs on every node. Only the address moves.',
    { sites: { 'inform.test': { root: './site' } } },
  ),
  packages: ['apache2', 'curl'],
  unit,
  process: 'apache2',
  ports: [80],
  readsHtaccess: true,
  configuration: {
    folder: etc,
    test: 'apache2ctl configtest',
    readFault,
    remedyForUnknown: (_, beside) =>
      `Correct its spelling. If it belongs to a module, add the module ${beside}: modules: [NAME]. If Apache does not have the module, also add its package: packages: [libapache2-mod-…]`,
    certificateLines: (pem) => `SSLCertificateFile ${pem}`,
    bindingsIn: (text) =>
      linesOf(text).flatMap(({ line, words: [name = '', address = ''] }) =>
        /^listen$/i.test(name) ? toBinding(line, address, (port) => `Listen ${port}`) : [],
      ),
    ownSiteFaults,
    dump,
    readSite: (text) => readVirtualHost('apache', text),
    // Apache starts new processes as the old ones end, or after a second if none ends (event.c, server_main_loop). Visitors who come
    // meanwhile wait in the kernel's queue. This happened in 2 of 25 reloads at 100 requests per second. No request was lost.
    reload: 'gracefully (no request is lost, some may wait a second)',
  },
  acme: {
    pathIn: (form) => `${etc}/conf-enabled/${form}-acme.conf`,
    // Applies to every virtual host, also to the admin's own.
    answer: `<LocationMatch "^/\\.well-known/acme-challenge/(?<token>[A-Za-z0-9_-]+)$">
    Redirect 200
    ErrorDocument 200 "%{reqenv:MATCH_TOKEN}.THUMBPRINT"
    Require all granted
</LocationMatch>
`,
  },
  elements,
  plainFiles,
  errorLog: (serverName) => `/var/log/apache2/${serverName === undefined ? '' : `${serverName}-`}error.log`,
  // <If> is evaluated in every virtual host, so visitors and health checks get the same answer.
  errorPages: (sites) => ({
    path: `${etc}/conf-enabled/relais-drill.conf`,
    content: sites
      .map(({ serverName }) => `<If "%{HTTP_HOST} == '${serverName}'">\n  Redirect 500 /\n</If>\n`)
      .join(''),
  }),
};
