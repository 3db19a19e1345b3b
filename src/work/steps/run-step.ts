/** Executes one step of a plan. A new kind is a type in src/plan/step.ts and a case here. */

import { script } from '../../command/command.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import { agentsFact } from '../../facts/agents.ts';
import { parseCib, printCib } from '../../formats/cib/cib-xml.ts';
import { advise, type Unadvised } from '../../plan/agents/advise.ts';
import { type AgentsSeen, agentQueries, agentReader } from '../../plan/agents/agents-seen.ts';
import { corosyncHeader } from '../../plan/corosync-members.ts';
import type { Step, VerifyAction, WriteAction } from '../../plan/step.ts';
import type { Runner } from '../../subjects/subject.ts';
import { subjects } from '../../subjects/subject-list.ts';
import { isSound, refusedByPacemaker, traceComplaints, verifyCommand } from '../complaints.ts';
import { awaitStopped } from './await-stopped.ts';
import { commit } from './commit.ts';
import { placeTree } from './place-tree.ts';
import { restartServers } from './restart-servers.ts';
import { runCommands } from './run-commands.ts';
import { settle } from './settle.ts';
import { handAuthkey, share } from './share-secrets.ts';
import { hostOf, type StepContext, stepFailed } from './step-context.ts';

/** Returns undefined if the step succeeded. @throws HostError if a connection is lost: the result is then unknown */
export const runStep = async (step: Step, context: StepContext): Promise<Diagnostic | undefined> => {
  const { action } = step;
  switch (action.kind) {
    case 'run':
      return await runCommands(step, action, context);
    case 'restart':
      return await restartServers(step, action, context);
    case 'write':
      return await writeFile(step, action, context);
    case 'authkey':
      return await handAuthkey(step, action, context);
    case 'share':
      return await share(step, action, context);
    case 'tree':
      return await placeTree(step, action, context);
    case 'commit':
      return await commit(step, action, context);
    case 'verify':
      return await verify(step, action, context);
    case 'await-stopped':
      return await awaitStopped(step, action, context);
    case 'settle':
      return await settle(step, action, context);
    default:
      return await runnerOf(action)(step, action, context);
  }
};

const runnerOf = <A extends Step['action']>({ kind }: A): Runner<A> => {
  const [runner] = subjects.flatMap(({ runners }) => runners?.[kind] ?? []);
  if (runner === undefined) throw new Error(`No subject runs steps of the kind ${kind}.`);
  return runner as Runner<A>;
};

/** Lets the node's Pacemaker check a CIB before it is used. */
export const verify = async (
  step: Step,
  action: VerifyAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  const cib = action.advise === undefined ? action.cib : await adviseCib(action.cib, action.advise, context);
  const answer = await host.run(verifyCommand(cib), { signal: context.signal });
  if (isSound(answer)) return undefined;
  return refusedByPacemaker(step.node, await traceComplaints(answer, cib, context.config, host, context.signal), {
    code: 'apply/refused-by-pacemaker',
    changed: 'Nothing was written, and no cluster was started.',
    origin: step.origin,
  });
};

/** Saves only the first file that is not from relais. */
const keep =
  '[ ! -f "$1" ] || [ -s "$2" ] || [ "$(head -n 1 -- "$1")" = "$3" ] || { cp -p -- "$1" "$2" && sync -- "$2"; }';

/** Replaces a file at once. A file that is not from relais is saved first. */
const writeFile = async (step: Step, action: WriteAction, context: StepContext): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  if (action.keepAs !== undefined) {
    const kept = await host.run(script(keep, action.path, action.keepAs, corosyncHeader), { signal: context.signal });
    if (kept.exitCode !== 0) {
      return stepFailed(step, kept, `Free some disk space for ${action.keepAs}, then run relais apply again.`);
    }
  }
  const content =
    action.advise === undefined || typeof action.content !== 'string'
      ? action.content
      : await adviseCib(action.content, action.advise, context);
  await host.write(action.path, content, { mode: action.mode, owner: action.owner });
  return undefined;
};

/** Fills in the advice of the agents. All nodes are asked, so that they all get the same CIB. */
export const adviseCib = async (
  content: string,
  wanted: readonly Unadvised[],
  { config, hosts, signal }: StepContext,
): Promise<string> => {
  const { cib } = parseCib(content);
  if (cib === undefined) throw new Error('The CIB of a plan can’t be read.');
  const agents = [...new Set(wanted.map(({ agent }) => agent))];
  const { ask, read } = agentsFact(agentQueries(agents, new Map()));
  const seenIn = agentReader(new Map());
  const seen = await Promise.all(
    config.nodes.map(async ({ name }): Promise<AgentsSeen> => {
      const host = hosts.get(name);
      return host === undefined ? new Map() : seenIn(read(await host.run(ask, { signal })));
    }),
  );
  const unstated = new Set(wanted.map(({ resource }) => resource));
  return printCib({ ...cib, configuration: advise(cib.configuration, unstated, seen).configuration });
};
