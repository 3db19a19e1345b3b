/** Findings about membership: quorum, split brain, and links between the nodes. */
import type { NodeConfig } from '../../../config/cluster-config.ts';
import { isServedStatus } from '../../../config/pages.ts';
import { type Diagnostic, fault, warning } from '../../../diagnostic/diagnostic.ts';
import { propertyOf } from '../../../pacemaker/settings.ts';
import type { QuorumStatus, ServiceStatus } from '../cluster-status.ts';
import type { Find, Judged } from '../judged.ts';
import { type Observed, viewOf } from '../observed.ts';

const areVisitorsServed = (services: readonly ServiceStatus[]): boolean => {
  const pages = services.flatMap((service) => service.pages);
  return pages.length > 0 && pages.every(({ answer }) => answer.kind === 'answered' && isServedStatus(answer.status));
};

/** No node can report the state of the cluster. */
export const noCluster: Find = ({ config, answers }, { viewOf, nodes, services }) => {
  if (viewOf !== undefined) return [];
  // While visitors are served, this is no reason to wake an admin.
  const sayForNow = areVisitorsServed(services) ? warning : fault;
  const reached = nodes.filter(({ ssh }) => ssh === 'reached');
  const slow = nodes.filter(({ ssh }) => ssh === 'slow').map(({ name }) => name);
  if (reached.length === 0 && slow.length > 0) {
    return [
      sayForNow('status/slow', {
        place: config.place,
        message: `The state of the cluster is unknown: ssh reaches ${slow.join(', ')}, but got no answer in time.`,
        remedy: 'To see their load, type there: uptime. Then check again: relais status',
      }),
    ];
  }
  if (reached.length === 0) {
    const reasons = config.nodes.flatMap(({ name, place }) => {
      const answer = answers.get(name);
      if (answer?.kind !== 'not-reached' || answer.explanation === undefined) return [];
      return [fault('status/not-reached', { ...answer.explanation, place, host: name })];
    });
    return [
      fault('status/no-node-reached', {
        place: config.place,
        message: 'The state of the cluster is unknown: no node could be reached.',
        remedy: 'Check the network and ssh. `relais check` shows the problem of each node.',
      }),
      ...reasons,
    ];
  }
  const forming = reached.some(({ pacemaker, corosync }) => pacemaker === 'active' || corosync === 'activating');
  return [
    (forming ? sayForNow : fault)('status/no-cluster', {
      place: config.place,
      message: forming
        ? 'Pacemaker does not answer yet: the cluster is starting.'
        : `The cluster does not run on any reachable node (${reached.map(({ name }) => name).join(', ')}).`,
      remedy: forming
        ? 'Check again in a few seconds: `relais status`.'
        : 'To start it, unless you have ended it by `relais leave`: `relais apply`.',
    }),
  ];
};

/** After a full stop, the cluster has enough votes but starts nothing until it has seen all nodes once: votequorum(5), wait_for_all. */
export const waitsForAll = ({ quorate, flags, votes, needed }: QuorumStatus): boolean =>
  quorate === 'no' && flags.includes('WaitForAll') && votes >= needed;

/** Without quorum, Pacemaker stops all services, starts none, and fences no node. */
export const noQuorum: Find = ({ answers, config }, judged) => {
  const view = judged.viewOf === undefined ? undefined : viewOf(answers.get(judged.viewOf));
  if (view === undefined || (judged.quorum?.quorate ?? view.quorate) === 'yes') return [];
  const { quorum, nodes, arbiter, viewOf: from = '' } = judged;
  const missing = nodes
    .filter(({ state }) => ['offline', 'unclean', 'unknown'].includes(state))
    .map(({ name }) => name);
  const names = missing.join(' and ');
  const pulled = `If this takes long, go to ${names} and unplug the power. Then`;
  const alone = `${pulled} type: relais recover`;
  // Corosync was just started again: its services still run, and Pacemaker stops them only if that lasts.
  const isServed = areVisitorsServed(judged.services);
  if (quorum !== undefined && waitsForAll(quorum) && missing.length > 0) {
    return [
      (isServed ? warning : fault)('status/no-quorum', {
        host: from,
        message: `${isServed ? 'The services will stop soon' : 'No service runs'}: ${from} waits until it has seen ${names}. After a full stop, the cluster starts only when all nodes have been seen once (wait_for_all).`,
        remedy: `Start ${names}. The services will then start automatically.\n${alone}`,
      }),
    ];
  }
  const isArbiterLost = arbiter?.nodes.some(({ state }) => state === 'votes') === false;
  // A database needs a third vote, and a mirrored volume its record.
  const withoutArbiter = config.services.some(({ databases, mirrored }) => (databases ?? mirrored) !== undefined)
    ? `write another machine under arbiter in ${config.file}`
    : `remove arbiter from ${config.file}${config.accept?.includes('split-brain') ? '' : ', add the line accept: [split-brain]'}`;
  const lost = [...missing, ...(isArbiterLost ? [`the arbiter ${arbiter.host}`] : [])];
  return [
    (isServed ? warning : fault)('status/no-quorum', {
      host: from,
      message: `${isServed ? 'The services will stop soon' : 'No service runs'}, because the cluster has no quorum${lost.length === 0 ? '' : `: ${lost.join(' and ')} ${lost.length === 1 ? 'is' : 'are'} lost`}${quorum === undefined ? '' : ` (${quorum.votes} of ${quorum.expected} votes, ${quorum.needed} needed)`}.`,
      remedy:
        missing.length === 0
          ? 'Start the missing nodes, or repair their network links.'
          : `Bring ${lost.join(' or ')} back, or repair the network links. The services will then start automatically.\n${arbiter === undefined ? alone : `${pulled} ${withoutArbiter}, and type: relais apply --allow-missing`}`,
    }),
  ];
};

