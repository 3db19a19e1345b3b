/** Turns the answers of the nodes into a status. A pure function, so that every situation can be tested from a recording. */

import { nameFile } from '../../command/name-file.ts';
import { addressId } from '../../config/address-id.ts';
import type { ServiceAddress } from '../../config/cluster-config.ts';
import { addressesOf } from '../../config/cluster-config.ts';
import { visitedAt } from '../../config/door.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { parseCib } from '../../formats/cib/cib-xml.ts';
import type { Member } from '../../plan/corosync-members.ts';
import { fencingOf } from '../../subjects/fencing/findings.ts';
import { routedOf } from '../../subjects/provider/findings.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import { daysLeft } from '../../subjects/tls/findings.ts';
import type { WorkUnderWay } from '../lock/lock-holder.ts';
import type {
  ArbiterStatus,
  ClusterStatus,
  NodeState,
  NodeStatus,
  QuorumStatus,
  ResourceStatus,
  ServiceStatus,
  Verdict,
} from './cluster-status.ts';
import { findingList } from './findings/finding-list.ts';
import type { Judged, Shown } from './judged.ts';
import { othersFirst } from './judged.ts';
import type { NodeAnswers, Observed } from './observed.ts';
import { primitiveIds } from './primitive-ids.ts';
import type { ClusterView, NodeView } from './queries/cluster-view.ts';
import type { QuorumView } from './queries/quorum.ts';
import { unapplied } from './unapplied.ts';

export const judgeStatus = (observed: Observed): ClusterStatus => {
  const { config } = observed;
  const chosen = chooseView(observed);
  const answer = chosen && observed.answers.get(chosen.node);
  const known = primitiveIds(config);
  const resources = (chosen?.view.resources ?? []).map(
    (resource): ResourceStatus => (known.has(resource.id) ? resource : { ...resource, owner: 'unmanaged' }),
  );
  const nodes = [
    ...config.nodes.map(({ name, address }) => judgeNode(name, address, observed, chosen?.view)),
    ...strangers(observed, chosen?.view).map((name) => judgeNode(name, undefined, observed, chosen?.view)),
  ];
  const services = config.services.map(
    (service): ServiceStatus => ({
      name: service.name,
      address: service.address.ip,
      holders: (resources.find(({ id }) => id === addressId(service))?.active ?? []).map(({ node }) => node),
      carriers: carriersOf(service.address, nodes),
      moreAddresses: service.moreAddresses.map((address) => ({
        address: address.ip,
        carriers: carriersOf(address, nodes),
      })),
      prefer: service.prefer,
      routed: routedOf(service, observed.answers),
      pages: (observed.pages.get(service.name) ?? []).map((page) =>
        service.server?.sites.some(({ serverName, maintenance }) => serverName === page.site && maintenance)
          ? { ...page, isClosed: true as const }
          : page,
      ),
      ...(service.address.door && { visitedAt: visitedAt(service.address), doors: observed.doors ?? [] }),
    }),
  );
  const live =
    answer?.kind === 'reached' ? parseCib(answer.cib, `CIB of ${chosen?.node}`).cib?.configuration : undefined;
  const quorum = answer?.kind === 'reached' && answer.quorum !== undefined ? quorumOf(answer.quorum) : undefined;
  const shown: Shown = {
    viewOf: chosen?.node,
    workUnderWay: workIn(observed),
    quorum,
    fencing: live && chosen && fencingOf(config, live, chosen.view, quorum),
    arbiter: arbiterOf(observed),
    nodes,
    resources,
    services,
    ...Object.assign({}, ...statusParts.map(({ summary }) => summary?.(observed))),
  };
  const judged: Judged = { ...shown, unapplied: unapplied(observed, known), view: chosen?.view, live };
  const found = findingList.flatMap((find) => find(observed, judged));
  const findings = found
    .filter((finding) => !statusParts.some(({ explains }) => explains?.(finding, found)))
    .map((finding) => withoutOthers(finding, found))
    .map((finding) => ({ ...finding, remedy: nameFile(finding.remedy, config.file) }))
    .toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
  const worst = findings[0]?.severity;
  const verdict: Verdict = worst === 'error' ? 'red' : worst === 'warning' ? 'yellow' : 'green';
  return {
    format: 'relais.status/1',
    cluster: config.cluster,
    verdict,
    headline: makeHeadline(verdict, judged, findings),
    alerts: config.notify.length === 0 ? 'nobody' : 'set up',
    ...shown,
    findings,
  };
};

