/** `basic-auth:` of a site: its htpasswd file on the nodes, and the one request that needs no password. */
import { secret } from '../../../command/secret.ts';
import { addressesOf } from '../../../config/cluster-config.ts';
import type { Served } from '../../../config/served.ts';
import type { SiteConfig } from '../../../config/site-config.ts';
import { parseIp, printIp } from '../../../net/ip.ts';
import type { Element } from '../../../plan/element.ts';
import type { Form, PlainFile } from '../../plain-server.ts';
import type { ConfiguredKind, ElementContext } from '../../service-kind.ts';

/** @param folder of the server's configuration */
export const usersFile = (folder: string, { serverName }: SiteConfig, form: Form): string =>
  `${folder}/${form}/${serverName}.htpasswd`;

/** The server's workers read the file at each request. */
export const usersElements = (
  { server, node, content }: ElementContext,
  { name, configuration: { folder } }: ConfiguredKind,
): readonly Element[] =>
  server.sites.flatMap((site): readonly Element[] => {
    if (site.basicAuth === undefined) return [];
    const lines = userLines(content.secretOf(site.basicAuth.file).reveal()).map(({ text }) => `${text}\n`);
    const file = { node: node.name, path: usersFile(folder, site, 'relais'), content: secret(lines.join('')) };
    return [{ kind: 'file', ...file, mode: 0o640, owner: 'root:www-data', of: name, origin: site.place }];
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
