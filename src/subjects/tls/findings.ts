/** Findings about certificates that visitors see: expired, expiring soon, or not from a trusted authority. */
import { quote } from '../../command/quote.ts';
import type { ClusterConfig, ServiceConfig, SshConfig } from '../../config/cluster-config.ts';
import { serverOf } from '../../config/servers.ts';
import { type Diagnostic, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { joinNames } from '../../plan/impact/impact.ts';
import type { Find } from '../../work/status/judged.ts';
import type { ServedCertificate } from './certificates-fact.ts';

/** With less than a quarter of its lifetime left, a certificate should have been renewed: authorities advise a third. */
const leastShare = 0.25;

const dayMs = 86_400_000;

export const daysLeft = ({ untilMs }: Pick<ServedCertificate, 'untilMs'>, now = Date.now()): number =>
  Math.floor((untilMs - now) / dayMs);

/** Checks every node, because each may have to serve visitors. Nodes with the same problem share one finding. */
export const certificates: Find = ({ config, answers }) =>
  config.services.flatMap((service) => {
    const { server } = service;
    // A site whose own configuration names its certificate.
    const tls: Tls = service.tls ?? { issuer: 'elsewhere', place: service.place };
    const names = new Set((server?.sites ?? []).flatMap(({ serverName, aliases }) => [serverName, ...aliases]));
    const found = [...answers].flatMap(([node, answer]) =>
      answer.kind === 'reached'
        ? answer.certificates
            .filter(({ site, names: covered }) => names.has(site) || covered.some((name) => names.has(name)))
            .map((certificate) => ({ node, certificate, problem: problemOf(certificate, { names, tls, config }) }))
        : [],
    );
    // Each node fetches its own certificate, so their times differ by some seconds.
    const alike = Map.groupBy(found, ({ certificate: { site, names: covered }, problem }) =>
      [site, problem, ...(problem === 'lacks a name' ? covered.toSorted() : [])].join(' '),
    );
    return [...alike.values()].flatMap((all): readonly Diagnostic[] => {
      const [first] = all.toSorted((one, other) => one.certificate.untilMs - other.certificate.untilMs);
      if (first?.problem === undefined) return [];
      const nodes = joinNames(all.map(({ node }) => node));
      const newer = found.find(
        ({ certificate, problem }) => certificate.site === first.certificate.site && problem === undefined,
      );
      const copy = newer && copyFiles(config, newer, first.node, serverOf(service)?.unit);
      return [explain[first.problem]({ ...first, names, nodes, tls, service: service.name, copy })];
    });
  });

/** Streams the files from one node to the other, so that the key is nowhere else. It works with and without sudo. */
const copyFiles = (
  { nodes }: ClusterConfig,
  { node, certificate }: { readonly node: string; readonly certificate: ServedCertificate },
  to: string,
  unit = '',
): string | undefined => {
  const [source, target] = [node, to].map((name) => nodes.find((each) => each.name === name)?.ssh);
  if (certificate.files === undefined || source === undefined || target === undefined) return undefined;
  const on = ({ host, user, port }: SshConfig, line: string): string =>
    `ssh ${port === undefined ? '' : `-p ${port} `}${quote(user === undefined ? host : `${user}@${host}`)} ${quote(line)}`;
  const sudo = '$(command -v sudo)';
  const files = certificate.files.map((file) => quote(file.slice(1))).join(' ');
  return `${on(source, `${sudo} tar -c -C / ${files}`)} | ${on(target, `${sudo} tar -xp -C / && ${sudo} systemctl reload ${unit}`)}`;
};

type Problem = 'ended' | 'own' | 'lacks a name' | 'ends';
type Tls = NonNullable<ServiceConfig['tls']> | { readonly issuer: 'elsewhere'; readonly place: Place };

const problemOf = (
  { untilMs, fromMs, issuer, names: covered }: ServedCertificate,
  { names, tls, config }: { readonly names: ReadonlySet<string>; readonly tls: Tls; readonly config: ClusterConfig },
): Problem | undefined => {
  if (untilMs < Date.now()) return 'ended';
  if (tls.issuer === 'auto' && (names.has(issuer) || issuer === `${config.cluster} (relais)`)) return 'own';
  if (tls.issuer === 'auto' && [...names].some((name) => !covered.includes(name))) return 'lacks a name';
  return untilMs - Date.now() < (untilMs - fromMs) * leastShare ? 'ends' : undefined;
};

interface Explained {
  /** The node with the certificate that ends first. */
  readonly node: string;
  readonly nodes: string;
  readonly certificate: ServedCertificate;
  readonly names: ReadonlySet<string>;
  readonly tls: Tls;
  readonly service: string;
  /** The command that copies the renewed certificate of another node. */
  readonly copy: string | undefined;
}

const renew = ({ tls, node, copy, certificate: { why } }: Explained): string =>
  tls.issuer === 'elsewhere' && copy !== undefined
    ? `Another node has a renewed one. Copy it to ${node}: ${copy}`
    : tls.issuer === 'elsewhere'
      ? `relais does not renew it. Renew it as you did before, copy its files to ${node}, and reload the server there. Or let relais renew it: tls: auto.`
      : isUnreachable(why)
        ? reachAuthority(node, tls)
        : tls.issuer === 'files'
          ? 'Replace the certificate file with a new one, then: relais apply. Or let relais renew it automatically: tls: auto.'
          : `To see why it was not renewed, type on ${node}: journalctl -u relais-certificates. To try again: systemctl start relais-certificates`;

const authorityOf = (tls: Tls): string => ('directory' in tls && tls.directory) || 'Let’s Encrypt';

/** In the words of curl, which uacme(1) uses. */
const isUnreachable = (why = ''): boolean =>
  /connect to server|resolve host|timed out|timeout|SSL|certificate problem/i.test(why);

const reachAuthority = (node: string, tls: Tls): string =>
  `${node} can’t reach ${authorityOf(tls)}. Check its address in the file, and that ${node} may connect to it by TCP 443. To try again, type on ${node}: systemctl start relais-certificates; journalctl -u relais-certificates`;

const explain: Readonly<Record<Problem, (about: Explained) => Diagnostic>> = {
  ended: (about) =>
    fault('status/certificate-ended', {
      host: about.node,
      place: about.tls.place,
      message: `The certificate of ${about.service} on ${about.nodes} has expired: browsers reject ${about.certificate.site} there.`,
      remedy: renew(about),
    }),
  own: ({ node, nodes, certificate, tls, service }) =>
    warning('status/certificate-own', {
      host: node,
      place: tls.place,
      message: `${certificate.site} has no certificate from ${authorityOf(tls)} on ${nodes} yet: browsers that don’t know its present issuer show a warning.`,
      ...(certificate.why !== undefined && { detail: certificate.why }),
      remedy: isUnreachable(certificate.why)
        ? reachAuthority(node, tls)
        : `Check that the DNS name points to the address of ${service}, and that TCP port 80 is open from the internet. To see the error, type on ${node}: systemctl start relais-certificates; journalctl -u relais-certificates`,
    }),
  'lacks a name': ({ node, nodes, certificate, names, tls, service }) => {
    const lacking = [...names].filter((name) => !certificate.names.includes(name));
    const [are, these, them] = lacking.length === 1 ? ['is', 'this name', 'it'] : ['are', 'these names', 'them'];
    return warning('status/certificate-lacks-name', {
      host: node,
      place: tls.place,
      message: `${joinNames(lacking)} ${are} not in the certificate of ${service} on ${nodes}: browsers show a warning there. ${authorityOf(tls)} could not reach the cluster by ${these}.`,
      ...(certificate.why !== undefined && { detail: certificate.why }),
      remedy: `Point ${them} to the address of ${service} in DNS, or remove ${them} from the file. The nodes try again within an hour. To try now, type on ${node}: systemctl start relais-certificates; journalctl -u relais-certificates`,
    });
  },
  ends: (about) =>
    warning('status/certificate-ends', {
      host: about.node,
      place: about.tls.place,
      message: `The certificate of ${about.service} on ${about.nodes} expires in ${daysLeft(about.certificate)} days.`,
      ...(about.certificate.why !== undefined && { detail: about.certificate.why }),
      remedy: renew(about),
    }),
};
