#!/usr/bin/perl
# Made by relais: asks a server of this node every second whether it answers.
#
#   health look    asks once, and prints what it found
#   health watch   asks until $seen is removed or replaced. Sets the node attribute that leads visitors to this node.
#
# It finds a server
#   well           all pages are as they should be
#   unknown        a page has not answered yet. Visitors neither come nor leave because of that
#   unavailable    a page answers 502, 503 or 504, or nothing in time: a program or database behind it is in trouble
#   errors         a page is an error, is not what is expected of it, or is missing or forbidden only on this node
#   silent         the server itself answers nothing
#   cut            the interface that visitors come by has no link
#
# The resource agent ocf:relais:unit starts it, and starts it again if it has ended. It has the agent's parameters.
#
# The parts, in this order:
#    1. Parameters and files            6. A server without pages
#    2. The two commands                7. Leading visitors
#    3. From answers to one result      8. The same pages on the other nodes
#    4. The pages                       9. Pacemaker's own daemons
#    5. The server itself              10. Files and the clock
use strict;
use warnings;
use Socket qw(:DEFAULT SOCK_NONBLOCK);
use Errno qw(ECONNREFUSED ECONNRESET ENOTCONN);

# ---- 1. Parameters and files ----
my $unit     = $ENV{OCF_RESKEY_unit}     // '';    # the systemd unit of the server
my $ready    = $ENV{OCF_RESKEY_ready}    // '';    # the name of the node attribute
my $pages    = $ENV{OCF_RESKEY_pages}    // '';    # URLs, between spaces
my $expected = $ENV{OCF_RESKEY_expected} // '';    # "STATUS URL WORDS", between semicolons
my $listens  = $ENV{OCF_RESKEY_listens}  // '';    # ports of a server without pages: 80 53/udp
my $limit    = $ENV{OCF_RESKEY_timeout} || 3;      # seconds that an answer may take

my $run   = $ENV{HA_RSCTMP} // '/run';
my $state = "$run/relais-$ready";                  # contains starting, well, away or updating: see the agent
my $seen  = "$state.seen";                         # contains the last result, for the agent
my $logins = '/etc/relais/health.netrc';           # for sites with a password
my $crowded = $ENV{RELAIS_CROWDED} // '/run/relais-visitors/crowded';
my $blocked = $crowded =~ s/crowded$/blocked/r;

