/** Runs programs on this machine for labs. */
import type { CommandResult } from '../../command/command.ts';
import { LabError } from './lab.ts';

export interface ToolOptions {
  readonly stdin?: string | Uint8Array;
  /** Default: 60000. */
  readonly timeoutMs?: number;
  /** Interrupts the program and its child processes, like Ctrl-C. */
  readonly signal?: AbortSignal | undefined;
  readonly env?: Readonly<Record<string, string>>;
}

/** How long a program may take to clean up. */
const graceMs = 10_000;

/** Runs a program. The exit code is 127 if it does not exist, and 124 after a timeout. */
export const askTool = async (argv: readonly string[], options: ToolOptions = {}): Promise<CommandResult> => {
  const [program = '', ...words] = argv;
  // Each command that reads a relais.yaml loads this file, and few of them run a program.
  const { execa } = await import('execa');
  const startedAt = performance.now();
  const running = execa(program, words, {
    reject: false,
    stripFinalNewline: false,
    // Its own session, so that Ctrl-C reaches only relais, which lets a short step finish.
    detached: true,
    env: { LC_ALL: 'C.UTF-8', ...options.env },
    ...(options.stdin === undefined ? { stdin: 'ignore' as const } : { input: options.stdin }),
  });
  let timedOut = false;
  const timers: NodeJS.Timeout[] = [];
  const end = (): void => {
    endGroup(running.pid, 'SIGINT');
    timers.push(setTimeout(() => endGroup(running.pid, 'SIGKILL'), graceMs));
  };
  const limit = setTimeout(() => {
    timedOut = true;
    end();
  }, options.timeoutMs ?? 60_000);
  timers.push(limit);
  options.signal?.addEventListener('abort', end);
  if (options.signal?.aborted) end();
  const ended = await running;
  options.signal?.removeEventListener('abort', end);
  for (const timer of timers) clearTimeout(timer);
  return {
    exitCode: timedOut ? 124 : (ended.exitCode ?? (ended.code === 'ENOENT' ? 127 : 128)),
    stdout: ended.stdout,
    stderr: ended.stderr,
    elapsedMs: performance.now() - startedAt,
  };
};

/** Ends the program with its child processes, which would keep its output open. */
const endGroup = (pid: number | undefined, signal: NodeJS.Signals): void => {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // It has already ended.
  }
};

/** Like `askTool`, but throws on any exit code except 0. @throws LabError lab/tool-failed */
export const runTool = async (argv: readonly string[], options: ToolOptions = {}): Promise<string> => {
  const answer = await askTool(argv, options);
  options.signal?.throwIfAborted();
  if (answer.exitCode === 0) return answer.stdout;
  throw new LabError('lab/tool-failed', {
    message: `${argv.slice(0, 3).join(' ')} failed with exit code ${answer.exitCode}.`,
    remedy: 'See its output below. To remove the rest of this lab: relais lab down --name NAME',
    detail: `${argv.join(' ')}\n${(answer.stderr || answer.stdout).trim()}`.slice(0, 2_000),
  });
};
