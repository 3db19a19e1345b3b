# Sends to the other hosts by UDP, and prints `LINK NAME` for each host that it received. If the port is in use (usually
# by Corosync), a raw socket gets a copy of all packets that the firewall of this host accepts (raw(7)).
# Parameters: port of link 0, token, own name, rounds at most, rounds after all others were received,
# ms between two rounds; then `LINK OWN-ADDRESS NAME ADDRESS` for each other host.
# It prints `listening`, and later `sent`. After each, it waits for a byte on stdin.
use strict;
use Errno qw(EADDRINUSE);
use Socket qw(inet_pton pack_sockaddr_in pack_sockaddr_in6 AF_INET AF_INET6);
my ($port, $token, $name, $most, $last, $every, @words) = @ARGV;
$| = 1;

# Sockets. 2 is SOCK_DGRAM, 3 SOCK_RAW, 17 UDP. Exit codes: 69 the address is not usable, 77 no raw socket is allowed.
sub at {
    my ($ip, $p) = @_;
    $ip =~ /:/ ? pack_sockaddr_in6($p, inet_pton(AF_INET6, $ip)) : pack_sockaddr_in($p, inet_pton(AF_INET, $ip));
}

sub family { $_[0] =~ /:/ ? AF_INET6 : AF_INET }
sub udp {
    my ($ip, $p) = @_;
    socket(my $s, family($ip), 2, 17) or exit 69;
    bind($s, at($ip, $p)) ? $s : $!{EADDRINUSE} ? undef : exit 69;
}

sub raw { my ($ip) = @_; socket(my $s, family($ip), 3, 17) or exit 77; bind($s, at($ip, 0)) or exit 69; $s }

# For each link a socket that receives and one that sends, and a packet for each other host.
my (%in, %out, @send, %heard, %raw);
for (@words) {
    my ($link, $own, $other, $ip) = split / /;
    $in{$link} //= udp($own, $port + $link) // ($raw{$link} = raw($own));
    $out{$link} //= udp($own, 0);
    push @send, [$out{$link}, "relais $token $link $name", at($ip, $port + $link)];
}

# A raw IPv4 packet begins with its header, whose length is in its first byte; then comes UDP's, 8 bytes,
# the port in its second pair.
sub payload {
    my ($link, $got) = @_;
    return $got unless $raw{$link};
    $got = substr($got, 4 * (ord($got) & 15)) if length $got > 28 && ord($got) >> 4 == 4;
    length $got > 8 && unpack('x2n', $got) == $port + $link ? substr($got, 8) : '';
}

# Waits for a moment, and reads what has arrived.
sub receive {
    select(undef, undef, undef, $every / 1000);
    for my $turn (1 .. 500) {
        my $r = '';
        vec($r, fileno $_, 1) = 1 for values %in;
        last unless select($r, undef, undef, 0) > 0;
        for my $link (keys %in) {
            next unless vec($r, fileno $in{$link}, 1) && defined recv($in{$link}, my $got, 2000, 0);
            my ($mark, $sent_token, $of, $who) = split / /, payload($link, $got);
            next unless ($mark // '') eq 'relais' && $sent_token eq $token && $of eq $link && !$heard{"$link $who"}++;
            print "$link $who\n";
        }
    }
}

# Reports a stage, and receives until all hosts have reached it.
sub await_all {
    print "$_[0]\n";
    my $stdin = '';
    vec($stdin, fileno STDIN, 1) = 1;
    receive() until select(my $ready = $stdin, undef, undef, $every / 1000) > 0;
    sysread(STDIN, my $byte, 1);
}

await_all('listening');
while ($most-- > 0 && $last > 0) {
    $last-- if keys %heard == @send;
    send($_->[0], $_->[1], 0, $_->[2]) for @send;
    receive();
}
await_all('sent');
receive() if keys %heard < @send;
