/** Where backups go off the site, as people write it: `sftp://…`, `s3://…`, or `arbiter://…` for a restore. */
import type * as z from 'zod';
import type { storeSchema } from '../../contracts/offsite.ts';
import { parseIp } from '../../net/ip.ts';

export type Store = Readonly<z.output<typeof storeSchema>>;

/** The account on the arbiter that keeps the backups of all clusters. */
export const storeUser = 'relais-store';

const inUrl = (host: string): string => (host.includes(':') ? `[${host}]` : host);

export const arbiterStore = (host: string, cluster: string, port = 22): Store => ({
  ...{ kind: 'arbiter', user: storeUser, host, port, cluster },
  name: `arbiter://${inUrl(host)}${port === 22 ? '' : `:${port}`}/${cluster}`,
});

/** @returns the store's name, if `backups:` says `arbiter` or `arbiter/NAME` */
export const nameOnArbiter = (text: string, cluster: string): string | undefined => {
  const found = /^arbiter(?:\/([A-Za-z][\w-]{0,63}))?$/.exec(text);
  return found === null ? undefined : (found[1] ?? cluster);
};

/** No part may have a blank, a comma or a quote, or begin like an option: restic splits the command for ssh at those. */
const grammar =
  /^(?<scheme>arbiter|sftp|s3|s3\+http):\/\/(?:(?<user>\w[\w.-]{0,63})@)?(?:\[(?<ipv6>[\da-fA-F:.]{2,45})\]|(?<host>[A-Za-z\d][A-Za-z\d.-]{0,252}))(?::(?<port>\d{1,5}))?\/(?<path>\/?\w[\w.-]*(?:\/\w[\w.-]*)*)\/?$/;

/** @returns the store, or why the text names none: the end of a sentence that begins with the text */
export const readStore = (text: string): Store | string => {
  if (text.length > 500) return 'is longer than 500 characters';
  if (/^[\w+]+:\/\/[^/@]*:[^/@]*@/.test(text)) return 'has a password in it, which everybody on the nodes could read';
  const { scheme, user, ipv6, host = ipv6, port: written, path } = grammar.exec(text)?.groups ?? {};
  if (
    scheme === undefined ||
    host === undefined ||
    path === undefined ||
    (ipv6 !== undefined && parseIp(ipv6)?.kind() !== 'ipv6')
  )
    return 'is not a store with a folder, such as sftp://backup@192.0.2.50/shop or s3://s3.example.org/bucket/shop';
  const port = Number(written ?? { s3: 443, 's3+http': 80 }[scheme] ?? 22);
  if (port < 1 || port > 65_535) return 'has a port that is not between 1 and 65535';
  const reached = { name: text.replace(/\/$/, ''), host, port };
  if (scheme === 'sftp')
    return user === undefined ? 'does not name the user' : { ...reached, kind: 'sftp', user, path };
  if (user !== undefined) return 'names a user, which only sftp:// has';
  if (scheme === 'arbiter')
    return /^[A-Za-z][\w-]*$/.test(path) ? arbiterStore(host, path, port) : 'does not end with the name of a cluster';
  if (path.startsWith('/')) return 'does not name a bucket';
  const server = `${inUrl(host)}${written === undefined ? '' : `:${port}`}`;
  return { ...reached, kind: 's3', url: `s3:${scheme === 's3' ? 'https' : 'http'}://${server}/${path}` };
};
