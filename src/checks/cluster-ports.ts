/** Checks that Corosync's packets reach the other nodes on every link. */
import { randomBytes } from 'node:crypto';
import type { Command } from '../command/command.ts';
import { readHeard, udpProbe, udpStages } from '../command/udp-probe.ts';
import { type Diagnostic, fault, note, warning } from '../diagnostic/diagnostic.ts';
import { corosyncConfFile } from '../facts/corosync.ts';
import { isRunning } from '../facts/units.ts';
import { type Host, HostError, type RunOptions } from '../hosts/host.ts';
import { runInStep } from '../hosts/run-in-step.ts';
import { sameIp } from '../net/ip.ts';
import { type Check, type CheckedNode, type CheckInput, linkWith } from './check.ts';

/** corosync.conf(5), mcastport. Each further link uses the next port. */
const port = 5405;

/** Code for a node that should join the running cluster but can't reach it. */
export const apartCode = 'check/apart';

export const clusterPorts: Check = {
  leastNodes: 2,
  id: 'cluster-ports',
  title: `UDP ${port} is open between the nodes`,
  run: async (input) => {
    const tried = input.nodes.map(triedNode);
    const pairs = tried.flatMap((one, at) => tried.slice(at + 1).map((other) => [one, other] as const));
    if (pairs.every(([one, other]) => linksToTry(one, other).length === 0)) return [];
    const heard = await listen(tried, input.options);
    const ways = (from: TriedNode, to: TriedNode): readonly Way[] => {
      const names = heard.get(to.host);
      // A missing address has its own finding.
      if (names === undefined) return [];
      return linksToTry(from, to).map((link) => {
        const state = names.has(`${link} ${from.node.name}`)
          ? 'open'
          : isOpenedByApply(to, input)
            ? 'closed'
            : 'blocked';
        return { from, to, link, state };
      });
    };
    return pairs.flatMap(([one, other]) => judge([...ways(one, other), ...ways(other, one)], input));
  },
};

interface TriedNode extends CheckedNode {
  /** Whether it is a member of the cluster now. */
  readonly takesPart: boolean;
  /** Numbers of the links whose address it has. `known`: Corosync already uses the link. */
  readonly uses: ReadonlyMap<number, 'new' | 'known'>;
}

interface Way {
  readonly from: TriedNode;
  readonly to: TriedNode;
  readonly link: number;
  /** closed: blocked by a firewall that the apply will open. */
  readonly state: 'open' | 'closed' | 'blocked';
}

const triedNode = (checked: CheckedNode): TriedNode => {
  const { node, facts } = checked;
  const conf = isRunning(facts.units, 'corosync') ? (facts.files.get(corosyncConfFile)?.content ?? '') : '';
  const had = [...conf.matchAll(/^[ \t]*ring\d_addr[ \t]*:[ \t]*(\S+)/gm)].map(([, address = '']) => address);
  return {
    ...checked,
    takesPart: isRunning(facts.units, 'corosync') && isRunning(facts.units, 'pacemaker'),
    uses: new Map(
      node.links.flatMap((own, link) =>
        linkWith(facts.links, own) === undefined
          ? []
          : [[link, had.some((address) => sameIp(address, own)) ? 'known' : 'new'] as const],
      ),
    ),
  };
};

/** Corosync itself reports broken links between members, so only new links are tested. */
const linksToTry = (one: TriedNode, other: TriedNode): readonly number[] =>
  [...one.uses].flatMap(([link, use]) => {
    const theirs = other.uses.get(link);
    if (theirs === undefined) return [];
    return one.takesPart && other.takesPart && use === 'known' && theirs === 'known' ? [] : [link];
  });

/** @throws HostError after a timeout, which says nothing about the port */
const listen = async (
  all: readonly TriedNode[],
  options: RunOptions,
): Promise<ReadonlyMap<Host, ReadonlySet<string> | undefined>> => {
  const token = randomBytes(8).toString('hex');
  const results = [...(await runInStep(new Map(all.flatMap((one) => probeOf(one, all, token))), udpStages, options))];
  const [late] = results.find(([, { exitCode }]) => exitCode === 124) ?? [];
  if (late !== undefined)
    throw new HostError(
      late.name,
      'no-answer',
      `whether UDP ${port} is open\nThe test timed out: one of the nodes is overloaded.`,
    );
  return new Map(results.map(([host, result]) => [host, readHeard(result)]));
};

