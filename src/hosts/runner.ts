/** The controller's side of the runner: sends commands as frames and collects their results. */
import type { Readable, Writable } from 'node:stream';
import { encodeFrame, type Frame, frameReader } from './frame.ts';
import { HostError } from './host.ts';
import { mostSlowness, startLimit } from './slowness.ts';
import { feedStdin, type StdinFeed } from './stdin-feed.ts';

export interface Job {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** An iterable is sent as fast as the command reads it. */
  readonly stdin: Uint8Array | AsyncIterable<Uint8Array> | undefined;
  readonly timeoutMs: number;
  readonly as: 'root' | 'login';
  /** Receives the bytes immediately, and an empty chunk at the end of each stream. */
  readonly onOutput?: ((from: 'stdout' | 'stderr', bytes: Uint8Array) => void) | undefined;
}

export interface JobResult {
  readonly exitCode: number;
  readonly stdout: Uint8Array;
  readonly stderr: Uint8Array;
  /** Measured on the host. */
  readonly elapsedMs: number;
}

interface JobOptions {
  readonly signal?: AbortSignal | undefined;
  /** When the connection is lost: terminate the job, or let it finish. */
  readonly whenLost: 'end' | 'finish';
  readonly maxOutputBytes: number;
  /** How many jobs run in parallel: each waits for the one this many places before it. */
  readonly atOnce: number;
}

interface Pending {
  readonly job: Job;
  readonly stdout: Uint8Array[];
  readonly stderr: Uint8Array[];
  /** Received bytes of output. */
  received: number;
  readonly maxOutputBytes: number;
  stdin?: StdinFeed;
  readonly settle: (outcome: JobResult | Error) => void;
}

const heartbeatMs = 3000;
/** How long the host may take to confirm a cancel. It kills the command after 2 s. */
const cancelPatienceMs = 5000;
/** Additional time for the login and the transfer, beyond the limits of the commands. */
const answerPatienceMs = 60_000;
const flag = { timedOut: 1, tooLarge: 2, cancelled: 4 };

export class Runner {
  /** See Host. */
  slowness = 1;
  readonly #host: string;
  readonly #to: Writable;
  readonly #pending = new Map<number, Pending>();
  #heartbeat: NodeJS.Timeout | undefined;
  readonly #slowest = { slowness: 1 };
  #lastId = 0;
  #lost: HostError | undefined;

  /** @param to standard input of the runner, which may not have started yet */
  constructor(host: string, to: Writable) {
    this.#host = host;
    this.#to = to;
  }

  /** Starts to read results. @param rest bytes after the ready line */
  listen(from: Readable, rest: Uint8Array): void {
    const read = frameReader();
    const receive = (chunk: Uint8Array): void => {
      try {
        for (const frame of read(chunk)) {
          this.#take(frame);
        }
      } catch (error) {
        this.lose(`the answer is invalid: ${String(error)}`);
      }
    };
    receive(rest);
    from.on('data', receive).resume();
    this.#heartbeat = setInterval(() => this.#send('P', 0), heartbeatMs).unref();
  }

  /** Whether no job is running. */
  isIdle(): boolean {
    return this.#pending.size === 0;
  }

