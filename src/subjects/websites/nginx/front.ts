/** nginx's lines for trusted proxies and for a site's password. See docs/decisions/front.md. */
import type { ServerConfig, TlsConfig } from '../../../config/cluster-config.ts';
import type { Served } from '../../../config/served.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { type Form, inCluster } from '../../plain-server.ts';
import { healthUserAgent } from '../../visitors/requests.ts';
import { healthRequest, healthUsersFile, usersFile } from '../front/basic-auth.ts';
import { uncheckedHeaders } from '../front/trusted-proxies.ts';

/** The variable with the address of the connection, which no header changes: ngx_http_realip_module. */
export const peerAddress = ({ trustedProxies }: ServerConfig): string =>
  trustedProxies === undefined ? '$remote_addr' : '$realip_remote_addr';

/** For the http block, so that it holds for the admin's own server blocks, too. */
export const proxiesConf = ({ trustedProxies }: ServerConfig, form: Form): string =>
  trustedProxies === undefined
    ? ''
    : `
# The visitor is the last address in X-Forwarded-For that is not a trusted proxy.
${trustedProxies.map((network) => `set_real_ip_from ${network};`).join('\n')}
real_ip_header X-Forwarded-For;
real_ip_recursive on;
geo $realip_remote_addr $${form}_trusted {
    default 0;
${trustedProxies.map((network) => `    ${network} 1;`).join('\n')}
}
map "$${form}_trusted $http_x_forwarded_proto" $${form}_scheme { "1 https" https; default $scheme; }
map $${form}_scheme $${form}_https { https on; }
map $${form}_scheme $${form}_port { https 443; default $server_port; }
`;

export const visitorScheme = ({ isBehindProxy }: SiteConfig, form: Form): string =>
  isBehindProxy ? `$${form}_scheme` : '$scheme';

/** For port 80 of a site with HTTPS. A proxy that ends TLS would be redirected for ever. */
export const plainBehindProxy = ({ http }: TlsConfig, form: Form): readonly string[] =>
  http === 'serve' ? [] : [`if ($${form}_scheme = http) { return 301 https://$host$request_uri; }`];

/** PHP uses the last value of a name. A parameter HTTP_… replaces the visitor's header. */
export const phpParameters = ({ isBehindProxy }: SiteConfig, form: Form): Readonly<Record<string, string>> =>
  isBehindProxy
    ? {
        HTTPS: `$${form}_https if_not_empty`,
        REQUEST_SCHEME: `$${form}_scheme`,
        SERVER_PORT: `$${form}_port`,
        HTTP_X_FORWARDED_PROTO: `$${form}_scheme`,
        HTTP_X_REAL_IP: '$remote_addr',
        ...Object.fromEntries(
          ['Forwarded', 'X-Forwarded-For', 'X-Forwarded-Host', ...uncheckedHeaders].map((name) => [
            `HTTP_${name.toUpperCase().replaceAll('-', '_')}`,
            '"" if_not_empty',
          ]),
        ),
      }
    : {};

/** For each server block that answers. */
export const frontLines = (service: Served, site: SiteConfig, form: Form): readonly string[] => [
  // nginx would put its own scheme into the redirect from /folder to /folder/.
  ...(site.isBehindProxy ? ['absolute_redirect off;'] : []),
  ...(site.isBehindProxy ? withoutHeaders(site, uncheckedHeaders) : []),
  ...(site.basicAuth === undefined ? [] : passwordLines(service, site, form)),
];

/** A CDN would serve its copy without the password. A location with headers of its own has to repeat this. */
export const notShared = ({ basicAuth }: SiteConfig): readonly string[] =>
  basicAuth === undefined ? [] : ['add_header Cache-Control private always;'];

/** Every location inherits them. The answer to ACME comes earlier. */
const passwordLines = (service: Served, site: SiteConfig, form: Form): readonly string[] => {
  const { from, line } = healthRequest(service, site);
  return [
    `set $${form}_users ${usersFile('/etc/nginx', site, form)};`,
    ...inCluster(
      form,
      'set $relais_asker "$realip_remote_addr,$http_x_forwarded_for,$http_user_agent,$request";',
      `if ($relais_asker ~ "^${from},,${healthUserAgent},${line}$") { set $relais_users ${healthUsersFile('/etc/nginx', site)}; }`,
    ),
    'satisfy all;',
    `auth_basic "Login for ${site.serverName}";`,
    `auth_basic_user_file $${form}_users;`,
    ...notShared(site),
    // An application would take it for a wrong login of its own.
    ...withoutHeaders(site, ['Authorization']),
  ];
};

const withoutHeaders = ({ proxy }: SiteConfig, names: readonly string[]): readonly string[] =>
  proxy === undefined ? [] : names.map((name) => `proxy_set_header ${name} "";`);