/** Returns what Pacemaker waits for before it starts anything, as the end of a sentence. Stopped resources then need no other explanation. */
export const awaitedToStart = (observed: Observed, judged: Judged): string | undefined => {
  if (lacksQuorum(observed, judged)) return 'when the cluster has quorum';
  const unclean = judged.nodes.filter(({ state }) => state === 'unclean').map(({ name }) => name);
  return unclean.length === 0 || judged.view?.fencing !== 'on'
    ? undefined
    : `when ${unclean.join(' and ')} ${unclean.length === 1 ? 'is' : 'are'} confirmed to be off`;
};

export const lacksQuorum = ({ answers }: Observed, { quorum, viewOf: from }: Judged): boolean =>
  (quorum?.quorate ?? (from === undefined ? undefined : viewOf(answers.get(from))?.quorate)) === 'no';

/** Nodes that disagree about the members of the cluster. The remedy describes the way out, step by step. */
export const splitBrain: Find = (observed, judged) =>
  partedPairs(observed, judged).map(({ one, other, sees, quorate }): Diagnostic => {
    const stranger = notNamed(one, other, observed) ?? notNamed(other, one, observed);
    if (stranger !== undefined) return stranger;
    const both = `${one.name} and ${other.name} both run the cluster but have no contact with each other`;
    const mend = mendLinks(one, other, observed);
    const [alone, ...others] = quorate;
    // Pacemaker then starts everything on both sides, whatever the arbiter decides.
    const isIgnored = judged.live !== undefined && propertyOf(judged.live, 'no-quorum-policy') === 'ignore';
    // The arbiter or the majority has decided, and the other node stops its services.
    if (
      sees === 'neither' &&
      !isIgnored &&
      alone !== undefined &&
      others.length === 0 &&
      judged.services.every(isHeldOnce)
    ) {
      return warning('status/apart', {
        message: `${both}. Only ${alone} has quorum and continues; the other node starts nothing.`,
        remedy: mend,
      });
    }
    // A new cluster: no node may start anything before they have contact.
    if (sees === 'neither' && !isIgnored && quorate.length === 0) {
      // Just after a cut, the services still run: Pacemaker stops them only if that lasts.
      const isServed = areVisitorsServed(judged.services);
      return (isServed ? warning : fault)('status/apart', {
        message: `${both}. Neither has quorum, so ${isServed ? 'the services will stop soon' : 'no service runs'}.`,
        remedy: mend,
      });
    }
    if (sees !== 'neither') {
      const [blind, seeing] = sees === 'one' ? [other, one] : [one, other];
      const message = `${seeing.name} sees ${blind.name} as a member, but not the reverse: the cluster is splitting or joining.`;
      // A node that joins again sees the others some seconds later than they see it, and visitors are served during that time.
      if (judged.services.every(isHeldOnce)) return warning('status/apart', { message, remedy: mend });
      return fault('status/split-brain', { message, remedy: mend });
    }
    const steps = [
      mend,
      ...giveUp(one, other, quorate, judged),
      ...(isIgnored
        ? ['This cluster ignores quorum. To prevent it next time, write no-quorum-policy: stop under properties.']
        : []),
    ];
    return fault('status/split-brain', { message: `Split brain: ${both}.`, remedy: steps.join('\n') });
  });

const isHeldOnce = ({ carriers }: ServiceStatus): boolean => carriers.length <= 1;

/** Nodes that are missing in the corosync.conf of the other can't find each other. */
const notNamed = (one: NodeConfig, other: NodeConfig, { answers, config }: Observed): Diagnostic | undefined => {
  const answer = answers.get(one.name);
  if (answer?.kind !== 'reached' || answer.members.length === 0) return undefined;
  if (answer.members.some(({ name }) => name === other.name)) return undefined;
  return fault('status/not-a-member', {
    host: one.name,
    place: config.place,
    message: `${other.name} is missing in the corosync.conf of ${one.name}, so each runs its own cluster.`,
    remedy: 'To join them: relais apply',
  });
};