/** A remedy does not send people to other problems where there are none. */
const withoutOthers = (finding: Diagnostic, all: readonly Diagnostic[]): Diagnostic =>
  all.some(({ code, severity }) => code !== finding.code && severity !== 'note')
    ? finding
    : { ...finding, remedy: finding.remedy.replace(othersFirst, '') };

/** The lock is taken on one node after the other, so the oldest holder is the right one. */
const workIn = ({ answers }: Observed): WorkUnderWay | undefined =>
  [...answers.values()]
    .flatMap((answer) => (answer.kind === 'reached' ? (answer.workUnderWay ?? []) : []))
    .toSorted((a, b) => b.sinceSeconds - a.sinceSeconds)[0];

const carriersOf = ({ ip }: ServiceAddress, nodes: readonly NodeStatus[]): readonly string[] =>
  nodes.filter(({ carries }) => carries.includes(ip)).map(({ name }) => name);

const quorumOf = ({ device: _, ...quorum }: QuorumView): QuorumStatus => quorum;

const arbiterOf = ({ config, answers }: Observed): ArbiterStatus | undefined => {
  const seen = config.nodes.flatMap(({ name: node }) => {
    const answer = answers.get(node);
    if (answer?.kind !== 'reached' || answer.deviceHost === undefined || answer.quorum === undefined) return [];
    const state = answer.quorum.device ?? ('not running' as const);
    return [{ host: answer.deviceHost, of: { node, state, said: answer.deviceState } }];
  });
  const [first] = seen;
  return first && { host: first.host, nodes: seen.map(({ of }) => of) };
};

const severities = ['error', 'warning', 'note'];

/** Chooses the most reliable view: one with quorum, then the one with most nodes online, then one that runs something, then the DC's, then the file's order. */
const chooseView = ({ config, answers }: Observed): { node: string; view: ClusterView } | undefined => {
  const rank = (node: string, view: ClusterView): number =>
    (view.quorate === 'yes' ? 1000 : 0) +
    view.nodes.filter(({ flags }) => flags.has('online')).length * 10 +
    // A Pacemaker that has just started has not heard of the resources yet.
    (view.resources.some(({ active }) => active.length > 0) ? 2 : 0) +
    (view.dc === node ? 1 : 0);
  return config.nodes
    .flatMap(({ name }) => {
      const answer = answers.get(name);
      return answer?.kind === 'reached' && answer.view !== undefined ? [{ node: name, view: answer.view }] : [];
    })
    .toSorted((a, b) => rank(b.node, b.view) - rank(a.node, a.view))[0];
};

const judgeNode = (
  name: string,
  address: string | undefined,
  { config, answers }: Observed,
  view: ClusterView | undefined,
): NodeStatus => {
  const answer = answers.get(name);
  const reached = answer?.kind === 'reached' ? answer : undefined;
  const carried = reached?.interfaces?.addresses ?? [];
  const carries = config.services
    .flatMap(addressesOf)
    .map(({ ip }) => ip)
    .filter((ip) => carried.includes(ip));
  return {
    name,
    address,
    ssh: answer === undefined ? 'not-asked' : answer.kind === 'reached' ? 'reached' : answer.reason,
    state:
      (carries.length === 0 && stateOnReturn(name, reached, view)) ||
      stateOf(view?.nodes.find((node) => node.name === name)),
    dc: view?.dc === name ? 'yes' : 'no',
    corosync: reached?.units.corosync ?? 'unknown',
    pacemaker: reached?.units.pacemaker ?? 'unknown',
    startsAtBoot: reached?.units.startsAtBoot ?? 'unknown',
    carries,
    linksDown: (reached?.links ?? [])
      .filter(({ state }) => state === 'disconnected')
      .map(({ link, nodeId }) => ({ link, to: nameOf(nodeId, reached?.members ?? []) }))
      .filter(({ to }) => runsCorosync(to, answers, view))
      .map(({ link, to }) => `link ${link} to ${to}`),
    macs: reached?.interfaces?.macs ?? [],
    certificates: (reached?.certificates ?? []).map((certificate) => ({
      site: certificate.site,
      issuer: certificate.issuer,
      names: certificate.names,
      until: new Date(certificate.untilMs).toISOString(),
      daysLeft: daysLeft(certificate),
    })),
  };
};

