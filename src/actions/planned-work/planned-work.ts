/** Planned work on a running cluster: predicts its effect on services, then does it under the lock that applies take. */
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { type Diagnostic, fault, isFault } from '../../diagnostic/diagnostic.ts';
import { cibInForce } from '../../facts/cib.ts';
import { parseCib, printCib } from '../../formats/cib/cib-xml.ts';
import type { Host } from '../../hosts/host.ts';
import { withDatabaseMove } from '../../plan/impact/database-move.ts';
import { withFormerAddress } from '../../plan/impact/former-address.ts';
import type { Impact } from '../../plan/impact/impact.ts';
import { cibAfterWork, impactOfWork, type PlannedWork } from '../../plan/impact/planned-work.ts';
import { onceItLasts, type Report, stream } from '../../progress/progress.ts';
import { predict } from '../../work/predict.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { limitsFor, observeStatus } from '../../work/status/observe-status.ts';
import type { ActionContext } from '../action-context.ts';
import { lockReached } from '../lock-nodes.ts';
import { hostFault, hostsOnDemand } from '../open-hosts.ts';
import { pageAsker } from '../page-asker.ts';
import { drilledGaps } from '../predict-impact.ts';
import { type AskedWork, checkNames, checkWork, completeWish, type WorkWish, whichService } from './check-work.ts';
import { untilNodesAgree } from './late-page.ts';
import { runWork, type WorkResult } from './run-work.ts';

/** Result of the checks before anything is changed. */
export type WorkPrediction =
  | { readonly kind: 'fit'; readonly work: PlannedWork; readonly impact: Impact; readonly before: ClusterStatus }
  /** Nothing to do; the message says why. */
  | { readonly kind: 'unchanged'; readonly message: string }
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] }
  /** The file does not have the named node or service. No host was asked. */
  | { readonly kind: 'invalid'; readonly diagnostics: readonly Diagnostic[] }
  | { readonly kind: 'interrupted' };

export type WorkEnd =
  | { readonly kind: 'carried out'; readonly result: WorkResult }
  | { readonly kind: 'locked'; readonly by: Diagnostic }
  /** The cluster has changed since the prediction. */
  | Exclude<WorkPrediction, { readonly kind: 'fit' }>;

interface WorkOptions {
  /** How long to wait until another admin's command has finished. */
  readonly waitMs?: number;
}

/** Reads the state of the cluster, and simulates the work with Pacemaker. Changes nothing. */
export const predictWork = async (
  asked: AskedWork,
  config: ClusterConfig,
  context: ActionContext,
): Promise<WorkPrediction> => {
  const wish = completeWish(asked, config);
  if (wish === undefined) return { kind: 'invalid', diagnostics: [whichService(config)] };
  const misnamed = checkNames(config, wish);
  if (misnamed.length > 0) return { kind: 'invalid', diagnostics: misnamed };
  await using open = hostsOnDemand(config, context);
  return await context.follow(
    stream((report) =>
      onceItLasts('read the state of the cluster', report, () => lookAndPredict(wish, config, open.hosts, context)),
    ),
  );
};

/** @throws HostError when a required node is lost before anything was changed */
export const carryOutWork = async (
  wish: WorkWish,
  config: ClusterConfig,
  { waitMs = 0 }: WorkOptions,
  context: ActionContext,
): Promise<WorkEnd> => {
  await using open = hostsOnDemand(config, context);
  const lock = await lockReached(open.hosts, config, { doing: wish.kind, waitMs }, context);
  if (!('release' in lock)) return context.signal.aborted ? { kind: 'interrupted' } : { kind: 'locked', by: lock };
  try {
    // The previous holder of the lock may have changed the cluster.
    const now = await lookAndPredict(wish, config, open.hosts, context);
    if (now.kind !== 'fit') return now;
    const { work, before } = now;
    const result = await context.follow(
      stream((report: Report) =>
        runWork(work, { config, before, hosts: open.hosts, report, askPage: context.askPage ?? pageAsker() }, context),
      ),
    );
    return { kind: 'carried out', result };
  } finally {
    context.leaves?.(undefined);
    await lock.release();
  }
};

/** Checks the work against the current state of the cluster. */
export const lookAndPredict = async (
  wish: WorkWish,
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  context: ActionContext,
): Promise<WorkPrediction> => {
  const { signal } = context;
  const interrupted = { kind: 'interrupted' } as const;
  try {
    const look = (): Promise<ClusterStatus> =>
      observeStatus(config, hosts, {
        askPage: context.askPage ?? pageAsker(),
        explain: (error) => hostFault(error, config.nodes),
        limits: limitsFor(20_000),
        signal,
      });
    const needsSuccessor = wish.kind !== 'maintenance' && wish.kind !== 'resume';
    const before = await (needsSuccessor ? untilNodesAgree(look, signal) : look());
    if (signal.aborted) return interrupted;
    const checked = checkWork(wish, config, before);
    if (checked.kind !== 'fit') return checked;
    const { work } = checked;
    const { impact, diagnostics } = await predictWorkImpact(work, config, before, hosts, context);
    const faults = [...diagnostics.filter(isFault), ...stopsOf(impact)];
    return faults.length > 0 ? { kind: 'refused', diagnostics: faults } : { kind: 'fit', work, impact, before };
  } catch (error) {
    if (signal.aborted) return interrupted;
    throw error;
  }
};

const predictWorkImpact = async (
  work: PlannedWork,
  config: ClusterConfig,
  { viewOf: node = '', database, secondDatabase }: ClusterStatus,
  hosts: ReadonlyMap<string, Host>,
  { signal, env }: ActionContext,
): Promise<{ readonly impact: Impact; readonly diagnostics: readonly Diagnostic[] }> => {
  const host = hosts.get(node);
  const text = host === undefined ? '' : cibInForce.read(await host.run(cibInForce.ask, { signal }));
  const { cib: before } = parseCib(text);
  const after = cibAfterWork(text, work);
  if (before === undefined || after === undefined) throw new Error(`The CIB of ${node} can't be read.`);
  const [{ predicted, diagnostics }, drilled] = await Promise.all([
    predict({ kind: 'ask', node, cib: printCib(after) }, config, hosts, signal),
    drilledGaps(config, env),
  ]);
  const impact = withFormerAddress(impactOfWork({ config, before, after, predicted, drilled }), work, config);
  return { impact: withDatabaseMove(impact, work, config, { database, secondDatabase }), diagnostics };
};

/** Refuses work that would stop a service permanently: for that, the admin removes it from the file. */
const stopsOf = ({ needs }: Impact): readonly Diagnostic[] =>
  needs.length === 0
    ? []
    : [
        fault('work/stops', {
          message: `Nothing was changed: ${needs.map(({ why }) => why).join('; ')}.`,
          remedy:
            'To see why it can’t run on another node: relais status. To stop it permanently: remove it from the file, then relais apply.',
        }),
      ];
