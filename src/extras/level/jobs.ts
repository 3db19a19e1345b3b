/** A cron job or a timer that is copied as it is would run on both nodes. It needs the condition of `relais twin`. */
import { command } from '../../command/command.ts';
import { guardedService, guardFile, guardProgram, withCondition } from '../../facts/setup/job-conditions.ts';
import type { Host } from '../../hosts/host.ts';
import { guardOf } from '../twin/only-once.ts';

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
    // In a new file with a condition, the admin has decided for each line.
    const isDecided = there === undefined && text.includes(guardFile);
    const guarded = isDecided ? text : withCondition(path, text, there, address);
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
