/** Runs the product as somebody at a terminal does, who answers its questions. */
import { spawn } from 'node:child_process';
import path from 'node:path';
import { quote } from '../../src/command/quote.ts';

interface Session {
  readonly exitCode: number;
  /** What that person has read. */
  readonly text: string;
  readonly questions: number;
  readonly elapsedMs: number;
}

const relais = path.join(import.meta.dirname, '..', '..', 'bin', 'relais');

/**
 * Whatever relais asks about going on is answered with yes.
 * @param facts are what else it asks for, each once: words of the question, and the answer
 * @param refused words of a question that is answered with no
 */
export const runAtTerminal = (
  folder: string,
  words: readonly string[],
  facts: readonly (readonly [question: string, answer: string])[] = [],
  refused?: string,
): Promise<Session> =>
  new Promise((resolve, reject) => {
    const began = performance.now();
    // A terminal without a size breaks lines anywhere.
    const line = `stty cols 120 rows 50; exec ${[relais, ...words].map(quote).join(' ')}`;
    const child = spawn('script', ['-qec', line, '/dev/null'], {
      cwd: folder,
      stdio: ['pipe', 'pipe', 'inherit'],
      // A line for each step, in the place of a list that is drawn again and again.
      env: { ...process.env, SHELL: '/bin/sh', TERM: 'dumb', NO_COLOR: '1' },
    });
    const open = [...facts];
    let [output, text, read, questions] = ['', '', 0, 0];
    const answer = (keys: string): void => {
      questions += 1;
      read = text.length;
      child.stdin.write(keys);
    };
    child.stdout.setEncoding('utf8');
    child.stdout.on('data', (chunk: string) => {
      output += chunk;
      text = plain(output);
      const unread = text.slice(read);
      const at = open.findIndex(([question]) => unread.includes(question));
      if (/\[y\/N\] $/.test(unread)) answer(refused !== undefined && unread.includes(refused) ? 'n\n' : 'y\n');
      else if (at !== -1) answer(`${open.splice(at, 1)[0]?.[1]}\r`);
    });
    child.on('error', reject);
    child.on('close', (code) => {
      resolve({ exitCode: code ?? 1, text, questions, elapsedMs: performance.now() - began });
    });
  });

const plain = (output: string): string => output.replaceAll(/(?!\n)\p{Cc}\[[\d;?]*[A-Za-z]|\r/gu, '');
