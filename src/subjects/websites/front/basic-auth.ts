/** `basic-auth:` of a site: its htpasswd file on the nodes, and the login of its health checks. */
import { createHash } from 'node:crypto';
import { secret } from '../../../command/secret.ts';
import { addressesOf, type ClusterConfig } from '../../../config/cluster-config.ts';
import type { Served } from '../../../config/served.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { parseIp, printIp } from '../../../net/ip.ts';
import type { Element } from '../../../plan/element.ts';
import type { Form, PlainFile } from '../../plain-server.ts';
import type { ConfiguredKind, ControllerContent, ElementContext } from '../../service-kind.ts';

/** @param folder of the server's configuration */
export const usersFile = (folder: string, { serverName }: SiteConfig, form: Form): string =>
  `${folder}/${form}/${serverName}.htpasswd`;

/** It counts only for the request of `healthRequest`. */
export const healthUsersFile = (folder: string, { serverName }: SiteConfig): string =>
  `${folder}/relais/${serverName}.health`;

/** Each program that requests a health page has this path, too. */
const healthLogins = '/etc/relais/health.netrc';

/** The hashes are salted, so nobody can compute it without the file. */
const healthPassword = ({ serverName, basicAuth }: SiteConfig, content: ControllerContent): string =>
  createHash('sha256')
    .update(`${serverName}\n${content.secretOf(basicAuth?.file ?? '').reveal()}`)
    .digest('hex');

/** For curl, which sends each login to its own site alone. Only root reads it, so no neighbour gets the page. */
export const loginElements = (config: ClusterConfig, node: string, content: ControllerContent): readonly Element[] => {
  const lines = config.services
    .flatMap(({ server }) => server?.sites ?? [])
    .filter(({ basicAuth }) => basicAuth !== undefined)
    .map((site) => `machine ${site.serverName} login relais password ${healthPassword(site, content)}\n`);
  const file = { node, path: healthLogins, content: secret(lines.join('')), mode: 0o400, owner: 'root:root' };
  return lines.length === 0 ? [] : [{ kind: 'file', ...file, of: 'systemd', origin: config.place }];
};

/** The server's workers read the file at each request. */
export const usersElements = (
  { server, node, content }: ElementContext,
  { name, configuration: { folder } }: ConfiguredKind,
): readonly Element[] =>
  server.sites.flatMap((site): readonly Element[] => {
    if (site.basicAuth === undefined) return [];
    const lines = userLines(content.secretOf(site.basicAuth.file).reveal()).map(({ text }) => `${text}\n`);
    const hash = createHash('sha1').update(healthPassword(site, content)).digest('base64');
    const about = { node: node.name, mode: 0o640, owner: 'root:www-data', of: name, origin: site.place };
    return [
      { kind: 'file', ...about, path: usersFile(folder, site, 'relais'), content: secret(lines.join('')) },
      // It needs no reload, so it is written right after the login.
      {
        kind: 'file',
        ...about,
        of: 'systemd',
        path: healthUsersFile(folder, site),
        content: secret(`relais:{SHA}${hash}\n`),
      },
    ];
  });

export const plainUsers = (folder: string, site: SiteConfig): readonly PlainFile[] =>
  site.basicAuth === undefined
    ? []
    : [{ kind: 'copy', path: usersFile(folder, site, 'site'), from: usersFile(folder, site, 'relais') }];

/** Without comments, a byte order mark and spaces, which the two servers read differently. */
export const userLines = (file: string): readonly { readonly text: string; readonly line: number }[] =>
  file
    .split(/\r\n|\r|\n/)
    .map((text, at) => ({ text: text.trim(), line: at + 1 }))
    .filter(({ text }) => text !== '' && !text.startsWith('#'));

/**
 * Returns regular expressions for a health check: its addresses, and its request line. A node also requests the page of the others before it
 * gives up its visitors, and at the service address for the metrics.
 */
export const healthRequest = (service: Served, { basicAuth, expect }: SiteConfig) => {
  const addresses = ['127.0.0.1', ...(basicAuth?.nodeAddresses ?? []), ...addressesOf(service).map(({ ip }) => ip)];
  const printed = new Set(addresses.flatMap((each) => parseIp(each) ?? []).map(printIp));
  // curl resolves . and .. in a path.
  const path = new URL(`http://site${expect?.path ?? '/'}`).href.slice('http://site'.length);
  return { from: `(?:${[...printed].toSorted().map(literal).join('|')})`, line: `GET ${literal(path)} HTTP/[0-9.]+` };
};

/** Without backslashes, which each server unquotes in its own way. Addresses and `expect:` have no other special characters. */
const literal = (text: string): string => text.replaceAll(/[.?+]/g, '[$&]');
