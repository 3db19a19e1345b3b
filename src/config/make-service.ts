/** Makes the services of a ClusterConfig: their addresses, certificates and servers. */

import type { Place } from '../diagnostic/diagnostic.ts';
import { familyOf, parseIp, printIp, uniqueSubnets } from '../net/ip.ts';
import type { ComposeContent } from '../subjects/compose/compose-schema.ts';
import {
  exceptedOf,
  makeSiteStack,
  makeStackServer,
  type SiteStack,
  stackPortsOf,
  syncedOf,
} from '../subjects/compose/stack-config.ts';
import { makeDataAndWork } from '../subjects/field-list.ts';
import { withPrograms } from '../subjects/packaged/program-sites.ts';
import { serviceKinds } from '../subjects/service-kinds.ts';
import { withSiteData } from '../subjects/site-users/site-data.ts';
import type { TlsContent } from '../subjects/tls/tls-schema.ts';
import { optionsOf, pathOf, type SyncOptions } from '../subjects/uploads/synced-folder-schema.ts';
import type { SitesContent } from '../subjects/websites/sites-schema.ts';
import { besideFile } from './beside-file.ts';
import type {
  ClusterConfig,
  NodeConfig,
  ServerConfig,
  ServiceAddress,
  ServiceConfig,
  TlsConfig,
} from './cluster-config.ts';
import { doorOfNode, tunnelAddresses } from './door.ts';
import { draftOf } from './draft.ts';
import { isProxyTo } from './local-url.ts';
import { makeSite } from './make-site.ts';
import { isYes } from './schema/fields.ts';
import type { FileContent } from './schema/file-schema.ts';
import { makeMigrate } from './schema/migrate-schema.ts';
import type { SiteConfig } from './site-config.ts';
import { writtenFolder } from './site-names.ts';
import { allHomes } from './volume-config.ts';
import { valueAt } from './yaml-path.ts';
import type { YamlText } from './yaml-text.ts';

type ServiceContent = NonNullable<FileContent['services']>[string];

export const makeService = (
  name: string,
  service: ServiceContent,
  { nodes, backends }: Pick<ClusterConfig, 'nodes' | 'backends'>,
  yaml: YamlText,
  file: string,
): ServiceConfig | undefined => {
  if (service.address === undefined) return undefined;
  const at = ['services', name];
  const [address, ...moreAddresses] = makeAddresses(service.address, nodes, (...below) =>
    yaml.valuePlace([...at, 'address', ...below]),
  );
  if (address === undefined) return undefined;
  const server = withOncePrograms(makeServer(service, nodes, yaml, file, at), backends);
  const entries = service.sync?.map((one, n) => ({ folder: pathOf(one), place: yaml.valuePlace([...at, 'sync', n]) }));
  const syncEntries = entries?.filter(({ folder }) => folder !== allHomes);
  const homes = entries?.find(({ folder }) => folder === allHomes)?.place;
  const folders = copiedFolders(
    syncEntries?.map(({ folder }) => folder),
    server,
  );
  const stacks = [...siteStacksOf(name, service, yaml, file).values()].map(({ backend }) => backend);
  const volumes = [{ name, server }, ...stacks].flatMap((each) => syncedOf(each.name, each.server?.compose));
  const excepted = [{ name, server }, ...stacks].flatMap((each) => exceptedOf(each.name, each.server?.compose));
  const made = withPrograms({
    name,
    address,
    moreAddresses,
    prefer: service.prefer,
    server,
    tls: makeTls(service.tls, file, yaml.keyPlace([...at, 'tls'])),
    sync: volumes.length === 0 ? folders : [...new Set([...(folders ?? []), ...volumes])],
    syncOptions: syncOptionsOf(joinOptions([...optionsOf(service.sync), ...excepted]), server),
    syncEntries,
    ...(homes && { homes }),
    ...makeDataAndWork(service, { name, server, backends }, (...below) => yaml.keyPlace([...at, ...below])),
    replaces: service.replaces,
    place: yaml.keyPlace(at),
  });
  return withSiteData(made);
};

const withOncePrograms = (server: ServerConfig | undefined, backends: ClusterConfig['backends']) =>
  server && {
    ...server,
    sites: server.sites.map((site) => {
      const program = backends.find((each) => each.server.once && isProxyTo(site.proxy, each.server.expect?.url));
      return program === undefined ? site : { ...site, once: program.name };
    }),
  };

