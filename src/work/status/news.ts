/** Reports that something may have changed on a node. A single command waits there, which costs almost nothing. */
import { type Command, command, withTimeout } from '../../command/command.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { serversOf } from '../../config/servers.ts';
import { lockFile } from '../../facts/last-apply.ts';

/**
 * Waits for messages from the cluster's daemons, from systemd about the servers, and from the kernel about addresses. Checks the lock file
 * every second. The lines have no content: the reader queries the status itself.
 */
const program = `my ($file, @matches) = @ARGV;
$| = 1;
my @sources = map { open(my $source, "-|", @$_) or die "relais: $_->[0]: $!\\n"; $source }
  [qw(journalctl --quiet --follow --lines=0 --output=cat), @matches], [qw(ip monitor address)];
my $wanted = "";
vec($wanted, fileno $_, 1) = 1 for @sources;
sub holder {
  open my $lock, "<", $file or return "";
  my ($pid) = split " ", <$lock> // "";
  $pid && kill(0, $pid) ? $pid : "";
}
my $holder = holder();
print "news\\n";
while (1) {
  my $news = select(my $ready = $wanted, undef, undef, 1) > 0;
  my $output = "";
  for (grep { $news && vec($ready, fileno $_, 1) } @sources) { sysread($_, $output, 65536, length $output) or exit 1 }
  # On a busy machine, Pacemaker prints this every 30 seconds.
  $news = $output =~ /^(?!.*CPU load detected)./m;
  my $now = holder();
  print "news\\n" if $news || $now ne $holder;
  $holder = $now;
}
`;

const daemons = ['corosync.service', 'corosync-qdevice.service', 'pacemaker.service'];

/** Prints a line at its start and at every event. Runs until it is stopped. */
export const awaitNews = (config: ClusterConfig): Command => {
  const matches = [
    ...daemons.map((unit) => `_SYSTEMD_UNIT=${unit}`),
    // Messages of systemd about a unit: systemd.journal-fields(7).
    ...[...daemons, ...serversOf(config).map(({ unit }) => unit)].map((unit) => `UNIT=${unit}`),
  ];
  const words = matches.flatMap((match, index) => (index === 0 ? [match] : ['+', match]));
  return {
    ...withTimeout(command('perl', '-e', program, lockFile, ...words), 24 * 3_600_000),
    name: 'news',
  };
};
