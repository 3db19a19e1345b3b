/** The part of a drill that changes the cluster: cause the fault, wait for the page, repair, evaluate. */

import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import type { Host } from '../../hosts/host.ts';
import { HostError } from '../../hosts/host.ts';
import type { Report } from '../../progress/progress.ts';
import { runStep, StepFailed, type StepName } from '../../progress/run-step.ts';
import type { DrillResult, EntryCount, Restored } from '../../work/drill-result.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { judgeByPages } from './analyse.ts';
import { shownWithinMs } from './before-fault.ts';
import type { Drill, DrillContext } from './drill.ts';
import type { AskEntryPage, EntryWriter } from './entries.ts';
import { type DrillLog, makeResult } from './make-result.ts';
import { ProbeError } from './probe/probe-record.ts';
import { isSuccess, type Probe, passTime } from './probe/start-probe.ts';
import { restore } from './restore.ts';

export interface DrillOptions {
  readonly drill: Drill;
  readonly context: Omit<DrillContext, 'report' | 'signal'>;
  /** The host that sends the requests: in the network of the address, but not a node. */
  readonly client: Host;
  /** The response header with the node that served. */
  readonly nodeHeader: string;
  /** The page that each node should serve; nodes without one are not checked. */
  readonly pages?: ReadonlyMap<string, Uint8Array>;
  /** Requests the page that accepts entries; without it, no entries are counted. */
  readonly askEntryPage?: AskEntryPage | undefined;
  /** The status of the page that visitors end up with. The probe has no TLS, and takes a redirect to https for a page. */
  readonly askStatus?: (() => Promise<number | undefined>) | undefined;
  /** How long copies of entries may take after the repair; default: 120000. */
  readonly entriesWithinMs?: number;
  /** How long to measure before and after the fault; default: 2000. */
  readonly steadyMs?: number;
  /** Receives each line of the client's records immediately. */
  readonly onLine?: (line: string) => void;
  /** When aborted, the drill ends and repairs the fault. */
  readonly signal: AbortSignal;
}

export type DrillOutcome =
  | { readonly kind: 'held'; readonly result: DrillResult; readonly diagnostics: readonly Diagnostic[] }
  /** Nothing was done to the cluster. */
  | { readonly kind: 'refused'; readonly diagnostics: readonly Diagnostic[] };

/** A database may need a full copy after the fault. */
export const restoreLimitOf = ({ databases }: DrillContext['service']): number =>
  databases === undefined ? 180_000 : 600_000;

/** Files on a dead machine are copied only when it is back. */
const usualEntriesWithinMs = 120_000;

interface Run {
  readonly options: DrillOptions;
  readonly context: DrillContext;
  readonly probe: Probe;
  readonly entries: EntryWriter | undefined;
  readonly before: ClusterStatus;
  readonly holder: string;
  readonly startedAt: Date;
  readonly budgetMs: number;
  /** Longest time to wait for the page, in ms. */
  readonly waitMs: number;
}