/** Returns the stacks of a service's sites, by the names of these. */
export const siteStacksOf = (
  name: string,
  service: ServiceContent,
  yaml: YamlText,
  file: string,
): ReadonlyMap<string, SiteStack> =>
  new Map(
    serviceKinds.flatMap(({ name: kind }) => {
      const { sites = {} } = (service as Readonly<Record<string, ServerContent | undefined>>)[kind] ?? {};
      return Object.entries(sites).flatMap(([site, { compose }]) => {
        if (compose === undefined) return [];
        const place = yaml.keyPlace(['services', name, kind, 'sites', site, 'compose']);
        const placeOf = (...path: readonly (string | number)[]) =>
          yaml.valuePlace(['services', name, kind, 'sites', site, 'compose', ...path]);
        return [
          [
            site,
            makeSiteStack(compose, { service: name, site, place, placeOf, ports: stackPortsIn(yaml) }, (to) =>
              besideFile(file, to),
            ),
          ] as const,
        ];
      });
    }),
  );

/** Caches them for each file, since each of its stacks asks. */
const stackPorts = new WeakMap<YamlText, ReadonlyMap<string, number>>();

const stackPortsIn = (yaml: YamlText): ReadonlyMap<string, number> => {
  const kinds = serviceKinds.map(({ name }) => name);
  const draft = () => draftOf(yaml.value, () => true, kinds);
  const ports = stackPorts.get(yaml) ?? stackPortsOf(draft(), yaml);
  stackPorts.set(yaml, ports);
  return ports;
};

/** Returns the folders in the file, and those of sites with `writable: yes`. */
const copiedFolders = (named: readonly string[] | undefined, server: ServerConfig | undefined) => {
  const written = (server?.sites ?? []).filter(({ writable }) => writable === true);
  return named === undefined && written.length === 0
    ? undefined
    : [...new Set([...(named ?? []), ...written.map(({ serverName }) => writtenFolder(serverName))])];
};

/** The folder of a stack may have options under `sync:`, and at its volumes. */
const joinOptions = (all: readonly SyncOptions[]): readonly SyncOptions[] =>
  [...Map.groupBy(all, ({ folder }) => folder)].map(([folder, same]) => ({
    ...same[0],
    folder,
    except: same.flatMap(({ except }) => except),
  }));

/** Symfony and Laravel write these on every node, also for health checks. Copies of them would be in conflict. */
const ownOfEachNode = ['/var/cache', '/var/log', '/storage/logs/*.log'];

/** The options in the file come first, so they count instead of those for a site. */
const syncOptionsOf = (named: readonly SyncOptions[], server: ServerConfig | undefined) => {
  const frameworks = (server?.sites ?? []).filter((site) => site.writable === true && site.public !== undefined);
  const all = [
    ...named,
    ...frameworks.map((site) => ({ folder: writtenFolder(site.serverName), except: ownOfEachNode })),
  ];
  return all.length === 0 ? undefined : all;
};

const makeAddresses = (
  content: NonNullable<ServiceContent['address']>,
  nodes: readonly NodeConfig[],
  placeOf: (...below: readonly number[]) => Place,
): readonly ServiceAddress[] => {
  if (Array.isArray(content)) return content.map((each, index) => makeAddress(each, placeOf(index)));
  const behindDoors = (name?: string) => tunnelAddresses({ name, nodes: nodes.map(doorOfNode) }, placeOf());
  if (typeof content === 'object' && 'name' in content) return behindDoors(content.name.toLowerCase());
  return content === 'nodes' ? behindDoors() : [makeAddress(content, placeOf())];
};

type AddressContent = Extract<NonNullable<ServiceContent['address']>, readonly unknown[]>[number];

const makeAddress = (content: AddressContent, place: Place): ServiceAddress => {
  const {
    ip: written,
    nic,
    provider,
  } = typeof content === 'string' ? { ip: content, nic: undefined, provider: undefined } : content;
  const [text = '', prefix] = written.split('/');
  const ip = parseIp(text);
  if (provider !== undefined) {
    // Only that address is routed to the server, not its network.
    const whole = ip !== undefined && familyOf(ip) === 6 ? 128 : 32;
    return { ip: ip === undefined ? text : printIp(ip), prefix: whole, nic, provider, place };
  }
  // In the form of ip(8), so that it can be compared with the addresses on a node.
  return { ip: ip === undefined ? text : printIp(ip), prefix: Number(prefix), nic, place };
};

