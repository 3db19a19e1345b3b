/** Ends a cluster as planned, while visitors are watched. A run that was cut off is finished by the next one. */

import type { ActionContext } from '../../actions/action-context.ts';
import { lockReached } from '../../actions/lock-nodes.ts';
import { machinesOf } from '../../actions/open-arbiter.ts';
import { hostFault, hostsOnDemand } from '../../actions/open-hosts.ts';
import { type PageAsker, pageAsker } from '../../actions/page-asker.ts';
import { carryOutWork } from '../../actions/planned-work/planned-work.ts';
import { type VisitorsSaw, watchVisitors } from '../../actions/planned-work/watch-visitors.ts';
import type { CommandResult } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { addressesOf, arbiterHost } from '../../config/cluster-config.ts';
import { type PageQuery, pagesOf } from '../../config/pages.ts';
import { causeIn } from '../../diagnostic/cause.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { runCommands } from '../../hosts/run-commands.ts';
import { type Report, stream } from '../../progress/progress.ts';
import { runStep, StepFailed, untilFailure } from '../../progress/run-step.ts';
import type { PageAnswer } from '../../work/status/cluster-status.ts';
import type { LeaveStep } from './leave-steps.ts';
import { inTurn, lookAt } from './look.ts';
import type { LeavePlan } from './plan-leave.ts';
import { checkAddresses } from './refusals.ts';

export interface LeaveResult {
  readonly outcome: 'done' | 'failed' | 'interrupted';
  readonly diagnostics: readonly Diagnostic[];
  readonly visitors: readonly VisitorsSaw[];
  readonly elapsedMs: number;
}

/** Browsers wait longer. Visitors who come while a database starts again get their page. */
const patienceMs = 20_000;

/** @param waitMs how long to wait until another admin's command has finished */
export const carryOutLeave = async (
  plan: LeavePlan,
  config: ClusterConfig,
  waitMs: number,
  context: ActionContext,
): Promise<LeaveResult> => {
  const began = performance.now();
  const askPage = context.askPage ?? pageAsker(patienceMs);
  const before = await askAll(config, askPage);
  const visitors = await watchVisitors(config, { everyMs: 20, askPage });
  const ended = async (outcome: LeaveResult['outcome'], diagnostics: readonly Diagnostic[]): Promise<LeaveResult> => ({
    ...{ outcome, diagnostics, visitors: await visitors.end() },
    elapsedMs: Math.round(performance.now() - began),
  });
  const unmoved = await emptyOthers(plan, config, waitMs, context);
  if (context.signal.aborted) return await ended('interrupted', []);
  if (unmoved.length > 0) return await ended('failed', unmoved);
  await using open = hostsOnDemand({ ...config, nodes: machinesOf(config) }, context);
  const reached = new Map([...open.hosts].filter(([name]) => !plan.missing.includes(name)));
  const nodes = new Map([...reached].filter(([name]) => name !== arbiterHost));
  const lock = await lockReached(nodes, config, { doing: 'leave', waitMs }, context);
  if (!('release' in lock)) return await ended('failed', [lock]);
  try {
    const away = await addressesAway(plan, config, reached, context);
    if (away.length > 0) return await ended('failed', away);
    context.leaves?.(`The cluster is about to end. Finish it: relais leave --keep ${plan.keep}`);
    const wrong = await context.follow(stream((report) => runPhases(plan, reached, config, report, context.signal)));
    if (wrong.length > 0) return await ended('failed', wrong);
    if (context.signal.aborted) return await ended('interrupted', []);
  } finally {
    await lock.release();
  }
  context.leaves?.(undefined);
  let silent = silentPages(before, await askAll(config, askPage));
  // A program may notice only at a request that its database has restarted, once for each connection that it keeps.
  for (let turn = 0; turn < 5 && silent.length > 0; turn++) silent = silentPages(before, await askAll(config, askPage));
  return await ended(silent.length === 0 ? 'done' : 'failed', silent);
};

