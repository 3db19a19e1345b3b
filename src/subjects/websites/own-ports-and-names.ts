/** Finds the ports and names in the admin's own configurations that relais.yaml does not have. */
import type { ServiceConfig } from '../../config/cluster-config.ts';
import { portsOf, serverOf } from '../../config/servers.ts';
import { isWildcard } from '../../config/site-names.ts';
import { type Diagnostic, note, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { blocksNamed, readBlocks } from '../../formats/nginx-blocks.ts';
import { namesOfHost, namingDirectives } from '../../formats/virtual-hosts.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { DumpedHost } from '../service-kind.ts';
import { linesOf } from './binding.ts';

type ReadText = (file: string) => string;

interface Found {
  readonly value: string;
  readonly place: Place;
}

interface Directive {
  /** In lower case. */
  readonly name: string;
  readonly values: readonly string[];
  readonly place: Place;
}

type ReadDirectives = (conf: string | undefined) => readonly Directive[];

export const unlistedInFiles = (service: ServiceConfig, textOf: ReadText): readonly Diagnostic[] =>
  unlisted(service, fromFiles(service, textOf));

/** Returns only what the files alone do not show. A virtual host belongs to the site whose name it has. */
export const unlistedByServer = (
  service: ServiceConfig,
  textOf: ReadText,
  hosts: readonly DumpedHost[],
): readonly Diagnostic[] => {
  const named = hosts.flatMap((host) => namesOfHost(host).map((value) => ({ host, value })));
  const byName = Map.groupBy(named, ({ value }) => plainName(value));
  const fromServer = (file: string): readonly Directive[] =>
    (service.server?.sites ?? [])
      .flatMap(({ conf, serverName }) => (conf === file ? (byName.get(plainName(serverName)) ?? []) : []))
      .flatMap(({ host }) => host.map((words) => toDirective(file, 1, words)));
  const inFiles = fromFiles(service, textOf);
  const told = new Set(unlisted(service, inFiles).map(({ message }) => message));
  return unlisted(service, (conf) => (conf === undefined ? [] : [...inFiles(conf), ...fromServer(conf)])).filter(
    ({ message }) => !told.has(message),
  );
};

/** Returns those on all addresses, such as `8448` and `443/udp`. */
export const ownPorts = (service: ServiceConfig, textOf: ReadText): readonly Found[] =>
  portsIn(service, fromFiles(service, textOf));

const unlisted = (service: ServiceConfig, read: ReadDirectives): readonly Diagnostic[] => [
  ...unlistedPorts(service, read),
  ...unlistedNames(service, read),
  ...withoutHttps(service, read),
];

/** The web server answers https for such a name with one of the admin's own sites. */
const withoutHttps = (service: ServiceConfig, read: ReadDirectives): readonly Diagnostic[] => {
  if (service.tls !== undefined || portsIn(service, read).every(({ value }) => value !== '443')) return [];
  return (service.server?.sites ?? []).flatMap(({ conf, serverName, place }) =>
    conf === undefined
      ? warning('site/no-https', {
          place,
          message: `${serverName} has no certificate, so https://${serverName}/ leads to another site.`,
          remedy: `Write next to the address of ${service.name}: tls: auto, or tls: own in a private network. A conf: keeps its certificate.`,
        })
      : [],
  );
};

/** relais does not open them unasked: the firewall may be all that protects such a port. */
const unlistedPorts = (service: ServiceConfig, read: ReadDirectives): readonly Diagnostic[] => {
  const server = serverOf(service);
  if (server === undefined) return [];
  const found = portsIn(service, read).filter(({ value }) => !portsOf(server).includes(value));
  if (found[0] === undefined) return [];
  const listed = (service.server?.sites.length === 0 ? portsOf(server) : service.server?.ports) ?? [];
  return [
    note('site/port-not-listed', {
      place: found[0].place,
      message: `${server.kind.title} also listens on ${joinNames(valuesOf(found))}, which relais does not open in the firewalls of the nodes.`,
      remedy: `To let all visitors in, write next to the address of ${service.name}: ports: [${[...listed, ...valuesOf(found)].join(', ')}]`,
    }),
  ];
};

const portsIn = ({ server }: ServiceConfig, read: ReadDirectives): readonly Found[] =>
  [server, ...(server?.sites ?? [])]
    .flatMap((each) => read(each?.conf))
    .flatMap(({ name, values, place }) => {
      if (!(server?.kind === 'haproxy' ? ['bind'] : ['listen', '<virtualhost']).includes(name)) return [];
      const addresses = name === '<virtualhost' ? values : (values[0] ?? '').split(',');
      return addresses.flatMap((address) => {
        const port = Number(/^(?:(?:\w+[46]@)?(?:\*|_default_|0\.0\.0\.0|\[::\]|::)?:)?(\d+)>?$/.exec(address)?.[1]);
        const isUdp = values.includes('quic') || address.startsWith('quic');
        return port >= 1 && port <= 65_535 ? { value: isUdp ? `${port}/udp` : `${port}`, place } : [];
      });
    });

const unlistedNames = ({ server, tls, address }: ServiceConfig, read: ReadDirectives): readonly Diagnostic[] => {
  const lacks = [
    ...(tls === undefined || tls.issuer === 'files' ? [] : ['the certificate that relais gets']),
    ...(address.door?.name === undefined ? [] : ['the DNS records that relais prints']),
  ];
  if (server === undefined || lacks.length === 0) return [];
  const known = server.sites.flatMap(({ serverName, aliases }) => [serverName, ...aliases].map(plainName));
  return server.sites.flatMap(({ serverName, aliases, conf }) => {
    const found = read(conf)
      .filter(({ name }) => namingDirectives.includes(name))
      .flatMap(({ values, place }) => values.map((each) => ({ value: plainName(each), place })))
      // Patterns, addresses and names without a domain are in no certificate.
      .filter(({ value }) => /^([a-z\d][a-z\d-]*\.)+[a-z][a-z\d-]*$/.test(value) && !known.includes(value))
      .filter(({ value }) => !known.includes(value.replace(/^[^.]+/, '*')));
    if (found[0] === undefined) return [];
    const names = valuesOf(found);
    return warning('site/name-not-listed', {
      place: found[0].place,
      message: `${joinNames(names)} ${names.length === 1 ? 'is' : 'are'} not in relais.yaml, and so not in ${lacks.join(' or ')}.`,
      remedy: `Write next to the conf of ${serverName}: aliases: [${[...aliases.map((alias) => (isWildcard(alias) ? `"${alias}"` : alias)), ...names].join(', ')}]`,
    });
  });
};

/** Apache accepts `https://example.org:443`. In nginx, `.example.org` includes `example.org`. */
const plainName = (written: string): string => written.toLowerCase().replaceAll(/^(https?:\/\/|\.)|:\d+$/g, '');

const valuesOf = (found: readonly Found[]): readonly string[] => [...new Set(found.map(({ value }) => value))];

const fromFiles =
  ({ server }: ServiceConfig, textOf: ReadText): ReadDirectives =>
  (file) => {
    if (file === undefined) return [];
    const statements =
      server?.kind === 'nginx'
        ? blocksNamed('server', readBlocks(textOf(file))).flatMap((block) => block.statements)
        : linesOf(textOf(file).replaceAll('"', ''));
    return statements.map(({ line, words }) => toDirective(file, line, words));
  };

const toDirective = (file: string, line: number, [name = '', ...values]: readonly string[]): Directive => ({
  name: name.toLowerCase(),
  values,
  place: { file, line, column: 1 },
});
