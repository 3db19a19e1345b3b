# Holds the lock of a host for as long as it runs: prints `held NEWEST`, the newest apply in the history or -.
# If another process has the lock, prints `busy SECONDS` and the line of its holder, and exits with 75.
# It uses only the clock of this host.
# Parameters: the file, its content (one line of JSON), the folder of the history, a text for the journal.
use strict;
use Fcntl qw(:flock);
my ($file, $record, $history, $title) = @ARGV;
$| = 1;
umask 077;
(my $folder = $file) =~ s{/[^/]*$}{};
mkdir $folder, 0700;
open(my $lock, '+>>', $file) or die "relais: $file: $!\n";
unless (flock($lock, LOCK_EX | LOCK_NB)) {
    # The holder writes its name directly after it got the lock. Until then, the file can have an old line.
    for (1 .. 50) {
        open(my $look, '<', $file) or last;
        my ($head, $title) = <$look>;
        my ($pid, $since) = split ' ', $head // '';
        if ($pid && defined $title && kill(0, $pid)) { printf "busy %d\n%s", time - $since, $title; exit 75 }
        select undef, undef, undef, 0.02;
    }
    print "busy 0\n\n";
    exit 75;
}
truncate $lock, 0;
syswrite $lock, "$$ " . time . "\n$record\n";
# The journal records who used the lock, and until when.
system 'logger', '-t', 'relais', '--', $title;
$SIG{TERM} = sub { close $lock; exec 'logger', '-t', 'relais', '--', "end of $title" };
my @ids;
if (opendir(my $past, $history)) {
    @ids = sort grep { /^[0-9]/ } readdir $past;
}
print "held ", $ids[-1] // '-', "\n";
sleep 3600 while 1;
