/** Runs the product as an admin would: bin/relais in a process of its own. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export interface Ended {
  /** 128 + the signal's number when a signal ended it. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly elapsedMs: number;
}

export interface Interruption {
  /** Sent as soon as its output says so. */
  readonly when: (stdout: string, stderr: string) => boolean;
  readonly signal: 'SIGINT' | 'SIGKILL';
}

/** RELAIS_PROGRAM names the bin/relais of another checkout, to see whether a test finds the faults of that version. */
const relais = process.env.RELAIS_PROGRAM ?? path.join(import.meta.dirname, '..', '..', 'bin', 'relais');

/** @param env on top of this process's own. @param program that of another version, where it is not this one. */
export const runRelais = (
  folder: string,
  words: readonly string[],
  interruption?: Interruption,
  env: Readonly<Record<string, string>> = {},
  program = relais,
): Promise<Ended> =>
  new Promise((resolve, reject) => {
    const began = performance.now();
    const child = spawn(program, words, {
      cwd: folder,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...env },
    });
    let stdout = '';
    let stderr = '';
    let sent = false;
    const interrupt = (): void => {
      if (interruption === undefined || sent || !interruption.when(stdout, stderr)) return;
      sent = true;
      child.kill(interruption.signal);
    };
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString();
      interrupt();
    });
    child.stderr.on('data', (chunk: Buffer) => {
      stderr += chunk.toString();
      interrupt();
    });
    child.on('error', reject);
    child.on('close', (code, signal) => {
      const exitCode = code ?? (signal === 'SIGKILL' ? 137 : 130);
      resolve({ exitCode, stdout, stderr, elapsedMs: performance.now() - began });
    });
  });

/** Runs the bin/relais of an earlier version, without the lines of relais.yaml that keep its defaults today, and which it does not know. */
export const runEarlierRelais = async (program: string, folder: string, words: readonly string[]): Promise<Ended> => {
  const file = path.join(folder, 'relais.yaml');
  const text = readFileSync(file, 'utf8');
  writeFileSync(
    file,
    text.replaceAll(/, (user: www-data|default: yes)|^ *(accept: .*|backups: none|default: yes)\n/gm, ''),
  );
  return await runRelais(folder, words, undefined, {}, path.resolve(program)).finally(() => writeFileSync(file, text));
};
