# Made by relais: OVHcloud (api.ovh.com/console). Additional IPs of VPS and dedicated servers, and their power.
package relais::ovh;
use strict;
use warnings;
use Digest::SHA qw(sha1_hex);
use Time::Local qw(timegm);

# ---- Requests to the API ----
sub title { return 'OVHcloud' }
sub url {
    my (undef, $login) = @_;
    return $login->{region} eq 'us' ? 'https://api.us.ovhcloud.com/1.0' : "https://$login->{region}.api.ovh.com/1.0";
}

# Each request is signed with the provider's time, because the clock of this node may be wrong after a power cut.
my $ahead;
sub login {
    my (undef, $login, $method, $url, $body) = @_;
    return '' if $url =~ m{/auth/time$};
    $ahead //= main::call(GET => '/auth/time') - time;
    my $now = time + $ahead;
    my $signed = sha1_hex(join '+', @{$login}{qw(application_secret consumer_key)}, $method, $url, $body, $now);
    my %headers = (
        Application => $login->{application_key},
        Consumer => $login->{consumer_key},
        Signature => "\$1\$$signed",
        Timestamp => $now,
    );
    return join '', map { main::option(header => "X-Ovh-$_: $headers{$_}") } sort keys %headers;
}

# When the login expires, in seconds since 1970; 0 for one that does not.
# A validity has to be chosen with each consumer key, and is a day by default.
sub login_end {
    my ($year, $month, $day, $hour, $minute, $second, $sign, $hours, $minutes) =
        (main::call(GET => '/auth/currentCredential')->{expiration} // '') =~
        /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:\.\d+)?(?:([+-])(\d\d):?(\d\d)|Z)$/
        or return 0;
    return timegm($second, $minute, $hour, $day, $month - 1, $year) -
        ($sign ? "${sign}1" * ($hours * 3600 + $minutes * 60) : 0);
}

sub error { my (undef, $answer) = @_; return ref $answer eq 'HASH' ? @{$answer}{qw(errorCode message)} : () }
# A task for this address or server is running.
# A refusal to stop may also mean that the server is off: the caller looks.
sub is_busy { my (undef, $status, undef, undef, $path) = @_; return $status == 409 && $path !~ m{/stop$} }

# The service to which an address is routed.
# So a server is found by its own address, and the holder by the one that moves.
my %blocks;

# ---- The address ----
sub service_of {
    my ($ip) = @_;
    $blocks{$ip} //= (grep { main::is_in($ip, $_) } @{ main::call(GET => "/ip?ip=$ip") })[0] // return;
    my ($block) = $blocks{$ip} =~ s{/}{%2F}r;
    return (main::call(GET => "/ip/$block")->{routedTo} // {})->{serviceName};
}

# It knows public addresses only.
sub interfaces {
    my (undef, @addresses) = @_;
    return map { my $service = service_of($_); $service ? { server => $service, ip => $_ } : () } @addresses;
}

sub holder { my (undef, $ip) = @_; return service_of($ip) }

sub finish {
    my ($path, $task, $state) = @_;
    while ($task->{$state} =~ /^(?:init|todo|doing|waitingAck)$/) {
        main::pause(0.5, 'the task takes too long');
        $task = main::call(GET => "$path/" . ($task->{taskId} // $task->{id}));
    }
    # The caller looks whether it is done, and tries again.
    main::pause(1, "the task failed: $task->{$state}") if $task->{$state} ne 'done';
    return;
}

sub take {
    my (undef, $ip, $server) = @_;
    my $block =
        ($blocks{$ip} // (service_of($ip), $blocks{$ip})[-1] // main::stop(1, "there is no address $ip")) =~ s{/}{%2F}r;
    finish("/ip/$block/task", main::call(POST => "/ip/$block/move", { to => $server }), 'status');
    return;
}

# ---- Power ----
sub is_vps { my ($server) = @_; return $server =~ /^vps/ }
# Dedicated servers do not report it.
sub state {
    my (undef, $server) = @_;
    return is_vps($server) && main::call(GET => "/vps/$server")->{state} eq 'stopped' ? 'off' : 'on';
}

# A dedicated server is reset: nothing that ran there runs on.
sub switch {
    my (undef, $server, $to) = @_;
    if (is_vps($server)) {
        finish("/vps/$server/tasks", main::call(POST => "/vps/$server/" . ($to eq 'on' ? 'start' : 'stop')), 'state');
        main::await_state($server, $to);
        return;
    }
    finish("/dedicated/server/$server/task", main::call(POST => "/dedicated/server/$server/reboot"), 'status')
        if $to eq 'off';
    return;
}

1;
