/** Reads from the lock file who is using relais on a host. */
import { look } from '../../command/command.ts';
import { defineFact } from '../../facts/fact.ts';
import { lockFile } from '../../facts/last-apply.ts';
import { printableLine } from '../../hosts/printable.ts';

const works = [
  'apply',
  'rollback',
  'drill',
  'upgrade',
  'move',
  'standby',
  'resume',
  'reboot',
  'maintenance',
  'leave',
  'level',
  'restart',
  'adopt',
  'tables',
] as const;

/** The holder of the lock on a cluster's nodes. */
export interface LockHolder {
  /** The login on the controller. */
  readonly who: string;
  /** The controller's name. */
  readonly from: string;
  readonly doing: (typeof works)[number];
  /** The cluster's file, as given on the command line. */
  readonly file: string;
  /** For an apply or a rollback, also the name of its folder in the history. */
  readonly id: string;
}

/** Returns undefined if the line is not valid. */
export const readHolder = (line: string): LockHolder | undefined => {
  try {
    const json = JSON.parse(line) as Partial<Record<keyof LockHolder, unknown>>;
    const word = (key: keyof LockHolder): string =>
      typeof json[key] === 'string' ? printableLine(json[key], 120) : 'unknown';
    const doing = works.find((one) => one === json.doing) ?? 'apply';
    return { who: word('who'), from: word('from'), doing, file: word('file'), id: word('id') };
  } catch {
    return undefined;
  }
};

/** Formats a duration, for example `3 min`. */
export const sinceText = (seconds: number): string =>
  seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;

export interface WorkUnderWay extends Pick<LockHolder, 'doing' | 'who' | 'from'> {
  /** Measured by the host's clock. */
  readonly sinceSeconds: number;
}

/** Checks the process too, because the lock file stays after the process has ended. */
const body = `open my $lock, "<", $ARGV[0] or return;
my ($head, $json) = <$lock>;
my ($pid, $since) = split " ", $head // "";
print time - $since, " $json" if $pid && defined $json && kill 0, $pid;`;

/** Undefined if relais is not running on the host. */
export const workUnderWay = defineFact<WorkUnderWay | undefined>({
  name: 'work-under-way',
  ask: look(body, lockFile),
  read: ({ stdout }) => {
    const [, seconds, line = ''] = /^(\d{1,9}) (.*)/.exec(stdout) ?? [];
    const holder = readHolder(line);
    if (seconds === undefined || holder === undefined) return undefined;
    const { doing, who, from } = holder;
    return { doing, who, from, sinceSeconds: Number(seconds) };
  },
});
