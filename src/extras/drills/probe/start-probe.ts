/** Starts the prober on the client host and collects its records. */
import { command, withStdin, withTimeout } from '../../../command/command.ts';
import { programText } from '../../../command/program-text.ts';
import { isServedStatus } from '../../../config/pages.ts';
import { type Host, HostError } from '../../../hosts/host.ts';
import type { FailureReason } from '../../../work/drill-result.ts';
import { type Answered, ProbeError, type ProbeRecord } from './probe-record.ts';

interface ProbeTarget {
  readonly ip: string;
  readonly port: number;
  /** Path of the page, such as `/`. */
  readonly path: string;
  /** Value of the Host header. */
  readonly serverName: string;
  /** The response header with the node that served. */
  readonly nodeHeader: string;
}

interface ProbeSettings {
  /** Interval between new connections. */
  readonly everyMs: number;
  /** Limit for each request. */
  readonly timeoutMs: number;
  /** The prober ends after this time, even if relais has been killed. */
  readonly spanMs: number;
  readonly arp: 'watch' | 'leave';
  /** Receives each line immediately, so that it can be saved first. */
  readonly onLine?: (line: string) => void;
}

export interface Probe {
  readonly records: readonly ProbeRecord[];
  /** The client's current time, in µs since the prober's start; 0 before its first line. */
  readonly nowUs: () => number;
  /**
   * Waits for a matching record, including earlier ones, up to `limitMs`. Returns undefined when there is none.
   * @throws ProbeError when the prober ended before, HostError when the client was lost.
   */
  readonly until: (
    fits: (record: ProbeRecord) => boolean,
    limitMs: number,
    signal?: AbortSignal,
  ) => Promise<ProbeRecord | undefined>;
  /** Stops the prober and waits for its end. Never rejects. */
  readonly stop: () => Promise<void>;
}

const maxOpen = 500;

export const startProbe = (client: Host, target: ProbeTarget, settings: ProbeSettings): Probe => {
  const records: ProbeRecord[] = [];
  const complaints: string[] = [];
  const clock = makeClientClock();
  const stopping = new AbortController();
  const waiting = new Set<(record: ProbeRecord) => void>();

  const onLine = (line: string): void => {
    const arrivedMs = performance.now();
    const record = readProbeLine(line);
    if (record === undefined) {
      if (complaints.length < 10) complaints.push(line.slice(0, 200));
      return;
    }
    settings.onLine?.(line);
    records.push(record);
    const atUs = record.kind === 'started' ? 0 : recordTimeUs(record);
    if (atUs !== undefined) clock.heard(atUs, arrivedMs);
    for (const tell of [...waiting]) tell(record);
  };

  const ended = client
    .run(proberCommand(target, settings), { signal: stopping.signal, onLine })
    .then((answer): Error => {
      const what = [...complaints, answer.stderr.trim().slice(0, 300)].filter((text) => text !== '').join('\n');
      return new ProbeError(`The prober on ${client.name} ended (exit ${answer.exitCode}). ${what}`.trim());
    })
    .catch((error: unknown): Error => (error instanceof Error ? error : new Error(String(error))));

  const until: Probe['until'] = (fits, limitMs, signal) =>
    new Promise((resolve, reject) => {
      const there = records.find(fits);
      if (there !== undefined) {
        resolve(there);
        return;
      }
      const finish = (end: () => void): void => {
        clearTimeout(timer);
        waiting.delete(tell);
        signal?.removeEventListener('abort', aborted);
        end();
      };
      const tell = (record: ProbeRecord): void => {
        if (fits(record)) finish(() => resolve(record));
      };
      const aborted = (): void => finish(() => reject(new HostError(client.name, 'cancelled', 'interrupted')));
      const timer = setTimeout(() => finish(() => resolve(undefined)), limitMs);
      waiting.add(tell);
      signal?.addEventListener('abort', aborted);
      if (signal?.aborted === true) aborted();
      void ended.then((error) => finish(() => reject(error)));
    });

  return {
    records,
    nowUs: () => clock.clientUs(performance.now()) ?? 0,
    until,
    stop: async () => {
      stopping.abort();
      await ended;
    },
  };
};

const proberProgram = programText(import.meta.url, './prober.pl');

const proberCommand = (target: ProbeTarget, settings: ProbeSettings) =>
  withTimeout(
    withStdin(
      command(
        'perl',
        '-',
        `ip=${target.ip}`,
        `port=${target.port}`,
        `path=${target.path}`,
        `name=${target.serverName}`,
        `header=${target.nodeHeader}`,
        `every=${settings.everyMs}`,
        `timeout=${settings.timeoutMs}`,
        `span=${settings.spanMs}`,
        `open=${maxOpen}`,
        `arp=${settings.arp === 'watch' ? 1 : 0}`,
      ),
      proberProgram,
    ),
    settings.spanMs + 10_000,
  );

/** When a record was made, in the client's time (µs since the prober's start). */
const recordTimeUs = (record: ProbeRecord): number | undefined => {
  switch (record.kind) {
    case 'answered':
      return record.doneUs;
    case 'failed':
      return record.failedUs;
    case 'arp':
    case 'ended':
      return record.atUs;
    default:
      return undefined;
  }
};

