/** Starts the local process (ssh, or perl itself) that runs the runner, and waits until the runner is ready. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { HostError } from './host.ts';
import { Runner } from './runner.ts';
import { type RunnerStart, startRunner } from './runner-program.ts';

type NotReady = 'ended' | 'timeout' | 'aborted' | 'not-started';

/** The runner did not start. The caller interprets the output of its process. */
export class RunnerNotReady extends Error {
  readonly why: NotReady;
  readonly exitCode: number | undefined;
  /** The end of its stderr, at most 16 KiB. */
  readonly stderr: string;

  constructor(why: NotReady, exitCode: number | undefined, stderr: string) {
    super(`${why}: ${stderr}`);
    this.why = why;
    this.exitCode = exitCode;
    this.stderr = stderr;
  }
}

export interface RunnerProcess {
  /** Accepts jobs even before the runner is ready. They fail with the same error as `ready`. */
  readonly runner: Readonly<Pick<Runner, 'run' | 'slowness'>>;
  readonly pid: number;
  /** Rejects with a HostError. */
  readonly ready: Promise<void>;
  /** Ends the runner with its commands, then the process, and waits for its end. */
  readonly close: () => Promise<void>;
}

interface StartOptions {
  /** Limit until the runner is ready. */
  readonly timeoutMs: number;
  /** Cancels the start. */
  readonly signal?: AbortSignal | undefined;
  /** Returns the program and arguments that start the runner. */
  readonly start: (how: RunnerStart) => readonly [string, ...string[]];
  /** Makes the error for a runner that did not start. */
  readonly explain: (error: RunnerNotReady) => HostError | Promise<HostError>;
}

/** The runner ends after this silence, so that a dead controller leaves nothing running. */
const silenceMs = 15_000;
const longestGreetingBytes = 1 << 16;
const closePatienceMs = 4000;

/** @throws HostError `cancelled` when the signal was already aborted */
export const startRunnerProcess = (host: string, options: StartOptions): RunnerProcess => {
  if (options.signal?.aborted === true) throw new HostError(host, 'cancelled', '');
  const how = startRunner(randomBytes(16).toString('hex'), { silenceMs });
  const [program, ...args] = options.start(how);
  // Its own session, so that Ctrl-C reaches only relais, which then ends everything cleanly.
  const child = spawn(program, args, { stdio: 'pipe', detached: true, env: { ...process.env, LC_ALL: 'C.UTF-8' } });
  let stderr = '';
  child.stderr.on('data', (bytes: Buffer) => {
    stderr = (stderr + bytes.toString()).slice(-16_384);
  });
  child.stdin.on('error', () => {});
  child.stdout.on('error', () => {});
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()).once('error', () => resolve()));
  const closing = new AbortController();
  const signal = options.signal === undefined ? closing.signal : AbortSignal.any([options.signal, closing.signal]);
  const greeted = greeting(child, how, { timeoutMs: options.timeoutMs, signal });
  child.stdin.write(how.program);
  const runner = new Runner(host, child.stdin);
  const ready = (async () => {
    try {
      runner.listen(child.stdout, await greeted);
      void ended.then(() => runner.lose(stderr.trim() === '' ? `${program} ended` : stderr.trim()));
    } catch (why) {
      killQuietly(child);
      child.stdout.resume();
      await ended;
      throw await options.explain(new RunnerNotReady(why as NotReady, child.exitCode ?? undefined, stderr));
    }
  })();
  // Callers that do not wait for `ready` get the error from their commands.
  ready.catch((error: HostError) => runner.fail(error));
  const close = async (): Promise<void> => {
    closing.abort();
    await end(child, runner, ended);
  };
  return { runner, pid: child.pid ?? 0, ready, close };
};

/** Waits for the ready line. Resolves with the bytes after it; rejects with a reason for RunnerNotReady. */
const greeting = (
  child: ChildProcessWithoutNullStreams,
  how: RunnerStart,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<Uint8Array> =>
  new Promise((resolve, reject) => {
    let heard = Buffer.alloc(0);
    const mark = Buffer.from(`\n${how.ready}\n`);
    const settle = (runStep: () => void): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      child.stdout.off('data', onData).pause();
      child.off('close', onEnd).off('error', onError);
      runStep();
    };
    const onData = (bytes: Buffer): void => {
      heard = Buffer.concat([heard, bytes]);
      const at = heard.indexOf(mark);
      if (at >= 0) {
        settle(() => resolve(heard.subarray(at + mark.length)));
      } else if (heard.length > longestGreetingBytes) {
        settle(() => reject('ended'));
      }
    };
    const onEnd = (): void => settle(() => reject('ended'));
    const onError = (): void => settle(() => reject('not-started'));
    const onAbort = (): void => settle(() => reject('aborted'));
    const timer = setTimeout(() => settle(() => reject('timeout')), timeoutMs);
    signal.addEventListener('abort', onAbort, { once: true });
    child.stdout.on('data', onData);
    child.once('close', onEnd).once('error', onError);
  });

/** Without running commands, ends the process immediately: the runner ends with its connection. */
const end = async (child: ChildProcessWithoutNullStreams, runner: Runner, ended: Promise<void>): Promise<void> => {
  const idle = runner.isIdle();
  runner.end();
  if (idle) child.kill('SIGTERM');
  const timer = setTimeout(() => killQuietly(child), closePatienceMs);
  await ended;
  clearTimeout(timer);
};

const killQuietly = (child: ChildProcessWithoutNullStreams): void => {
  child.stdin.destroy();
  if (child.exitCode === null && child.signalCode === null) {
    child.kill('SIGKILL');
  }
};
