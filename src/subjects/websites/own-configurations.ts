/** Finds mistakes in the admin's own server configurations and unit files, on this machine alone. */
import { refuseRisks } from '../../config/accept.ts';
import type { ClusterConfig, ServerConfig, ServiceConfig } from '../../config/cluster-config.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { programPorts } from '../../formats/virtual-hosts.ts';
import type { ConfiguredKind, ControllerContent } from '../service-kind.ts';
import { configuredKinds } from '../service-kinds.ts';
import { ownConfFaults } from '../site-users/own-conf.ts';
import { frontFaults } from './front/content-faults.ts';
import { unlistedInFiles } from './own-ports-and-names.ts';
import { pemFile } from './sites.ts';
import { deletedVolumes } from './unit/deleted-volumes.ts';

export const ownFileFaults = (config: ClusterConfig, content: ControllerContent): readonly Diagnostic[] => [
  ...ownConfigurations(config, content.textOf),
  ...ownConfFaults(config, content),
  ...frontFaults(config, content),
];

/** @param textOf reads the admin's own file */
export const ownConfigurations = (config: ClusterConfig, textOf: (file: string) => string): readonly Diagnostic[] => [
  ...config.services.flatMap((service) =>
    ownSites(service).flatMap(({ kind, site, conf }) => [
      ...faultsIn(service, kind, site, { file: conf, text: textOf(conf) }),
      ...missedStack(config, site, { file: conf, text: textOf(conf) }),
      ...unknownPrograms(config, site, { file: conf, text: textOf(conf) }),
    ]),
  ),
  ...config.services.flatMap((service) => unlistedInFiles(service, textOf)),
  ...serversIn(config).flatMap(({ files, unit = '' }) =>
    files?.unit === undefined ? [] : refuseRisks(config.accept, deletedVolumes(unit, files.unit, textOf(files.unit))),
  ),
];

const serversIn = ({ services, backends }: ClusterConfig): readonly ServerConfig[] =>
  [...services, ...backends].flatMap(({ server }) => server ?? []);

interface OwnFile {
  readonly file: string;
  readonly text: string;
}

const ownSites = ({ server }: ServiceConfig) => {
  const kind = configuredKinds.find(({ name }) => name === server?.kind);
  return kind === undefined
    ? []
    : (server?.sites ?? []).flatMap((site) => (site.conf === undefined ? [] : [{ kind, site, conf: site.conf }]));
};

const faultsIn = (
  service: ServiceConfig,
  kind: ConfiguredKind,
  { serverName }: SiteConfig,
  { file, text }: OwnFile,
): readonly Diagnostic[] => {
  const lines = kind.configuration.certificateLines(pemFile(kind, service));
  const remedyForCertificate =
    service.tls === undefined
      ? `Let relais get one: add tls: auto (or tls: own) next to address. Then write below this line: ${lines}`
      : `Write below this line: ${lines}`;
  return (kind.configuration.ownSiteFaults?.(text, { serverName, remedyForCertificate }) ?? []).map(
    ({ code, line, ...found }) => fault(code, { ...found, place: { file, line, column: 1 } }),
  );
};

/** Only a warning: an included file may lead to the right port. */
const missedStack = (
  { backends }: ClusterConfig,
  { serverName, stack }: SiteConfig,
  { file, text }: OwnFile,
): readonly Diagnostic[] => {
  const published = backends.find(({ name }) => name === stack)?.server.compose?.front?.port;
  const named = programPorts(text);
  const [first] = named;
  if (published === undefined || first === undefined || named.some(({ port }) => port === `${published}`)) return [];
  return [
    warning('site/other-port', {
      place: { file, line: first.line, column: 1 },
      message: `${serverName} leads to port ${first.port}, but its containers answer at ${published}.`,
      remedy: `Use ${published} in this line, or write under compose: published: ${first.port}`,
    }),
  ];
};

/** The address leaves a node whose program does not answer only if a service of the file names the program's port. */
const unknownPrograms = (
  { backends }: ClusterConfig,
  { serverName }: SiteConfig,
  { file, text }: OwnFile,
): readonly Diagnostic[] => {
  const program = backends.find(({ server }) => server.compose === undefined);
  // Without any program in the file, the admin runs them all.
  if (program === undefined) return [];
  const known = new Set(
    backends.flatMap(({ server: { expect, ports, compose } }) => [
      String(compose?.front?.port),
      ...(expect === undefined ? [] : [new URL(expect.url).port || '80']),
      ...ports.map((port) => port.replace('/tcp', '')),
    ]),
  );
  const unit = program.server.unit?.replace(/\.service$/, '') ?? program.name;
  return programPorts(text)
    .filter(({ port }) => !known.has(port))
    .map(({ port, line }) =>
      warning('site/program-unknown', {
        place: { file, line, column: 1 },
        message: `${serverName} leads to port ${port}, but relais does not know which unit of relais.yaml answers there. If it fails on a node, visitors would not be moved to another one.`,
        remedy: `If it is ${unit}, add a service for this port: ${program.name}-${port}: { unit: ${unit}, expect: "http://127.0.0.1:${port}/" }`,
      }),
    );
};
