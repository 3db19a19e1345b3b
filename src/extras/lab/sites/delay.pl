# Delays and loses the packets between the sites of a lab, for kernels without netem.
# Parameters: a TUN device, the delay of one way in ms, the most that jitter adds in ms, the share of lost packets.
use strict;
use warnings;
use Fcntl qw(O_RDWR O_NONBLOCK);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

my ($device, $delay, $jitter, $loss) = @ARGV;
sub now { return 1000 * clock_gettime(CLOCK_MONOTONIC) }

sysopen my $tun, '/dev/net/tun', O_RDWR | O_NONBLOCK or die "/dev/net/tun: $!\n";
# TUNSETIFF with IFF_TUN | IFF_NO_PI. The program before this one may still hold the device.
my ($request, $turns) = (pack('Z16 s x22', $device, 0x1001), 0);
until (ioctl $tun, 0x400454ca, $request) {
    die "$device: $!\n" if ++$turns > 100;
    select undef, undef, undef, 0.02;
}

# Pairs of a time and a packet, the earliest first. A real line keeps the order between two hosts.
my (@queue, %last_due);
vec(my $wanted = '', fileno $tun, 1) = 1;
while (1) {
    my $wait = @queue ? ($queue[0][0] - now()) / 1000 : undef;
    select my $ready = $wanted, undef, undef, $wait if !defined $wait || $wait > 0;
    for (1 .. 64) {
        if (!sysread $tun, my $packet, 65536) { $!{EAGAIN} ? last : exit }
        elsif (rand() >= $loss && @queue < 20_000) {
            my ($hosts, $due) = (substr($packet, 12, 8), now() + $delay + $jitter * rand);
            $due = $last_due{$hosts} if $due < ($last_due{$hosts} // 0);
            $last_due{$hosts} = $due;
            my $at = @queue;
            $at-- while $at > 0 && $queue[ $at - 1 ][0] > $due;
            splice @queue, $at, 0, [ $due, $packet ];
        }
    }
    my $now = now();
    syswrite $tun, (shift @queue)->[1] while @queue && $queue[0][0] <= $now;
}
