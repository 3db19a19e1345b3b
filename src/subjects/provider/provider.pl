#!/usr/bin/perl
# Made by relais: asks a provider of rented servers which of them has an address, moves it,
# and switches servers off and on.
#
#   provider holder IP [SECONDS]   prints the node that has the address; `server ID` for a server that is no node,
#                                  `nobody` for none. An answer that is at most SECONDS old is used again.
#   provider take IP               moves the address to this node
#   provider off|on|state NODE     state prints `on` or `off`
#   provider servers               prints the server of each node
#   provider prove                 whether everything is found, and may be changed: it writes once more what is
#   provider ready IP              whether the address may move: the same for one address, before planned work
#   provider logins                prints when each login expires, in seconds since 1970, where the provider reports it
#   provider status                everything that is known of all addresses, as JSON, for relais status
#
# It tries again while the interface is busy or does not answer, for LIMIT seconds (an environment variable).
# Exit codes: 0 done, 1 refused, 75 no answer in time.
use strict;
use warnings;
use File::Basename qw(dirname);
use IPC::Open2;
use JSON::PP ();
use List::Util qw(max min uniq);
use Socket qw(AF_INET AF_INET6 inet_pton);
use Time::HiRes qw(sleep time);

# ---- Settings and logins ----
my $settings = '/etc/relais';
my $memory = '/run/relais-provider';
my $interfaces = '/sys/class/net';
my $until = time + ($ENV{LIMIT} || 60);
my $json = JSON::PP->new->utf8->canonical->allow_nonref;

sub read_file { my ($path) = @_; open my $in, '<', $path or return; local $/; return scalar <$in> }
sub stop { my ($code, $text) = @_; die { code => $code, text => $text } }

