/** Waits until `relais status` finds nothing wrong with the cluster and its pages, or reports what prevents this. */
import { command, script, withTimeout } from '../../command/command.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import { serverId, serversOf } from '../../config/servers.ts';
import { type Diagnostic, fault, warning } from '../../diagnostic/diagnostic.ts';
import { parseTransition } from '../../formats/transition/parse-transition.ts';
import type { TransitionOperation } from '../../formats/transition/transition.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { followSlowness } from '../../hosts/slowness.ts';
import { lastWords } from '../../plan/servers/unit-agent.ts';
import type { SettleAction, Step } from '../../plan/step.ts';
import { failuresToForget, forgetFailures } from '../forget-failures.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { isFailedAction } from '../status/findings/resources.ts';
import { limitsFor, observeStatus } from '../status/observe-status.ts';
import { primitiveIds } from '../status/primitive-ids.ts';
import { type ClusterView, clusterView } from '../status/queries/cluster-view.ts';
import { silentAddresses } from './answering-addresses.ts';
import { errorLines, phpErrorIn } from './error-lines.ts';
import { type Before, errorPage, firstLook, judgeLook, type Look, type UnderWay } from './judge-look.ts';
import type { StepContext } from './step-context.ts';

/** Limit for errors. It allows for a cold start on slow disks, with the start of the web server. */
const usualLimitMs = 90_000;

/** The admin's own programs, such as Jenkins, may need minutes until their first answer. */
const programsLimitMs = 240_000;

const longestOf = ({ config }: Pick<StepContext, 'config'>): number =>
  serversOf(config).some(({ kind }) => kind.unit === '') ? programsLimitMs : usualLimitMs;

/** The change itself may be what overloads the nodes, and visitors wait for its rollback. */
const mostAddedMs = 270_000;

const limitOf = (context: StepContext, slowness: number): number => {
  if (context.mostWaitMs === undefined) return longestOf(context) * slowness;
  const usualMs = Math.min(longestOf(context), context.mostWaitMs);
  return Math.min(usualMs * slowness, usualMs + mostAddedMs);
};

const pauseMs = 200;

/** Pauses at least as long as the last look took, so that a busy machine is not kept busy by looking. */
const pause = (lookMs: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, Math.max(pauseMs, lookMs)));

/** @param output why the apply waits no longer, without a colon; '' if the finding explains it */
const unsettled = (step: Step, output: string, open: readonly Diagnostic[], first: Diagnostic): Diagnostic => {
  const place = first.place ?? step.origin;
  return fault(notSettled, {
    message: output === '' ? first.message : `${output}: ${first.message}`,
    remedy: first.remedy,
    host: first.host,
    place,
    detail: [...open.map((finding) => finding.message), ...(first.detail ?? '').split('\n')].filter(Boolean).join('\n'),
  });
};

/** The code of the error if the cluster does not reach the state of the file. */
export const notSettled = 'apply/not-settled';

/**
 * Returns what Pacemaker still has to do, because the cluster may look healthy before Pacemaker has started its work. Operations of resources
 * that are not in the file are only warnings.
 */
const underWay = async (context: StepContext): Promise<UnderWay> => {
  const operations = await firstAnswer(context);
  if (operations === undefined) return { findings: [], idle: 'unknown' };
  const known = primitiveIds(context.config);
  const ours = operations.filter(({ resource }) => known.has(resource));
  const told = (ours.length > 0 ? ours : operations).map(
    ({ task, resource, node }) => `${task} ${resource} on ${node}`,
  );
  if (told.length === 0) return { findings: [], idle: 'yes' };
  const rest = told.length > maxTold ? `, and ${told.length - maxTold} more` : '';
  const say = ours.length > 0 ? fault : warning;
  const message = `Pacemaker has yet to ${told.slice(0, maxTold).join(', ')}${rest}.`;
  const finding = say('apply/under-way', { message, remedy: 'See what keeps it: crm_mon -1rf on a node.' });
  return { findings: [finding], idle: 'no' };
};

const maxTold = 4;

/** Nodes that do not answer are reported by the status. */
const firstAnswer = async (context: StepContext): Promise<readonly TransitionOperation[] | undefined> => {
  for (const { name } of context.config.nodes) {
    const host = context.hosts.get(name);
    const operations = host && (await pendingOperations(host, context.signal));
    if (operations !== undefined) return operations;
  }
  return undefined;
};

export const settle = async (
  step: Step,
  { resting, quorum, leaving = [] }: SettleAction,
  context: StepContext,
): Promise<Diagnostic | undefined> => {
  const began = performance.now();
  // The plan has already named the hosts that the apply leaves out.
  const { nodes, arbiter } = context.config;
  const asked = [...nodes.map(({ name }) => name), ...(arbiter?.ssh === undefined ? [] : [arbiterHost])];
  const absent = new Set(asked.filter((name) => !context.hosts.has(name)));
  const readSlowness = followSlowness(context.hosts.values());
  let before: Before = firstLook;
  let output = '';
  let lookMs = firstLookMs;
  let hasForgotten = false;
  for (;;) {
    const lookedAt = performance.now();
    const look = await lookAt(context, lookMs, resting);
    if (!hasForgotten && (await forgetMended(look.status, context))) {
      hasForgotten = true;
      continue;
    }
    if (context.signal.aborted) return undefined;
    const times = { beganMs: lookedAt - began, endedMs: performance.now() - began };
    const slowness = readSlowness();
    const limitMs = limitOf(context, slowness);
    const verdict = judgeLook({ ...look, ...times }, before, {
      config: context.config,
      absent,
      quorum,
      known: context.known,
      limitMs,
      slowness,
    });
    if (verdict.kind === 'settled') {
      const untold = new Set([...absent, ...leaving]);
      for (const finding of look.status.findings) if (!untold.has(finding.host ?? '')) context.onNotice(finding);
      return undefined;
    }
    if (verdict.kind === 'given up') {
      const { why, open, about } = verdict;
      return await withCause(unsettled(step, why, open, about), about, look.status, context);
    }
    before = verdict.before;
    if (verdict.message !== output) {
      output = verdict.message;
      context.onLine(`not yet: ${output}`);
      for (const line of await errorLines(look.status, context)) context.onLine(line);
    }
    const tookMs = performance.now() - lookedAt;
    lookMs = nextLookMs(lookMs, tookMs);
    await (look.pending.idle === 'no' ? whilePacemakerWorks(context, tookMs) : pause(tookMs));
  }
};

