/** The parts of HTTPS on a node: certificates, the authority or account for them, and a timer that renews them. */
import { createHash } from 'node:crypto';
import { script } from '../../command/command.ts';
import { secret } from '../../command/secret.ts';
import type {
  ClusterConfig,
  NodeConfig,
  ServiceAddress,
  ServiceConfig,
  TlsConfig,
} from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { maskOf, parseSubnet, printIp } from '../../net/ip.ts';
import type { Element, FileElement, ServerCertificateElement, SharedElement } from '../../plan/element.ts';
import type { ConfiguredKind, ControllerContent } from '../websites/service-kind.ts';
import { pemFile } from '../websites/sites.ts';
import {
  acmeAuthorityFile,
  acmeFolder,
  acmeHook,
  acmeHookText,
  authorityFolder,
  bindAccountFile,
  bindAccountProgram,
  bindingFile,
  certificatesList,
  certificatesProgram,
  certificatesProgramFile,
  makeAcmeAccount,
  makeAuthority,
} from './program.ts';

/** A service with HTTPS, and its server. */
interface Secured {
  readonly service: ServiceConfig;
  readonly kind: ConfiguredKind;
  readonly tls: TlsConfig;
}

/** @param kinds all kinds of servers, because a node's program must know how each one answers. */
export const tlsElements = (
  config: ClusterConfig,
  node: NodeConfig,
  kinds: readonly ConfiguredKind[],
  content: ControllerContent,
): readonly Element[] => {
  const secured = config.services.flatMap((service): readonly Secured[] => {
    const kind = kinds.find(({ name }) => name === service.server?.kind);
    return kind === undefined || service.tls === undefined ? [] : [{ service, kind, tls: service.tls }];
  });
  const made = secured.filter(({ tls }) => tls.issuer !== 'files');
  const lines = made.map((each) => lineOf(config, each));
  const [first] = made;
  const file = (path: string, text: FileElement['content'], mode: number): FileElement => {
    const origin = first?.tls.place ?? config.place;
    return { kind: 'file', node: node.name, path, content: text, mode, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    ...secured.flatMap(({ service, kind, tls }) =>
      tls.issuer === 'files' ? [ownFiles(node, service, kind, tls, content)] : [],
    ),
    ...(first === undefined
      ? []
      : [
          ...shared(config, node, made),
          file(certificatesProgramFile, `#!/bin/sh\n${head}${certificatesProgram(kinds)}`, 0o755),
          file(acmeHook, `#!/bin/sh\n${head}${acmeHookText}`, 0o755),
          file(certificatesList, lines.map((line) => `${line}\n`).join(''), 0o644),
          file('/etc/systemd/system/relais-certificates.service', renewService, 0o644),
          file('/etc/systemd/system/relais-certificates.timer', renewTimer, 0o644),
          ...made
            .flatMap(({ tls: { eab } }) => eab ?? [])
            .slice(0, 1)
            .flatMap(({ id, key }) => [
              file(bindAccountFile, `#!/usr/bin/perl\n${head}${bindAccountProgram}`, 0o755),
              file(bindingFile, secret(`${id} ${content.secretOf(key).reveal().trim()}\n`), 0o400),
            ]),
          ...made
            .flatMap(({ tls: { ca } }) => ca ?? [])
            .slice(0, 1)
            .map((ca) => file(acmeAuthorityFile, content.textOf(ca), 0o644)),
          ...made.map(
            ({ service, kind, tls }, at): ServerCertificateElement => ({
              kind: 'server-certificate',
              node: node.name,
              path: pemFile(kind, service),
              line: lines[at] ?? '',
              program: certificatesProgram(kinds),
              issuer: tls.issuer === 'auto' ? 'auto' : 'own',
              of: kind.name,
              origin: tls.place,
            }),
          ),
          {
            kind: 'unit' as const,
            node: node.name,
            unit: 'relais-certificates.timer',
            enabled: true,
            active: true,
            origin: first.tls.place,
          },
        ]),
  ];
};

const head = '# Made by relais: this node’s certificates, made or fetched, and renewed in time.\n';

/** systemd.exec(5): only this service trusts the admin's own ACME authority, not the rest of the node. */
const renewService = `[Unit]
Description=Certificates of relais: renew those that are due
After=network-online.target

[Service]
Type=oneshot
BindReadOnlyPaths=-${acmeAuthorityFile}:/etc/ssl/certs/ca-certificates.crt
ExecStart=/bin/sh -c '${certificatesProgramFile} renew <${certificatesList}'
`;

/** The nodes run it at different times. If the DNS name of a site is corrected, the site has its certificate within two hours. */
const renewTimer = `[Unit]
Description=Certificates of relais: look whether one is due

[Timer]
OnCalendar=hourly
RandomizedDelaySec=1h
Persistent=true

[Install]
WantedBy=timers.target
`;

/** The key is never printed. The node gets it on stdin. */
const ownFiles = (
  node: NodeConfig,
  service: ServiceConfig,
  kind: ConfiguredKind,
  { cert = '', key = '', place }: TlsConfig,
  content: ControllerContent,
): FileElement => ({
  kind: 'file',
  node: node.name,
  path: pemFile(kind, service),
  content: secret(`${content.textOf(cert).trimEnd()}\n${content.secretOf(key).reveal().trimEnd()}\n`),
  mode: 0o400,
  owner: 'root:root',
  of: kind.name,
  origin: place,
});

/** Returns a line for the node's program: see certificatesList. */
const lineOf = (config: ClusterConfig, { service, kind, tls }: Secured): string => {
  const names = [
    ...(service.server?.sites ?? [])
      .flatMap(({ serverName, aliases }) => [serverName, ...aliases])
      .map((name) => `DNS:${name}`),
    ...(tls.issuer === 'own' ? addressesOf(service).map(({ ip }) => `IP:${ip}`) : []),
  ];
  const authority = tls.issuer === 'own' ? digestOf(permittedNames(config)) : '-';
  const { directory = '-', email = '-' } = tls;
  return [
    kind.name,
    tls.issuer,
    pemFile(kind, service),
    kind.unit,
    directory,
    email,
    authority,
    [...new Set(names)].join(','),
  ].join(' ');
};

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

const shared = (config: ClusterConfig, node: NodeConfig, made: readonly Secured[]): readonly SharedElement[] => {
  const about = { kind: 'shared', node: node.name, sha256: '' } as const;
  const own = made.find(({ tls }) => tls.issuer === 'own');
  const auto = made.find(({ tls }) => tls.issuer === 'auto');
  const purpose = permittedNames(config);
  const account = [auto?.tls.directory ?? 'letsencrypt', auto?.tls.eab?.id ?? []].flat().join(',');
  return [
    ...(own === undefined
      ? []
      : [
          {
            ...about,
            title: 'the certificate authority of the cluster',
            folder: authorityFolder,
            files: ['ca.key', 'ca.pem', 'purpose'],
            purpose,
            anew: 'browsers show a warning until they trust the new one: relais ca',
            make: script(makeAuthority, authorityFolder, purpose, config.cluster),
            origin: own.tls.place,
          },
        ]),
    ...(auto === undefined
      ? []
      : [
          {
            ...about,
            title: 'the account at the ACME authority',
            folder: acmeFolder,
            files: ['private/key.pem', 'purpose'],
            purpose: account,
            make: script(makeAcmeAccount, acmeFolder, account),
            origin: auto.tls.place,
          },
        ]),
  ];
};

/**
 * The names that the cluster's own authority may sign for, in the syntax of openssl(1). Browsers trust it only for these. They are the domains of the
 * sites and the networks of the addresses, so that a new site in them needs no new trust.
 */
const permittedNames = ({ services }: ClusterConfig): string => {
  const own = services.filter(({ tls }) => tls?.issuer === 'own');
  const names = own
    .flatMap(({ server }) => server?.sites ?? [])
    .flatMap(({ serverName, aliases }) => [serverName, ...aliases]);
  const domains = [...new Set(names.map(domainAround))].toSorted();
  const networks = [...new Set(own.flatMap(addressesOf).map(networkOf))].toSorted();
  return [...domains.map((domain) => `permitted;DNS:${domain}`), ...networks.map((ip) => `permitted;IP:${ip}`)].join(
    ',',
  );
};

/** `192.0.2.0/255.255.255.0` */
const networkOf = ({ ip, prefix }: ServiceAddress): string => {
  const network = parseSubnet(`${ip}/${prefix}`);
  return network === undefined ? ip : `${printIp(network.base)}/${printIp(maskOf(network))}`;
};

/** `www.example.org` → `example.org`, but never a public suffix such as co.uk. */
const domainAround = (name: string): string => {
  const labels = name.toLowerCase().split('.');
  const rest = labels.slice(1);
  return rest.length < 2 || (rest.length === 2 && sharedSuffix.test(rest.join('.')))
    ? name.toLowerCase()
    : rest.join('.');
};

/** Second levels under which countries register domains (publicsuffix.org). */
const sharedSuffix = /^(ac|asso|co|com|edu|gob|gouv|gov|govt|gv|id|ltd|me|mil|ne|net|nom|or|org|plc|sch)\.[a-z]{2}$/;