export const causeFault = async ({
  options,
  context,
  probe,
  entries,
  before,
  holder,
  startedAt,
  ...limits
}: Run): Promise<DrillOutcome> => {
  const { drill, signal, steadyMs = 2000, entriesWithinMs = usualEntriesWithinMs } = options;
  const { report } = context;
  const diagnostics: Diagnostic[] = [];
  const log: { -readonly [key in keyof DrillLog]: DrillLog[key] } = { actionUs: probe.nowUs(), timeline: [] };
  const mark = (what: string): void => {
    log.timeline = [...log.timeline, { atUs: probe.nowUs(), what }];
  };
  let missingMeanwhile = 0;
  let restored: Restored = { outcome: 'nothing-done', tookMs: 0, missing: [] };
  const ip = context.service.address.ip;
  const holders = await context.watchHolders?.(ip);
  // The client's clock counts from its own beginning.
  const clockUs = probe.nowUs() - Date.now() * 1000;
  try {
    signal.throwIfAborted();
    log.actionUs = probe.nowUs();
    mark(`start: ${drill.action(holder)}`);
    await step(report, { id: 'action', title: drill.action(holder) }, () => drill.inject(context, holder));
    mark('fault is active');
    // The same node may still serve for a while before the fault has an effect, so its page counts only after the budget.
    const settledUs = probe.nowUs() + limits.budgetMs * 1000;
    const waitFor = drill.successor === 'another node' ? 'another node to answer' : 'the page to be back';
    await step(report, { id: 'takeover', title: `wait for ${waitFor}` }, async () => {
      const back = await probe.until(
        (record) =>
          isSuccess(record) &&
          record.node !== undefined &&
          (record.node === holder
            ? drill.successor === 'any node' && record.sentUs >= settledUs
            : record.sentUs >= log.actionUs),
        limits.waitMs,
        signal,
      );
      mark(back?.kind === 'answered' ? `${back.node} answers` : 'nobody answers');
    });
    await step(report, { id: 'after', title: `measure for ${steadyMs / 1000} s after it` }, () =>
      passTime(probe, steadyMs, signal),
    );
    const status = (await options.askStatus?.()) ?? 0;
    if (status >= 500) diagnostics.push(errorPage(status));
    missingMeanwhile = (await entries?.findMissing(Math.min(shownWithinMs, entriesWithinMs), signal))?.length ?? 0;
  } catch (error) {
    if (error instanceof StepFailed) diagnostics.push(error.diagnostic);
    else if (!(error instanceof HostError || error instanceof ProbeError || signal.aborted)) throw error;
    else if (!signal.aborted) diagnostics.push(hostFault(error as Error));
    if (signal.aborted)
      report({
        kind: 'said',
        text: 'Interrupted: repairing the fault. Press Ctrl-C again to stop without the repair.',
      });
  } finally {
    log.restoreUs = probe.nowUs();
    mark('start of the repair');
    restored = await step(report, { id: 'restore', title: `repair ${holder}` }, () =>
      restore(drill, context, holder, before, restoreLimitOf(context.service)),
    );
    mark(restored.outcome === 'as-before' ? 'earlier state restored' : 'earlier state not restored');
  }
  if (!signal.aborted) {
    await step(report, { id: 'back', title: `measure for another ${steadyMs / 1000} s` }, () =>
      passTime(probe, steadyMs, signal),
    ).catch(() => {});
  }
  log.endUs = probe.nowUs();
  const counted = entries && (await countEntries(entries, missingMeanwhile, report, options));
  const held = await holders?.stop();
  const turns = (held?.turns ?? []).map(({ atMs, hosts }) => {
    const who =
      hosts.length === 0 ? `nobody has ${ip}` : `${hosts.join(' and ')} ${hosts.length === 1 ? 'has' : 'have'} ${ip}`;
    return { atUs: atMs * 1000 + clockUs, what: who };
  });
  log.timeline = [...log.timeline, ...turns].toSorted((a, b) => a.atUs - b.atUs);
  await probe.stop();
  const result = makeResult({
    drill,
    context,
    client: options.client.name,
    holder,
    before,
    startedAt,
    records: probe.records,
    log,
    restored,
    entries: counted,
    held,
    interrupted: signal.aborted ? 'yes' : 'no',
    diagnostics,
    judgeBody: judgeByPages(options.pages ?? new Map()),
  });
  return { kind: 'held', result, diagnostics };
};

const countEntries = async (
  entries: EntryWriter,
  missingMeanwhile: number,
  report: Report,
  { entriesWithinMs = usualEntriesWithinMs, signal }: DrillOptions,
): Promise<EntryCount> => {
  await entries.stop();
  const lost = await step(report, { id: 'entries', title: 'search for all entries' }, () =>
    entries.findMissing(entriesWithinMs, signal),
  );
  return { acknowledged: entries.acknowledged.length, missingMeanwhile, lost };
};

export const step = <T>(report: Report, name: StepName, work: () => Promise<T>): Promise<T> =>
  runStep(report, name, work, undefined, (error) => {
    const message = `Interrupted: ${error instanceof Error ? error.message : error}`;
    return fault('drill/broken-off', { message, remedy: 'See below.' });
  });

const errorPage = (status: number): Diagnostic =>
  fault('drill/error-page', {
    message: `Visitors got error ${status} from the node that took over.`,
    remedy: 'Find the cause in the error log of the web server there. `relais status` names the page.',
  });

const hostFault = (error: Error): Diagnostic =>
  fault('drill/host-lost', {
    ...(error instanceof HostError ? { host: error.host } : {}),
    message: `The drill has lost a host that it needs: ${error.message}`,
    remedy: 'relais repairs the fault as far as possible. Then check: `relais status`.',
  });
