# Runs a program while new visitors wait, after those who have come are served. It follows hold-visitors.pl in one file.
# $ARGV[0]: their addresses or ports between commas.
# $ARGV[1]: a shell command that prints something as long as requests use what the program interrupts, or ''.
# The program and its parameters come after them.
#
# A hand-over has a step for each of --end-keep-alive, --hold and --release. These come first, and have no program.
use strict;
use warnings;
use POSIX ();
use Time::HiRes qw(sleep time);

my $step = $ARGV[0] =~ /^--/ ? shift : '';
# Also for the child below, which has another pid.
my $holder = $step ? 'move' : "process$$";
sub holder { return $holder }

my ($visited, $uses, @program) = @ARGV;
my @visited = split /,/, $visited;

sub hold_and_drain {
    my $until = time + 8;
    hold(@visited) or return 0;
    my $cut = finish_requests(@visited);
    # src/work/hand-over-times.ts reads this.
    print "uploads cut: $cut\n" if $cut && $step;
    # A first request that is at work looks like a connection at rest where it uses TLS.
    while ($uses ne '' && time < $until && (() = connections(@visited)) && `$uses` =~ /\S/) { sleep 0.1 }
    return 1;
}

# Uploads get this time while everybody is served; in the drain, they would hold up all sites. Later ones are not waited
# for, or a busy site would always take the whole time.
sub await_uploads {
    my ($until, %first) = (time + 15, find_uploads());
    while (%first && time < $until && !has_failing_server()) {
        # PostgreSQL moves first, and everybody waits already.
        last if `nft list tables` =~ /relais_hold_/;
        sleep 0.2;
        my %now = find_uploads();
        # One that gets more than it sends only asks for many pages.
        delete @first{ grep { !defined $now{$_} || $now{$_} < $first{$_} - 4096 } keys %first };
    }
    return;
}

# Returns for each client and port how many more bytes it has sent than received.
sub find_uploads {
    my %surplus;
    for my $line (grep { is_uploading($_) } connections(@visited)) {
        my ($in, $out) = map { $line =~ /\b$_:(\d+)/ ? $1 : 0 } qw(bytes_received bytes_sent);
        $surplus{ (split ' ', $line)[3] } = $in - $out;
    }
    return %surplus;
}

if ($step eq '--end-keep-alive') {
    await_uploads();
    end_connections(@visited);
}
hold_and_drain() or die "nft does not accept the rules that hold visitors\n" if $step eq '--hold';
release(@visited) if $step eq '--release';
exit 0 if $step;

$SIG{$_} = sub { release(@visited); exit 143 }
    for qw(HUP INT TERM);
# A program that is killed can't release them. This one sees its pipe end, and is in no group that is killed with it.
pipe my $ended, my $runs or die "pipe: $!\n";
if ((fork // die "fork: $!\n") == 0) {
    POSIX::setsid();
    close $runs;
    open $_, '+<', '/dev/null' for *STDIN, *STDOUT, *STDERR;
    release(@visited) if !sysread $ended, my $done, 1;
    POSIX::_exit(0);
}
end_connections(@visited);
my $began = time;
hold_and_drain();
my $code = system @program;
release(@visited);
syswrite $runs, 'x';
printf "new visitors waited for %.1f s\n", time - $began;
exit($code == 0 ? 0 : 1);
