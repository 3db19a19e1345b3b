/** `tls:` of a service: HTTPS for its sites, with certificates that are renewed automatically. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { inputsOf } from '../inputs.ts';
import { assistants, emptyInventory, type Inventory, type Standalone } from '../lifecycle.ts';
import { configuredKinds } from '../service-kinds.ts';
import type { Subject } from '../subject.ts';
import { tlsElements } from './certificates.ts';
import { acmeFolder, authorityFolder } from './program.ts';
import { plainCertificates } from './renewal.ts';
import { tlsRules } from './rules.ts';
import { serverCertificateKind } from './server-certificate-kind.ts';
import { status } from './status.ts';

const inventory = ({ services }: ClusterConfig): Inventory => ({
  ...emptyInventory,
  units: services.some(({ tls: given }) => given !== undefined && given.issuer !== 'files')
    ? assistants('relais-certificates.*')
    : [],
  secrets: [
    { what: 'the cluster’s CA', path: authorityFolder },
    { what: 'the ACME account', path: acmeFolder },
    ...configuredKinds.map(({ configuration }) => ({
      what: 'the certificates',
      path: `${configuration.folder}/relais`,
    })),
  ],
  inputs: services.flatMap(({ name, tls: given }) =>
    inputsOf('your own certificates', name, {
      cert: given?.cert,
      key: given?.key,
      ca: given?.ca,
      eab: given?.eab?.key,
    }),
  ),
});

const standalone: Standalone = {
  summary: 'a timer renews them',
  parts: ({ services }) => services.flatMap(({ name, tls: given }) => (given ? [`the certificate of ${name}`] : [])),
  stays: ({ services }) =>
    services.flatMap(({ name, tls: given }) => {
      if (given === undefined) return [];
      const renewal = given.issuer === 'files' ? 'renew it yourself' : 'renewed by site-certificates.timer';
      return [`the certificate of ${name}, ${renewal}`];
    }),
  files: (config) => plainCertificates(config, configuredKinds),
};

export const tls: Subject = {
  name: 'tls',
  title: '[certificates](certificates.md)',
  kinds: [serverCertificateKind],
  rules: tlsRules,
  packages: ({ services }) =>
    services.flatMap((service) => {
      if (service.tls === undefined) return [];
      // Every node uses openssl to report when its certificates expire, also for the admin's own.
      return ['openssl', ...(service.tls.issuer === 'auto' ? ['uacme', 'ca-certificates'] : [])];
    }),
  elements: (config, node, content) => tlsElements(config, node, configuredKinds, content),
  inventory,
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone,
  status,
};