  /** Closes the runner's stdin, so that it ends its commands and itself. */
  end(): void {
    clearInterval(this.#heartbeat);
    this.#to.end();
  }

  /** The connection was lost, so the results of running jobs are unknown. */
  lose(detail: string): void {
    this.fail(new HostError(this.#host, 'lost', detail));
  }

  /** Fails all running and later jobs with this error. */
  fail(error: HostError): void {
    clearInterval(this.#heartbeat);
    this.#lost ??= error;
    for (const pending of [...this.#pending.values()]) {
      pending.settle(this.#lost);
    }
  }

  /** Sends all jobs together and runs them in order. Calls may overlap. */
  async run(jobs: readonly Job[], options: JobOptions): Promise<readonly JobResult[]> {
    if (this.#lost !== undefined) {
      throw this.#lost;
    }
    if (options.signal?.aborted === true) {
      throw this.#cancelled();
    }
    const first = this.#lastId + 1;
    const ids = jobs.map((_job, at) => first + at);
    this.#lastId += jobs.length;
    const outcomes = jobs.map((job, at) =>
      this.#start(job, first + at, at < options.atOnce ? 0 : first + at - options.atOnce, options),
    );
    const cancel = (): void => this.#cancel(ids);
    options.signal?.addEventListener('abort', cancel, { once: true });
    // The host itself ends slow commands, but not if its runner hangs.
    const limitMs = jobs.reduce((sum, job) => sum + job.timeoutMs, answerPatienceMs);
    // A job keeps its longer limit when the host recovers.
    const endLimit = startLimit(limitMs, this.#slowest, (waitedMs) => this.#giveUp(ids, waitedMs));
    try {
      const settled = await Promise.all(outcomes);
      return settled.map((outcome) => {
        if (outcome instanceof Error) {
          throw outcome;
        }
        return outcome;
      });
    } finally {
      endLimit();
      options.signal?.removeEventListener('abort', cancel);
    }
  }

  #start(job: Job, id: number, after: number, options: JobOptions): Promise<JobResult | Error> {
    return new Promise((resolve) => {
      const settle = (outcome: JobResult | Error): void => {
        pending.stdin?.stop();
        this.#pending.delete(id);
        job.onOutput?.('stdout', new Uint8Array());
        job.onOutput?.('stderr', new Uint8Array());
        resolve(outcome);
      };
      const { maxOutputBytes } = options;
      const pending: Pending = { job, stdout: [], stderr: [], received: 0, maxOutputBytes, settle };
      this.#pending.set(id, pending);
      this.#send('R', id, encodeJob(job, after, options));
      if (job.stdin === undefined) return;
      pending.stdin = feedStdin(id, job.stdin, {
        write: (frame, then) => this.#write(frame, then),
        fail: (error) => {
          this.#send('K', id);
          this.#pending.get(id)?.settle(error);
        },
      });
    });
  }

  #cancel(ids: readonly number[]): void {
    const running = ids.flatMap((id) => this.#pending.get(id) ?? []);
    // Starts with the last one, so that no waiting job starts because the one before it has ended.
    for (const id of ids.toReversed()) {
      this.#send('K', id);
    }
    setTimeout(() => {
      for (const pending of running) {
        pending.settle(this.#cancelled());
      }
    }, cancelPatienceMs).unref();
  }

  #giveUp(ids: readonly number[], limitMs: number): void {
    const error = new HostError(this.#host, 'lost', `it is connected but did not answer within ${limitMs / 1000} s`);
    for (const id of ids) this.#pending.get(id)?.settle(error);
  }

  #cancelled(): HostError {
    return new HostError(this.#host, 'cancelled', 'the command was cancelled');
  }

  #tooLarge({ job }: Pending): HostError {
    return new HostError(this.#host, 'output-too-large', `${job.argv[0]} printed too much`);
  }

  #send(type: string, id: number, payload?: Uint8Array): void {
    this.#write(encodeFrame(type, id, payload));
  }

  #write(frame: Uint8Array, then?: () => void): void {
    if (this.#lost === undefined && this.#to.writable) this.#to.write(frame, then);
  }

  #take(frame: Frame): void {
    if (frame.type === 'S') {
      this.slowness = Math.min(Math.max(1, Buffer.from(frame.payload).readUInt32BE()), mostSlowness);
      this.#slowest.slowness = Math.max(this.#slowest.slowness, this.slowness);
      return;
    }
    const pending = this.#pending.get(frame.id);
    if (pending === undefined) {
      return;
    }
    if (frame.type === 'O' || frame.type === 'E') {
      const from = frame.type === 'O' ? 'stdout' : 'stderr';
      pending.received += frame.payload.length;
      // The host has the same limit. This one protects this machine's memory from a broken host.
      if (pending.received > pending.maxOutputBytes) {
        this.#send('K', frame.id);
        pending.settle(this.#tooLarge(pending));
        return;
      }
      pending[from].push(frame.payload);
      pending.job.onOutput?.(from, frame.payload);
    } else if (frame.type === 'A') {
      pending.stdin?.taken(new DataView(frame.payload.buffer, frame.payload.byteOffset).getUint32(0));
    } else if (frame.type === 'X') {
      pending.settle(this.#outcome(pending, frame.payload));
    } else {
      throw new Error(`a frame of type ${JSON.stringify(frame.type)}`);
    }
  }

  #outcome(pending: Pending, payload: Uint8Array): JobResult | HostError {
    const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength);
    const flags = view.getUint8(4);
    if ((flags & flag.cancelled) !== 0) {
      return this.#cancelled();
    }
    if ((flags & flag.tooLarge) !== 0) {
      return this.#tooLarge(pending);
    }
    return {
      exitCode: view.getUint32(0),
      stdout: Buffer.concat(pending.stdout),
      stderr: Buffer.concat(pending.stderr),
      elapsedMs: view.getFloat64(5),
    };
  }
}

/** @throws Error for a NUL character in a word, which no process accepts */
const encodeJob = (job: Job, after: number, options: JobOptions): Uint8Array => {
  const words = [...job.argv, ...Object.entries(job.env).map(([key, value]) => `${key}=${value}`)];
  if (words.some((word) => word.includes('\0'))) {
    throw new Error('A word of a command contains a NUL character.');
  }
  const head = Buffer.alloc(17);
  head.writeUInt32BE(job.timeoutMs, 0);
  head.writeUInt32BE(options.maxOutputBytes, 4);
  head.writeUInt32BE(after, 8);
  const flags = [job.as === 'login' ? 1 : 0, options.whenLost === 'finish' ? 2 : 0, job.stdin === undefined ? 0 : 4];
  head.writeUInt8(
    flags.reduce((sum, value) => sum + value),
    12,
  );
  head.writeUInt32BE(job.argv.length, 13);
  return Buffer.concat([head, ...words.flatMap(withLength)]);
};

const withLength = (word: string): Buffer[] => {
  const bytes = Buffer.from(word);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return [length, bytes];
};
