/** Runs all checks that need the hosts, in parallel. */

import type { Command, CommandResult } from '../command/command.ts';
import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import { type Diagnostic, isFault } from '../diagnostic/diagnostic.ts';
import { agentsFact } from '../facts/agents.ts';
import { queriesOf, valuesOf } from '../facts/fact.ts';
import { hostFacts } from '../facts/fact-list.ts';
import { type Host, HostError, type RunOptions } from '../hosts/host.ts';
import { type AgentsSeen, agentQueries, agentReader } from '../plan/agents/agents-seen.ts';
import type { Report } from '../progress/progress.ts';
import { runStep } from '../progress/run-step.ts';
import type { AgentsToCheck, Check, CheckedNode, CheckInput } from './check.ts';
import { checksFor, logins } from './check-list.ts';

interface PreflightOptions
  extends Pick<CheckInput, 'agents' | 'arbiter' | 'storeHost' | 'arbiterAway' | 'desired' | 'opened'> {
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns problems in the order of the checks, then in the file's order. Changes nothing. A host that is lost meanwhile counts as
 * unreachable.
 */
export const preflight = async (
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  unreachable: readonly HostError[],
  report: Report,
  { signal, agents, ...rest }: PreflightOptions = {},
): Promise<readonly Diagnostic[]> => {
  const options: RunOptions = signal === undefined ? {} : { signal };
  const ofAgents = agents === undefined || agents.agents.length === 0 ? undefined : askAgents(agents);
  const asked = await Promise.all(
    config.nodes.flatMap((node) => {
      const host = hosts.get(node.name);
      return host === undefined ? [] : [askNode(node, host, options, ofAgents)];
    }),
  );
  const input: CheckInput = {
    config,
    options,
    agents,
    ...rest,
    nodes: asked.flatMap((one) => (one instanceof HostError ? [] : [one])),
    unreachable: [...unreachable, ...asked.flatMap((one) => (one instanceof HostError ? [one] : []))],
  };
  const found = (await Promise.all(checksFor(config).map((check) => runCheck(check, input, report)))).flat();
  // A lost connection causes the same diagnostic in several checks.
  return [
    ...new Map(found.map((each) => [`${each.code} ${each.host} ${each.place?.line} ${each.message}`, each])).values(),
  ];
};

interface AgentsAsked {
  readonly ask: Command;
  readonly seen: (answer: CommandResult) => AgentsSeen;
}

const askAgents = ({ agents, library }: AgentsToCheck): AgentsAsked => {
  const { ask, read } = agentsFact(agentQueries(agents, library));
  const seen = agentReader(library);
  return { ask, seen: (answer) => seen(read(answer)) };
};

/** A host that answers late only seems to have a wrong clock. */
const mostClockErrorMs = 500;

const askNode = async (
  node: NodeConfig,
  host: Host,
  options: RunOptions,
  agents: AgentsAsked | undefined,
): Promise<CheckedNode | HostError> => {
  try {
    const queries = queriesOf(hostFacts);
    const sentAtMs = Date.now();
    const started = performance.now();
    const answers = await host.ask([...queries, ...(agents === undefined ? [] : [agents.ask])], options);
    const awayMs = performance.now() - started - answers.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0);
    // Most facts would read a timeout as "there is none". Only the addresses of a cluster that hangs may stay unknown.
    const late = Object.values(hostFacts).find(
      (fact, at) => fact !== hostFacts.claimedAddresses && answers[at]?.exitCode === 124,
    );
    if (late !== undefined)
      return new HostError(host.name, 'no-answer', `its state\nThe query ${late.name} timed out.`);
    const facts = valuesOf(hostFacts, answers);
    // The clock is the first query, so it was read half a round trip after the start.
    const errorMs = (Math.max(0, awayMs) + (answers[0]?.elapsedMs ?? 0)) / 2;
    const aheadMs = facts.clock && facts.clock.epochMs - (sentAtMs + errorMs);
    const clockAheadMs =
      errorMs > mostClockErrorMs && Math.abs(aheadMs ?? 0) <= errorMs + mostClockErrorMs ? undefined : aheadMs;
    const ofAgents = answers[queries.length];
    const seen: AgentsSeen = agents === undefined || ofAgents === undefined ? new Map() : agents.seen(ofAgents);
    return { node, host, facts, agents: seen, clockAheadMs };
  } catch (error) {
    return hostErrorOr(error);
  }
};

const runCheck = async (check: Check, input: CheckInput, report: Report): Promise<readonly Diagnostic[]> => {
  const { title } = check;
  const id = `check/${check.id}`;
  // A check without a node has not passed.
  if (input.nodes.length < (check.leastNodes ?? 1) && check !== logins) {
    report({ kind: 'finished', id, title, outcome: 'skipped', elapsedMs: 0 });
    return [];
  }
  return await runStep(
    report,
    { id, title },
    () => outcome(check, input),
    (found) => found.find(isFault),
  );
};

const outcome = async (check: Check, input: CheckInput): Promise<readonly Diagnostic[]> => {
  try {
    return await check.run(input);
  } catch (error) {
    return logins.run({ ...input, unreachable: [hostErrorOr(error)] });
  }
};

/** @throws every other error, which is a bug in relais */
const hostErrorOr = (error: unknown): HostError => {
  if (error instanceof HostError) {
    return error;
  }
  throw error;
};
