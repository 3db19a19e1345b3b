# Made by relais: dedicated servers of Hetzner (robot.hetzner.com/doc/webservice). Failover IPs, and resets.
package relais::hetzner_robot;
use strict;
use warnings;

sub title { return 'Hetzner Robot' }
sub url { return 'https://robot-ws.your-server.de' }
sub login { my (undef, $login) = @_; return main::option(user => "$login->{user}:$login->{password}") }
sub error { my (undef, $answer) = @_; my $error = $answer->{error} // {}; return @{$error}{qw(code message)} }
sub is_busy { my (undef, undef, $code) = @_; return $code =~ /^(?:FAILOVER_LOCKED|RATE_LIMIT_EXCEEDED)$/ }
# An address is switched when the answer comes: after 40 to 60 s.
sub longest_answer { return 100 }
# An hour has 100 questions about failover IPs.
sub seconds_between { return 300 }
# After three wrong logins, Hetzner does not answer this node for 10 minutes.
sub seconds_after_refusal { return 600 }

sub encode {
    my (undef, $data) = @_;
    my $form = join '&', map { my $value = $data->{$_}; $value =~ s/([^\w.-])/sprintf '%%%02X', ord $1/ge; "$_=$value" }
        sort keys %$data;
    return ($form, 'application/x-www-form-urlencoded');
}

my $servers;
sub servers { return map { $_->{server} } @{ $servers //= main::call(GET => '/server') } }

sub server_at {
    my ($ip) = @_;
    my ($found) = grep { $_->{server_ip} eq $ip } servers();
    return $found // main::stop(1, "there is no server $ip");
}

# It knows public addresses only. A server is known by its main one.
sub interfaces {
    return map {
        my $server = $_;
        map { { server => $server->{server_ip}, ip => $_ } } $server->{server_ip}, @{ $server->{ip} // [] },
            map { "$_->{ip}/$_->{mask}" } @{ $server->{subnet} // [] };
    } servers();
}

# A failover IPv6 is a whole network of 64 bits.
sub failover {
    my ($ip) = @_;
    return main::call(GET => "/failover/$ip")->{failover} if $ip !~ /:/;
    my ($found) = grep { main::is_in($ip, "$_->{ip}/64") }
        grep { $_->{ip} =~ /:/ } map { $_->{failover} } @{ main::call(GET => '/failover') };
    return $found // main::stop(1, "there is no failover IP $ip");
}

# For IPv6, a server is named by its network.
sub holder {
    my (undef, $ip) = @_;
    my $active = failover($ip)->{active_server_ip};
    return $active if ($active // '') !~ /:/;
    my ($found) = grep { $_->{server_ipv6_net} && main::is_in($active, "$_->{server_ipv6_net}/64") } servers();
    return $found ? $found->{server_ip} : $active;
}

sub take {
    my (undef, $ip, $server) = @_;
    my ($net, $target) = $ip =~ /:/ ? (failover($ip)->{ip}, server_at($server)->{server_ipv6_net}) : ($ip, $server);
    return if eval { main::call(POST => "/failover/$net", { active_server_ip => $target }); 1 };
    die $@ if !ref $@ || ($@->{said} // '') ne 'FAILOVER_ALREADY_ROUTED';
    return;
}

sub reset_path { my ($server) = @_; return '/reset/' . server_at($server)->{server_number} }
sub reset_of { my ($server) = @_; return main::call(GET => reset_path($server))->{reset} }

# Some models do not report it.
sub state {
    my (undef, $server) = @_;
    return (reset_of($server)->{operating_status} // '') eq 'shut off' ? 'off' : 'on';
}

# A server without a long press of its power button is reset: nothing that ran there runs on.
sub switch {
    my (undef, $server, $to) = @_;
    my $reset = reset_of($server);
    # The power button would switch it on again.
    return if $to eq 'off' && ($reset->{operating_status} // '') eq 'shut off';
    my %can = map { $_ => 1 } @{ $reset->{type} };
    my $shows = ($reset->{operating_status} // '') =~ /^(?:running|shut off)$/;
    my $type = $to eq 'on' ? 'power' : $can{power_long} && $shows ? 'power_long' : 'hw';
    main::call(POST => reset_path($server), { type => $type });
    main::await_state($server, $to) if $type ne 'hw' && $shows;
    return;
}

1;