# The nodes, and the addresses with their providers. Secrets have a file for each provider.
my $known = $json->decode(read_file("$settings/provider.json") // '{}');
my ($driver, $name, $login);

sub use_driver {
    ($name) = @_;
    $driver = 'relais::' . $name =~ tr/-/_/r;
    my $file = dirname($0) . "/drivers/$name.pl";
    require $file;
    $login = $json->decode(read_file("$settings/provider-$name") // stop(1, "$settings/provider-$name can't be read"));
    check_login();
    return;
}

# Some providers block a node that tries a wrong login again and again.
# So it waits, or until relais apply writes another login.
sub refuse_login {
    return if !$driver->can('seconds_after_refusal');
    mkdir $memory, 0755;
    open my $out, '>', "$memory/$name.refused" or return;
    return;
}

sub check_login {
    my $refused = $driver->can('seconds_after_refusal') && (stat "$memory/$name.refused")[9] or return;
    return if $refused < (stat "$settings/provider-$name")[9] || time - $refused > $driver->seconds_after_refusal;
    stop(1, 'the login is wrong, so it is not tried again for some minutes');
}

# ---- Requests to the provider ----
# Waits before something is tried again, or gives up.
sub pause {
    my ($seconds, $why) = @_;
    stop(75, $why) if time + $seconds >= $until;
    sleep $seconds;
    return;
}

# In curl's configuration a value stands between quotes: curl(1), --config.
sub option { my ($key, $value) = @_; $value =~ s/([\\"])/\\$1/g; $value =~ s/[\r\n]//g; return qq($key = "$value"\n) }

# One request. All of it goes through curl's stdin, so that no list of processes has the token.
# Returns the HTTP status, or 0 and the reason; the headers; the body.
sub request {
    my ($method, $path, $body, $type) = @_;
    return (0, '', 'no time is left') if time >= $until;
    my $url = ($login->{url} // $driver->url($login)) . $path;
    my $seconds = max(1, min($driver->can('longest_answer') ? $driver->longest_answer : 15, $until - time));
    my $config = join '', "silent\nshow-error\ninclude\nsuppress-connect-headers\ngloboff\nstderr = \"-\"\n",
        option(request => $method), option(url => $url), option('proto' => '=http,https'),
        option('connect-timeout' => min(5, $seconds)), option('max-time' => sprintf '%.1f', $seconds),
        $driver->login($login, $method, $url, $body // ''),
        defined $body ? (option(header => "Content-Type: $type"), option('data-raw' => $body)) : ();
    local $SIG{PIPE} = 'IGNORE';
    my $pid = open2(my $out, my $in, 'curl', '-q', '--config', '-');
    print {$in} $config;
    close $in;
    my $answer = do { local $/; <$out> }
        // '';
    waitpid $pid, 0;
    my $head = '';
    # A proxy and `100 Continue` have headers of their own.
    $head = $1 while $answer =~ s/\A(HTTP\/[\d.]+ \d.*?\r?\n\r?\n)//s;
    my ($status) = $head =~ /\AHTTP\S+ (\d+)/;
    if ($? || !defined $status) {
        my ($why) = $answer =~ /^curl: \(\d+\) (.*)/m;
        return (0, '', $why // 'no answer');
    }
    return ($status, $head, $answer);
}

# Returns the answer as data. $data: sent as JSON, or as a form if the provider has forms.
# It tries again as long as it makes sense.
sub call {
    my ($method, $path, $data) = @_;
    my ($body, $type) =
          !defined $data ? ()
        : $driver->can('encode') ? $driver->encode($data)
        : ($json->encode($data), 'application/json');
    my $wait = 0.5;
    while (1) {
        my ($status, $head, $answer) = request($method, $path, $body, $type);
        my $read =
            $status ? $driver->can('decode') ? $driver->decode($answer) : eval { $json->decode($answer) } : undef;
        return $read // {} if $status =~ /^2/;
        my ($code, $text) = $status ? $driver->error($read // {}) : ('', $answer);
        my $why = join ' ', grep { length } $status || '', $code // '', $text ? "($text)" : '';
        my $is_busy =
              !$status
            || $status == 429
            || $status >= 500
            || $driver->is_busy($status, $code // '', $text // '', $path, $data);
        if (!$is_busy) {
            refuse_login() if $status == 401;
            # Pacemaker shows only the beginning of a reason.
            my $hint = $status == 401 ? 'the login is wrong: ' : $status == 403 ? 'the login may not do this: ' : '';
            die { code => 1, text => "$hint$why, $method $path", status => $status, said => $code // '' };
        }
        my ($after) = $head =~ /^retry-after: *(\d+)/im;
        pause(max($wait, $after // 0), $status ? "its interface is busy: $why" : "its interface does not answer: $why");
        # A server or address that is locked does something else for a second or two.
        # A limit allows some requests again after each second.
        $wait = min({ 409 => 1, 423 => 1, 429 => 2 }->{$status} // 5, 2 * $wait);
    }
}

# ---- Which server is which node ----
# Whether an address is in a network, or is the same address.
sub is_in {
    my ($ip, $network) = @_;
    my ($base, $prefix) = split m{/}, $network // return 0;
    my $family = $ip =~ /:/ ? AF_INET6 : AF_INET;
    my ($own, $other) = map { inet_pton($family, $_) // return 0 } $ip, $base;
    my $bits = $prefix // 8 * length $own;
    return unpack("B$bits", $own) eq unpack("B$bits", $other);
}

# The provider's ids of servers and addresses, for a takeover without questions.
# They are forgotten when one of them is refused.
sub ids {
    return eval { $json->decode(read_file("$memory/ids-$name") // '{}') } // {};
}

sub id_of {
    my ($what, $ask) = @_;
    my $id = ids()->{$what};
    return $id if defined $id;
    $id = $ask->() // return;
    write_memory("ids-$name", $json->encode({ %{ ids() }, $what => "$id" }));
    return $id;
}

sub forget_ids {
    my ($kind) = @_;
    my $ids = ids();
    delete @{$ids}{ grep { /^$kind/ } keys %$ids };
    return write_memory("ids-$name", $json->encode($ids));
}

# The servers of all nodes: node → ids. A public address is unique. A private one may exist once more in another
# network of the customer, such as a copy of everything for tests. So it counts only in the network of this machine,
# which the provider knows by the hardware address of an interface, or else in a network that has all nodes.
sub servers_of_nodes {
    my %nodes = %{ $known->{nodes} };
    my @seen = $driver->interfaces(addresses_of_nodes());
    my %here = map { lc $_ => 1 } map { (read_file($_) // '') =~ /([\da-f:]+)/i } glob "$interfaces/*/address";
    my (%public, %private, %own);
    for my $node (keys %nodes) {
        for my $one (@seen) {
            next if !grep { is_in($_, $one->{ip}) } @{ $nodes{$node} };
            my $network = $one->{network} // do { $public{$node}{ $one->{server} } = 1; next };
            $private{$network}{$node}{ $one->{server} } = 1;
            $own{$network} = 1 if $node eq ($known->{here} // '') && $here{ lc($one->{mac} // '') };
        }
    }
    my @networks = %own ? keys %own : grep { keys %{ $private{$_} } == keys %nodes } keys %private;
    return map {
        my $node = $_;
        $node => $public{$node} // { map { %{ $private{$_}{$node} // {} } } @networks }
    } keys %nodes;
}

# Undefined if the provider has no server with the addresses of this node.
sub find_server {
    my ($node) = @_;
    my $addresses = $known->{nodes}{$node} // stop(1, "$node is not a node of this cluster");
    return id_of(
        "server of @$addresses",
        sub {
            my %servers = servers_of_nodes();
            my @found = sort keys %{ $servers{$node} };
            stop(1, "$node could be any of these servers: @found. They have the same address in different networks")
                if @found > 1;
            return $found[0];
        }
    );
}

sub server_of {
    my ($node) = @_;
    return find_server($node)
        // stop(1, "no server in the network of this node has the address $known->{nodes}{$node}[0] ($node)");
}

sub own_server { return server_of($known->{here}) }
# The main address of each node comes first.
sub addresses_of_nodes {
    my @all = map { $known->{nodes}{$_} } sort keys %{ $known->{nodes} };
    return uniq(map({ $_->[0] } @all), map { @$_ } @all);
}

# Does it again from the start if a remembered id may be the reason of a failure.
sub with_ids {
    my ($do) = @_;
    my $is_remembered = %{ ids() };
    return if eval { $do->(); 1 };
    die $@ if !$is_remembered || !is_unknown($@);
    forget_ids('');
    return $do->();
}

# ---- Power ----
sub switch_power {
    my ($wanted, $node) = @_;
    use_driver($known->{fencing});
    # An address may have gone to another server since, and that one must not lose its power.
    forget_ids('server') if time - ((stat "$memory/ids-$name")[9] // 0) > 600;
    return with_ids(sub {
        my $server = server_of($node);
        return if $wanted eq 'on' && $driver->state($server) eq 'on';
        return if eval { $driver->switch($server, $wanted); 1 };
        my $error = $@;
        # Some providers refuse to switch off what is off.
        # The server may also be off because of a request whose answer was lost.
        die $error if (eval { $driver->state($server) } // '') ne $wanted;
    });
}

# For providers whose answer comes before the server is switched.
sub await_state {
    my ($server, $wanted) = @_;
    pause(1, "it was told to switch the server $wanted, and did not") while $driver->state($server) ne $wanted;
    return;
}

sub is_unknown {
    my ($error) = @_;
    return ref $error && (($error->{status} // 0) == 404 || ($error->{said} // '') =~ /NotFound/);
}

# ---- The node that has the address ----
# Keeps the last answer for relais status and for the next question.
sub remember { my ($ip, %answer) = @_; return write_memory($ip, $json->encode({ ip => $ip, at => int time, %answer })) }

sub write_memory {
    my ($file, $text) = @_;
    mkdir $memory, 0755;
    open my $out, '>', "$memory/$file.$$" or return;
    print {$out} $text;
    close $out;
    rename "$memory/$file.$$", "$memory/$file";
    return;
}

sub recall {
    my ($ip, $seconds) = @_;
    my $text = read_file("$memory/$ip") // return;
    my $answer = eval { $json->decode($text) } // return;
    return time - $answer->{at} <= $seconds ? $answer : undef;
}

# Names the node that has the address.
sub holder {
    my ($ip) = @_;
    my $server = $driver->holder($ip) // return 'nobody';
    for my $node (sort keys %{ $known->{nodes} }) {
        return $node if (find_server($node) // '') eq $server;
    }
    return "server $server";
}

sub ask_holder {
    my ($ip, $seconds) = @_;
    my $last = recall($ip, $seconds);
    if (!$last) {
        my $holder = eval { holder($ip) };
        my $error = $@;
        remember($ip, defined $holder ? (holder => $holder) : (error => ref $error ? $error->{text} : $error));
        $last = recall($ip, 60) // {};
        die $error if !defined $holder;
    }
    stop(75, $last->{error}) if defined $last->{error};
    return $last->{holder};
}

# How old an answer may be that relais status shows.
sub seconds_between { return $driver && $driver->can('seconds_between') ? $driver->seconds_between : 60 }

sub provider_of {
    my ($ip) = @_;
    my ($found) = grep { $_->{ip} eq $ip } @{ $known->{addresses} };
    return $found ? $found->{provider} : stop(1, "$settings/provider.json does not have the address $ip");
}

# ---- Refusals, and the end of a login ----
# A refused change, for relais status: reading alone does not show that a login may not write.
# It counts for two minutes: while a node is lost, Pacemaker tries that often.
sub last_refusal {
    my $at = (stat "$memory/refusal")[9];
    return $at && time - $at < 120 ? read_file("$memory/refusal") : undef;
}

# When the login of the driver expires; 0 if it does not, or may not ask.
# It is asked every six hours, and after relais apply has written another one.
sub login_end {
    my ($answer, $asked_at, $written_at) =
        ("$memory/login-$name", map { (stat $_)[9] // 0 } "$memory/login-$name", "$settings/provider-$name");
    if ($asked_at < $written_at || time - $asked_at > 6 * 3600) {
        my $end = eval { $driver->login_end };
        die $@ if !defined $end && (!ref $@ || $@->{code} == 75);
        write_memory("login-$name", $end // 0);
    }
    return read_file($answer) // 0;
}

# ---- The commands ----
my %changes = map { $_ => 1 } qw(take off on prove ready);
my %commands = (
    holder => sub {
        my ($ip, $seconds) = @_;
        use_driver(provider_of($ip));
        print ask_holder($ip, $seconds // 0), "\n";
    },
    take => sub {
        my ($ip) = @_;
        use_driver(provider_of($ip));
        with_ids(sub {
            my $own = own_server();
            while (1) {
                # Visitors wait, so nothing is asked first, nor afterwards if the driver is sure.
                # A refusal does not matter if the address is here already.
                my $is_sure;
                my $is_taken = eval { $is_sure = $driver->take($ip, $own); 1 };
                my $error = $@;
                die $error if !$is_taken && (!ref $error || $error->{code} == 75 || is_unknown($error));
                last if $is_sure || ($driver->holder($ip) // '') eq $own;
                die $error if !$is_taken;
                pause(0.5, "it was told to send $ip here, and does not");
            }
        });
        remember($ip, holder => $known->{here});
    },
    state => sub {
        my ($node) = @_;
        use_driver($known->{fencing});
        print $driver->state(server_of($node)), "\n";
    },
    on => sub { switch_power('on', @_) },
    # A takeover waits for this.
    # Pacemaker would repeat a refusal at once, so it is repeated here: the login may get its right at any moment.
    off => sub {
        while (!eval { switch_power('off', @_); 1 }) {
            my $error = $@;
            my $seconds = ref $error && ($error->{status} // 0) == 401 ? 20 : 5;
            die $error
                if !ref $error || $error->{code} == 75 || !$known->{nodes}{ $_[0] } || time + $seconds >= $until;
            write_memory('refusal', $error->{text});
            sleep $seconds;
        }
    },
    servers => sub {
        use_driver($known->{fencing} // $known->{addresses}[0]{provider});
        forget_ids('server');
        print "$_ ", server_of($_), "\n" for sort keys %{ $known->{nodes} };
    },
    prove => sub {
        for my $address (@{ $known->{addresses} }) {
            use_driver($address->{provider});
            forget_ids('');
            my $own = own_server();
            $driver->take($address->{ip}, $driver->holder($address->{ip}) // $own);
        }
        return if !$known->{fencing};
        use_driver($known->{fencing});
        server_of($_) for sort keys %{ $known->{nodes} };
        $driver->state(own_server());
    },
    ready => sub {
        my ($ip) = @_;
        use_driver(provider_of($ip));
        with_ids(sub { $driver->take($ip, $driver->holder($ip) // own_server()) });
    },
    logins => sub {
        $until = time + 3;
        for my $provider (uniq grep { defined } $known->{fencing}, map { $_->{provider} } @{ $known->{addresses} })
        {
            use_driver($provider);
            my $end = $driver->can('login_end') ? login_end() : 0;
            print "$provider $end\n" if $end;
        }
    },
    status => sub {
        my $refusal = last_refusal();
        # A status waits some seconds for all that a node says.
        $until = time + 2;
        my @seen = map {
            my $ip = $_->{ip};
            eval { use_driver($_->{provider}); ask_holder($ip, seconds_between()) };
            recall($ip, 2 * seconds_between())
                // { ip => $ip, at => int time, error => ref $@ ? $@->{text} : "$@" };
        } @{ $known->{addresses} };
        print $json->encode([map { { %$_, $refusal ? (refused => $refusal) : () } } @seen]), "\n";
    },
);

# ---- The start ----
my ($command, @words) = @ARGV;
my $run = $commands{ $command // '' };
if (!$run || !@words && $command =~ /^(?:holder|take|off|on|state|ready)$/) {
    print STDERR "usage: provider holder|take|ready IP, off|on|state NODE, servers, prove, logins, status\n";
    exit 2;
}
if (!eval { $run->(@words); 1 }) {
    my ($code, $text) = ref $@ ? @{$@}{qw(code text)} : (1, $@);
    chomp $text;
    write_memory('refusal', $text) if $changes{$command} && $code == 1;
    my $title = $driver && $driver->can('title') ? $driver->title : 'provider';
    print STDERR "$title: $text\n";
    exit $code;
}
unlink "$memory/refusal" if $changes{$command};
