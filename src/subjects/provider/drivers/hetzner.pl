# Made by relais: Hetzner Cloud (docs.hetzner.cloud).
# Floating IPs, alias addresses of private networks, and the power of servers.
package relais::hetzner;
use strict;
use warnings;

# ---- Requests to the API ----
sub title { return 'Hetzner Cloud' }
sub url { return 'https://api.hetzner.cloud/v1' }
sub login { my (undef, $login) = @_; return main::option(header => "Authorization: Bearer $login->{token}") }
sub error { my (undef, $answer) = @_; my $error = $answer->{error} // {}; return @{$error}{qw(code message)} }
# Something else is being done with the server or the address.
sub is_busy {
    my (undef, undef, $code) = @_;
    return $code =~ /^(?:locked|conflict|timeout|resource_unavailable|maintenance)$/;
}

# Lists come in pages.
sub all {
    my ($kind) = @_;
    my ($page, @all) = (1);
    while ($page) {
        my $answer = main::call(GET => "/$kind?page=$page&per_page=50");
        push @all, @{ $answer->{$kind} // [] };
        $page = $answer->{meta}{pagination}{next_page};
    }
    return @all;
}

my $servers;
sub servers { $servers //= [all('servers')]; return @$servers }

# ---- The address ----
sub interfaces {
    return map {
        my ($id, $public) = ($_->{id}, $_->{public_net});
        (
            (map { { server => $id, ip => $_ } } grep { defined } $public->{ipv4}{ip}, $public->{ipv6}{ip}),
            map { { server => $id, ip => $_->{ip}, network => $_->{network}, mac => $_->{mac_address} } }
                @{ $_->{private_net} }
        );
    } servers();
}

# A floating IPv6 is a whole network of 64 bits.
sub floating {
    my ($ip) = @_;
    return (grep { main::is_in($ip, $_->{ip}) } all('floating_ips'))[0]
        // main::stop(1, "this project has no floating IP $ip");
}

# The address is private if no floating IP has it: an alias address in a network of the servers.
sub is_private {
    my ($ip) = @_;
    return grep { main::is_in($ip, $_) } qw(10.0.0.0/8 172.16.0.0/12 192.168.0.0/16);
}

# Another network of the project may have the same address, so only those of this node count.
sub aliased {
    my ($ip) = @_;
    undef $servers;
    my $here = main::own_server();
    my %own = map { $_->{network} => 1 } map { @{ $_->{private_net} } } grep { $_->{id} eq $here } servers();
    for my $server (servers()) {
        for my $net (grep { $own{ $_->{network} } } @{ $server->{private_net} }) {
            return ($server, $net) if grep { $_ eq $ip } @{ $net->{alias_ips} };
        }
    }
    return;
}

sub holder {
    my (undef, $ip) = @_;
    if (is_private($ip)) { my ($server) = aliased($ip); return $server && $server->{id} }
    my $floating = floating($ip);
    main::id_of("address $ip", sub { $floating->{id} });
    return $floating->{server};
}

# An action runs on after its request was answered. Returns whether it succeeded.
sub finish {
    my ($answer) = @_;
    my $action = $answer->{action};
    while ($action->{status} eq 'running') {
        main::pause(0.3, "$action->{command} takes too long");
        $action = main::call(GET => "/actions/$action->{id}")->{action};
    }
    return 1 if $action->{status} eq 'success';
    # The caller tries again.
    main::pause(1, "$action->{command} failed: $action->{error}{message}");
    return 0;
}

# Returns whether the address is certainly there.
sub take {
    my (undef, $ip, $server) = @_;
    return take_alias($ip, $server) if is_private($ip);
    my $id = main::id_of("address $ip", sub { floating($ip)->{id} });
    my $is_assigned =
        eval { finish(main::call(POST => "/floating_ips/$id/actions/assign", { server => 0 + $server })) };
    return $is_assigned if defined $is_assigned;
    die $@ if !ref $@ || ($@->{said} // '') ne 'floating_ip_assigned';
    # Assigned to another server, or by an earlier request whose answer was lost.
    my $holder = floating($ip)->{server};
    return 1 if $holder && $holder eq $server;
    finish(main::call(POST => "/floating_ips/$id/actions/unassign")) if $holder;
    return;
}

# The request replaces all alias addresses of that server in that network.
sub set_aliases {
    my ($server, $net, @ips) = @_;
    finish(main::call(
        POST => "/servers/$server->{id}/actions/change_alias_ips",
        { network => 0 + $net->{network}, alias_ips => \@ips }
    ));
    return;
}

sub take_alias {
    my ($ip, $id) = @_;
    my ($holder, $net) = aliased($ip);
    return set_aliases($holder, $net, @{ $net->{alias_ips} }) if $holder && $holder->{id} eq $id;
    set_aliases($holder, $net, grep { $_ ne $ip } @{ $net->{alias_ips} }) if $holder;
    my ($server) = grep { $_->{id} eq $id } servers();
    my @nets = @{ $server->{private_net} };
    # The network that the former holder had it in, or the one whose addresses are most like it.
    my ($own) = grep { $net && $_->{network} eq $net->{network} } @nets;
    for my $bits (reverse 8 .. 31) {
        $own //= (grep { main::is_in($ip, "$_->{ip}/$bits") } @nets)[0];
    }
    set_aliases(
        $server,
        $own // main::stop(1, "the server of this node is in no network with $ip"),
        @{ $own->{alias_ips} }, $ip
    );
    return;
}

# ---- Power ----
sub state {
    my (undef, $server) = @_;
    return main::call(GET => "/servers/$server")->{server}{status} eq 'off' ? 'off' : 'on';
}

# Done when the provider reports the action as a success.
sub switch {
    my (undef, $server, $to) = @_;
    1 while !finish(main::call(POST => "/servers/$server/actions/power$to"));
    return;
}

1;
