# Runs a program while new visitors wait, after those who have come are served. It follows hold-visitors.pl in one file.
# $ARGV[0]: their addresses or ports between commas.
# $ARGV[1]: a shell command that prints something as long as requests use what the program interrupts, or ''.
# The program and its parameters come after them.
use strict;
use warnings;
use Time::HiRes qw(sleep time);

my ($visited, $uses, @program) = @ARGV;
my @visited = split /,/, $visited;
$SIG{$_} = sub { release(@visited); exit 143 }
    for qw(HUP INT TERM);
my $began = time;
if (hold(@visited)) {
    finish_requests(@visited);
    # A first request that is at work looks like a connection at rest where it uses TLS.
    while ($uses ne '' && time < $began + 8 && `$uses` =~ /\S/) { sleep 0.1 }
}
my $code = system @program;
release(@visited);
printf "new visitors waited for %.1f s\n", time - $began;
exit($code == 0 ? 0 : 1);
