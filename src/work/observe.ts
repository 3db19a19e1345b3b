/** Reads the state of all nodes at the same time, each in one round trip. Changes nothing. */
import type { Command, CommandResult } from '../command/command.ts';
import type { Place } from '../diagnostic/diagnostic.ts';
import { agentsFact } from '../facts/agents.ts';
import { answerIn, signed, Unclear, unsigned } from '../facts/answer.ts';
import { bootAddresses } from '../facts/boot-addresses.ts';
import { cibInForce, cibOnDisk, pacemakerVersion } from '../facts/cib.ts';
import { corosyncConf, corosyncConfFile, corosyncInForce } from '../facts/corosync.ts';
import { type Fact, queriesOf, valuesOf } from '../facts/fact.ts';
import { appliedFile, appliedRecord, fileApplied, lastApply } from '../facts/last-apply.ts';
import { together } from '../facts/together.ts';
import { clusterUnits } from '../facts/units.ts';
import { agentsNamed } from '../formats/agent-metadata/agent-use.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { type AgentLibrary, agentQueries, agentReader } from '../plan/agents/agents-seen.ts';
import type { Element } from '../plan/element.ts';
import { kindOf } from '../plan/elements/element-kind-list.ts';
import { withoutMaintenanceMode } from '../plan/maintenance-mode.ts';
import type { Observed, ObservedNode } from '../plan/observed.ts';
import { goneElements, parseApplied } from '../plan/record/applied.ts';
import type { State } from '../plan/state.ts';

/** Stands for a missing answer. */
const silence: CommandResult = { exitCode: 255, stdout: '', stderr: '', elapsedMs: 0 };

interface AgentsAsked {
  readonly fact: ReturnType<typeof agentsFact>;
  readonly seen: ReturnType<typeof agentReader>;
}

const facts = {
  clusterUnits,
  corosyncConf,
  cibOnDisk,
  cibInForce,
  lastApply,
  appliedRecord,
  fileApplied,
  corosyncInForce,
  pacemakerVersion,
  bootAddresses,
};

/**
 * The facts that a plan can't do without, with what they tell, as in `questionAbout`. Without an answer, a node with a cluster would look like a new one.
 * Only the values that Corosync uses may be missing: it does not answer when it does not run, and then its file counts.
 */
const needed: ReadonlyMap<keyof typeof facts, string> = new Map([
  ['clusterUnits', 'whether Corosync and Pacemaker run'],
  ['corosyncConf', `what is in ${corosyncConfFile}`],
  ['cibOnDisk', 'whether it was in a cluster'],
  ['cibInForce', 'the configuration of its cluster (CIB)'],
  ['lastApply', 'how its last apply ended'],
  ['appliedRecord', `what is in ${appliedFile}`],
  ['fileApplied', 'which relais.yaml was applied last'],
  ['pacemakerVersion', 'which Pacemaker it has'],
  ['bootAddresses', 'which addresses it sets at boot'],
]);

/** Names the question that was not answered. @throws Unclear */
const findOut = <T>(question: string, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    throw error instanceof Unclear ? new Unclear(`${question}\n${error.message}`) : error;
  }
};

const nodeQuery = (desired: ReadonlyMap<string, Element>, agents: AgentsAsked | undefined): Query<ObservedNode> => {
  const elements = elementsQuery([...desired]);
  const ofFacts = queriesOf(facts);
  return {
    queries: [...ofFacts, ...elements.queries, ...(agents === undefined ? [] : [agents.fact.ask])],
    read: (answers) => {
      for (const [at, [name, { check }]] of Object.entries<Fact<unknown>>(facts).entries()) {
        const question = needed.get(name as keyof typeof facts);
        if (question === undefined) continue;
        findOut(question, () => {
          const answer = answerIn(answers[at] ?? silence);
          check?.(answer);
        });
      }
      const seen = valuesOf(facts, answers);
      const { pacemakerVersion: pacemaker, corosyncInForce: inForce, lastApply: last } = seen;
      const applied = parseApplied(seen.appliedRecord);
      const ofAgents = answers[ofFacts.length + elements.queries.length] ?? silence;
      return {
        units: seen.clusterUnits,
        corosyncConf: seen.corosyncConf,
        cibOnDisk: seen.cibOnDisk,
        ...withoutMaintenanceMode(seen.cibInForce),
        pacemaker,
        ...(agents === undefined ? {} : { agents: agents.seen(agents.fact.read(ofAgents)) }),
        corosyncInForce: inForce,
        lastApply: last,
        applied,
        fileApplied: seen.fileApplied,
        bootAddresses: seen.bootAddresses,
        elements: elements.read(answers.slice(ofFacts.length)),
      };
    },
  };
};