interface Parted {
  readonly one: NodeConfig;
  readonly other: NodeConfig;
  /** Which of them sees the other. */
  readonly sees: 'neither' | 'one' | 'other';
  /** Names of the nodes with quorum. */
  readonly quorate: readonly string[];
}

const partedPairs = ({ config, answers }: Observed, { nodes }: Judged): readonly Parted[] => {
  const views = config.nodes.flatMap((node) => {
    const view = viewOf(answers.get(node.name));
    const online = (view?.nodes ?? []).filter(({ flags }) => flags.has('online')).map(({ name }) => name);
    const isJoining = online.length === 0 && nodes.some(({ name, state }) => name === node.name && state === 'pending');
    return view === undefined || isJoining
      ? []
      : [{ node, online, quorate: view.quorate === 'yes' ? [node.name] : [] }];
  });
  return views.flatMap((one, index) =>
    views.slice(index + 1).flatMap((other): readonly Parted[] => {
      const [oneSees, otherSees] = [one.online.includes(other.node.name), other.online.includes(one.node.name)];
      if (oneSees && otherSees) return [];
      const sees = oneSees ? 'one' : otherSees ? 'other' : 'neither';
      return [{ one: one.node, other: other.node, sees, quorate: [...one.quorate, ...other.quorate] }];
    }),
  );
};

/** corosync.conf(5), mcastport. Each further link uses the next port. */
const port = 5405;

/** Returns the remedy for links that are down, with the addresses of both ends. */
export const mendLinks = (one: NodeConfig, other: NodeConfig, { answers }: Pick<Observed, 'answers'>): string => {
  const down = new Set(
    [
      [one, other],
      [other, one],
    ].flatMap(([from, to]) => {
      const answer = answers.get(from?.name ?? '');
      if (answer?.kind !== 'reached') return [];
      const id = answer.members.find(({ name }) => name === to?.name)?.nodeid;
      return answer.links.flatMap(({ nodeId, link, state }) =>
        state === 'disconnected' && nodeId === id ? [link] : [],
      );
    }),
  );
  if (down.size === 0)
    return 'Their links are up, so they should join soon. Check again in a few seconds: relais status';
  const ways = [...down]
    .toSorted()
    .map((link) => `from ${one.links[link]} (${one.name}) to ${other.links[link]} (${other.name}), UDP ${port + link}`);
  return `Check the cables, switch ports and firewalls between them. No packet gets through ${ways.join(', nor ')}. When the connection works again, they join automatically.`;
};

/** When both have an address, one can release it until the links are repaired. */
const giveUp = (
  one: NodeConfig,
  other: NodeConfig,
  quorate: readonly string[],
  { services }: Judged,
): readonly string[] => {
  const held = services.filter(({ carriers }) => [one, other].every(({ name }) => carriers.includes(name)));
  const [service] = held;
  if (service === undefined) return [];
  /** Always chooses the same node: two admins who each stop another one would stop both. */
  const worth = ({ name }: NodeConfig): number => (quorate.includes(name) ? 2 : 0) + (service.prefer === name ? 1 : 0);
  const [stays, leaves] = worth(other) > worth(one) ? [other, one] : [one, other];
  return [
    `If the repair takes longer, make ${leaves.name} release ${held.map(({ address }) => address).join(', ')}. Type on ${leaves.name}: systemctl stop pacemaker. Its visitors wait 2 s at most, then ${stays.name} serves them.`,
    `When the links work again, start the cluster on ${leaves.name} again: relais apply`,
  ];
};

/** Corosync links that are down although both nodes are online: the cluster has lost a redundant link. */
export const linksDown: Find = (_, { nodes }) =>
  nodes
    .filter(({ state, linksDown: down }) => state === 'online' && down.length > 0)
    .flatMap(({ name, linksDown: down }) =>
      down
        .filter((link) => nodes.some((other) => other.state === 'online' && link.endsWith(` to ${other.name}`)))
        .map((link) =>
          warning('status/link-down', {
            host: name,
            message: `Corosync's ${link} is down on ${name}.`,
            remedy: 'Check this cable and its interfaces. To see all links, type on any node: corosync-cfgtool -s',
          }),
        ),
    );

/** Nodes in corosync.conf that are not in the file. Corosync expects their votes, even when they are off. */
export const unknownMembers: Find = ({ config, answers }, { viewOf, nodes, quorum }) => {
  const answer = viewOf === undefined ? undefined : answers.get(viewOf);
  if (answer?.kind !== 'reached') return [];
  // A node that Pacemaker knows, too, has its own finding.
  return answer.members
    .filter(({ name }) => !nodes.some((node) => node.name === name))
    .map(({ name, address }) =>
      warning('status/unknown-member', {
        host: viewOf,
        message: `corosync.conf has a node ${name} (${address}) that is not in ${config.file}. Corosync expects its vote${quorum === undefined ? '' : `; ${quorum.votes} of ${quorum.expected} votes are present`}.`,
        remedy: 'To remove it from the cluster: `relais apply`. To keep it, add it to the file.',
      }),
    );
};
