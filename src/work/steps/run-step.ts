/** Executes one step of a plan. A new kind is a type in src/plan/step.ts and a case here. */

import { posix } from 'node:path';
import { type CommandResult, script } from '../../command/command.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { agentsFact } from '../../facts/agents.ts';
import { authkeyPath, nextKeyPath } from '../../facts/corosync.ts';
import { installLog } from '../../facts/packages.ts';
import { parseCib, printCib } from '../../formats/cib/cib-xml.ts';
import { advise, type Unadvised } from '../../plan/agents/advise.ts';
import { type AgentsSeen, agentQueries, agentReader } from '../../plan/agents/agents-seen.ts';
import { corosyncHeader } from '../../plan/corosync-members.ts';
import type {
  AuthkeyAction,
  AwaitStoppedAction,
  RunAction,
  ShareAction,
  Step,
  VerifyAction,
  WriteAction,
} from '../../plan/step.ts';
import type { Runner } from '../../subjects/subject.ts';
import { subjects } from '../../subjects/subject-list.ts';
import { isSound, refusedByPacemaker, traceComplaints, verifyCommand } from '../complaints.ts';
import type { ResourceStatus } from '../status/cluster-status.ts';
import { clusterView } from '../status/queries/cluster-view.ts';
import { commit } from './commit.ts';
import { placeTree } from './place-tree.ts';
import { prepareMove } from './prepare-move.ts';
import { restartServers } from './restart-servers.ts';
import { settle } from './settle.ts';
import { hostOf, refusedBeforehand, type StepContext, stepFailed } from './step-context.ts';

/** Returns undefined if the step succeeded. @throws HostError if a connection is lost: the result is then unknown */
export const runStep = async (step: Step, context: StepContext): Promise<Diagnostic | undefined> => {
  const { action } = step;
  const refusal = step.movesServices && (await prepareMove(step, context));
  if (refusal !== undefined) return refusal;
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

const remedyFor = (step: Step, { exitCode, stdout, stderr }: CommandResult): string => {
  const said = `${stdout}\n${stderr}`;
  if (step.wave === 'packages' && exitCode === 124) {
    return `The installation is slow, and continues on ${step.node}. Run relais apply again: it waits for the end. To watch it there: tail -f ${installLog}`;
  }
  if (/Could not get lock|lock-frontend/i.test(said)) {
    return 'Another program is installing packages there (see its name above). Wait until it has finished, then run relais apply again.';
  }
  if (/dpkg --configure -a/.test(said)) {
    return `Run "dpkg --configure -a" on ${step.node}, then relais apply again.`;
  }
  if (step.wave === 'packages') {
    return `Correct the error of apt above, then run relais apply again. More details, on ${step.node}: cat ${installLog}`;
  }
  return `Correct the error above, then run relais apply again. ${continuesFromHere}`;
};

/** Not true after a rollback: see transaction.ts. */
export const continuesFromHere = 'It continues from here.';

/** Runs commands in order. The first one that fails ends the step. */
const runCommands = async (step: Step, action: RunAction, context: StepContext): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  for (const command of action.commands) {
    const answer = await host.run(command, { signal: context.signal, onLine: context.onLine });
    if (answer.exitCode !== 0) {
      if (step.wave === 'stage') return refusedBeforehand(step, answer, context.config);
      if (step.wave === 'fetch') {
        context.onNotice(notFetched(step, answer));
        return undefined;
      }
      return stepFailed(step, answer, remedyFor(step, answer));
    }
  }
  return undefined;
};

/** Only a warning, because the sites work with their old certificate or a self-signed one. */
const notFetched = ({ node, origin }: Step, { stderr }: CommandResult): Diagnostic =>
  warning('apply/no-certificate-yet', {
    message: `${node} got no certificate: ${visible(stderr.trim().replace(/^relais: /, '')).slice(0, 500) || 'no reason was given'}.`,
    remedy: `Check that the sites' names point to the service's address in DNS, and that TCP port 80 is open from the internet. ${node} tries again every hour. To try now, type on ${node}: systemctl start relais-certificates`,
    host: node,
    place: origin,
  });

/** Creates the key under another name first, so that an incomplete key is never used. corosync-keygen(8): 2048 bits. */
const make = `set -e
umask 077
new="$1.relais-new"
rm -f "$new"
corosync-keygen -l -s 2048 -k "$new" >/dev/null
chmod 0400 "$new"
chown root:root "$new"
sync "$new"
mv -f "$new" "$1"
sync "\${1%/*}"`;

