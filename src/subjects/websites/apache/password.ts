/** Apache's lines for `basic-auth:`. See docs/decisions/front.md. */
import type { Served } from '../../../config/served.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { type Form, inCluster } from '../../plain-server.ts';
import { healthUserAgent } from '../../visitors/requests.ts';
import { healthRequest, healthUsersFile, usersFile } from '../front/basic-auth.ts';
import { section } from './program-site.ts';

export const passwordModules = ['auth_basic', 'authn_core', 'authn_file', 'authz_user'];

/** Returns the lines of a virtual host with those for its password. An <If> in a <Location> is merged after .htaccess and its sections. */
export const withPassword = (
  service: Served,
  site: SiteConfig,
  lines: readonly string[],
  form: Form,
): readonly string[] => {
  if (site.basicAuth === undefined) return lines;
  const isAsked = service.tls?.issuer === 'auto' ? `!(${isAcmeChallenge(form)})` : 'true';
  const password = [
    'AuthType Basic',
    `AuthName "Login for ${site.serverName}"`,
    'AuthBasicProvider file',
    `AuthUserFile ${usersFile('/etc/apache2', site, form)}`,
    // Files that are denied stay so for those with a password.
    'AuthMerging And',
    'Require valid-user',
    ...inCluster(
      form,
      ...section('If', `"${isHealthCheck(service, site)}"`, [`AuthUserFile ${healthUsersFile('/etc/apache2', site)}`]),
    ),
  ];
  return [
    ...lines.flatMap((line) => (line.trim() === 'AllowOverride All' ? overrides : line)),
    ...section('Location', '/', section('If', `"${isAsked}"`, nested(password, 4))),
    // A CDN would serve its copy without the password.
    'Header always merge Cache-Control private',
    // An application would take it for a wrong login of its own.
    ...(site.proxy === undefined ? [] : ['RequestHeader unset Authorization']),
  ];
};

/** Apache merges <If> level by level, so an <If> inside another one in .htaccess would come later. */
const nested = (lines: readonly string[], levels: number): readonly string[] =>
  levels === 0 ? lines : section('If', 'true', nested(lines, levels - 1));

/** All but Satisfy and Auth…: the first would turn the password off, and the users of the site would replace those of a folder. */
const overrides = [
  '    AllowOverride FileInfo Indexes Limit Options=All,MultiViews,SymLinksIfOwnerMatch',
  '    AllowOverrideList Require <RequireAll <RequireAny <RequireNone CGIPassAuth SSLRequireSSL',
];

/** THE_REQUEST stays the same in subrequests and after a rewrite. */
const isHealthCheck = (service: Served, site: SiteConfig): string => {
  const { from, line } = healthRequest(service, site);
  return [
    `%{CONN_REMOTE_ADDR} =~ m#^${from}$#`,
    '%{REMOTE_ADDR} == %{CONN_REMOTE_ADDR}',
    "-z req_novary('X-Forwarded-For')",
    `req_novary('User-Agent') == '${healthUserAgent}'`,
    `%{THE_REQUEST} =~ m#^${line}$#`,
  ].join(' && ');
};

/** Without that file, the site itself would answer for this path. */
const isAcmeChallenge = (form: Form): string =>
  `%{REQUEST_URI} =~ m#^/[.]well-known/acme-challenge/[A-Za-z0-9_-]+$# && -f '/etc/apache2/conf-enabled/${form}-acme.conf'`;
