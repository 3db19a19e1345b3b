/** Runs the steps of a drill: check, measure, cause the fault, wait for the page, repair, evaluate. */

import { visitedAt } from '../../config/door.ts';
import { pagesOf } from '../../config/pages.ts';
import { type Diagnostic, fault } from '../../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { limitsOf, requestTimeoutMs } from '../../plan/impact/fault-budget.ts';
import { type Progress, type Report, stream } from '../../progress/progress.ts';
import { runStep, StepFailed, type StepName } from '../../progress/run-step.ts';
import type { DrillResult, EntryCount, Restored } from '../../work/drill-result.ts';
import type { ClusterStatus } from '../../work/status/cluster-status.ts';
import { limitsFor, observeStatus } from '../../work/status/observe-status.ts';
import { analyse, judgeByPages } from './analyse.ts';
import { judgeEntries, judgePeace, shownWithinMs, type Unfit } from './before-fault.ts';
import type { Drill, DrillContext } from './drill.ts';
import { type AskEntryPage, type EntryWriter, entryPageOf, writeEntries } from './entries.ts';
import { type DrillLog, doorOfOther, makeResult } from './make-result.ts';
import { seekPermission } from './precondition.ts';
import { ProbeError } from './probe/probe-record.ts';
import { isSuccess, type Probe, passTime, startProbe } from './probe/start-probe.ts';
import { restore } from './restore.ts';

interface DrillOptions {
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

const shortestWaitMs = 60_000;
/** A database may need a full copy after the fault. */
const restoreLimitOf = ({ databases }: DrillContext['service']): number =>
  databases === undefined ? 180_000 : 600_000;
const everyMs = 10;

export const runDrill = (options: DrillOptions): AsyncGenerator<Progress, DrillOutcome, void> =>
  stream((report) => hold(options, report));

const hold = async (options: DrillOptions, report: Report): Promise<DrillOutcome> => {
  const { drill, client, signal } = options;
  const context: DrillContext = { ...options.context, report, signal };
  const { config, service, hosts } = context;
  const [page] = pagesOf(service);
  const hasSite = (service.server?.sites.length ?? 0) > 0;
  // The client has no TLS. A site also answers http, at least with a redirect.
  if (page === undefined || (page.scheme === 'https' && !hasSite)) {
    const message = `${service.name} has no page that can be requested by http.`;
    return refuse(
      'drill/nothing-to-ask',
      options,
      message,
      'Add a page that works when the service is healthy: expect: http://127.0.0.1/',
    );
  }

  const startedAt = new Date();
  const before = await step(report, { id: 'look', title: 'check the cluster' }, () =>
    observeStatus(config, hosts, { signal, limits: limitsFor(10_000) }),
  );
  const permission = await seekPermission(drill, context, before, client.name);
  if (permission.kind === 'refused') return permission;
  const { holder } = permission;

  const budgetMs = drill.budget(limitsOf(config, service)).gapMs;
  const waitMs = Math.max(shortestWaitMs, 2 * budgetMs);
  const door = doorOfOther(service, holder);
  const probe = startProbe(
    client,
    {
      ip: door ?? page.ip,
      port: hasSite ? 80 : page.port,
      path: page.path,
      serverName: page.site,
      nodeHeader: options.nodeHeader,
    },
    {
      everyMs,
      timeoutMs: requestTimeoutMs,
      spanMs: waitMs + restoreLimitOf(service) + 60_000,
      arp: door === undefined ? 'watch' : 'leave',
      onLine: options.onLine,
    },
  );
  const entries = beginEntries(options, startedAt, door);
  try {
    const unfit = await measurePeace(probe, entries, options, holder, report);
    if (unfit !== undefined) return refuse(unfit.code, options, unfit.message, unfit.remedy);
    return await run({ options, context, probe, entries, before, holder, startedAt, budgetMs, waitMs });
  } catch (error) {
    if (signal.aborted)
      return refuse('drill/interrupted', options, 'Interrupted.', 'You can repeat the drill at any time.');
    if (error instanceof ProbeError || error instanceof HostError) {
      return refuse('drill/client-failed', options, error.message);
    }
    throw error;
  } finally {
    await Promise.all([probe.stop(), entries?.stop()]);
  }
};

/** Files on a dead machine are copied only when it is back. */
const usualEntriesWithinMs = 120_000;

const beginEntries = (
  { askEntryPage: ask, context: { service } }: DrillOptions,
  startedAt: Date,
  door: string | undefined,
): EntryWriter | undefined => {
  const form = entryPageOf(service)?.drill.form;
  if (ask === undefined || form === undefined) return undefined;
  return writeEntries(
    (fields) => ask(fields, door),
    form,
    `drill-${startedAt.toISOString().replace(/\D/g, '').slice(0, 14)}-`,
  );
};

/** Measures without a fault. @returns why the drill would measure nothing of use, if so */
const measurePeace = async (
  probe: Probe,
  entries: EntryWriter | undefined,
  { client, context: { service }, pages, nodeHeader, steadyMs = 2000, signal }: DrillOptions,
  holder: string,
  report: Report,
): Promise<Unfit | undefined> => {
  const first = await probe.until((record) => isSuccess(record), 10_000, signal);
  if (first === undefined)
    return {
      code: 'drill/page-not-reached',
      message: `${client.name} gets no page from ${visitedAt(service.address)}.`,
    };
  await step(
    report,
    { id: 'steady', title: `measure for ${steadyMs / 1000} s before the fault, from ${client.name}` },
    () => passTime(probe, steadyMs, signal),
  );
  const found = analyse(probe.records, undefined, judgeByPages(pages ?? new Map()));
  return judgePeace(found, holder, nodeHeader) ?? (entries && (await judgeEntries(entries, service, signal)));
};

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

const run = async ({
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

const step = <T>(report: Report, name: StepName, work: () => Promise<T>): Promise<T> =>
  runStep(report, name, work, undefined, (error) => {
    const message = `Interrupted: ${error instanceof Error ? error.message : error}`;
    return fault('drill/broken-off', { message, remedy: 'See below.' });
  });

/** Refuses the drill before anything was changed. */
const refuse = (
  code: string,
  { client, context }: Pick<DrillOptions, 'client' | 'context'>,
  message: string,
  remedy = 'Check `relais status`, and that the client is in the network of the address.',
): DrillOutcome => ({
  kind: 'refused',
  diagnostics: [
    fault(code, { place: context.service.place, host: client.name, message: `${message} Nothing was done.`, remedy }),
  ],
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
