# Made by relais: DigitalOcean (docs.digitalocean.com/reference/api). Reserved IPs, and the power of droplets.
package relais::digitalocean;
use strict;
use warnings;

sub title { return 'DigitalOcean' }
sub url { return 'https://api.digitalocean.com/v2' }
sub login { my (undef, $login) = @_; return main::option(header => "Authorization: Bearer $login->{token}") }
sub error { my (undef, $answer) = @_; return @{$answer}{qw(id message)} }
# A droplet or an address does one thing after the other.
sub is_busy { my (undef, undef, undef, $text) = @_; return $text =~ /pending event/i }

# Lists come in pages.
sub droplets {
    my ($page, @all) = (1);
    while ($page) {
        my $answer = main::call(GET => "/droplets?page=$page&per_page=200");
        push @all, @{ $answer->{droplets} };
        $page = $answer->{links}{pages}{next} ? $page + 1 : 0;
    }
    return @all;
}

# The networks of a customer never overlap, so a private address is as unique as a public one.
sub interfaces {
    return map {
        my $id = $_->{id};
        map { { server => $id, ip => $_->{ip_address} } } @{ $_->{networks}{v4} }, @{ $_->{networks}{v6} };
    } droplets();
}

sub reserved { my ($ip) = @_; return $ip =~ /:/ ? 'reserved_ipv6' : 'reserved_ips' }

sub holder {
    my (undef, $ip) = @_;
    my $kind = reserved($ip);
    my $answer = main::call(GET => "/$kind/$ip");
    my $droplet = ($answer->{reserved_ip} // $answer->{reserved_ipv6})->{droplet};
    return $droplet && $droplet->{id};
}

# Returns whether the action succeeded.
sub finish {
    my ($action) = @_;
    while ($action->{status} eq 'in-progress') {
        main::pause(0.3, "$action->{type} takes too long");
        $action = main::call(GET => "/actions/$action->{id}")->{action};
    }
    return 1 if $action->{status} eq 'completed';
    # The caller tries again.
    main::pause(1, "$action->{type} failed");
    return 0;
}

# Returns whether the address is certainly there.
sub take {
    my ($self, $ip, $server) = @_;
    my $kind = reserved($ip);
    my $is_assigned = eval {
        finish(main::call(POST => "/$kind/$ip/actions", { type => 'assign', droplet_id => 0 + $server })->{action});
    };
    return $is_assigned if defined $is_assigned;
    my $error = $@;
    # A droplet refuses a second reserved IP, also if it is the same one.
    die $error if !ref $error || ($error->{status} // 0) != 422 || ($self->holder($ip) // '') ne $server;
    return 1;
}

sub state {
    my (undef, $server) = @_;
    return main::call(GET => "/droplets/$server")->{droplet}{status} eq 'off' ? 'off' : 'on';
}

sub switch {
    my (undef, $server, $to) = @_;
    1 while !finish(main::call(POST => "/droplets/$server/actions", { type => "power_$to" })->{action});
    return;
}

1;
