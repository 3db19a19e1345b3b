/** The parts of HTTPS on a node: certificates, the authority or account for them, and a timer that renews them. */
import { script } from '../../command/command.ts';
import { secret } from '../../command/secret.ts';
import type { ClusterConfig, NodeConfig, ServiceConfig, TlsConfig } from '../../config/cluster-config.ts';
import type { Element, FileElement, ServerCertificateElement, SharedElement } from '../../plan/element.ts';
import type { ConfiguredKind, ControllerContent } from '../service-kind.ts';
import { pemFile } from '../websites/sites.ts';
import { permittedNames } from './permitted-names.ts';
import {
  acmeFolder,
  assignments,
  authorityFolder,
  bindingFile,
  certificatesProgram,
  lineOf,
  makeAcmeAccount,
  makeAuthority,
  tlsPaths,
} from './program.ts';
import { bindProgram, certificateOf, renewalFiles, type Secured, securedIn } from './renewal.ts';

/** @param kinds all kinds of servers, because a node's program must know how each one answers. */
export const tlsElements = (
  config: ClusterConfig,
  node: NodeConfig,
  kinds: readonly ConfiguredKind[],
  content: ControllerContent,
): readonly Element[] => {
  const secured = securedIn(config, kinds);
  const made = secured.filter(({ tls }) => tls.issuer !== 'files');
  const [first] = made;
  const paths = tlsPaths('relais');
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
          ...renewalFiles(config, kinds, 'relais').map(({ path, text, mode }) => file(path, text, mode)),
          ...made
            .flatMap(({ tls: { eab } }) => eab ?? [])
            .slice(0, 1)
            .flatMap(({ id, key }) => [
              file(paths.bind, bindProgram('relais'), 0o755),
              file(bindingFile, secret(`${id} ${content.secretOf(key).reveal().trim()}\n`), 0o400),
            ]),
          ...made
            .flatMap(({ tls: { ca } }) => ca ?? [])
            .slice(0, 1)
            .map((ca) => file(paths.acmeAuthority, content.textOf(ca), 0o644)),
          ...made.map((each): ServerCertificateElement => {
            const certificate = certificateOf(config, each, 'relais');
            return {
              kind: 'server-certificate',
              node: node.name,
              path: certificate.pem,
              line: lineOf(certificate),
              assignments: assignments(certificate),
              program: certificatesProgram(kinds),
              issuer: each.tls.issuer === 'auto' ? 'auto' : 'own',
              of: each.kind.name,
              origin: each.tls.place,
            };
          }),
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
            title: 'the ACME account',
            folder: acmeFolder,
            files: ['private/key.pem', 'purpose'],
            purpose: account,
            make: script(makeAcmeAccount, acmeFolder, account),
            origin: auto.tls.place,
          },
        ]),
  ];
};