const elementsQuery = (elements: readonly (readonly [string, Element])[]): Query<ReadonlyMap<string, Element>> => ({
  queries: elements.map(([, element]) => kindOf(element).query(element)),
  read: (answers) =>
    new Map(
      elements.flatMap(([id, element], at) => {
        const seen = findOut(kindOf(element).question(element), () =>
          kindOf(element).read(answerIn(answers[at] ?? silence), element),
        );
        return seen === undefined ? [] : [[id, seen] as const];
      }),
    ),
});

/** Adds the elements that the plan will remove. They are only known from the first answer, so they need a second round trip. */
const withGone = async (
  host: Host,
  node: ObservedNode,
  desired: ReadonlyMap<string, Element>,
  signal: AbortSignal | undefined,
): Promise<ObservedNode> => {
  const gone = goneElements(host.name, node.applied, desired, nowhere);
  if (gone.length === 0) return node;
  const query = elementsQuery(gone.map((element) => [kindOf(element).id(element), element]));
  return { ...node, elements: new Map([...node.elements, ...(await runQuery(host, query, signal))]) };
};

/** Elements that are only read need no line of the file. */
const nowhere: Place = { file: '', line: 0, column: 0 };

interface NodeLook<T> {
  readonly node: ObservedNode;
  /** Answer to the additional query. */
  readonly beside: T;
}

interface Look<T> {
  readonly observed: Observed;
  /** Additional answers, by node name. */
  readonly beside: ReadonlyMap<string, T>;
}

/**
 * Returns a function that reads everything the desired state needs from a node, in one round trip.
 * @param more additional query for each host, in the same round trip
 * @param library known metadata of agents: a node does not send it again if it has the same version.
 */
export const nodeLook = <T>(
  desired: State,
  more: Query<T>,
  library: AgentLibrary = new Map(),
): ((host: Host, signal?: AbortSignal) => Promise<NodeLook<T>>) => {
  const agents = agentsAsked(desired, library);
  return async (host, signal) => {
    const elements = desired.nodes.get(host.name) ?? new Map<string, Element>();
    const [other, node] = await runQuery(host, beside(more, nodeQuery(elements, agents)), signal);
    return { node: await withGone(host, node, elements, signal), beside: other };
  };
};

/** @throws HostError if a connection is lost */
export const gather = async <T>(looks: ReadonlyMap<string, Promise<NodeLook<T>>>): Promise<Look<T>> => {
  const seen = await Promise.all([...looks].map(async ([name, look]) => ({ name, ...(await look) })));
  return {
    observed: new Map(seen.map(({ name, node }) => [name, node])),
    beside: new Map(seen.map(({ name, beside: other }) => [name, other])),
  };
};

/** @throws HostError if a connection is lost */
export const observe = async (
  hosts: ReadonlyMap<string, Host>,
  desired: State,
  signal?: AbortSignal,
  library?: AgentLibrary,
): Promise<Observed> => {
  const look = nodeLook(desired, nothingMore, library);
  return (await gather(new Map([...hosts].map(([name, host]) => [name, look(host, signal)])))).observed;
};

/** Asks only for the agents that the file uses. */
const agentsAsked = ({ configuration }: State, library: AgentLibrary): AgentsAsked | undefined => {
  const queries = configuration === undefined ? [] : agentQueries(agentsNamed(configuration), library);
  return queries.length === 0 ? undefined : { fact: agentsFact(queries), seen: agentReader(library) };
};

/** Commands for a host and a function that reads their answers. Several queries can share one round trip. */
export interface Query<T> {
  readonly queries: readonly Command[];
  /** @param answers in the order of the queries */
  readonly read: (answers: readonly CommandResult[]) => T;
}

export const nothingMore: Query<undefined> = { queries: [], read: () => undefined };

/** Combines two queries into one. */
const beside = <A, B>(one: Query<A>, other: Query<B>): Query<readonly [A, B]> => ({
  queries: [...one.queries, ...other.queries],
  read: (answers) => [one.read(answers.slice(0, one.queries.length)), other.read(answers.slice(one.queries.length))],
});

/**
 * Takes one round trip. Each answer is signed at its end: see src/facts/answer.ts.
 * @throws HostError, also `no-answer` when `read` needs an answer that the host did not give
 */
export const runQuery = async <T>(
  host: Host,
  { queries, read }: Query<T>,
  signal: AbortSignal | undefined,
): Promise<T> => {
  const { queries: sent, answersFrom } = together(queries);
  const answers = await host.ask(sent.map(signed), { order: 'side by side', signal });
  try {
    return read(answersFrom(answers.map(unsigned)));
  } catch (error) {
    throw error instanceof Unclear ? new HostError(host.name, 'no-answer', error.message) : error;
  }
};