/** Until the next look, it asks only Pacemaker: a look at a large site needs seconds of the processors that start it. */
const whilePacemakerWorks = async (context: StepContext, lookTookMs: number): Promise<void> => {
  const untilMs = performance.now() + Math.min(4 * lookTookMs, longestLookMs / 2);
  do await pause(lookTookMs / 4);
  while (performance.now() < untilMs && !context.signal.aborted && (await underWay(context)).idle === 'no');
};

/** @param limitMs for the login to each host */
const lookAt = async (
  context: StepContext,
  limitMs: number,
  resting: SettleAction['resting'],
): Promise<Omit<Look, 'beganMs' | 'endedMs'>> => {
  const [status, pending, silent] = await Promise.all([
    observeStatus(context.config, context.hosts, {
      askPage: context.askPage,
      explain: context.explain,
      limits: limitsFor(limitMs),
      signal: context.signal,
      ...(resting === undefined ? {} : { resting: new Set(resting) }),
    }),
    underWay(context),
    silentAddresses(context.answering ?? [], context.askPage),
  ]);
  return { status, pending, silent };
};

/** Clears failures from before the apply, because its changes may have fixed them. @returns whether there were any */
const forgetMended = async (status: ClusterStatus, context: StepContext): Promise<boolean> => {
  const host = context.hosts.get(status.viewOf ?? '');
  if (host === undefined || !status.findings.some(({ code }) => isFailedAction(code))) return false;
  const failures = failuresToForget(await viewFrom(host, context), status);
  if (failures.length === 0) return false;
  context.onLine(
    `have Pacemaker try again: ${failures.map(({ resource, node }) => `${resource} on ${node}`).join(', ')}`,
  );
  await forgetFailures(failures, host, context.signal);
  return true;
};

const viewFrom = async (host: Host, { signal }: StepContext): Promise<ClusterView | undefined> =>
  clusterView.read(await host.run(clusterView.ask, { signal }));

/** Adds the lines of the log that explain an error page, so that the admin need not search for them. An error of PHP stands in the message itself. */
const withCause = async (
  diagnostic: Diagnostic,
  about: Diagnostic,
  status: ClusterStatus,
  context: StepContext,
): Promise<Diagnostic> => {
  const lines = await errorLines(status, context);
  const php = about.code === errorPage ? phpErrorIn(lines) : undefined;
  const message = php === undefined ? diagnostic.message : `${diagnostic.message.replace(/\.$/, '')}: ${php}.`;
  const detail = [...lines, diagnostic.detail ?? ''].filter(Boolean).join('\n');
  return await withLastWords({ ...diagnostic, message, detail }, status, context);
};

/** Adds the end of the journal if one of the admin's own programs has failed. */
const withLastWords = async (
  diagnostic: Diagnostic,
  { viewOf = '' }: ClusterStatus,
  context: StepContext,
): Promise<Diagnostic> => {
  const host = context.hosts.get(viewOf);
  const failures = (host && (await viewFrom(host, context)))?.failures ?? [];
  for (const server of serversOf(context.config).filter(({ kind }) => kind.unit === '')) {
    const failed = failures.find(({ resource }) => resource === serverId(server));
    const there = context.hosts.get(failed?.node ?? '');
    if (there === undefined) continue;
    const output = (await there.run(script(lastWords, server.unit), { signal: context.signal })).stdout.trimEnd();
    if (output !== '')
      return {
        ...diagnostic,
        detail: `${diagnostic.detail ?? ''}\n${there.name}, journalctl -u ${server.unit}:\n${output}`.trim(),
      };
  }
  return diagnostic;
};

/** The same time that `relais status` has. */
export const firstLookMs = 5_000;

const longestLookMs = 20_000;

/** @param limitMs the limit of the previous look @param tookMs its duration */
export const nextLookMs = (limitMs: number, tookMs: number): number =>
  tookMs < limitMs ? limitMs : Math.min(2 * limitMs, longestLookMs);

const look = withTimeout(command('crm_simulate', '--live-check', '--simulate', '--output-as=xml'), 15_000);

/** Empty if Pacemaker is idle, undefined if this host does not answer. */
const pendingOperations = async (
  host: Host,
  signal: AbortSignal,
): Promise<readonly TransitionOperation[] | undefined> => {
  try {
    const answer = await host.run(look, { signal });
    return parseTransition(answer.stdout).transition?.operations;
  } catch (error) {
    if (error instanceof HostError) return undefined;
    throw error;
  }
};
