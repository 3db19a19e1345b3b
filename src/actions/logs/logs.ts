/** Reads the logs of services from all nodes, and puts them into one order. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { toAsciiName } from '../../config/site-names.ts';
import { type Diagnostic, fault, note, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { limitSignal } from '../../hosts/slowness.ts';
import type { ActionEnvironment } from '../action-context.ts';
import { hostFault, hostsOnDemand } from '../open-hosts.ts';
import { joinSources, type LogSources, logSourcesOf } from './log-sources.ts';
import { inOrder, type LogEntry, type LogLimits, logQuery, type Positions, readNodeLog } from './node-log.ts';

export interface Logs {
  /** The oldest first. */
  readonly entries: readonly LogEntry[];
  /** Warnings for nodes and logs that are missing; faults if no node answered. */
  readonly diagnostics: readonly Diagnostic[];
}

export interface LogOptions extends LogLimits {
  /** A service, or `SERVICE:NAME` for one of its parts. All when absent. */
  readonly named?: string | undefined;
  readonly follow?: true | undefined;
}

export const noSuchLog = 'logs/no-service';

/** Calls `show` once. With `follow`, it calls it again for all later entries, until the signal ends it. */
export const readLogs = async (
  config: ClusterConfig,
  wishes: LogOptions,
  context: ActionEnvironment,
  show: (logs: Logs) => void,
): Promise<void> => {
  const all = logSourcesOf(config);
  const ofServices = [...all].flatMap(([name, each]) => (name.includes(':') ? [] : [each]));
  const sources = wishes.named === undefined ? joinSources(ofServices) : all.get(withoutSite(wishes.named, config));
  if (sources === undefined || all.size === 0)
    return show({ entries: [], diagnostics: [unknownName(wishes.named, [...all.keys()], config)] });
  await using open = hostsOnDemand(config, context);
  const readers = [...open.hosts.values()].map((host) => readerOf(host, sources, config, context.signal));
  // One more than is shown, to know whether there are more.
  const first = await Promise.all(readers.map((read) => read({ ...wishes, lines: wishes.lines + 1 })));
  if (context.signal.aborted) return;
  const entries = inOrder(first.flatMap((each) => each.entries));
  const diagnostics = first.flatMap((each) => each.diagnostics);
  if (first.every(({ isLost }) => isLost))
    return show({ entries, diagnostics: diagnostics.map((each) => ({ ...each, severity: 'error' })) });
  const isCut = wishes.sinceMs !== undefined && entries.length > wishes.lines;
  show({ entries: entries.slice(-wishes.lines), diagnostics: [...diagnostics, ...(isCut ? [cut(wishes.lines)] : [])] });
  if (wishes.follow === undefined) return;
  // Each node has its own loop, so that one that hangs does not hold up the others.
  await Promise.all(
    readers.map((read, at) => follow(read, first[at]?.isLost ? wishes : undefined, show, context.signal)),
  );
};

/** A site stands for its stack, or else for its service. */
const withoutSite = (named: string, { backends, services }: ClusterConfig): string =>
  named.replace(
    /^[^:]+/,
    (first) =>
      backends.find(({ server }) => server.compose?.front?.site === toAsciiName(first))?.name ??
      (
        services.find(({ name }) => name === first) ??
        services.find(({ server }) => server?.sites.some(({ serverName }) => serverName === toAsciiName(first)))
      )?.name ??
      first,
  );

const unknownName = (named: string | undefined, names: readonly string[], { place }: ClusterConfig): Diagnostic =>
  fault(noSuchLog, {
    place,
    message: named === undefined ? 'The file has no service.' : `The file has no service ${visible(named)}.`,
    remedy: names.length === 0 ? 'Add one under services.' : `Use one of these: ${names.join(', ')}.`,
  });

const cut = (lines: number): Diagnostic =>
  note('logs/cut', {
    message: `There are more than ${lines} entries in that time. These are the newest ones.`,
    remedy: 'To see more, add --lines 2000, or name one job or worker.',
  });

/** The most entries that `follow` gets from one log in one second. */
const mostNewLines = 2000;

/** @param missed the limits of the first question, if the node has not answered it */
const follow = async (
  read: Reader,
  missed: LogLimits | undefined,
  show: (logs: Logs) => void,
  signal: AbortSignal,
): Promise<void> => {
  let [limits, wasLost] = [missed, missed !== undefined];
  while (await pause(wasLost ? 3000 : 1000, true, { signal }).catch(() => false)) {
    const { entries, diagnostics, isLost } = await read(limits);
    if (signal.aborted) return;
    const isFull = limits === undefined && entries.length >= mostNewLines;
    if (!isLost) show({ entries: inOrder(entries), diagnostics: isFull ? [cut(mostNewLines)] : [] });
    else if (!wasLost) show({ entries, diagnostics });
    [limits, wasLost] = [isLost ? limits : undefined, isLost];
  }
};

/** Returns what a node has written since the last call. Without limits, those of the first call still apply. */
type Reader = (limits: LogLimits | undefined) => Promise<Logs & { readonly isLost: boolean }>;

/** A frozen machine accepts the connection, and never answers. */
const answerMs = 20_000;

const readerOf = (host: Host, sources: LogSources, { nodes }: ClusterConfig, ended: AbortSignal): Reader => {
  let positions: Positions = new Map();
  let sinceMs: number | undefined;
  const missing = (wording: Pick<Diagnostic, 'message' | 'remedy'> & Partial<Diagnostic>) => ({
    ...{ entries: [], isLost: true },
    diagnostics: [
      {
        ...warning('logs/node-missing', { ...wording, host: host.name }),
        message: `${wording.message} Its logs are missing.`,
      },
    ],
  });
  const slow = { message: `${host.name} does not answer in time.`, remedy: 'To see its problem: relais status' };
  return async (limits) => {
    sinceMs = limits === undefined ? sinceMs : limits.sinceMs;
    const signal = AbortSignal.any([ended, limitSignal(answerMs, host)]);
    try {
      const query = logQuery(sources, { lines: limits?.lines ?? mostNewLines, sinceMs }, positions);
      const { exitCode, stdout, stderr } = await host.run(query, { signal });
      if (exitCode === 124) return missing(slow);
      if (exitCode !== 0)
        return missing({ ...slow, message: `${host.name} can't read its logs.`, detail: visible(stderr) });
      const log = readNodeLog(host.name, stdout);
      positions = new Map([...positions, ...log.positions]);
      return { entries: log.entries, diagnostics: log.unread.map((what) => unread(host.name, what)), isLost: false };
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      if (error.reason === 'lost') return missing({ ...slow, message: `The connection to ${host.name} was lost.` });
      if (error.reason !== 'cancelled') {
        const { message, remedy, place, detail } = hostFault(error, nodes);
        return missing({ message, remedy, place, detail });
      }
      await host.close();
      return missing(slow);
    }
  };
};

const unread = (host: string, what: string): Diagnostic =>
  warning('logs/unread', {
    host,
    message: `${host} can't read ${what}.`,
    remedy: `Its entries are missing. Look at it on ${host}.`,
  });