/** Creates the cluster's key on one node and copies it to the others. It is never written to the controller's disk. */
const handAuthkey = async (
  step: Step,
  action: AuthkeyAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  const place = action.to === 'next' ? nextKeyPath : authkeyPath;
  if (action.from === 'new') {
    const answer = await host.run(script(make, place), { signal: context.signal });
    return answer.exitCode === 0
      ? undefined
      : stepFailed(step, answer, 'Correct the error of corosync-keygen, then run relais apply again.');
  }
  const source = context.hosts.get(action.from.node);
  const key = await source?.read(place);
  if (key === undefined) {
    return fault('apply/no-authkey', {
      message: `${step.node} did not get the cluster's key, because ${action.from.node} has no ${place}.`,
      remedy: 'Run relais apply again. It checks again which node has the key.',
      host: step.node,
    });
  }
  await host.write(place, key, { mode: 0o400, owner: 'root:root' });
  return undefined;
};

/** Only root may open the folder $1. But programs of other users have their settings in /etc/relais, too. */
const secretFolder = `case $1 in /etc/relais/*) install -d -m 755 /etc/relais ;; esac
umask 077; mkdir -p -- "$1"`;

const share = async (step: Step, action: ShareAction, context: StepContext): Promise<Diagnostic | undefined> => {
  const host = hostOf(step, context);
  if (action.make !== undefined) {
    await host.run(script(secretFolder, action.folder), { signal: context.signal });
    const answer = await host.run(action.make, { signal: context.signal });
    if (answer.exitCode !== 0) return stepFailed(step, answer, remedyFor(step, answer));
  }
  for (const name of action.files) {
    const path = `${action.folder}/${name}`;
    const content = await host.read(path);
    if (content === undefined || content.length === 0)
      return stepFailed(step, noFile(path), 'Run relais apply again. It checks again which node has the file.');
    for (const node of action.to) {
      const other = context.hosts.get(node);
      await other?.run(script(secretFolder, posix.dirname(path)));
      await other?.write(path, content, { mode: 0o400, owner: 'root:root' });
    }
  }
  return undefined;
};

const noFile = (path: string): CommandResult => ({
  exitCode: 1,
  stdout: '',
  stderr: `${path} is missing or empty`,
  elapsedMs: 0,
});

const pauseMs = 150;

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, pauseMs));

/** Waits until resources have stopped on all nodes, so that they can be deleted. */
export const awaitStopped = async (
  step: Step,
  action: AwaitStoppedAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const began = performance.now();
  const host = hostOf(step, context);
  let said = '';
  for (;;) {
    const view = clusterView.read(await host.run(clusterView.ask, { signal: context.signal }));
    const active = (view?.resources ?? []).filter(
      (resource) => action.resources.includes(resource.id) && resource.active.length > 0,
    );
    if (context.signal.aborted || (view !== undefined && active.length === 0)) return undefined;
    const stuck = active.filter(({ trouble }) => trouble === 'blocked');
    if (stuck.length > 0) return notStopped(step, stuck, 'could not be stopped');
    const left = active.filter(({ management }) => management === 'unmanaged');
    if (left.length > 0)
      return {
        ...notStopped(step, left, 'is not managed (maintenance mode?)'),
        remedy: 'End maintenance mode: relais maintenance off. Then run relais apply again.',
      };
    if (performance.now() - began > action.timeoutMs) {
      const after = `after ${action.timeoutMs / 1000} s`;
      return view === undefined ? notTold(step, action, after) : notStopped(step, active, `is still active ${after}`);
    }
    const now = view === undefined ? 'Pacemaker does not answer' : `still active: ${active.map(placeOf).join(', ')}`;
    if (now !== said) {
      said = now;
      context.onLine(said);
    }
    await pause();
  }
};

const placeOf = ({ id, active }: ResourceStatus): string => `${id} on ${active.map(({ node }) => node).join(', ')}`;

const notTold = (step: Step, { resources }: AwaitStoppedAction, after: string): Diagnostic =>
  fault('apply/not-stopped', {
    message: `${resources.join(', ')} was not deleted, because Pacemaker on ${step.node} did not confirm ${after} that it has stopped.`,
    remedy: 'To find the reason: relais status. Then run relais apply again.',
    host: step.node,
    place: step.origin,
  });

const notStopped = (step: Step, resources: readonly ResourceStatus[], what: string): Diagnostic =>
  fault('apply/not-stopped', {
    message: `${resources.map(placeOf).join('; ')} ${what}, so it was not deleted.`,
    remedy: `To find the reason, type on ${step.node}: crm_mon -1rf. Stop it by hand, then run relais recover and relais apply again.`,
    host: step.node,
    place: step.origin,
  });