/**
 * After a power cut, a node is back in Corosync before its Pacemaker is, and the others call it unclean. Without fencing nobody waits for it, and one that
 * runs nothing endangers nothing. A moment later its Pacemaker answers, and knows no member yet. @returns undefined at all other times
 */
const stateOnReturn = (
  name: string,
  answer: Extract<NodeAnswers, { readonly kind: 'reached' }> | undefined,
  view: ClusterView | undefined,
): NodeState | undefined => {
  const state = stateOf(view?.nodes.find((node) => node.name === name));
  const runsSomething = view?.resources.some(({ active }) => active.some(({ node }) => node === name));
  if (view?.quorate !== 'yes' || runsSomething) return undefined;
  // ssh may come later than Corosync.
  if (state === 'unclean' && view.fencing !== 'on')
    return answer === undefined || answer.isBooting || answer.units.pacemaker.startsWith('activ')
      ? 'pending'
      : 'offline';
  const knowsNobody = answer?.view?.nodes.every(({ flags }) => !flags.has('online'));
  return state === 'offline' && knowsNobody && answer?.links.every((link) => link.state === 'connected')
    ? 'pending'
    : undefined;
};

const stateOf = (node: NodeView | undefined): NodeState => {
  if (node === undefined) return 'unknown';
  if (node.flags.has('unclean')) return 'unclean';
  if (node.flags.has('pending')) return 'pending';
  if (!node.flags.has('online')) return 'offline';
  if (node.flags.has('shutdown')) return 'stopping';
  if (node.flags.has('maintenance')) return 'maintenance';
  return node.flags.has('standby') || node.flags.has('standby_onfail') ? 'standby' : 'online';
};

/** Finds the name by nodeid, which does not depend on the order in the file. */
const nameOf = (nodeId: number, members: readonly Member[]): string =>
  members.find(({ nodeid }) => nodeid === nodeId)?.name ?? `node ${nodeId}`;

/** Links to a node without a running Corosync are always down, and need no finding. */
const runsCorosync = (name: string, answers: Observed['answers'], view: ClusterView | undefined): boolean => {
  const answer = answers.get(name);
  if (answer?.kind === 'reached') return answer.units.corosync === 'active';
  return view?.nodes.find((node) => node.name === name)?.flags.has('online') !== false;
};

const strangers = ({ answers }: Observed, view: ClusterView | undefined): readonly string[] =>
  (view?.nodes ?? []).map(({ name }) => name).filter((name) => !answers.has(name));

/** Lists where the services are; '' when none is served. */
export const whereServed = (services: ClusterStatus['services']): string =>
  services
    .filter(({ carriers }) => carriers.length === 1)
    .map(({ name, carriers }) => `${name} is on ${carriers[0]}`)
    .join(', ');

const makeHeadline = (verdict: Verdict, { services, nodes }: Judged, findings: readonly Diagnostic[]): string => {
  const served = whereServed(services);
  if (verdict === 'green') return `${[served, countOnline(nodes.length)].filter((part) => part !== '').join('; ')}.`;
  const worst = findings[0]?.message ?? '';
  const more = findings.filter(({ severity }) => severity !== 'note').length - 1;
  const others = more > 0 ? ` (and ${more} more)` : '';
  return verdict === 'yellow' && served !== '' ? `${served}, but: ${worst}${others}` : `${worst}${others}`;
};

const countOnline = (count: number): string =>
  count === 1 ? 'its node is online' : count === 2 ? 'both nodes are online' : `all ${count} nodes are online`;
