/** An admin of a lab: types relais in the folder of a relais.yaml, and scripts on the hosts. */
import { expect, vi } from 'vitest';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import { type Ended, runRelais } from './run-relais.ts';

interface Admin {
  /** Runs relais, whatever its exit code is. */
  readonly run: (...words: readonly string[]) => Promise<Ended>;
  /** Runs relais, which has to succeed. @returns its standard output */
  readonly relais: (...words: readonly string[]) => Promise<string>;
  /** Like `relais`. @returns its standard output and its standard error */
  readonly readAll: (...words: readonly string[]) => Promise<string>;
  readonly status: () => Promise<ClusterStatus>;
  /** The node that has the address of the first service, or ''. */
  readonly serving: () => Promise<string>;
  /** Waits until `relais status` has a finding with this message, and returns its remedy. */
  readonly remedyFor: (message: string | RegExp) => Promise<string>;
  /** Runs a script of sh as root, which has to succeed. The words are its parameters. @returns its output, trimmed */
  readonly on: (host: string, script: string, ...words: readonly string[]) => Promise<string>;
  /** Like `on`, whatever its exit code is. */
  readonly tryOn: (host: string, script: string, ...words: readonly string[]) => Promise<string>;
}

/**
 * For `vi.waitFor` around a run of relais. Each run needs the processors of this machine and of all nodes for about a second: without a pause it takes them
 * from the cluster that it waits for, and from other labs.
 */
export const patiently = (timeout: number) => ({ timeout, interval: 2000 });

/** A script may install packages on a busy machine. */
const timeoutMs = 600_000;

/** Both are functions, because lab and folder exist only while the tests run. */
export const adminOf = (lab: () => Lab, folder: () => string): Admin => {
  const run: Admin['run'] = (...words) => runRelais(folder(), words);
  const succeed = async (words: readonly string[]): Promise<Ended> => {
    const ended = await run(...words);
    expect(ended.exitCode, `relais ${words.join(' ')}\n${ended.stdout}${ended.stderr}`).toBe(0);
    return ended;
  };
  const status: Admin['status'] = async () => {
    const { stdout, stderr } = await run('status', '--output', 'json');
    expect(stdout, stderr).not.toBe('');
    return JSON.parse(stdout) as ClusterStatus;
  };
  return {
    run,
    relais: async (...words) => (await succeed(words)).stdout,
    readAll: (...words) => succeed(words).then(({ stdout, stderr }) => stdout + stderr),
    status,
    serving: async () => (await status()).services[0]?.carriers[0] ?? '',
    remedyFor: (wanted) =>
      vi.waitFor(async () => {
        const { findings } = await status();
        const found = findings.find(({ message }) =>
          typeof wanted === 'string' ? message.includes(wanted) : wanted.test(message),
        );
        expect(found, `${wanted} is not among ${JSON.stringify(findings)}`).toBeDefined();
        return found?.remedy ?? '';
      }, patiently(400_000)),
    on: (host, script, ...words) => on(lab(), host, script, ...words),
    tryOn: async (host, script, ...words) =>
      (await runOn(lab(), host, ['sh', '-c', script, 'sh', ...words], { timeoutMs })).stdout.trim(),
  };
};

/** The admin's `on`, for callers that have a lab and no folder. */
export const on = async (lab: Lab, host: string, script: string, ...words: readonly string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await runOn(lab, host, ['sh', '-c', script, 'sh', ...words], { timeoutMs });
  expect(exitCode, `${host}: ${script}\n${stdout}${stderr}`).toBe(0);
  return stdout.trim();
};
