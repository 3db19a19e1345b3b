# Sends DNS queries at the same time, and prints a line for each: its number, and the answer in hex, `refused` or
# `silent`. Each parameter is PROTOCOL,SERVER,HEX. The server `resolver` is the first one in /etc/resolv.conf.
# It needs only perl-base.
use strict;
use warnings;
use IO::Select;
use IO::Socket::IP;

my $patience = 2;

sub resolver {
    open my $conf, '<', '/etc/resolv.conf' or return '127.0.0.1';
    return (map { /^\s*nameserver\s+(\S+)/ ? $1 : () } <$conf>)[0] // '127.0.0.1';
}

sub trouble { return $!{ECONNREFUSED} ? 'refused' : $!{ENETUNREACH} || $!{EADDRNOTAVAIL} ? 'no-route' : 'silent' }

sub ask {
    my ($protocol, $server, $query) = @_;
    $server = resolver() if $server eq 'resolver';
    my $socket = IO::Socket::IP->new(PeerHost => $server, PeerPort => 53, Proto => $protocol, Timeout => 2 * $patience)
        or return trouble();
    for my $try (1, 2) {
        # RFC 1035, 4.2.2: with TCP, a message begins with its length.
        if ($protocol eq 'udp') { defined send $socket, $query, 0 or return trouble() }
        elsif ($try == 1)       { syswrite $socket, pack 'n/a*', $query }
        next if !IO::Select->new($socket)->can_read($patience);
        sysread $socket, my $answer, 1900 or return trouble();
        return unpack 'H*', $protocol eq 'udp' ? $answer : substr $answer, 2;
    }
    return 'silent';
}

for my $number (0 .. $#ARGV) {
    next if fork // die "fork: $!\n";
    my ($protocol, $server, $hex) = split /,/, $ARGV[$number];
    syswrite STDOUT, "$number " . ask($protocol, $server, pack 'H*', $hex) . "\n";
    exit 0;
}
1 while wait > 0;
