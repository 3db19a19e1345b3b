/** Makes a lab host slow, by the bandwidth control of its cgroup: Documentation/scheduler/sched-bwc.rst of Linux. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { hostOfLab } from '../../src/extras/lab/log-in.ts';

/** The kernel's default. */
const periodUs = 100_000;

/** The limit also holds after a reboot. @param share of one core. @returns the function that removes the limit */
export const limitProcessor = (lab: Lab, host: string, share: number): (() => void) => {
  const { file, unlimited } = quotaOf(lab, host);
  const quota = String(Math.round(share * periodUs));
  const set = (value: string): void => {
    try {
      // Each write gives the group new time.
      if (readFileSync(file, 'utf8').split(/\s/)[0] !== value) writeFileSync(file, value);
    } catch (error) {
      // A host that is off has no cgroup.
      if (!['ENOENT', 'ENODEV'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    }
  };
  writeFileSync(file, quota);
  const timer = setInterval(() => set(quota), 500);
  return () => {
    clearInterval(timer);
    set(unlimited);
  };
};

const quotaOf = (lab: Lab, host: string): { readonly file: string; readonly unlimited: string } => {
  const inspect = ['inspect', '--format', '{{.State.Pid}} {{.Id}}', hostOfLab(lab, host).container];
  const [pid, id] = execFileSync(lab.engine, inspect, { encoding: 'utf8' }).trim().split(' ');
  const groups = readFileSync(`/proc/${pid}/cgroup`, 'utf8');
  const groupOf = (controller: string) => new RegExp(`^\\d+:${controller}:(.*?${id}[^/\\n]*)`, 'm').exec(groups)?.[1];
  const [v1, v2] = [groupOf('cpu(?:,cpuacct)?'), groupOf('')];
  if (v1 !== undefined) return { file: `/sys/fs/cgroup/cpu${v1}/cpu.cfs_quota_us`, unlimited: '-1' };
  if (v2 !== undefined) return { file: `/sys/fs/cgroup${v2}/cpu.max`, unlimited: 'max' };
  throw new Error(`${host} has no cgroup of its own:\n${groups}`);
};
