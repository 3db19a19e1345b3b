/** Runs a drill. It checks the cluster and measures without a fault, and refuses if either is unfit. cause-fault.ts does the rest. */

import { visitedAt } from '../../config/door.ts';
import { pagesOf } from '../../config/pages.ts';
import { fault } from '../../diagnostic/diagnostic.ts';
import { HostError } from '../../hosts/host.ts';
import { limitsOf, requestTimeoutMs } from '../../plan/impact/fault-budget.ts';
import { type Progress, type Report, stream } from '../../progress/progress.ts';
import { limitsFor, observeStatus } from '../../work/status/observe-status.ts';
import { analyse, judgeByPages } from './analyse.ts';
import { judgeEntries, judgePeace, type Unfit } from './before-fault.ts';
import { causeFault, type DrillOptions, type DrillOutcome, restoreLimitOf, step } from './cause-fault.ts';
import type { DrillContext } from './drill.ts';
import { type EntryWriter, entryPageOf, writeEntries } from './entries.ts';
import { doorOfOther } from './make-result.ts';
import { seekPermission } from './precondition.ts';
import { ProbeError } from './probe/probe-record.ts';
import { isSuccess, type Probe, passTime, startProbe } from './probe/start-probe.ts';

const shortestWaitMs = 60_000;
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
    return await causeFault({ options, context, probe, entries, before, holder, startedAt, budgetMs, waitMs });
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
