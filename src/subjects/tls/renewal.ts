/** The files by which a node, or the plain server after `relais leave`, renews its certificates. */
import { createHash } from 'node:crypto';
import { entryPoint, modulesFor, packageFolder } from '../../command/node-package.ts';
import { addressesOf, type ClusterConfig, type ServiceConfig, type TlsConfig } from '../../config/cluster-config.ts';
import { adapted, type Form, type PlainFile, plainHead, plainText } from '../plain-server.ts';
import type { ConfiguredKind } from '../service-kind.ts';
import { pemFile, withPlainPaths } from '../websites/sites.ts';
import { permittedNames } from './permitted-names.ts';
import { acmeHookText, assignments, type Certificate, certificatesProgram, tlsPaths } from './program.ts';

/** A service with HTTPS, and its server. */
export interface Secured {
  readonly service: ServiceConfig;
  readonly kind: ConfiguredKind;
  readonly tls: TlsConfig;
}

export const securedIn = ({ services }: ClusterConfig, kinds: readonly ConfiguredKind[]): readonly Secured[] =>
  services.flatMap((service) => {
    const kind = kinds.find(({ name }) => name === service.server?.kind);
    return kind === undefined || service.tls === undefined ? [] : [{ service, kind, tls: service.tls }];
  });

const isRenewed = ({ tls }: Secured): boolean => tls.issuer !== 'files';

export const renewalFiles = (config: ClusterConfig, kinds: readonly ConfiguredKind[], form: Form) => {
  const { program, hook, list, unit } = tlsPaths(form);
  const renewed = securedIn(config, kinds).filter(isRenewed);
  return [
    { path: program, text: `#!/bin/sh\n${heads[form]}${certificatesProgram(kinds, form)}`, mode: 0o755 },
    { path: hook, text: `#!/bin/sh\n${heads[form]}${acmeHookText}`, mode: 0o755 },
    { path: list, text: renewed.map((each) => assignments(certificateOf(config, each, form))).join(''), mode: 0o644 },
    { path: `${unit}.service`, text: renewService(form), mode: 0o644 },
    { path: `${unit}.timer`, text: renewTimer(form), mode: 0o644 },
  ];
};

const bindModule = 'tls.bind_account';

export const bindProgram = (form: Form): string => entryPoint(bindModule, `/usr/local/lib/${form}`);

const plainBindFiles = (): readonly PlainFile[] => [
  ...Object.entries(modulesFor('__main__', bindModule)).map(([file, text]) =>
    plainText(`${packageFolder('/usr/local/lib/site')}/current/${file}`, text),
  ),
  plainText(tlsPaths('site').bind, bindProgram('site'), 0o755),
];

export const plainCertificates = (config: ClusterConfig, kinds: readonly ConfiguredKind[]): readonly PlainFile[] => {
  const secured = securedIn(config, kinds);
  const [now, then] = [tlsPaths('relais'), tlsPaths('site')];
  const certificates = secured.flatMap(({ kind, service }): readonly PlainFile[] => {
    const [from, path] = [pemFile(kind, service), pemFile(kind, service, 'site')];
    return [
      { kind: 'copy', path, from },
      // It says for which line of the list the certificate was made.
      adapted(`${path}.line`, `${from}.line`, (line) => withPlainPaths(kind, line)),
      ...(kind.acme === undefined
        ? []
        : [{ kind: 'copy', path: kind.acme.pathIn('site'), from: kind.acme.pathIn('relais') } as const]),
    ];
  });
  if (!secured.some(isRenewed)) return certificates;
  return [
    ...certificates,
    ...renewalFiles(config, kinds, 'site').map(({ path, text, mode }) => plainText(path, text, mode)),
    ...(secured.some(({ tls }) => tls.eab !== undefined) ? plainBindFiles() : []),
    { kind: 'copy', path: then.acmeAuthority, from: now.acmeAuthority },
    { kind: 'folder', path: then.acme, from: now.acme },
    { kind: 'folder', path: then.authority, from: now.authority },
  ];
};

const heads: Readonly<Record<Form, string>> = {
  relais: '# Made by relais: this node’s certificates, made or fetched, and renewed in time.\n',
  site: plainHead,
};

const titles: Readonly<Record<Form, string>> = { relais: 'relais', site: 'the web sites' };

/** systemd.exec(5): only this service trusts the admin's own ACME authority, not the rest of the node. */
const renewService = (form: Form): string => {
  const { acmeAuthority, program } = tlsPaths(form);
  return `[Unit]
Description=Certificates of ${titles[form]}: renew those that are due
After=network-online.target

[Service]
Type=oneshot
BindReadOnlyPaths=-${acmeAuthority}:/etc/ssl/certs/ca-certificates.crt
ExecStart=${program} renew
`;
};

/** The nodes run it at different times. If the DNS name of a site is corrected, the site has its certificate within two hours. */
const renewTimer = (form: Form): string => `[Unit]
Description=Certificates of ${titles[form]}: look whether one is due

[Timer]
OnCalendar=hourly
RandomizedDelaySec=1h
Persistent=true

[Install]
WantedBy=timers.target
`;

export const certificateOf = (config: ClusterConfig, { service, kind, tls }: Secured, form: Form): Certificate => {
  const names = [
    ...(service.server?.sites ?? [])
      .flatMap(({ serverName, aliases }) => [serverName, ...aliases])
      .map((name) => `DNS:${name}`),
    ...(tls.issuer === 'own' ? addressesOf(service).map(({ ip }) => `IP:${ip}`) : []),
  ];
  const { issuer, directory = '', email = '' } = tls;
  return {
    ...{ server: kind.name, issuer, pem: pemFile(kind, service, form), unit: kind.unit, directory, email },
    permitted: issuer === 'own' ? digestOf(permittedNames(config)) : '',
    names: [...new Set(names)].join(','),
  };
};

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);
