/** Asks one node all questions of a status, in one round trip. */

import { type CommandResult, command } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import type { Fact } from '../../facts/fact.ts';
import { queriesOf, valuesOf } from '../../facts/fact.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { startLimit } from '../../hosts/slowness.ts';
import { deviceHostIn } from '../../plan/corosync-device.ts';
import { corosyncMembers } from '../../plan/corosync-members.ts';
import { withoutMaintenanceMode } from '../../plan/maintenance-mode.ts';
import { parseApplied } from '../../plan/record/applied.ts';
import { statusParts } from '../../subjects/subject-list.ts';
import { type Query, runQuery } from '../observe.ts';
import type { NodeAnswers } from './observed.ts';
import { withClock } from './queries/clock.ts';
import { keptThings } from './queries/kept.ts';
import { neededLater } from './queries/needed-later.ts';
import { clusterFacts, textFacts } from './queries/query-list.ts';

type Reached = Extract<NodeAnswers, { readonly kind: 'reached' }>;

const ofSubjects = (kind: 'facts' | 'slowFacts'): Readonly<Record<string, Fact<unknown>>> =>
  Object.fromEntries(statusParts.flatMap((part) => Object.entries(part[kind] ?? {})));

const facts = { ...clusterFacts, ...ofSubjects('facts'), ...textFacts };

const slowFacts = { ...ofSubjects('slowFacts'), kept: keptThings };

/** The type of `facts` lacks the names of the subjects' facts, which each subject has added to `Reached`. */
const readFacts = (answers: readonly CommandResult[]): Reached => {
  const { corosyncConf, appliedRecord, cibInForce, ...seen } = valuesOf(facts, answers);
  return {
    ...(seen as Reached),
    kind: 'reached',
    deviceHost: deviceHostIn(corosyncConf),
    members: corosyncMembers(corosyncConf),
    applied: parseApplied(appliedRecord),
    cib: withoutMaintenanceMode(cibInForce).cib,
    unknown: unansweredIn(Object.keys(facts), answers),
  };
};

/** These find out everything on every node. Without their answer, nobody knows whether something is wrong. */
const alwaysAnswered: Readonly<Record<string, string>> = {
  diskRooms: 'whether its disks are full',
  changedOnDisk: 'whether files were changed',
  kept: 'whether data were set aside',
  ...Object.fromEntries(statusParts.flatMap(({ required = {} }) => Object.entries(required))),
};

/** These fail where the cluster is stopped, which is an answer. A timeout is none. */
const answeredInTime: Readonly<Record<string, string>> = {
  view: 'what Pacemaker runs',
  quorum: 'whether it has quorum',
  deviceState: 'whether it reaches the arbiter',
  links: 'whether its links are up',
  interfaces: 'which addresses it has',
  units: 'which units run',
};

/** 127: the recording of a node, or a model of one, is older than the query. */
const unansweredIn = (names: readonly string[], answers: readonly CommandResult[]): readonly string[] =>
  names.flatMap((name, at) => {
    const code = answers[at]?.exitCode ?? 127;
    if (code === 124) return answeredInTime[name] ?? alwaysAnswered[name] ?? [];
    return code === 0 || code === 127 ? [] : (alwaysAnswered[name] ?? []);
  });

/** All questions of a status to one node. */
export const statusQuery: Query<Reached> = {
  queries: queriesOf({ ...facts, ...slowFacts }),
  read: (answers) => {
    const seen = readFacts(answers);
    const slow = answers.slice(Object.keys(facts).length);
    return {
      ...seen,
      ...valuesOf(slowFacts, slow),
      unknown: [...(seen.unknown ?? []), ...unansweredIn(Object.keys(slowFacts), slow)],
    };
  },
};

/** The same, and what the file wants on this node: firewall rules and units. */
const queryWith = (config: ClusterConfig, node: string): Query<Reached> => {
  const needed = neededLater(config, node);
  const count = statusQuery.queries.length;
  return {
    queries: [...statusQuery.queries, ...needed.queries],
    read: (answers) => {
      const seen = statusQuery.read(answers);
      const own = answers.slice(count);
      const isKnown = own.every(({ exitCode }) => exitCode === 0 || exitCode === 127);
      const unknown = isKnown ? [] : ['whether firewall rules and units are in place'];
      return { ...seen, byHand: needed.read(own), unknown: [...(seen.unknown ?? []), ...unknown] };
    },
  };
};

/** The same without the slow queries, for a node that has answered them recently. */
const queryAfter = (lately: Reached): Query<Reached> => {
  const kept = Object.entries(lately).filter(([name]) => name in slowFacts || name === 'byHand');
  return { queries: queriesOf(facts), read: (answers) => ({ ...readFacts(answers), ...Object.fromEntries(kept) }) };
};

/** A login outlasts the first seconds of a shutdown. The units that have stopped by then are no faults of the node. */
const unlessShuttingDown = ({ queries, read }: Query<Reached>): Query<NodeAnswers> => ({
  queries: [...queries, { ...command('systemctl', 'is-system-running'), name: 'system-state' }],
  read: (answers) => {
    const state = answers.at(-1)?.stdout.trim();
    if (state === 'stopping') return { kind: 'not-reached', reason: 'shutting-down', detail: 'It shuts down.' };
    return {
      ...read(answers.slice(0, -1)),
      ...((state === 'starting' || state === 'initializing') && { isBooting: true }),
    };
  },
});

interface AskOptions {
  readonly config: ClusterConfig;
  readonly explain: ((error: HostError) => Diagnostic) | undefined;
  readonly signal: AbortSignal | undefined;
  /** Its recent answers: server configurations and certificates are then not read again. */
  readonly lately?: NodeAnswers | undefined;
}

export interface AskLimits {
  /** After this time, a node that has not let relais log in counts as not reached. */
  readonly loginMs: number;
  /** After this time, every node does. An overloaded one needs longer to answer, and nothing can be repaired without its answer. */
  readonly answerMs: number;
  /** Whether a slow node gets no more time than this. */
  readonly isFixed?: boolean;
}

/** Never rejects because of the host: that it can't be reached is an answer, too. */
export const askNode = async (
  host: Host,
  { loginMs, answerMs, isFixed }: AskLimits,
  { config, explain, signal, lately }: AskOptions,
): Promise<NodeAnswers> => {
  const tripsBefore = host.roundTrips;
  const limit = new AbortController();
  const tooLate = limit.signal;
  let waitedMs = 0;
  const giveUp = (afterMs: number): void => {
    waitedMs ||= afterMs;
    limit.abort();
  };
  const measured = isFixed === true ? {} : host;
  const cancels = [
    startLimit(loginMs, measured, (afterMs) => host.roundTrips === tripsBefore && giveUp(afterMs)),
    startLimit(answerMs, measured, giveUp),
  ];
  try {
    const query = unlessShuttingDown(lately?.kind === 'reached' ? queryAfter(lately) : queryWith(config, host.name));
    return await runQuery(host, withClock(query), signal === undefined ? tooLate : AbortSignal.any([signal, tooLate]));
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    if (tooLate.aborted && signal?.aborted !== true) {
      // Questions are sent only after the login.
      const reason = host.roundTrips > tripsBefore ? 'slow' : 'no-answer';
      return { kind: 'not-reached', reason, detail: `No answer within ${waitedMs / 1000} s.` };
    }
    const explanation = explain?.(error);
    return {
      kind: 'not-reached',
      reason: error.reason,
      detail: visible(error.detail).slice(0, 300),
      explanation,
    };
  } finally {
    for (const cancel of cancels) cancel();
  }
};