/**
 * Estimates the offset between two clocks. A line can't arrive before it was written, so the smallest difference between arrival and
 * the time in the line is the best estimate. Its error is the shortest transfer time (about a millisecond in a lab).
 */
interface ClientClock {
  /** Reports the arrival of a line with this client time. */
  readonly heard: (clientUs: number, arrivedMs: number) => void;
  /** Converts a time of the controller's monotonic clock to the client's; undefined before the first line. */
  readonly clientUs: (controllerMs: number) => number | undefined;
}

const makeClientClock = (): ClientClock => {
  let offsetMs: number | undefined;
  return {
    heard: (clientUs, arrivedMs) => {
      const seen = arrivedMs - clientUs / 1000;
      if (offsetMs === undefined || seen < offsetMs) offsetMs = seen;
    },
    clientUs: (controllerMs) => (offsetMs === undefined ? undefined : Math.round((controllerMs - offsetMs) * 1000)),
  };
};

const reasons: ReadonlySet<string> = new Set<FailureReason>([
  'refused',
  'reset',
  'connect',
  'answer',
  'cut',
  'bad',
  'unreachable',
  'local',
  'full',
  'open',
]);

const ways = { r: 'reply', a: 'announcement', s: 'passing' } as const;

const started = /^S 1 (\d{1,16}) (\d{1,17})$/;

const answered = /^R (\d{1,9}) (\d{1,12}) (\d{1,12}) (\d{1,12}) (\d{1,12}) (\d{3}) ([\w.?-]{1,64}) (\d{1,3}|-)$/;

const failed = /^F (\d{1,9}) (\d{1,12}) (\d{1,12}|-) (\d{1,12}|-) (\d{1,12}) ([a-z]{1,12})$/;

const body = /^B (\d{1,3}) (\d{1,8}) (\d{1,5}) ((?:[0-9a-f]{2}){1,200}|-)$/;

const arp = /^A (\d{1,12}) ((?:[0-9a-f]{2}:){5}[0-9a-f]{2}) ([ras])$/;

const arpNote = /^N ([\w.@-]{1,64})$/;

const ended = /^E (\d{1,12})$/;

/** Reads one line of the prober. @returns undefined for other text, such as an error of the shell */
export const readProbeLine = (line: string): ProbeRecord | undefined => {
  switch (line[0]) {
    case 'R':
      return readAnswered(line);
    case 'F':
      return readFailed(line);
    case 'A': {
      const [, at, mac, how] = arp.exec(line) ?? [];
      if (at === undefined || mac === undefined || how === undefined) return undefined;
      return { kind: 'arp', atUs: Number(at), mac, how: ways[how as keyof typeof ways] };
    }
    case 'B': {
      const [, id, length, offset, hex] = body.exec(line) ?? [];
      if (hex === undefined) return undefined;
      const bytes = hex === '-' ? new Uint8Array() : new Uint8Array(Buffer.from(hex, 'hex'));
      return { kind: 'body', id: Number(id), length: Number(length), offset: Number(offset), bytes };
    }
    case 'S': {
      const [, clock, realtime] = started.exec(line) ?? [];
      if (clock === undefined || realtime === undefined) return undefined;
      return { kind: 'started', clockUs: Number(clock), realtimeUs: Number(realtime) };
    }
    case 'N': {
      const text = arpNote.exec(line)?.[1];
      return text === undefined ? undefined : { kind: 'arp-note', text };
    }
    case 'E': {
      const at = ended.exec(line)?.[1];
      return at === undefined ? undefined : { kind: 'ended', atUs: Number(at) };
    }
    default:
      return undefined;
  }
};

const readAnswered = (line: string): ProbeRecord | undefined => {
  const [, slot, sent, connected, first, done, status, node, id] = answered.exec(line) ?? [];
  if (node === undefined || id === undefined) return undefined;
  return {
    kind: 'answered',
    slot: Number(slot),
    sentUs: Number(sent),
    connectedUs: Number(connected),
    firstUs: Number(first),
    doneUs: Number(done),
    status: Number(status),
    ...(node === '-' ? {} : { node }),
    ...(id === '-' ? {} : { body: Number(id) }),
  };
};

const readFailed = (line: string): ProbeRecord | undefined => {
  const [, slot, sent, connected, first, at, reason] = failed.exec(line) ?? [];
  if (reason === undefined || !reasons.has(reason)) return undefined;
  return {
    kind: 'failed',
    slot: Number(slot),
    sentUs: Number(sent),
    ...(connected === '-' ? {} : { connectedUs: Number(connected) }),
    ...(first === '-' ? {} : { firstUs: Number(first) }),
    failedUs: Number(at),
    reason: reason as FailureReason,
  };
};

export const isSuccess = (record: ProbeRecord): record is Answered =>
  record.kind === 'answered' && isServedStatus(record.status);

/** Waits for this time on the client's clock. */
export const passTime = async (probe: Probe, ms: number, signal: AbortSignal): Promise<void> => {
  const untilUs = probe.nowUs() + ms * 1000;
  await probe.until(
    (record) => (record.kind === 'answered' || record.kind === 'failed') && record.sentUs >= untilUs,
    ms + 5000,
    signal,
  );
};
