/** Asks questions on the terminal. */
import { createInterface } from 'node:readline/promises';
import type { CliContext } from './cli-context.ts';

/**
 * Everything except yes means no, including the end of the input and Ctrl-C. The terminal keeps its mode: it echoes, Ctrl-C is a
 * signal, Ctrl-D ends the input. The question goes to standard error, because standard output holds only results.
 */
export const askYes = async (query: string, { signal }: CliContext): Promise<boolean> => {
  if (signal.aborted) return false;
  const reader = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  const over = new AbortController();
  const end = (): void => over.abort();
  reader.once('close', end);
  signal.addEventListener('abort', end, { once: true });
  try {
    const answer = await reader.question(`${query} [y/N] `, { signal: over.signal });
    return /^\s*y(es)?\s*$/i.test(answer);
  } catch (error) {
    if (!over.signal.aborted) throw error;
    // The question ended without Enter, so the cursor is still on its line.
    process.stderr.write('\n');
    return false;
  } finally {
    signal.removeEventListener('abort', end);
    reader.close();
    // A process that still reads its terminal does not exit.
    process.stdin.pause();
  }
};

/** Asks without showing what is typed. @returns undefined when the admin cancelled. */
export const askSecret = async (what: string, { signal }: CliContext): Promise<string | undefined> => {
  const { isCancel, password } = await import('./prompts.ts');
  const answer = await password({ message: what, output: process.stderr, signal });
  return isCancel(answer) ? undefined : answer;
};
