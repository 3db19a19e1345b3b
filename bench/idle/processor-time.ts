/** The memory of each program on a lab host, and its processor time with that of the processes which it has started: proc_pid_stat(5). */
import { setTimeout as pause } from 'node:timers/promises';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { on } from '../two-places/site.ts';

export interface Cost {
  readonly percentOfCore: number;
  /** Shared pages count in part: Pss in proc_pid_smaps(5). */
  readonly memoryMib: number;
}

/** Returns it by program. The names of others than relais's own are in brackets. */
export const measurePrograms = async (lab: Lab, host: string, seconds: number): Promise<Map<string, Cost>> => {
  const before = await readTicks(lab, host);
  await pause(seconds * 1000);
  const after = await readTicks(lab, host);
  // A tick is a hundredth of a second. The lower memory counts, because one look may meet a process that is over soon.
  return new Map(
    [...after.ticks].map(([name, ticks]) => [
      name,
      {
        percentOfCore: (ticks - (before.ticks.get(name) ?? 0)) / (after.atS - before.atS),
        memoryMib: Math.min(before.memoryKib.get(name) ?? 0, after.memoryKib.get(name) ?? 0) / 1024,
      },
    ]),
  );
};

const listProcesses = String.raw`sub text { open my $file, '<', $_[0] or return ''; return join '', <$file> }
print text('/proc/uptime');
for my $process (glob '/proc/[0-9]*') {
    my ($unit) = text("$process/cgroup") =~ m{/([^/\n]+)\.(?:service|scope)$}m or next;
    my ($name, $rest) = text("$process/stat") =~ /\((.*)\) (.*)/ or next;
    my @stat = split ' ', $rest;
    my ($kib) = text("$process/smaps_rollup") =~ /^Pss: +(\d+)/m;
    print join("\t", $unit, $name, $stat[11] + $stat[12], $stat[13] + $stat[14], $kib // 0), "\n";
}`;

const readTicks = async (lab: Lab, host: string) => {
  const [uptime = '', ...lines] = (await on({ lab }, host, 'perl -e "$1"', listProcesses)).split('\n');
  const [ticks, memoryKib] = [new Map<string, number>(), new Map<string, number>()];
  const add = (sums: Map<string, number>, name: string, count = '0') =>
    sums.set(name, (sums.get(name) ?? 0) + Number(count));
  for (const [unit = '', name = '', own, ofChildren, kib] of lines.map((line) => line.split('\t'))) {
    add(memoryKib, programOf(unit, name), kib);
    add(ticks, programOf(unit, name), own);
    add(ticks, startedBy[name] ?? programOf(unit, name), ofChildren);
  }
  return { atS: Number.parseFloat(uptime), ticks, memoryKib };
};

/** Debian's own timers count, too. */
const timers = 'timers and detached processes';
const startedBy: Readonly<Record<string, string>> = { systemd: timers, 'pacemaker-execd': 'monitors' };

const programOf = (unit: string, name: string): string => {
  if (/^(syncthing|stunnel|conmon|valkey-server)/.test(name)) return `(${name})`;
  if (/^relais-(due|setup|files-watch)$/.test(unit)) return timers;
  if (unit === 'pacemaker' && !name.startsWith('pacemaker')) return /^(health|curl)$/.test(name) ? 'health' : timers;
  return /^(relais|compose|stack)-/.test(unit) ? unit : `(${unit.replace(/-[\da-f]{64}$/, '')})`;
};
