/** The processor time of each program on a lab host, with that of the processes which it has started: proc_pid_stat(5). */
import { setTimeout as pause } from 'node:timers/promises';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { on } from '../two-places/site.ts';

/** Returns the percent of a core by program. The names of others than relais's own are in brackets. */
export const measurePrograms = async (lab: Lab, host: string, seconds: number): Promise<Map<string, number>> => {
  const before = await readTicks(lab, host);
  await pause(seconds * 1000);
  const after = await readTicks(lab, host);
  // A tick is a hundredth of a second.
  return new Map(
    [...after.ticks].map(([name, ticks]) => [name, (ticks - (before.ticks.get(name) ?? 0)) / (after.atS - before.atS)]),
  );
};

const listProcesses = String.raw`sub text { open my $file, '<', $_[0] or return ''; return join '', <$file> }
print text('/proc/uptime');
for my $process (glob '/proc/[0-9]*') {
    my ($unit) = text("$process/cgroup") =~ m{/([^/\n]+)\.(?:service|scope)$}m or next;
    my ($name, $rest) = text("$process/stat") =~ /\((.*)\) (.*)/ or next;
    my @stat = split ' ', $rest;
    print join("\t", $unit, $name, $stat[11] + $stat[12], $stat[13] + $stat[14]), "\n";
}`;

const readTicks = async (lab: Lab, host: string) => {
  const [uptime = '', ...lines] = (await on({ lab }, host, 'perl -e "$1"', listProcesses)).split('\n');
  const ticks = new Map<string, number>();
  const add = (name: string, count = '0') => ticks.set(name, (ticks.get(name) ?? 0) + Number(count));
  for (const [unit = '', name = '', own, ofChildren] of lines.map((line) => line.split('\t'))) {
    add(programOf(unit, name), own);
    add(startedBy[name] ?? programOf(unit, name), ofChildren);
  }
  return { atS: Number.parseFloat(uptime), ticks };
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
