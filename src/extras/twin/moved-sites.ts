/** Turns the sites of a running web server into sites of relais.yaml, each with its configuration as it is. */
import type { Certificate } from './look/certificates.ts';
import type { WebSite } from './look/web.ts';
import type { RunningServer } from './server.ts';
import { splitSite, withRedirect } from './split-sites.ts';

export interface MovedSite {
  readonly name: string;
  readonly aliases: readonly string[];
  /** The files that have its configuration now. */
  readonly files: readonly string[];
  /** Their text, for a file next to relais.yaml. */
  readonly conf: string;
}

/** How the service gets its certificates from now on. */
export type MovedTls =
  /** relais continues with this certificate, and renews it. */
  | { readonly kind: 'renewed by relais'; readonly certificate: Certificate; readonly directory: string | undefined }
  /** The sites keep the files that they name. */
  | { readonly kind: 'as it is'; readonly certificates: readonly Certificate[] }
  | { readonly kind: 'none' };

export interface MovedSites {
  readonly server: 'apache' | 'nginx';
  readonly sites: readonly MovedSite[];
  readonly tls: MovedTls;
}

/** @param service its name in relais.yaml. @returns undefined for a server without sites of nginx or Apache */
export const movedSites = (server: RunningServer, service: string): MovedSites | undefined => {
  const kind = frontServer(server);
  const found = server.web.sites.filter((site) => site.server === kind && !isDebiansPage(site));
  if (kind === undefined || found.length === 0) return undefined;
  const tls = chooseTls(server, found);
  const pem = tls.kind === 'renewed by relais' ? `/etc/${folders[kind]}/relais/${service}.pem` : undefined;
  const fallback = `${server.machine.name
    .split('.')[0]
    ?.toLowerCase()
    .replaceAll(/[^a-z\d-]/g, '-')}.internal`;
  const sites = grouped(found.flatMap(splitSite)).map((group, at): MovedSite => {
    const [name = at === 0 ? fallback : `site-${at + 1}.internal`, ...aliases] = new Set(
      group.flatMap(({ names }) => names).filter(isName),
    );
    // relais can't renew a certificate for them. The configuration keeps them in any case.
    const wildcards = pem === undefined ? group.flatMap(({ names }) => names).filter(isWildcardAlias) : [];
    const texts = group.map(({ text }) => (kind === 'nginx' ? nginxConf(text, pem) : apacheConf(text, pem)));
    return {
      name,
      aliases: [...aliases, ...new Set(wildcards)],
      files: group.map(({ file }) => file),
      conf: withRedirect(kind, name, texts.map((text) => `${text.trimEnd()}\n`).join('\n')),
    };
  });
  return { server: kind, sites, tls };
};

const folders = { apache: 'apache2', nginx: 'nginx' } as const;

/** With both, the one that visitors reach is in front of the other. */
const frontServer = ({ web, sockets }: RunningServer): 'apache' | 'nginx' | undefined => {
  const processes: Readonly<Record<string, 'apache' | 'nginx'>> = { apache2: 'apache', nginx: 'nginx' };
  const listening = sockets.find(({ port, process }) => port === 80 && processes[process?.name ?? ''] !== undefined);
  return processes[listening?.process?.name ?? ''] ?? web.sites[0]?.server;
};

/** Debian's example, which answers for unknown names. */
const isDebiansPage = ({ names, serves, certificate, file }: WebSite): boolean =>
  names.length === 0 &&
  certificate === undefined &&
  /\/(000-default\.conf|default)$/.test(file) &&
  (serves.kind === 'nothing' || (serves.kind === 'folder' && serves.folder === '/var/www/html'));

/** certbot writes the part for https into its own file. Files that share a name belong together. */
const grouped = (sites: readonly WebSite[]): readonly (readonly WebSite[])[] => {
  const groups: WebSite[][] = [];
  for (const site of sites) {
    const group = groups.find((each) => each.some(({ names }) => names.some((name) => site.names.includes(name))));
    if (group === undefined) groups.push([site]);
    else group.push(site);
  }
  return groups;
};

const isName = (name: string): boolean => /^[a-z\d]([a-z\d.-]*[a-z\d])?$/i.test(name) && name.length < 250;

const isWildcardAlias = (name: string): boolean => /^\*\..+\./.test(name) && isName(name.slice(2));

/** relais has one certificate for all sites of a service, and continues with the one that is there. */
const chooseTls = ({ certificates }: RunningServer, sites: readonly WebSite[]): MovedTls => {
  const files = new Set(sites.flatMap(({ certificate }) => certificate ?? []));
  const used = certificates.filter(({ file }) => files.has(file));
  const [certificate] = used;
  if (files.size === 0) return { kind: 'none' };
  const isOverHttp = /^(apache|nginx|webroot|standalone)$/.test(certificate?.renewal?.authenticator ?? '');
  if (certificate?.expires === undefined || files.size > 1 || !isOverHttp)
    return { kind: 'as it is', certificates: used };
  const { directory } = certificate.renewal ?? {};
  return {
    kind: 'renewed by relais',
    certificate,
    directory: directory === undefined || directory.includes('api.letsencrypt.org') ? undefined : directory,
  };
};

/** Only one site can be nginx's default, and relais's first one answers for unknown names. */
const nginxConf = (text: string, pem: string | undefined): string => {
  const shared = text.replaceAll(/^([ \t]*listen\b[^;#]*?)[ \t]+default_server\b/gm, '$1');
  return pem === undefined ? shared : shared.replaceAll(/^([ \t]*ssl_certificate(?:_key)?[ \t]+)[^;]+;/gm, `$1${pem};`);
};

const apacheConf = (text: string, pem: string | undefined): string =>
  pem === undefined
    ? text
    : text
        .replaceAll(/^([ \t]*SSLCertificate(?:Key)?File[ \t]+).*$/gim, `$1${pem}`)
        .replaceAll(/^[ \t]*SSLCertificateChainFile[ \t].*\n/gim, '');
