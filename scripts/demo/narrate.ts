/** What the demo prints: a line for each phase. The output of all commands goes to a log file. */
import { spawn } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import path from 'node:path';

export const root = path.join(import.meta.dirname, '..', '..');

/** A phase that did not come to its end. */
export class DemoFailure extends Error {}

export const say = (text = ''): void => {
  process.stderr.write(`${text}\n`);
};

export const seconds = (ms: number): string =>
  ms < 9950 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms / 1000)} s`;

/** Prints what is done, and how long it took. On a terminal the seconds count, and a log gets two lines a minute. An interruption does not wait for the work. */
export const phase = async <T>(title: string, signal: AbortSignal, work: () => Promise<T>): Promise<T> => {
  signal.throwIfAborted();
  const interrupted = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(new DemoFailure('it was interrupted')));
  });
  const beganMs = performance.now();
  const elapsed = (): string => seconds(performance.now() - beganMs);
  process.stderr.write(`${title} … `);
  const show = (): void => void process.stderr.write(`\r\x1B[K${title} … ${elapsed()}`);
  const fits = process.stderr.isTTY && process.stderr.columns > title.length + 10;
  const timer = fits ? setInterval(show, 1000) : setInterval(() => process.stderr.write(`${elapsed()}\n  … `), 30_000);
  const end = (how: string): void => {
    clearInterval(timer);
    say(`${fits ? `\r\x1B[K${title} … ` : ''}${how}${elapsed()}`);
  };
  try {
    const result = await Promise.race([work(), interrupted]);
    end('');
    return result;
  } catch (error) {
    end('stopped after ');
    throw error;
  }
};

export interface Log {
  readonly file: string;
  readonly write: (line: string) => void;
  readonly lastLines: (count: number) => readonly string[];
  /** Runs the product. @returns its exit code and standard output */
  readonly relais: (...words: readonly string[]) => Promise<{ readonly code: number; readonly text: string }>;
}

/** @param signal interrupts the commands that run */
export const openLog = (file: string, signal: AbortSignal): Log => {
  mkdirSync(path.dirname(file), { recursive: true });
  const log = openSync(file, 'w', 0o600);
  const write = (line: string): void => void writeSync(log, `${line}\n`);
  return {
    file,
    write,
    lastLines: (count) => readFileSync(file, 'utf8').trimEnd().split('\n').slice(-count),
    relais: async (...words) => {
      signal.throwIfAborted();
      write(`\n$ relais ${words.join(' ')}`);
      // In a session of its own: the terminal's Ctrl-C reaches the demo alone.
      const child = spawn(path.join(root, 'bin', 'relais'), words, {
        cwd: root,
        stdio: ['ignore', 'pipe', log],
        detached: true,
      });
      // The second signal skips the repair: the hosts are removed anyway.
      const interrupt = (): void => {
        child.kill('SIGINT');
        setTimeout(() => child.kill('SIGINT'), 1000).unref();
      };
      signal.addEventListener('abort', interrupt);
      let text = '';
      child.stdout?.on('data', (chunk: Buffer) => {
        text += chunk.toString();
      });
      const code = await new Promise<number>((resolve, reject) => {
        child.on('error', reject).on('close', (status) => resolve(status ?? 1));
      });
      signal.removeEventListener('abort', interrupt);
      // JSON on one line, so that the log's last lines show the steps.
      write(text.startsWith('{') ? text.replaceAll(/\n */g, '') : text);
      return { code, text };
    },
  };
};

/** Like Promise.all, but nothing still runs when it rejects. */
export const both = async <A, B>(one: Promise<A>, other: Promise<B>): Promise<readonly [A, B]> => {
  await Promise.allSettled([one, other]);
  return [await one, await other];
};