const probeOf = (one: TriedNode, all: readonly TriedNode[], token: string): readonly (readonly [Host, Command])[] => {
  const { node, host } = one;
  const links = node.links.map((own, link) => ({
    own,
    others: all.flatMap((other) => {
      const address = other.node.links[link];
      const isTried = other !== one && address !== undefined && linksToTry(one, other).includes(link);
      return isTried ? [{ name: other.node.name, address }] : [];
    }),
  }));
  if (links.every(({ others }) => others.length === 0)) return [];
  return [[host, udpProbe({ port, token, name: node.name, links })]];
};

/** Without a plan, assume that the apply will open any firewall. */
const isOpenedByApply = ({ node, facts }: TriedNode, { opened }: CheckInput): boolean =>
  opened === undefined ? facts.firewall.kind !== 'none' : opened.has(node.name);

/** @param ways between two nodes, in both directions */
const judge = (ways: readonly Way[], { config }: CheckInput): readonly Diagnostic[] => {
  const blocked = ways.filter(({ state }) => state === 'blocked');
  const [first] = blocked;
  const closed = ways.filter(({ state }) => state === 'closed').map(closedWay);
  if (first === undefined) return closed;
  const joining = [first.from, first.to].filter(({ takesPart }) => !takesPart);
  const [joiner] = joining;
  if (joining.length !== 1 || joiner === undefined) return [...closed, ...blocked.map((way) => blockedWay(way, fault))];
  const isReached = ways.some(({ link }) => !blocked.some((way) => way.link === link));
  if (isReached) return [...closed, ...blocked.map((way) => blockedWay(way, warning))];
  return [apart(joiner, joiner === first.from ? first.to : first.from, blocked, config.services)];
};

const apart = (
  joiner: TriedNode,
  other: TriedNode,
  blocked: readonly Way[],
  services: CheckInput['config']['services'],
): Diagnostic => {
  const addresses = services.map(({ address }) => address.ip).join(', ');
  const cables = [...new Set([joiner, other].flatMap((one) => blocked.map(({ link }) => cableOf(one, link))))];
  return fault(apartCode, {
    message: `${joiner.node.name} can't join ${other.node.name}: ${blocked.map(wayText).join(', and ')}. If it started now, it would form its own cluster${addresses === '' ? '' : `, and might take ${addresses} a second time`}.`,
    remedy: `Check the cables of ${cables.join(' and ')}, and everything that filters UDP between them (switch, router, cloud security group, firewalls of the nodes). Then run the same command again.`,
    ...{ host: joiner.node.name, place: joiner.node.place },
  });
};

/** Such as `eth0 of lan-master`. */
const cableOf = ({ node, facts }: TriedNode, link: number): string =>
  `${linkWith(facts.links, node.links[link] ?? '')?.name} of ${node.name}`;

const wayText = ({ from, to, link }: Way): string =>
  `UDP ${port + link} from ${from.node.name} (${from.node.links[link]}) does not reach ${to.node.name} (${to.node.links[link]})`;

const blockedWay = (way: Way, say: typeof fault): Diagnostic => {
  const { from, to, link } = way;
  return say('check/port-blocked', {
    message: `${wayText(way)}, but the cluster needs this port.`,
    remedy: `Open UDP ${port + link} between the nodes: in the cloud security group, router or switch, or for outgoing packets of ${from.node.name}.${to.facts.firewall.kind === 'none' ? ` ${to.node.name} itself has no firewall.` : ''}`,
    ...{ host: to.node.name, place: to.node.place },
  });
};

const closedWay = (way: Way): Diagnostic => {
  const { node, facts } = way.to;
  return note('check/port-closed', {
    message: `${wayText(way)}, but the cluster needs this port.`,
    remedy: `You need not do anything: relais apply opens it in ${facts.firewall.kind} on ${node.name}, only for the nodes.`,
    ...{ host: node.name, place: node.place },
  });
};
