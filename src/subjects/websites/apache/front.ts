/** Apache's lines for trusted proxies. See docs/decisions/front.md. */
import type { ServerConfig } from '../../../config/cluster-config.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { isWildcard } from '../../../config/site-names.ts';
import { uncheckedHeaders } from '../front/trusted-proxies.ts';

const hasHttpsAtProxy = "-n reqenv('HTTPS_AT_PROXY')";

/**
 * Outside of the virtual hosts, so that it holds for the admin's own, too. RemoteIPTrustedProxy would ignore visitors with private
 * addresses.
 */
export const proxiesConf = ({ trustedProxies }: ServerConfig): string =>
  trustedProxies === undefined
    ? ''
    : `
# The visitor is the last address in X-Forwarded-For that is not a trusted proxy.
RemoteIPHeader X-Forwarded-For
# Some proxies add the visitor's port, or write "unknown". mod_remoteip would then take the proxy for the visitor.
RequestHeader edit* X-Forwarded-For "(?:\\[([^][,]+)\\](?::\\d+)?|(\\.\\d+):\\d+)" "$1$2" early
RequestHeader edit X-Forwarded-For "(^|,)[0-9a-fA-F.: ]*+[^,]++$" "$1 0.0.0.0" early
${trustedProxies.map(trust).join('\n')}
ProxyFCGISetEnvIf "${hasHttpsAtProxy}" REQUEST_SCHEME https
ProxyFCGISetEnvIf "${hasHttpsAtProxy}" SERVER_PORT 443
`;

const trust = (network: string): string => `RemoteIPInternalProxy ${network}
SetEnvIfExpr "%{CONN_REMOTE_ADDR} -ipmatch '${network}' && tolower(req_novary('X-Forwarded-Proto')) == 'https'" HTTPS_AT_PROXY HTTPS=on`;

/** For the end of each virtual host that answers. mod_proxy adds the true X-Forwarded-For and X-Forwarded-Host. */
export const behindProxyLines = ({ isBehindProxy }: SiteConfig): readonly string[] =>
  isBehindProxy
    ? [
        ...['Forwarded', 'X-Forwarded-For', 'X-Forwarded-Host', ...uncheckedHeaders].map(
          (name) => `RequestHeader unset ${name}`,
        ),
        'RequestHeader set X-Real-IP expr=%{REMOTE_ADDR}',
        'RequestHeader set X-Forwarded-Proto expr=%{REQUEST_SCHEME}',
        'RequestHeader set X-Forwarded-Proto https env=HTTPS_AT_PROXY',
        // ProxyPassReverse writes Apache's own scheme.
        `Header edit Location ^http: https: "expr=${hasHttpsAtProxy} && resp('Location') -strcmatch 'http://%{HTTP_HOST}/*'"`,
      ]
    : [];

/**
 * Redirects to https, unless the visitor has that at a trusted proxy. Only mod_rewrite does so before ProxyPass and before a password.
 * The path is that of the request line, which is not decoded.
 */
export const rewriteToHttps = ({ serverName, aliases }: SiteConfig): readonly string[] => [
  // For Apache's own redirects, as from /folder to /folder/.
  `ServerName https://${serverName}`,
  'RewriteEngine On',
  `RewriteCond expr "! ${hasHttpsAtProxy}"`,
  String.raw`RewriteCond %{REQUEST_URI} !^/\.well-known/acme-challenge/[\w-]+$`,
  String.raw`RewriteCond %{THE_REQUEST} ^\S+\s+(?:\w+://[^/?\s]*)?/?([^?\s]*)`,
  `RewriteRule ^ https://${aliases.some(isWildcard) ? '%{SERVER_NAME}' : serverName}/%1 [R=301,NE,L]`,
];
