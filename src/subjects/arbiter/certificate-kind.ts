/** The cluster's certificate for its arbiter. It is created once and copied from node to node, like the cluster's key. */
import { X509Certificate } from 'node:crypto';
import { script } from '../../command/command.ts';
import type { CertificateElement } from '../../plan/element.ts';
import type { Change, ElementKind } from '../../plan/element-kind.ts';
import type { Step } from '../../plan/step.ts';
import { authorityFile, nodeCertificates } from './arbiter-names.ts';
import { readTls, tlsProgram } from './require-tls.ts';

/** corosync-qdevice-net-certutil and corosync-qnetd-certutil use these names. */
const ofNode = `[ -e "$1/cert9.db" ] || exit 3
for name in "QNet CA" "Cluster Cert"; do certutil -L -d "$1" -n "$name" -a 2>/dev/null; done
:`;

/** corosync-qnetd-tool(8): the arbiter knows a cluster only by its name. */
const ofArbiter = `sed -n '/^-----BEGIN/,/^-----END/p' "$1"
corosync-qnetd-tool -l -c "$2" 2>/dev/null | sed -n 's/^[[:space:]]*Client address:/client/p'
set -- look
${tlsProgram}`;

type Read = Pick<ElementKind<CertificateElement>, 'kind' | 'id' | 'question' | 'query' | 'read'>;

export const certificateQuery: Read = {
  kind: 'certificate',
  question: () => 'which certificate it has for the arbiter',
  id: () => 'certificate',
  query: ({ of, cluster }) =>
    of === 'arbiter' ? script(ofArbiter, authorityFile, cluster) : script(ofNode, nodeCertificates),
  /** The signature is checked, because all these authorities have the same name. */
  read: ({ stdout }, desired) => {
    const [authority, own] = [...stdout.matchAll(/-----BEGIN [^-]+-----[^-]+-----END [^-]+-----/g)].map(([pem]) =>
      parse(pem),
    );
    if (authority === undefined) return undefined;
    const known = { ...desired, authority: authority.fingerprint256 };
    if (desired.of === 'arbiter') return { ...known, clients: clientsIn(stdout), tls: readTls(stdout) };
    if (own === undefined || !own.verify(authority.publicKey)) return undefined;
    return { ...known, cluster: /^CN=(.*)$/m.exec(own.subject)?.[1] ?? '' };
  },
};

/** IPv4 comes as ::ffff:192.0.2.11:41258. */
const clientsIn = (output: string): readonly string[] =>
  [...output.matchAll(/^client\s+(?:::ffff:)?(\S+):\d+$/gm)].map(([, address = '']) => address);

const parse = (pem: string): X509Certificate | undefined => {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
};

/**
 * Every node gets the cluster's certificate for the arbiter: from a node that has it, or a new one.
 * @param authority fingerprint of the arbiter's authority; '' if it has none yet; undefined if unknown
 */
export const certificateChanges = (
  desired: readonly CertificateElement[],
  actual: ReadonlyMap<string, CertificateElement | undefined>,
  authority: string | undefined,
): readonly Change[] => {
  const known = authority ?? desired.flatMap(({ node }) => actual.get(node)?.authority ?? [])[0];
  const isThere = ({ node, cluster }: CertificateElement): boolean => {
    const seen = actual.get(node);
    return seen !== undefined && seen.authority === known && seen.cluster === cluster;
  };
  const source = desired.find(isThere) ?? desired[0];
  return desired.flatMap((element): readonly Change[] => {
    if (source === undefined || isThere(element)) return [];
    const { node, origin, cluster } = element;
    const isNew = node === source.node;
    const step: Step = {
      id: `${node}/certificate`,
      node,
      // It is signed one wave before it is copied.
      wave: isNew ? 'prepare' : 'files',
      title: isNew ? 'let the arbiter sign the cluster’s certificate' : `copy the certificate from ${source.node}`,
      action: { kind: 'certificate', cluster, from: isNew ? 'arbiter' : { node: source.node } },
      origin,
    };
    const change = actual.get(node) === undefined ? 'add' : 'change';
    return [
      { difference: { node, change, title: 'the cluster’s certificate for the arbiter', origin }, steps: [step] },
    ];
  });
};
