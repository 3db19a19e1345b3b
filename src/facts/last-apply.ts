/** Reads the newest apply in a host's history: its ID, how it ended, and whether it still waits for its confirmation. */
import { look } from '../command/command.ts';
import { defineFact } from './fact.ts';

export const historyFolder = '/var/lib/relais/history';

/** In memory, so that a reboot removes it. Only root can write to the folder. */
export const lockFile = '/run/relais/lock';

export interface LastApply {
  /** The name of its folder, such as `20261122-155012-7f3a`. */
  readonly id: string;
  /** Applies whose rollback timers are still set, or have not restored everything yet. The oldest is first. */
  readonly unconfirmed: readonly string[];
  /**
   * `armed`: a timer is set. It restores everything unless the apply is confirmed.
   * `fired`: everything is being restored, or this was interrupted and will continue.
   */
  readonly rollbackTimer: 'armed' | 'fired' | 'none';
  /** When the timer fires, if it is set and the host has not rebooted since. */
  readonly due?: {
    readonly inSeconds: number;
    /** `HH:MM:SS` on the host's clock. */
    readonly at: string;
  };
  /** Whether it has the host's lock now. */
  readonly underWay: 'yes' | 'no';
  /** One line of JSON that the host wrote at the end. '' if the apply is running or was interrupted. */
  readonly outcome: string;
}

const body = `my ($history, $lock) = @ARGV;
my $line = sub { open my $file, "<", shift or return ""; my $text = <$file> // ""; chomp $text; $text };
my @ids = sort map { m{([^/]+)$} } grep { -d } glob "$history/[0-9]*" or return;
my $id = $ids[-1];
my $fired = sub { -e "$history/$_[0]/fired" && !-e "$history/$_[0]/outcome.json" };
my @armed = grep { -e "$history/$_/armed" || $fired->($_) } @ids;
my ($guard, $due, $work) = ($fired->($id) ? "fired" : "none", "", "no");
if (-e "$history/$id/armed") {
  $guard = "armed";
  my $unit = "relais-rollback-$id.timer";
  open my $output, "-|", "systemctl", "show", "--property=ActiveEnterTimestampMonotonic", "--value", $unit;
  my ($since) = (<$output> // "") =~ /^(\\d+)/;
  my ($up) = split / /, $line->("/proc/uptime");
  my $left = int(($since // 0) / 1e6 + $line->("$history/$id/armed") - $up);
  if ($since && $left >= 0) {
    my @at = localtime(time + $left);
    $due = sprintf "%d %02d:%02d:%02d", $left, @at[2, 1, 0];
  }
}
if (open my $held, "<", $lock) {
  my ($pid) = split / /, <$held> // "";
  my $holder = <$held> // "";
  $work = "yes" if $pid =~ /^\\d+$/ && kill(0, $pid) && index($holder, $id) >= 0;
}
print map { "$_\\n" } $id, $guard, $work, $due, join(" ", @armed), $line->("$history/$id/outcome.json");`;

/** Undefined if there was none yet. */
export const lastApply = defineFact<LastApply | undefined>({
  name: 'last-apply',
  ask: look(body, historyFolder, lockFile),
  read: ({ stdout }) => {
    const [id = '', rollbackTimer, underWay, due = '', timerSet = '', outcome = ''] = stdout.split('\n');
    if (!isApplyId(id)) return undefined;
    const { left, at } = /^(?<left>\d+) (?<at>\d\d:\d\d:\d\d)$/.exec(due)?.groups ?? {};
    return {
      id,
      unconfirmed: timerSet.split(' ').filter(isApplyId),
      rollbackTimer: rollbackTimer === 'armed' || rollbackTimer === 'fired' ? rollbackTimer : 'none',
      ...(left === undefined || at === undefined ? {} : { due: { inSeconds: Number(left), at } }),
      underWay: underWay === 'yes' ? 'yes' : 'no',
      outcome,
    };
  },
});

/** An ID is the start time on the controller's clock in UTC, and a random part. */
export const isApplyId = (text: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{4}$/.test(text);

export const appliedFile = '/var/lib/relais/applied.json';

/** The record of the last apply on a host; '' if there is none. */
export const appliedRecord = defineFact<string>({
  name: 'applied-record',
  ask: look(
    `-e $ARGV[0] or return;
open my $file, "<", $ARGV[0] or die "$ARGV[0]: $!\\n";
read $file, my $text, 1 << 24;
print $text`,
    appliedFile,
  ),
  read: (answer) => (answer.exitCode === 0 ? answer.stdout : ''),
});

/** relais.yaml after the newest successful apply or rollback; '' if unknown. */
export const fileApplied = defineFact<string>({
  name: 'file-applied',
  ask: look(
    `my $text = sub { open my $file, "<", shift or return ""; read $file, my $all, 1 << 22; $all // "" };
for my $folder (reverse sort grep { -d } glob "$ARGV[0]/[0-9]*") {
  next unless $text->("$folder/outcome.json") =~ /"outcome":"done"/;
  print $text->("$folder/relais.yaml");
  return;
}`,
    historyFolder,
  ),
  read: (answer) => (answer.exitCode === 0 ? answer.stdout : ''),
});

/** In the history of a node that is being removed. Unless that is undone, the end of the apply deletes the passwords in its backups. */
export const leftMark = '.left';
