/** Finds out whether the running nodes lose quorum by an apply: while members change, or permanently. */
import { corosyncConfFile } from '../../facts/corosync.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import { propertyOf } from '../../pacemaker/settings.ts';
import { majority, ownership, type QuorumRules, quorumRules, votesOf } from '../corosync-members.ts';
import { textOf } from '../element.ts';
import type { Observed } from '../observed.ts';
import type { State } from '../state.ts';
import type { Step } from '../step.ts';
import { type Effect, joinNames } from './impact.ts';

export interface QuorumLoss {
  readonly lasts: 'for a while' | 'for good';
  /** A sentence without its full stop. */
  readonly why: string;
}

interface Seen {
  readonly cluster: string;
  readonly desired: State;
  readonly observed: Observed;
  readonly steps: readonly Step[];
  /** The active configuration, and the one after the apply. */
  readonly live: Configuration;
  readonly next: Configuration;
}

/** Returns nothing if there is no quorum now. */
export const quorumLoss = ({ cluster, desired, observed, steps, live, next }: Seen): QuorumLoss | undefined => {
  const running = [...observed].filter(([, { units }]) => units.corosync);
  const rules = bothRules(cluster, desired, observed);
  if (rules === undefined) return undefined;
  const { before, after } = rules;
  const stay = running.map(([node]) => node).filter((node) => before.votes.has(node));
  // Where the device is lost, too, its restart can only help.
  const isLost = running.every(([, { cib }]) => /<cib\b[^>]*\bhave-quorum="0"/.test(cib));
  const restarts = !isLost && steps.some(({ wave }) => wave === 'device');
  const ofDevice = restarts ? withoutDevice(stay, after, policyOf(live)) : undefined;
  if (ofDevice !== undefined) return ofDevice;
  const planRemoval = steps.flatMap(({ id, node }) => (id === `${node}/leave` ? [node] : []));
  if (!isQuorate([...stay, ...planRemoval], before)) return undefined;
  // Unreachable nodes were not observed.
  const all = [...desired.nodes.keys()].filter((node) => observed.has(node));
  if (!isQuorate(all, after)) {
    const policy = policyOf(next);
    return policy === 'ignore'
      ? undefined
      : { lasts: 'for good', why: `${tally(all, after)}, even if all of them run: ${consequence(policy)}` };
  }
  const policy = policyOf(live);
  if (policy === 'ignore') return undefined;
  if (!isQuorate(stay, before)) {
    return {
      lasts: 'for a while',
      why: `${tally(stay, before)} while ${planRemoval.join(', ')} ${verb(planRemoval, 'leaves', 'leave')}: ${consequence(policy)}`,
    };
  }
  const join = all.filter((node) => !stay.includes(node));
  const isReload = steps.some(({ wave, risk }) => wave === 'reload' && risk === 'cluster');
  return isReload && !isQuorate(stay, after)
    ? {
        lasts: 'for a while',
        why: `${tally(stay, after)} until ${join.join(', ')} ${verb(join, 'has', 'have')} joined: ${consequence(policy)}`,
      }
    : undefined;
};

/** The running nodes may need the vote of the device for quorum. During its restart, they have only their own votes. */
const withoutDevice = (
  up: readonly string[],
  { votes, expected, device }: QuorumRules,
  policy: string,
): QuorumLoss | undefined => {
  const rules: QuorumRules = { votes, device, expected: expected + device, needed: majority(expected + device) };
  if (policy === 'ignore' || isQuorate(up, rules) || votesOf(up, votes) + device < rules.needed) return undefined;
  return {
    lasts: 'for a while',
    why: `${tally(up, rules)} without the quorum device, while corosync-qdevice is restarted: ${consequence(policy)}`,
  };
};

const isQuorate = (up: readonly string[], { votes, needed }: QuorumRules): boolean => votesOf(up, votes) >= needed;

const tally = (up: readonly string[], { votes, expected, needed }: QuorumRules): string => {
  const have = votesOf(up, votes);
  return `${up.join(', ')} ${verb(up, 'has', 'have')} no quorum (${have} of ${expected} votes, ${needed} needed)`;
};

const verb = (nodes: readonly string[], one: string, more: string): string => (nodes.length === 1 ? one : more);

const policyOf = (configuration: Configuration): string => propertyOf(configuration, 'no-quorum-policy') ?? 'stop';

/** pacemaker-controld(7), no-quorum-policy. */
const consequence = (policy: string): string => {
  switch (policy) {
    case 'freeze':
      return 'Pacemaker keeps the services as they are, and repairs nothing';
    case 'demote':
      return 'Pacemaker demotes promoted resources, and stops the others';
    case 'suicide':
    case 'fence':
      return 'Pacemaker fences the nodes';
    default:
      return 'Pacemaker stops all services';
  }
};

/** The nodes that join and leave, and the votes needed for quorum before and after. */
export interface MembershipChange {
  readonly joining: readonly string[];
  readonly leaving: readonly string[];
  readonly before: QuorumRules;
  readonly after: QuorumRules;
}

/** Returns the rules for quorum that are in force, and those after the apply. Undefined if no cluster runs yet. */
const bothRules = (cluster: string, { nodes }: State, observed: Observed) => {
  const text = [...observed.values()].find(
    ({ units, corosyncConf }) => units.corosync && ownership(corosyncConf, cluster).kind !== 'debian-default',
  )?.corosyncConf;
  const wanted = [...nodes.values()][0]?.get(`file ${corosyncConfFile}`);
  if (text === undefined || wanted === undefined) return undefined;
  return { before: quorumRules(text), after: quorumRules(textOf(wanted)) };
};

/** Returns undefined if no node joins or leaves, or if no cluster runs yet. */
export const membershipChange = (cluster: string, desired: State, observed: Observed): MembershipChange | undefined => {
  const rules = bothRules(cluster, desired, observed);
  if (rules === undefined) return undefined;
  const { before, after } = rules;
  const joining = [...after.votes.keys()].filter((name) => !before.votes.has(name));
  const leaving = [...before.votes.keys()].filter((name) => !after.votes.has(name));
  return joining.length + leaving.length === 0 ? undefined : { joining, leaving, before, after };
};

export const membershipEffect = (change: MembershipChange | undefined): readonly Effect[] =>
  change === undefined
    ? []
    : [
        {
          of: 'cluster',
          name: 'the cluster',
          effect: 'unnoticed',
          says: [
            ...joined(change.joining, 'joins', 'join'),
            ...joined(change.leaving, 'leaves', 'leave'),
            `quorum then needs ${votesNeeded(change.after)} votes instead of ${votesNeeded(change.before)}`,
          ],
        },
      ];

const joined = (names: readonly string[], one: string, more: string): readonly string[] =>
  names.length === 0 ? [] : [`${joinNames(names)} ${names.length === 1 ? one : more}`];

const votesNeeded = ({ needed, expected }: QuorumRules): string => `${needed} of ${expected}`;
