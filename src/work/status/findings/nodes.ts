/** Findings about single nodes: unreachable, offline, not started at boot, or not in the file. */
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { resumeCommand } from '../../../plan/maintenance-mode.ts';
import { sinceText, type WorkUnderWay } from '../../lock/lock-holder.ts';
import type { NodeState, NodeStatus } from '../cluster-status.ts';
import type { Find } from '../judged.ts';
import { viewOf as viewIn } from '../observed.ts';
import { isPending, type Since } from '../queries/cib.ts';
import type { UpgradeBegun } from '../queries/node.ts';
import { mendLinks } from './membership.ts';

/** Nodes that ssh could not reach. Their state is known only from the other nodes. */
export const unreachedNodes: Find = ({ config, answers }, { nodes, viewOf }) =>
  nodes.flatMap(({ name, address, state }) => {
    const answer = answers.get(name);
    // An offline node already has a finding.
    if (answer?.kind !== 'not-reached' || viewOf === undefined || state === 'offline' || state === 'unclean') return [];
    const about = { place: config.nodes.find((node) => node.name === name)?.place, host: name };
    if (answer.reason === 'slow') return [warning('status/slow', { ...about, ...slow(name, address) })];
    if (answer.reason === 'shutting-down') {
      const remedy = 'When it is back, check again: relais status';
      return [warning('status/not-reached', { ...about, message: `${name} shuts down.`, remedy })];
    }
    if (answer.reason === 'no-answer') return [warning('status/not-reached', { ...about, ...late(name, address) })];
    return [
      warning('status/not-reached', {
        ...about,
        message: answer.explanation?.message ?? `${name} (${address}) could not be reached: ${answer.reason}.`,
        remedy: answer.explanation?.remedy ?? 'To see the problem with ssh: `relais check`.',
        detail: answer.detail,
      }),
    ];
  });

/** No answer is not "nothing is wrong". */
export const unansweredQueries: Find = ({ config, answers }) =>
  config.nodes.flatMap(({ name, place }) => {
    const answer = answers.get(name);
    const unknown = answer?.kind === 'reached' ? (answer.unknown ?? []) : [];
    if (unknown.length === 0) return [];
    return [
      warning('status/not-answered', {
        ...{ place, host: name },
        message: `${name} did not say ${unknown.join(', ')}: the query failed or took too long.`,
        remedy: `Check again: relais status. If this stays, see whether ${name} is overloaded, or lacks programs: uptime; dpkg --audit`,
      }),
    ];
  });

const slow = (name: string, address: string | undefined) => ({
  message: `${name} (${address}) accepts ssh but did not answer in time: it is overloaded, or hangs.`,
  remedy: `To see its load, type on ${name}: uptime. Then check again: relais status`,
});

/** The host exists: otherwise ssh would have reported an error after 3 s. */
const late = (name: string, address: string | undefined) => ({
  message: `The login to ${name} (${address}) took too long: the node is overloaded, or DNS or a jump host is slow.`,
  remedy: 'To see how long it takes: relais check. To wait longer: relais status --timeout 60',
});

/** Nodes that could not take over after the next failure. */
export const unavailableNodes: Find = ({ config, answers }, { nodes, viewOf, workUnderWay }) => {
  const from = config.nodes.find(({ name }) => name === viewOf);
  const answer = viewOf === undefined ? undefined : answers.get(viewOf);
  if (answer?.kind !== 'reached') return [];
  return nodes.flatMap((node): readonly Diagnostic[] => {
    // A node that still runs the cluster is a split brain, which has its own finding.
    if (node.state === 'offline' && viewIn(answers.get(node.name)) !== undefined) return [];
    const its = answers.get(node.name);
    if (its?.kind === 'reached' && its.upgradeBegun !== undefined && workUnderWay === undefined) {
      const place = config.nodes.find(({ name }) => name === node.name)?.place;
      return [cutOffUpgrade(node, its.upgradeBegun, place)];
    }
    const pendingStandby = isPending(answer.pendingStandbys, node.name);
    const own = config.nodes.find(({ name }) => name === node.name);
    const mend = from && own && node.linksDown.length > 0 ? mendLinks(from, own, { answers }) : undefined;
    const isBooting =
      its?.kind === 'reached' && its.isBooting && node.state === 'offline' && node.pacemaker !== 'active';
    const explanation =
      pendingStandby === undefined
        ? isBooting
          ? booting(node.name)
          : describe(node, mend, config.file)
        : describePendingNode(node, pendingStandby.since, mend, config.file);
    if (explanation === undefined) return [];
    const remedy = waitFor(workUnderWay) ?? explanation.remedy;
    const place = own?.place;
    const code =
      pendingStandby === undefined ? (codes[node.state] ?? 'status/node-unknown') : 'status/node-missed-apply';
    return [warning(code, { place, host: node.name, ...explanation, remedy })];
  });
};

const codes: Readonly<Partial<Record<NodeState, string>>> = {
  standby: 'status/node-standby',
  maintenance: 'status/node-maintenance',
  pending: 'status/node-pending',
  stopping: 'status/node-stopping',
  offline: 'status/node-offline',
};

const booting = (name: string) => ({
  message: `${name} is booting, and has not joined the cluster yet.`,
  remedy: `Check again in a minute: relais status. If this stays, see what it waits for. Type on ${name}: systemctl list-jobs`,
});

