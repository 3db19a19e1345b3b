/** A cron job or a timer that is copied as it is would run on both nodes. It needs the condition of `relais twin`. */
import { command } from '../../command/command.ts';
import { guardedService, guardFile, guardJobs, guardProgram } from '../../facts/setup/job-conditions.ts';
import type { Host } from '../../hosts/host.ts';
import { guardOf } from '../twin/only-once.ts';

const isProgram = (path: string): boolean => /^\/etc\/cron\.\w+ly\//.test(path);

/**
 * Jobs that the other node has already stay as they are.
 * @param there the same file on the other node. @returns undefined if it can't get the condition
 */
export const withCondition = (
  path: string,
  text: string,
  there: string | undefined,
  address: string,
): string | undefined => {
  if (isProgram(path)) {
    const guarded = there === undefined || there.includes(guardFile) ? guardJobs(path, text, address) : text;
    return guarded.includes(guardFile) || there !== undefined ? guarded : undefined;
  }
  // The admin has decided for each line.
  if (there === undefined && text.includes(guardFile)) return text;
  const known = new Set(there?.split('\n'));
  return text
    .split('\n')
    .map((line) => (known.has(line) ? line : guardJobs(path, line, address)))
    .join('\n');
};

export interface Job {
  /** The file that needs the condition. */
  readonly path: string;
  /** With the condition. Undefined if it can't get one. */
  readonly text: string | undefined;
}

const textOn = async (host: Host, path: string): Promise<string | undefined> => {
  const content = await host.read(path);
  return content && Buffer.from(content).toString('latin1');
};

/** Those of the files and of the services of timers that have no condition yet. */
export const jobsWithoutCondition = async (
  [source, target]: readonly [Host, Host],
  { files, services }: { readonly files: readonly string[]; readonly services: readonly string[] },
  address: string,
): Promise<readonly Job[]> => {
  const jobs: Job[] = [];
  for (const path of files) {
    const [text = '', there] = await Promise.all([textOn(source, path), textOn(target, path)]);
    const guarded = withCondition(path, text, there, address);
    if (guarded !== text) jobs.push({ path, text: guarded });
  }
  for (const path of services.map(guardOf))
    if ((await source.read(path)) === undefined) jobs.push({ path, text: guardedService(address) });
  return jobs;
};

/** Owner and mode of a file stay. */
export const addConditions = async (source: Host, jobs: readonly Job[]): Promise<void> => {
  await source.write(guardFile, guardProgram, { mode: 0o755, owner: 'root:root' });
  for (const { path, text } of jobs) {
    const { stdout } = await source.run(command('stat', '--format=%a %U:%G', '--', path));
    const [, mode = '644', owner = 'root:root'] = /^(\d+) (\S+)/.exec(stdout) ?? [];
    if (text !== undefined)
      await source.write(path, Buffer.from(text, 'latin1'), { mode: Number.parseInt(mode, 8), owner });
  }
  await source.run(command('systemctl', 'daemon-reload'));
};