const makeTls = (content: TlsContent | undefined, file: string, place: Place): TlsConfig | undefined => {
  if (content === undefined) return undefined;
  if (typeof content === 'string') return { issuer: content, http: 'redirect', hsts: 'no', place };
  const ways = {
    http: content.redirect === undefined || isYes(content.redirect) ? 'redirect' : 'serve',
    hsts: isYes(content.hsts) ? 'yes' : 'no',
    place,
  } as const;
  return 'cert' in content
    ? { issuer: 'files', cert: besideFile(file, content.cert), key: besideFile(file, content.key), ...ways }
    : {
        issuer: content.issuer,
        email: content.email,
        directory: content.directory,
        eab: content.eab && { ...content.eab, key: besideFile(file, content.eab.key) },
        ca: content.ca === undefined ? undefined : besideFile(file, content.ca),
        ...ways,
      };
};

/** @param at the path of the service in the file. */
export const makeServer = (
  service: ServiceContent,
  nodes: readonly NodeConfig[],
  yaml: YamlText,
  file: string,
  at: readonly string[],
): ServerConfig | undefined => {
  const fields = service as Readonly<Record<string, unknown>>;
  const kind = serviceKinds.find(({ name }) => fields[name] !== undefined)?.name;
  if (kind === undefined) return undefined;
  const { unit, compose } =
    kind === 'compose'
      ? makeStackServer(at.at(-1) ?? '', fields[kind] as ComposeContent, (name) => besideFile(file, name))
      : {};
  const written = unit ?? (fields[kind] as ServerContent | string);
  const content = typeof written === 'string' ? { name: written } : written;
  const { expect, ports = [] } = service;
  const stacks = siteStacksOf(at.at(-1) ?? '', service, yaml, file);
  const beside = (name: string | undefined): string | undefined => name && besideFile(file, name);
  const trustedProxies = uniqueSubnets(content['trusted-proxies'] ?? []);
  const migrations = [
    ...makeMigrate(service.migrate, undefined, () => yaml.keyPlace([...at, 'migrate'])),
    ...Object.entries(content.sites ?? {}).flatMap(([site, { migrate }]) =>
      makeMigrate(migrate, site, () => yaml.keyPlace([...at, kind, 'sites', site, 'migrate'])),
    ),
  ];
  const isAlone =
    Object.keys(valueAt(yaml.value, ['services']) ?? {}).length === 1 &&
    Object.values(content.sites ?? {}).filter(({ redirect }) => redirect === undefined).length === 1;
  return {
    kind,
    sites: Object.entries(content.sites ?? {}).map(([serverName, written]) => {
      const site: SiteConfig = {
        ...makeSite(serverName, written, nodes, file, (...field) =>
          yaml.keyPlace([...at, kind, 'sites', serverName, ...field]),
        ),
        ...(trustedProxies.length > 0 && { isBehindProxy: true }),
        ...(isAlone && { isAlone }),
      };
      const stack = stacks.get(serverName);
      if (stack === undefined) return site;
      return { ...site, proxy: site.conf === undefined ? stack.proxy : undefined, stack: stack.backend.name };
    }),
    packages: content.packages ?? [],
    modules: content.modules ?? [],
    ...(trustedProxies.length > 0 && { trustedProxies }),
    unit: content.name?.replace(/(\.service)?$/, '.service'),
    conf: beside(content.conf),
    files: {
      unit: beside(content.file),
      environment: beside(content.environment),
      folder: beside(content.folder),
    },
    expect: typeof expect === 'string' ? { url: expect } : expect,
    ports: ports.map((port) => String(port).replace('/tcp', '')),
    ...(compose && { compose }),
    ...(migrations.length > 0 && { migrations }),
    once: isYes(service.once) || compose !== undefined ? true : undefined,
    place: yaml.keyPlace([...at, kind]),
  };
};

/** Fields that kinds of services share. Each kind has only some of them. */
interface ServerContent {
  readonly sites?: SitesContent;
  readonly packages?: readonly string[];
  readonly modules?: readonly string[];
  readonly 'trusted-proxies'?: readonly string[];
  readonly name?: string;
  readonly conf?: string;
  readonly file?: string;
  readonly environment?: string;
  readonly folder?: string;
}