const cutOffUpgrade = ({ name, state }: NodeStatus, begun: UpgradeBegun, place: Place | undefined): Diagnostic =>
  (begun === 'closed' ? fault : warning)('status/upgrade-cut-off', {
    place,
    host: name,
    message: `The upgrade of ${name} did not finish${begun === 'packages' ? ': its packages are incomplete' : ''}. ${
      state === 'online'
        ? begun === 'closed'
          ? 'Its visitors get a maintenance page.'
          : 'It still serves.'
        : `It ${state === 'standby' ? 'is in standby' : `is ${state}`} and serves nothing until then.`
    }`,
    remedy: 'To continue: relais upgrade\nTo go back: relais upgrade --undo',
  });

/** An upgrade or reboot brings its nodes back itself, so an admin should only wait. */
const waitFor = (work: WorkUnderWay | undefined): string | undefined =>
  work?.doing === 'upgrade' || work?.doing === 'reboot'
    ? `Wait until relais ${work.doing} has finished. ${work.who} at ${work.from} started it ${sinceText(work.sinceSeconds)} ago.`
    : undefined;

const when = ({ began }: Since): string => `${began.slice(0, 16).replace('T', ' ')} UTC`;

/** For a node that has missed an apply, so that it does not match the file. */
const describePendingNode = (node: NodeStatus, since: Since | undefined, mend: string | undefined, file: string) => {
  const { name, state } = node;
  const missed =
    since === undefined
      ? `${name} has missed an apply`
      : `${name} has missed the apply of ${when(since)} by ${since.who} at ${since.from}`;
  const level = 'To update it: relais apply.';
  switch (state) {
    case 'online':
      return {
        message: `${missed}. Somebody has ended its standby, so it serves outdated content or settings.`,
        remedy: level,
      };
    case 'standby':
      return { message: `${missed}. It serves nothing until it is updated.`, remedy: level };
    case 'offline':
    case 'unknown':
      return {
        message: `${missed}, and is offline. When it is back, it serves nothing until it is updated.`,
        remedy:
          'Start it, then: relais apply. If it will never come back, remove it from the file, then: relais apply.',
      };
    default: {
      const explanation = describe(node, mend, file);
      return (
        explanation && {
          message: `${explanation.message} ${missed}. It serves nothing until it is updated.`,
          remedy: `${explanation.remedy} Then: relais apply.`,
        }
      );
    }
  }
};

/** @param mend remedy for its links, if any are down */
const describe = ({ name, state, ssh, pacemaker, corosync }: NodeStatus, mend: string | undefined, file: string) => {
  switch (state) {
    case 'online':
      return undefined;
    case 'standby':
      return {
        message: `${name} is in standby.`,
        remedy: `To let it serve again: ${resumeCommand(name, file)}`,
      };
    case 'maintenance':
      return {
        message: `${name} is in maintenance.`,
        remedy: `To end this: ${resumeCommand(name, file)}`,
      };
    case 'pending':
      return { message: `${name} is joining the cluster.`, remedy: 'Check again in a few seconds: `relais status`.' };
    case 'stopping':
      return { message: `${name} is leaving the cluster.`, remedy: 'Check again in a few seconds: `relais status`.' };
    // Has its own finding: uncleanNodes.
    case 'unclean':
      return undefined;
    case 'offline':
    case 'unknown': {
      if (ssh === 'slow') {
        return {
          message: `${name} is offline. Its answer by ssh timed out: it is overloaded, or hangs.`,
          remedy: 'To wait longer: relais status --timeout 60. To see what the other nodes noticed: relais why',
        };
      }
      if (ssh !== 'reached') {
        return {
          message: `${name} is offline.`,
          remedy: 'Check the machine: power, cables, console. To see what the other nodes noticed: relais why',
        };
      }
      const stopped = corosync !== 'active' ? 'Corosync' : pacemaker !== 'active' ? 'Pacemaker' : undefined;
      if (stopped === undefined) {
        return {
          message: `${name} is offline, although its cluster daemons run.`,
          remedy: mend ?? `To see the state of its links, type on ${name}: corosync-cfgtool -s`,
        };
      }
      return mend === undefined
        ? { message: `${name} is offline: ${stopped} does not run there.`, remedy: 'To start it: `relais apply`.' }
        : {
            message: `${name} is offline: ${stopped} does not run there, and its links are down.`,
            remedy: `${mend}\nThen start the cluster on it: relais apply`,
          };
    }
  }
};

/** Nodes that would not rejoin the cluster after a reboot. */
export const notAtBoot: Find = ({ config }, { nodes, viewOf }) =>
  viewOf === undefined
    ? []
    : nodes
        .filter(({ startsAtBoot }) => startsAtBoot === 'no')
        .map(({ name }) =>
          warning('status/not-at-boot', {
            place: config.nodes.find((node) => node.name === name)?.place,
            host: name,
            message: `${name} does not start the cluster at boot.`,
            remedy: 'To enable it: `relais apply`.',
          }),
        );

/** Nodes in the cluster that are not in the file. */
export const unknownNodes: Find = ({ config, answers }, { nodes }) => {
  const members = new Set(
    [...answers.values()]
      .flatMap((answer) => (answer.kind === 'reached' ? answer.members : []))
      .map(({ name }) => name),
  );
  return nodes
    .filter(({ name }) => !config.nodes.some((node) => node.name === name))
    .map(({ name, state }) => {
      // An apply stops a member before it removes it. crm_node would only remove its entry.
      const isMember = members.has(name) || state === 'online' || state === 'pending';
      return warning('status/unknown-node', {
        message: `The cluster has a node ${name} that is not in ${config.file}.`,
        remedy: isMember
          ? `To remove it from the cluster: relais apply --allow stop:${name}. To keep it, add it to the file.`
          : `To keep it, add it to the file. To remove it, type on another node: crm_node --remove ${name}`,
        host: name,
      });
    });
};