my $began_at = now();
my @pages = split ' ', $pages;
my %expected;                                      # by page: a list of [status or "any", words]
for my $expectation (split /;/, $expected) {
    my ($status, $page, $words) = split ' ', $expectation, 3;
    push @{ $expected{$page} }, [$status, $words // ''];
}

# Facts about each page.
my %found;         # the result of its last answer
my %bad;           # its last bad result: [result, when]
my %answered;      # the HTTP status of its last answer, 0 without one
my %size;          # the bytes of its last answer, noted again when they have changed by a quarter
my %took;          # seconds for each of its last three answers
my %heard_at;      # when it last answered in time
my %secured;       # the https URL that it leads visitors to
my %is_lacking;    # whether it gives 403 or 404 here, while another node has it
my %is_plain;      # whether nobody answers that https URL on this node

# The curl that asks for the pages.
my ($curl, $curl_pid, $started_at);
my ($rounds, $round_s);    # how often it asks for all pages, and the seconds from one round to the next
my $waits_s = $limit;      # how long it waits for an answer
my $unread;                # what it has printed since its last whole answer
my $answers;               # how many answers it has brought
my $printed_at;            # when it last reported on a page, with or without an answer
my $is_changed;            # whether it has to ask for other URLs
my $is_worse;              # whether a page that was well has just given a bad answer
my $mark = sprintf 'relais-%08x%08x', rand 2**32, rand 2**32;    # ends an answer; no page can know it

# Facts about the server itself.
my %ports = map { ($_ => 1) } map { port_of($_) } @pages;
my %open;          # knocks that wait for an answer, by file number: { socket, since, port }
my %refused;       # ports on which nobody listened at the last knock
my $sign_at;       # when it gave its last sign of life
my $closes;        # whether it has ever answered a knock
my $missed = 0;    # the last sign of life before the silence that was noticed last
my $stopped_at;    # the last sign of life before all its processes were found stopped
my $accepted;      # the connections that it had accepted when a knock began to wait, by inode

# ---- 2. The two commands ----
sub look {
    return judge_ports() if !@pages;
    start_asking(1);
    while ($curl && read_answers()) {
        last if grep { $_ eq 'silent' } values %found;
    }
    stop_asking();
    return 'silent' if grep { !exists $found{$_} } @pages;
    compare_missing(0);
    return worst(values %found, %is_lacking ? 'errors' : ());
}

sub watch {
    # A new file makes an earlier watch end.
    unlink $seen;
    open my $notes, '>', $seen or die "$seen: $!\n";
    my $own = (stat $notes)[1];
    my ($last, $since, $confirmed_at, $tick) = ('', now(), now(), 0);
    my ($membership_at, $regrouped_at) = (membership_at(), -30);
    my $program_at = changed_at($0);
    my $revived_at = $printed_at = now();
    gave_sign();

    # It ends when this program is replaced, too. The agent then starts the new version.
    while (inode_of($seen) == $own && changed_at($0) == $program_at) {
        my $began = now();
        listen_for_a_second();
        stand_back() if now() - $began > 5;
        if (membership_at() != $membership_at) {
            ($membership_at, $confirmed_at, $regrouped_at) = (membership_at(), now(), now());
        }
        # The others may switch this node off now, and only its own journal can tell `relais why` the reason.
        system 'journalctl --sync >/dev/null 2>&1 &' if now() < $regrouped_at + 5;
        # Ports are checked every five seconds.
        next if !@pages && $tick++ % 5;
        give_up_curl() if @pages && now() - $printed_at > $round_s + $waits_s + (is_busy() ? 20 : 2);
        compare_missing(3);

        my $found = is_cut() ? 'cut' : found_now();
        ($last, $since) = ($found, now()) if $found ne $last;
        last if inode_of($seen) != $own;
        sysseek $notes, 0, 0;
        syswrite $notes, sprintf "%11d %-11s %11d %s\n", now(), $found, $since, "$pages|$expected|$listens|$limit|2";
        note_answers();
        lead($found, now() - $since);

        if (now() - $revived_at >= 2) {
            revive_daemons();
            $revived_at = now();
        }
        # The attribute is confirmed every minute, and every 3 s just after nodes have lost or found each other.
        # That is before a lost node can serve again.
        if (now() - $confirmed_at > (now() < $regrouped_at + 30 ? 3 : 60)) {
            $confirmed_at = now();
            confirm();
        }
    }
    stop_asking();
}

# Knocks at the server, and collects for one second what it and curl answer. Bad news ends that second.
sub listen_for_a_second {
    my $began = now();
    start_asking(int(300 / seconds_for_a_round()), seconds_for_a_round()) if @pages && !is_asking_well();
    knock();
    my $look_at = $began + 0.25;
    $is_worse = 0;
    while (!$is_worse && (my $left = $began + 1 - now()) > 0) {
        if ($look_at && now() >= $look_at) {
            undef $look_at;
            $stopped_at = $sign_at if $closes && %open && is_stopped();
            gave_sign() if $closes && %open && accepts_others();
        }
        # A silence is noticed when it is long enough, and not up to a second later.
        my $patience = $closes && $sign_at != $missed ? patience() : $left;
        if ($patience <= 0) {
            $missed = $sign_at;
            last;
        }
        my @look = $look_at && %open ? max(0.01, $look_at - now()) : ();
        hear(min($patience, $left, @look), $began, keys %open, $curl ? fileno $curl : ());
    }
    hear(0, $began, keys %open, $curl ? fileno $curl : ());
    # If this program itself was held up, it has heard nothing. That says nothing about the server.
    gave_sign($printed_at = now()) if now() - $began > 2;
}

# A curl that hangs or does not start has brought no answer. The next second begins with a new one.
sub give_up_curl {
    stop_asking();
    $printed_at = now();
    for my $page (@pages) {
        ($found{$page}, $answered{$page}) = ('silent', 0);
    }
}

# ---- 3. From answers to one result ----
sub found_now {
    return judge_ports() if !@pages;
    return 'silent' if is_silent();
    # A server that has ended is not late.
    my $is_busy = !%refused && is_busy();
    return worst(map { found_of_page($_, $is_busy) } @pages);
}

sub found_of_page {
    my ($page, $is_busy) = @_;
    return 'errors' if $is_lacking{$page};
    my $last = $found{$page} // return 'unknown';
    # Bad answers count for three seconds, so that visitors are not led to and fro.
    $last = $bad{$page}[0] if $last eq 'well' && $bad{$page} && now() - $bad{$page}[1] < 3;
    return $last if $last ne 'silent';
    my $excused = $heard_at{$page} ? 'well' : 'unknown';
    # A page without an answer says something only if the server itself has just given one.
    return $excused if $closes && %open;
    return $excused if is_crowded($page);
    return $excused if $is_busy && now() - ($heard_at{$page} // $began_at) < 30;
    return 'unavailable';
}

sub worst {
    my @results = @_;
    for my $result (qw(silent cut errors unavailable unknown)) {
        return $result if grep { $_ eq $result } @results;
    }
    return 'well';
}

sub is_silent {
    # If a server never answers a knock, only its pages show whether it is alive.
    return now() - $sign_at > 2 * $round_s + $waits_s if !$closes;
    return 0 if patience() > 0;
    if (accepts_others()) {
        gave_sign();
        return 0;
    }
    return 0 if now() - $sign_at < 30 && (is_overrun() || is_starved());
    return 0 if was_reloaded();
    # It may have had its turn just before that look.
    hear(0, $sign_at, keys %open);
    return patience() <= 0;
}

# Whether it has accepted a connection since the last call. Then a knock only waits in a long queue of visitors.
# A connection has no inode while it is in that queue: proc_net(5).
sub accepts_others {
    my $before = $accepted;
    $accepted = {};
    for my $file ('/proc/net/tcp', '/proc/net/tcp6') {
        open my $sockets, '<', $file or next;
        while (my $line = <$sockets>) {
            my ($local, $inode) = (split ' ', $line)[1, 9];
            $accepted->{$inode} = 1 if $local =~ /:([0-9A-F]{4})$/ && $ports{ hex $1 } && $inode;
        }
    }
    return $before && grep { !$before->{$_} } keys %$accepted;
}

# Whether all workers of Apache may wait for programs that lack a processor. It accepts nothing until one is free.
sub is_overrun {
    return $unit =~ /^apache2\b/ && !%refused && (is_busy() || crowded()) && !is_stopped();
}

# After a reload, Apache may start its new processes only after a second. It writes this file at each reload.
sub was_reloaded {
    my $age_s = abs(time - changed_at('/run/apache2/apache2.pid'));
    return $unit =~ /^apache2\b/ && !%refused && $age_s < 3 && !is_stopped();
}

# Whether one of its threads waits for a processor. Then it is late, and does not hang.
# Another start would only make the node busier.
sub is_starved {
    return grep { $_ eq 'R' } thread_states();
}

# Whether all its threads are stopped, as by SIGSTOP. Then no wait helps. Workers that are all in use sleep or run.
sub is_stopped {
    my @states = grep { $_ ne 'Z' } thread_states();
    return @states && !grep { $_ ne 'T' } @states;
}

# Returns a letter for each thread of the server: proc_pid_stat(5).
sub thread_states {
    my @states;
    for my $file (glob '/proc/[0-9]*/cgroup') {
        open my $groups, '<', $file or next;
        next if !grep { m{/\Q$unit\E(?:\.service)?(?:/|$)} } <$groups>;
        my $process = $file =~ s{/cgroup$}{}r;
        push @states, map { (first_line($_) // '') =~ /.*\) (\S) / } glob "$process/task/*/stat";
    }
    return @states;
}

# Whether processes waited for a processor most of the last 10 seconds (kernel: accounting/psi).
# Pages are slow then, and visitors would take that load along to another node.
sub is_busy {
    my $pressure = first_line('/proc/pressure/cpu') // '';
    return $pressure =~ /avg10=([\d.]+)/ && $1 > 60;
}

# Whether the page waits in a queue behind visitors, who would go with the address. They use up Apache for all sites.
sub is_crowded {
    my ($page) = @_;
    my ($site) = $page =~ m{^https?://([^/:]*)};
    return !%refused && grep { $unit =~ /^apache2\b/ || $_ eq $site || $_ eq ':' . port_of($page) } crowded();
}

# Returns the sites and ports with such a queue in the last 10 seconds: relais-visitors.service notes them.
sub crowded { return recent_words($crowded) }

sub recent_words {
    my ($path) = @_;
    my ($at, @words) = split ' ', first_line($path) // '';
    return defined $at && now() - $at < 10 ? @words : ();
}

# The address agent notes the interface that its visitors come by.
sub is_cut {
    for my $file (glob "$run/relais-interface-*") {
        my $interface = first_line($file) or next;
        return 1 if (first_line("/sys/class/net/$interface/carrier") // 0) eq '0';
    }
    return 0;
}

# ---- 4. The pages: one curl asks for them again and again ----
# Without $seconds, it asks for one page right after the other.
sub start_asking {
    my ($count, $seconds) = @_;
    ($rounds, $waits_s) = ($count, $seconds ? seconds_for_an_answer() : $limit);
    # Two watches run for a moment when one replaces the other. Each must get its own mark from its curl.
    my $file = "$state.$$.asks";
    stop_asking();
    open my $asks, '>', $file or die "$file: $!\n";
    print $asks curl_config($seconds);
    close $asks;
    ($unread, $answers, $round_s, $started_at) = ('', 0, $seconds, now());
    $curl_pid = open $curl, "exec curl --config '$file' 2>&1 |";
    undef $curl if !$curl_pid;
}

# Returns the text for curl --config. It asks this very node, whatever host a URL names.
sub curl_config {
    my ($seconds) = @_;
    my $config = <<"END";
silent
insecure
globoff
no-buffer
noproxy = "*"
connect-to = "::127.0.0.1:"
user-agent = "relais"
netrc-optional
netrc-file = "$logins"
max-time = $waits_s
write-out = "%{stderr}$mark %{http_code} %{time_total} %{exitcode} %{size_download} %{redirect_url}\\n"
END
    $config .= sprintf qq(rate = "%d/h"\n), 3600 * @pages / $seconds if $seconds;
    my $round = '';
    for my $page (@pages) {
        my $url = ($secured{$page} // $page) =~ s/(["\\])/\\$1/gr;
        my $output = $expected{$page} ? '-' : '/dev/null';
        $round .= qq(url = "$url"\noutput = "$output"\n);
    }
    return $config . $round x $rounds;
}

sub stop_asking {
    kill 'KILL', $curl_pid if $curl;
    close $curl if $curl;
    unlink "$state.$$.asks";
    undef $curl;
}

# If there is an answer, the server was alive at $alive_at. Returns false when curl has ended.
sub read_answers {
    my ($alive_at) = @_;
    return 0 unless sysread $curl, $unread, 65536, length $unread;
    while ($unread =~ /\Q$mark\E (\d+) ([\d.]+) (\d+) (\d+) (.*)\n/) {
        my ($code, $seconds, $failure, $bytes, $leads_to) = ($1, $2, $3, $4, $5);
        # The body stands before the mark, and the next answer after its line.
        my $body = substr $unread, 0, $-[0];
        $unread = substr $unread, $+[0];
        my $page = $pages[$answers++ % @pages];
        $printed_at = now();
        my $is_elsewhere = is_elsewhere($page, $code, $failure, $leads_to) || has_new_login($page, $code);
        $is_changed = 1 if $is_elsewhere;
        # All pages have their turn first: a new start begins with the first one.
        if ($is_changed && $answers % @pages == 0) {
            $is_changed = 0;
            start_asking($rounds, $round_s);
            return 1;
        }
        next if $is_elsewhere;
        $took{$page} = [$seconds, @{ $took{$page} // [0, 0] }[0, 1]];
        my $was = $found{$page} // '';
        $found{$page} = judge($page, $code, $body);
        # A server may give up a request that has waited for a program, as Apache does with acquire=.
        $found{$page} = 'silent' if $found{$page} eq 'unavailable' && $seconds > 0.9 && is_crowded($page);
        $is_worse = 1 if $was eq 'well' && $found{$page} ne 'well';
        $answered{$page} = $code;
        $size{$page} = $bytes if !$failure && (!$size{$page} || abs($bytes - $size{$page}) > $size{$page} / 4);
        $bad{$page} = [$found{$page}, now()] if $found{$page} ne 'well';
        next if $code == 0;
        $heard_at{$page} = now();
        gave_sign($alive_at);
    }
    return 1;
}

# An apply writes the login first, and then the server's file for it. curl has read the former one.
sub has_new_login {
    my ($page, $code) = @_;
    return $code == 401 && ($answered{$page} // 401) != 401 && time - ((stat $logins)[10] // 0) < 30;
}

# Whether the page must be asked at another URL from now on, which it notes in %secured.
# A site that leads all visitors to https shows nothing but that by http, whatever is wrong with its pages.
# If nobody answers https here, a machine in front of this one does.
sub is_elsewhere {
    my ($page, $code, $failure, $leads_to) = @_;
    if ($secured{$page}) {
        # curl(1): 7 is no connection, 35 no TLS.
        return 0 if $heard_at{$page} || $failure !~ /^(7|35)$/;
        delete $secured{$page};
        $is_plain{$page} = 1;
        return 1;
    }
    return 0 if $code !~ /^3/ || $is_plain{$page} || $expected{$page};
    my ($site) = $leads_to =~ m{^https://([^/:?#\s]+)\S*$}i or return 0;
    return 0 if $page !~ m{^http://\Q$site\E(?:[:/]|$)}i;
    $secured{$page} = $leads_to;
    delete $heard_at{$page};
    return 1;
}

sub judge {
    my ($page, $code, $body) = @_;
    return 'silent' if $code == 0;
    return 'unavailable' if $code =~ /^50[234]$/;
    return 'errors' if $code >= 500;
    for my $expectation (@{ $expected{$page} || [] }) {
        my ($status, $words) = @$expectation;
        return 'errors' if $status ne 'any' && $status != $code;
        return 'errors' if index($body, $words) < 0;
    }
    return 'well';
}

# Whether curl runs at about the pace that its pages need. A slower pace begins at once, a quicker one after 30 seconds.
sub is_asking_well {
    return 0 if !$curl || seconds_for_a_round() > 2 * $round_s || seconds_for_an_answer() != $waits_s;
    return 2 * seconds_for_a_round() >= $round_s || now() - $started_at < 30;
}

# Only a longer wait tells a slow page from one that hangs. It begins with a late page, and ends with the load.
sub seconds_for_an_answer {
    my $was_late = $waits_s > $limit || grep { $_ eq 'silent' } values %found;
    return $was_late && is_busy() ? max($limit, 20) : $limit;
}

# One second; more if the pages are many, or are work to make. A page that hangs occupies the server for long.
sub seconds_for_a_round {
    my $work = 0;
    # The quickest counts. One late answer, as after a start, would delay the next checks for half a minute.
    $work += min(@$_) for values %took;
    return max(1, @pages / 5, 50 * min($work, 0.1));
}

# Writes a line for each page. `relais status` compares them between the nodes.
my $noted_answers = '';

sub note_answers {
    my $text = join '', map { "$answered{$_} $_\n" } sort keys %answered;
    $text .= "bytes $size{$_} $_\n" for sort keys %size;
    return if $text eq $noted_answers;
    open my $file, '>', "$state.answers" or return;
    print $file $text;
    $noted_answers = $text if close $file;
}

# ---- 5. The server itself ----
# A knock is a connection whose other end has nothing to say. A server that is alive closes it, and logs nothing.
sub knock {
    for my $port (keys %ports) {
        socket my $socket, PF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0 or next;
        if (!connect($socket, pack_sockaddr_in($port, INADDR_LOOPBACK)) && $! == ECONNREFUSED) {
            $refused{$port} = 1;
            next;
        }
        shutdown $socket, 1;
        $open{ fileno $socket } = { socket => $socket, since => now(), port => $port };
    }
    # A knock may wait in a queue of visitors. Its late answer shows that the queue moves.
    my @given_up = grep { now() - $open{$_}{since} > ($closes ? 60 : 5) } keys %open;
    delete @open{@given_up};
}

# Waits at most $seconds until one of these file numbers can be read: those of knocks, and that of curl.
# Without a wait, an answer may have been there ever since $since.
sub hear {
    my ($seconds, $since, @numbers) = @_;
    my $waiting = '';
    vec($waiting, $_, 1) = 1 for @numbers;
    select $waiting, undef, undef, $seconds;
    for my $number (grep { vec $waiting, $_, 1 } @numbers) {
        if (my $knock = delete $open{$number}) {
            read_knock($knock);
        }
        else {
            # curl prints the end of an answer letter by letter.
            select undef, undef, undef, 0.005 if $seconds > 0 && !%expected;
            read_answers($seconds > 0 ? now() : $since) or stop_asking();
        }
    }
}

sub read_knock {
    my ($knock) = @_;
    my $got = sysread $knock->{socket}, my $said, 512;
    if (defined $got || $! == ECONNRESET) {
        gave_sign();
        undef $accepted if !%open;
        $closes = 1;
        delete $refused{ $knock->{port} };
    }
    elsif ($! == ECONNREFUSED || $! == ENOTCONN) {
        $refused{ $knock->{port} } = 1;
    }
}

sub gave_sign {
    my ($at) = @_;
    $sign_at = max($sign_at // 0, $at // now());
}

# Returns the seconds until the server counts as silent. That needs two seconds without a sign of life, less the time
# to report it to Pacemaker, and a knock since then that had time for an answer. A server that is stopped gets no time.
sub patience {
    return 0 if defined $stopped_at && $stopped_at == $sign_at;
    my $knocked_at = min(grep { $_ >= $sign_at } map { $_->{since} } values %open);
    return max($sign_at + 1.9, ($knocked_at // now()) + 0.9) - now();
}

sub port_of {
    my ($page) = @_;
    my ($scheme, $port) = $page =~ m{^(https?)://(?:\[[^]]*\]|[^/:]*)(?::(\d+))?} or return;
    return $port // ($scheme eq 'https' ? 443 : 80);
}

# ---- 6. A server without pages: whether somebody listens on each port ----
sub judge_ports {
    for my $listener (split ' ', $listens) {
        my ($port, $is_udp) = split m{/}, $listener;
        my $sockets = $is_udp ? `ss -Hlun 'sport = :$port'` : `ss -Hltn 'sport = :$port'`;
        return 'silent' if $sockets eq '';
        return 'silent' if $port == 53 && !answers_names($port);
    }
    return 'well';
}

# Asks the DNS server for its version, which it knows without asking others (RFC 4892). Any answer will do.
sub answers_names {
    my ($port) = @_;
    socket my $socket, PF_INET, SOCK_DGRAM, 0 or return 0;
    connect $socket, pack_sockaddr_in($port, INADDR_LOOPBACK) or return 0;
    # RFC 1035, 4.1: a header with one question, the name version.bind, the type TXT and the class CHAOS.
    syswrite $socket, pack('n6', 1, 0, 1, 0, 0, 0) . "\7version\4bind\0" . pack('n2', 16, 3);
    my $waiting = '';
    vec($waiting, fileno $socket, 1) = 1;
    return select($waiting, undef, undef, $limit) > 0 && sysread $socket, my $answer, 512;
}

# ---- 7. Leading visitors to this node, or away from it ----
sub lead {
    my ($found, $for_s) = @_;
    my $is = first_line($state) // '';
    my $age_s = time - changed_at($state);
    # An apply restarts the server. If the apply is cut off, its mark holds for two minutes.
    return if $is eq 'updating' && $age_s < 120;
    return if $found eq 'unknown';
    if ($found eq 'well') {
        # Pacemaker gives up a move half-way when its reason is gone. That would cost visitors more than the move.
        return if $is eq 'well' || is_left() || ($is eq 'away' && $age_s < 10);
        # A page with an excuse for its silence keeps visitors here, but asks for no others.
        return if grep { $_ eq 'silent' } values %found;
        note('well') if set_ready(1);
    }
    elsif ($is !~ /^(starting|away)$/) {
        if (has_visitors()) {
            return if $found eq 'unavailable' && $for_s < 15 && was_restart_of_php();
            return if $found eq 'unavailable' && answers_new_connections();
            return if $found =~ /^(?:errors|unavailable)$/ && fails_everywhere();
            return if $found eq 'unavailable' && is_blocked() && was_blocked_before();
        }
        note('away');
        set_ready(0);
        system 'logger', '-t', 'relais',
            "$unit: $found; its visitors go to another node, if one is ready" . bad_answer();
    }
}

# Whether php-fpm restarts, or did at the last bad answer. It is back sooner than a move would be over.
sub was_restart_of_php {
    return 1 if qx(timeout 1 systemctl list-jobs --no-legend 'php*-fpm.service' 2>/dev/null) =~ /\b(?:re)?start\b/;
    my $started_s = time - max(0, map { changed_at($_) } glob '/run/php/php*-fpm.pid');
    return $started_s < 2 + now() - max(0, map { $_->[1] } values %bad);
}

# A connection stays with one process of Apache. WebSockets may take all threads of that one, while the others serve.
sub answers_new_connections {
    return 0 if $unit !~ /^apache2\b/ || %refused;
    my @bad = grep { ($found{$_} // 'well') ne 'well' || $bad{$_} && now() - $bad{$_}[1] < 3 } @pages;
    return 0 if !@bad || grep { $bad{$_} && $bad{$_}[0] ne 'silent' && now() - $bad{$_}[1] < 3 } @bad;
    for my $page (@bad) {
        return 0 if has_error('127.0.0.1', $page);
    }
    return 1;
}

# Whether all bad pages wait for PHP's workers, which scripts hold.
sub is_blocked {
    my %waits = map { ($_ => 1) } recent_words($blocked) or return 0;
    return !grep { $found{$_} ne 'well' && !(m{^https?://([^/:]*)} && $waits{$1}) } keys %found;
}

# One move shows whether the node was the reason. Notes this time for all nodes, and counts those of half an hour.
sub was_blocked_before {
    my @times = qx(attrd_updater --name relais-blocked --query --all 2>/dev/null) =~ /value="(\d+)"/g;
    system qw(attrd_updater --private --name relais-blocked --update), time;
    return grep { abs(time() - $_) < 1800 } @times;
}

# For the journal. A query may hold a secret.
sub bad_answer {
    my ($page) = grep { $is_lacking{$_} || ($found{$_} // 'well') ne 'well' } @pages or return '';
    return sprintf ' (%s: %s)', $page =~ s/\?.*//r, $answered{$page} == 0 ? 'no answer' : "HTTP $answered{$page}";
}

# After a pause of this machine, Pacemaker may lack the attributes of the node that serves: docs/decisions/address.md.
sub stand_back {
    return if has_visitors() || (first_line($state) // '') ne 'well';
    note('away');
    set_ready(0);
    system 'logger', '-t', 'relais', "$unit: this machine was paused, and asks for no visitors for 10 seconds";
}

# Whether an address is just moving away live. That takes longer if files go with it: see the address agent.
sub is_left {
    my @marks = glob "$run/relais-sends-*";
    return grep { time - changed_at($_) < 300 } @marks;
}

# Sets the attribute again if the CIB lacks it, or has an older value: see docs/decisions/address.md.
sub confirm {
    my ($in_cib) = qx(crm_attribute --quiet --query --lifetime reboot --name '$ready' 2>/dev/null) =~ /^([01])$/;
    my $value = { well => 1, away => 0 }->{ first_line($state) // '' };
    return if defined $in_cib && $in_cib == ($value // $in_cib);
    # An attrd that was started again has forgotten the value. One that has not changed is written only by a refresh.
    set_ready($value) if defined $value;
    system 'attrd_updater', '--refresh';
}

# Returns when nodes last lost or found each other: Corosync stores the id of each new membership.
sub membership_at {
    return max(0, map { changed_at($_) } glob '/var/lib/corosync/ringid_*');
}

sub set_ready {
    my ($value) = @_;
    return system('attrd_updater', '--name', $ready, '--update', $value, '--delay', 0) == 0;
}

sub note {
    my ($is) = @_;
    open my $file, '>', $state or return;
    print $file "$is\n";
}

# ---- 8. The same pages on the other nodes ----
# The attribute of another node may be seconds old. Its pages may have the same error by now, as during the
# installation of a program. Then a move would only cut off the visitors.
# On a node without visitors, it does no harm to report bad pages at once.
sub has_visitors {
    my @held = glob "$run/relais-address-*";
    return @held > 0;
}

# Whether each other node that is ready has an error on one of the first three bad pages, too.
sub fails_everywhere {
    my @others = ready_others();
    my @bad = grep { ($found{$_} // 'well') ne 'well' } @pages;
    splice @bad, 3 if @bad > 3;
    return 0 if !@others || !@bad;
    for my $other (@others) {
        return 0 if !grep { has_error($other, $_) } @bad;
    }
    return 1;
}

# A site may have no first page, so 403 and 404 are errors only if another node has the page.
# A new version reaches the nodes one after the other, so a page is first compared after $patience_s.
my %compare_at;

sub compare_missing {
    my ($patience_s) = @_;
    for my $page (@pages) {
        if (($found{$page} // '') ne 'well' || !is_missing($answered{$page}) || expects_status($page)) {
            delete $is_lacking{$page};
            delete $compare_at{$page};
            next;
        }
        next if now() < ($compare_at{$page} //= now() + $patience_s);
        my $is_elsewhere = grep { (ask_node($_, $page))[0] =~ /^2/ } ready_others();
        # A rule may refuse 127.0.0.1 alone. So this node is asked in the same way as the others.
        my %address_of = $is_elsewhere ? addresses() : ();
        my $is_lacking = grep { is_own($_) && is_missing((ask_node($_, $page))[0]) } values %address_of;
        $is_lacking ? ($is_lacking{$page} = 1) : delete $is_lacking{$page};
        $compare_at{$page} = now() + ($is_lacking ? 5 : 30);
        next if !$patience_s;
        # A watch compares one page at a time, because it hears nothing of its own server meanwhile.
        return gave_sign($printed_at = now());
    }
}

sub is_missing { return $_[0] =~ /^40[34]$/ }

sub expects_status {
    my ($page) = @_;
    return grep { $_->[0] ne 'any' } @{ $expected{$page} || [] };
}

# Returns the addresses of the other nodes that ask for visitors.
sub ready_others {
    my %address_of = addresses() or return;
    my @nodes = qx(timeout 2 attrd_updater --name '$ready' --query --all 2>/dev/null) =~ /host="([^"]*)" value="1"/g;
    return grep { defined && !is_own($_) } map { $address_of{$_} } @nodes;
}

# It is an error, too, if the node accepts the request and gives no answer in time.
sub has_error {
    my ($address, $page) = @_;
    my ($code, $body, $is_connected) = ask_node($address, $page);
    # Its password hides whether the page works there.
    return 0 if $code == 401 && $answered{$page} != 401;
    return $code == 0 ? $is_connected : judge($page, $code, $body) ne 'well';
}

# Returns the HTTP status, 0 without an answer; the body; and whether the node has accepted the connection.
sub ask_node {
    my ($address, $page) = @_;
    $address = "[$address]" if $address =~ /:/;
    my @ask = (
        qw(curl --silent --insecure --globoff --noproxy * --user-agent relais),
        qw(--netrc-optional --netrc-file), $logins,
        '--max-time'   => $limit,
        '--connect-to' => "::$address:",
        # In two places, only these ports reach the other node itself: relais/ingress/machine.py
        -e '/etc/relais/door.json' ? ('--local-port' => '600-1023') : (),
        '--write-out'  => "$mark %{http_code} %{time_connect}",
        $secured{$page} // $page,
    );
    open my $asked, '-|', @ask or return 0;
    my $answer = read_all($asked) // '';
    close $asked;
    my ($body, $code, $connected) = $answer =~ /^(.*)\Q$mark\E (\d+) ([\d.]+)$/s or return 0;
    return ($code, $body, $connected > 0);
}

# Returns the addresses by the names of the nodes: corosync.conf(5), nodelist.
sub addresses {
    open my $file, '<', '/etc/corosync/corosync.conf' or return;
    my $text = read_all($file);
    my %address_of;
    for my $node ($text =~ /\bnode\s*\{([^}]*)\}/g) {
        my ($name) = $node =~ /^\s*name:\s*(\S+)/m;
        my ($address) = $node =~ /^\s*ring0_addr:\s*(\S+)/m;
        $address_of{$name} = $address if defined $name && defined $address;
    }
    return %address_of;
}

sub is_own {
    my ($address) = @_;
    return qx(ip -o address show to '$address' 2>/dev/null) ne '';
}

# ---- 9. Pacemaker's own daemons ----
# pacemakerd never restarts a daemon that ended while Corosync was busy ("Not respawning subdaemon"). Without attrd, no
# attribute can be set, and a node that has to decide alone stops its cluster. Without fenced, no lost node is switched
# off. When pacemakerd is killed, systemd starts it again. It then keeps the daemons that run, and starts the missing
# one. A daemon that somebody else had started would keep it from ever stopping.
my (%pid_of, %missed_at);

sub revive_daemons {
    for my $daemon (qw(pacemaker-attrd pacemaker-fenced)) {
        next if is_process($pid_of{$daemon}, $daemon);
        if ($pid_of{$daemon} = find_process($daemon)) {
            delete $missed_at{$daemon};
            next;
        }
        $missed_at{$daemon} //= now();
        next if now() - $missed_at{$daemon} < 3;
        # If the cluster is being stopped, the controller has ended before.
        next if !find_process('pacemaker-controld');
        # There is a program like this one for each server. Only one of them acts.
        my $revived = "$run/relais-revived";
        next if time - changed_at($revived) < 20;
        my $pid = find_process('pacemakerd') or next;
        open my $touched, '>', $revived;
        system 'logger', '-t', 'relais', "$daemon is missing, so pacemakerd is started again";
        kill 'KILL', $pid;
    }
}

# The kernel keeps 15 characters of a name.
sub is_process {
    my ($pid, $name) = @_;
    return $pid && (first_line("/proc/$pid/comm") // '') eq substr($name, 0, 15);
}

sub find_process {
    my ($name) = @_;
    for my $file (glob '/proc/[0-9]*/comm') {
        my ($pid) = $file =~ m{(\d+)/comm$};
        return $pid if is_process($pid, $name);
    }
    return;
}

# ---- 10. Files and the clock ----
sub first_line {
    my ($path) = @_;
    open my $file, '<', $path or return;
    my $line = <$file> // return;
    chomp $line;
    return $line;
}

sub read_all {
    my ($file) = @_;
    local $/;
    return scalar <$file>;
}

# Both return 0 for a file that is not there.
sub inode_of   { return (stat $_[0])[1] // 0 }
sub changed_at { return (stat $_[0])[9] // 0 }

sub max { return (sort { $b <=> $a } @_)[0] }
sub min { return (sort { $a <=> $b } @_)[0] }

# Returns the seconds since the boot, which do not jump when the clock is set.
my $uptime;

sub now {
    if (!$uptime) {
        open $uptime, '<', '/proc/uptime' or die "/proc/uptime: $!\n";
    }
    sysseek $uptime, 0, 0;
    sysread $uptime, my $text, 40;
    return (split ' ', $text)[0];
}

# ---- The start ----
if (($ARGV[0] // '') eq 'watch') {
    watch();
}
else {
    print look(), "\n";
}