/** Everything that visitors use goes to the kept node, with its files and data, as by relais standby. */
const emptyOthers = async (
  { standby }: LeavePlan,
  config: ClusterConfig,
  waitMs: number,
  context: ActionContext,
): Promise<readonly Diagnostic[]> => {
  for (const node of standby) {
    const end = await carryOutWork({ kind: 'standby', node }, config, { waitMs }, context);
    if (context.signal.aborted) return [];
    if (end.kind === 'locked') return [end.by];
    if (end.kind === 'refused' || end.kind === 'invalid') return end.diagnostics;
    if (end.kind === 'carried out' && end.result.outcome !== 'done') return end.result.diagnostics;
  }
  return [];
};

/** An earlier run may have been cut off while the services moved to the kept node. */
const addressesAway = async (
  { keep }: LeavePlan,
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  { signal }: ActionContext,
): Promise<readonly Diagnostic[]> => {
  const ips = config.services.flatMap(addressesOf).map(({ ip }) => ip);
  const seen = await lookAt(new Map([...hosts].filter(([name]) => name === keep)), ips, signal);
  return checkAddresses(keep, config, seen.get(keep)?.addresses);
};

/** Stops after a phase with a failed step. Steps always run to their end. */
const runPhases = async (
  { phases, keep }: LeavePlan,
  hosts: ReadonlyMap<string, Host>,
  config: ClusterConfig,
  report: Report,
  signal: AbortSignal,
): Promise<readonly Diagnostic[]> => {
  for (const phase of phases) {
    if (signal.aborted) return [];
    const failed = await Promise.all(phase.map((step) => runOne(step, hosts, config, keep, report)));
    const diagnostics = failed.flat();
    if (diagnostics.length > 0) return diagnostics;
  }
  return [];
};

const runOne = async (
  { id, on, title, commands }: LeaveStep,
  hosts: ReadonlyMap<string, Host>,
  config: ClusterConfig,
  keep: string,
  report: Report,
): Promise<readonly Diagnostic[]> => {
  const host = hosts.get(on);
  if (host === undefined) return [];
  const again = `relais leave --keep ${keep}`;
  const explain = ({ stdout, stderr }: CommandResult): Diagnostic =>
    fault('leave/step-failed', {
      host: on,
      message: `${on} could not ${title}. Visitors are still served by ${keep}.`,
      remedy: `Correct the cause, then continue: ${again}`,
      detail: causeIn(`${stdout}\n${stderr}`, 8),
    });
  const explainLoss = (error: unknown): never => {
    if (!(error instanceof HostError)) throw error;
    throw new StepFailed({
      ...hostFault(error, machinesOf(config)),
      remedy: `When ${on} can be reached again, run: ${again}`,
    });
  };
  return await untilFailure(async () => {
    await runStep(report, { id, host: on, title }, (onLine) =>
      runCommands(host, commands.map(inTurn), { onLine, whenLost: 'finish' }, explain).catch(explainLoss),
    );
    return [];
  });
};

type Asked = readonly { readonly page: PageQuery; readonly answer: PageAnswer }[];

const askAll = ({ services }: ClusterConfig, askPage: PageAsker): Promise<Asked> =>
  Promise.all(services.flatMap(pagesOf).map(async (page) => ({ page, answer: await askPage(page) })));

const isBelow = (status: number, answer: PageAnswer | undefined): boolean =>
  answer?.kind === 'answered' && answer.status < status;

/** A site may have no start page, or ask for a password. One that had a page must still have it. */
const silentPages = (before: Asked, after: Asked): readonly Diagnostic[] =>
  after.flatMap(({ page: { site, ip, doors = [ip] }, answer }, at) =>
    isBelow(isBelow(400, before[at]?.answer) ? 400 : 500, answer)
      ? []
      : [
          fault('leave/page-silent', {
            message: `relais has left, and ${site} gives no page at ${doors.join(' or ')}.`,
            remedy: 'See the log of the web server on that machine.',
            detail: answer.kind === 'answered' ? `status ${answer.status}` : JSON.stringify(answer),
          }),
        ],
  );
