/**
 * All kinds of elements. The key and the certificate are compared for all nodes together. A new kind is a type in ../element.ts, a file and a line here, and a
 * folder in test/plans/ as its test.
 */

import { certificateQuery } from '../../subjects/arbiter/certificate-kind.ts';
import { stackKind } from '../../subjects/compose/stack-kind.ts';
import { databaseKind } from '../../subjects/database/database-kind.ts';
import { firewallKind } from '../../subjects/firewall/firewall-kind.ts';
import { programKind } from '../../subjects/packaged/program-kind.ts';
import { serverCertificateKind } from '../../subjects/tls/server-certificate-kind.ts';
import { copiedFoldersKind } from '../../subjects/uploads/copied-folders-kind.ts';
import type { Element } from '../element.ts';
import type { ElementKind } from '../element-kind.ts';
import { authkeyQuery } from './authkey.ts';
import { blockKind } from './block.ts';
import { sharedKind } from './common-secrets.ts';
import { fileKind, linkKind } from './file.ts';
import { packagesKind } from './packages.ts';
import { treeKind } from './tree.ts';
import { clockKind, unitKind } from './unit.ts';

type Kinds = { readonly [K in Element['kind']]: ElementKind<Extract<Element, { kind: K }>> };

const kinds: Kinds = {
  packages: packagesKind,
  clock: clockKind,
  block: blockKind,
  firewall: firewallKind,
  file: fileKind,
  link: linkKind,
  tree: treeKind,
  // The key is compared for all nodes together: see authkeyChanges.
  authkey: { ...authkeyQuery, change: () => undefined },
  // So is the certificate, also with the arbiter: see certificateChanges.
  certificate: { ...certificateQuery, change: () => undefined },
  unit: unitKind,
  shared: sharedKind,
  'server-certificate': serverCertificateKind,
  'copied-folders': copiedFoldersKind,
  database: databaseKind,
  program: programKind,
  stack: stackKind,
};

type Words = { readonly [K in Element['kind']]: (element: Extract<Element, { kind: K }>) => string };

/** The question to a node, as the end of the sentence "one could not tell …". */
const words: Words = {
  packages: () => 'which packages are installed',
  clock: () => 'whether a time service runs',
  block: ({ path }) => `what is in ${path}`,
  firewall: () => 'what its firewall allows',
  file: ({ path }) => `what is in ${path}`,
  link: ({ path }) => `where ${path} points to`,
  tree: ({ link }) => `which content is at ${link}`,
  authkey: () => 'which key the cluster has',
  certificate: () => 'which certificate it has for the arbiter',
  unit: ({ unit }) => `whether ${unit} runs`,
  shared: ({ folder }) => `what is in ${folder}`,
  'server-certificate': ({ path }) => `which certificate is in ${path}`,
  'copied-folders': () => 'what is in its copied folders',
  database: () => 'which databases it has',
  program: ({ program }) => `whether ${program} is set up`,
  stack: () => 'which images it has',
};

export const questionAbout = <E extends Element>(element: E): string =>
  (words[element.kind] as unknown as (element: E) => string)(element);

/** Returns the kind of this element. */
export const kindOf = <E extends Element>(element: E): ElementKind<E> =>
  kinds[element.kind] as unknown as ElementKind<E>;
