# Whether this node has an address. No packet is sent. With ip_nonlocal_bind, a bind alone succeeds on every node.
# But IPv4 has no route from a foreign address, and IPv6 takes the target as its source if it can (RFC 6724, rule 1).
use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6 unpack_sockaddr_in6);

sub is_here {
    my ($ip) = @_;
    my $family = $ip =~ /:/ ? AF_INET6 : AF_INET;
    socket my $socket, $family, SOCK_DGRAM, 0 or return 0;
    my $address = inet_pton($family, $ip);
    return bind($socket, pack_sockaddr_in(0, $address)) && connect($socket, pack_sockaddr_in(9, $address))
        if $family == AF_INET;
    connect $socket, pack_sockaddr_in6(9, $address) or return 0;
    return (unpack_sockaddr_in6(getsockname $socket))[1] eq $address;
}

# In a move, the address may be here while these folders are still written on another node, or already.
sub is_written_here {
    my ($ip, @folders) = @_;
    return is_here($ip) && !grep { -e '/run/relais-elsewhere/files' . tr{/}{:}r } @folders;
}
