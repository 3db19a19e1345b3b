/** Writes nginx's server blocks of a site. */

import { addressesOf } from '../../../config/cluster-config.ts';
import type { Served } from '../../../config/served.ts';
import { phpQueueOf } from '../../../config/site-accounts.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { documentRoot, servedFolder, servedSiteHeader } from '../../../config/site-names.ts';
import { marksOf, nginxBehind } from '../../current/marks.ts';
import { nginxGate } from '../../hand-over/gate-lines.ts';
import { programNamed } from '../../packaged/program-list.ts';
import { type Form, inCluster } from '../../plain-server.ts';
import { nginxCount, nginxLimit, portOfProxy } from '../../visitors/servers.ts';
import { nginxMaintenance } from '../front/maintenance.ts';
import { headOf } from '../sites.ts';
import { frontLines, plainBehindProxy } from './front.ts';
import { largestBody, refuseHiddenInServer, refuseHiddenPath, serverFile } from './own-site.ts';
import { phpLines, programLines, refuseForeignLinks } from './php-site.ts';
import { afterGate, proxyLines } from './proxy-site.ts';

/** nginx would not start with an IPv6 address if the kernel has no IPv6. */
const hasIpv6 = (service: Served): boolean => addressesOf(service).some(({ ip }) => ip.includes(':'));

/** No site has default_server, because nginx would reject a second one. */
export const siteConf = (service: Served, site: SiteConfig, pem: string, form: Form): string => {
  const { tls } = service;
  const block = (port: string, lines: readonly string[]): string => {
    const listen = [`listen ${port};`, ...(hasIpv6(service) ? [`listen [::]:${port};`] : [])];
    return serverBlock([...listen, ...lines], site, form);
  };
  // A move may bring the data, so a request waits at the gate first.
  const behind = nginxBehind(marksOf(service, site));
  const gate = inCluster(form, ...nginxGate(service, site, [...behind, ...afterGate(site)]), ...behind);
  const answer = site.maintenance
    ? nginxMaintenance(site)
    : [...frontLines(service, site, form), ...answerOf(site, form), ...gate];
  if (tls === undefined) return `${headOf(form)}${block('80', answer)}`;
  const hsts = tls.hsts === 'yes' ? ['add_header Strict-Transport-Security "max-age=31536000" always;'] : [];
  const secured = [`ssl_certificate ${pem};`, `ssl_certificate_key ${pem};`, ...hsts, ...answer];
  const direct = tls.http === 'serve' ? answer : ['location / { return 301 https://$host$request_uri; }'];
  const plain = site.isBehindProxy ? [...plainBehindProxy(tls, form), ...hsts, ...answer] : direct;
  // Debian 12 does not know "http2 on", and 13 takes this with a warning.
  return `${headOf(form)}${block('80', plain)}${block('443 ssl http2', secured)}`;
};

const serverBlock = (answer: readonly string[], site: SiteConfig, form: Form): string => {
  const { serverName, aliases, maintenance } = site;
  const log = `access_log /var/log/nginx/${serverName}-access.log combined buffer=32k flush=1s`;
  const lines = [
    `include ${serverFile(form)};`,
    `server_name ${[serverName, ...aliases].join(' ')};`,
    ...inCluster(form, `add_header ${servedSiteHeader} ${serverName} always;`),
    `${[log, ...inCluster(form, 'if=$relais_logged')].join(' ')};`,
    ...(maintenance ? [] : inCluster(form, nginxCount)),
    `error_log /var/log/nginx/${serverName}-error.log;`,
    largestBody,
    'large_client_header_buffers 4 32k;',
    ...answer,
  ];
  return `server {\n${lines.map((line) => `    ${line}\n`).join('')}}\n`;
};

const answerOf = (site: SiteConfig, form: Form): readonly string[] => {
  const { proxy, redirect, php } = site;
  const limitOf = (queue: string | undefined): readonly string[] => inCluster(form, ...nginxLimit(site, queue));
  if (redirect !== undefined) return [`location / { return 301 ${redirect.replace(/\/$/, '')}$request_uri; }`];
  if (proxy !== undefined) return proxyLines(proxy, site, limitOf(portOfProxy(proxy)), form);
  const program = programNamed(site.program);
  if (program !== undefined) return programLines(site, program, limitOf(phpQueueOf(site)), form);
  return [
    `root ${servedFolder(site)};`,
    ...(php === true ? refuseHiddenInServer(form) : [refuseHiddenPath(form)]),
    `index ${php === true ? 'index.php ' : ''}index.html;`,
    `location / { ${fileLookup(site)} }`,
    ...(php === true ? phpLines(site, limitOf(phpQueueOf(site)), form) : []),
  ];
};

/** nginx answers 404 without try_files, too, and then looks each file up only once. */
const fileLookup = ({ serverName, user, php }: SiteConfig): string => {
  const tries = `try_files $uri $uri/ ${php === true ? '/index.php?$args' : '=404'};`;
  if (user !== undefined) return `${refuseForeignLinks(documentRoot(serverName))} ${tries}`;
  return php === true ? tries : 'log_not_found off;';
};
