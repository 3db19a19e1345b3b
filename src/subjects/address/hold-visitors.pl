# A part of programs that interrupt a service for some seconds: its visitors wait meanwhile, and get no error.
# Needs Time::HiRes, and a function `holder` that returns a word for that program.
# Visitors are known by what they come to: addresses of this node, or ports.

# Several services may be interrupted at once. Two programs may hold the same visitors,
# and none may release those of the other.
sub table { my ($first) = @_; return 'relais_hold_' . holder() . '_' . $first =~ s/\W/_/gr }
sub nft { my ($text) = @_; open my $nft, '|-', 'nft -f - 2>/dev/null' or return; print {$nft} $text; return close $nft }
sub filter_of { return '( ' . join(' or ', map { /:/ ? "src [$_]" : /\./ ? "src $_" : "sport = :$_" } @_) . ' )' }
sub connections { my $filter = filter_of(@_); return split /\n(?=\S)/, `ss -HtnOi state established '$filter'` }

# While it exists, Apache and nginx end each connection with its next answer. The address agent writes a word into it.
sub closing { return '/run/relais-closing' }

sub release {
    my ($first) = @_;
    unlink closing() if -z closing();
    return system 'nft delete table inet ' . table($first) . ' 2>/dev/null';
}

# By the last results of /usr/local/lib/relais/health.
sub has_failing_server {
    return grep { my $seen; open $seen, '<', $_ and (<$seen> // '') !~ / well\b/ } glob '/run/relais-*.seen';
}

# Gets a line of `connections`. Slow clients send in bursts.
sub is_uploading {
    my ($line) = @_;
    my ($bytes, $silent_ms) = map { $line =~ /\b$_:(\d+)/ ? $1 : 0 } qw(bytes_received lastrcv);
    return $bytes > 32768 && $silent_ms < 2000;
}

# A request that waits on an open connection may end with a reset. Browsers send it again, but programs may not.
# So these connections first get 3 s to end by themselves, while all visitors are served.
sub end_connections {
    my (@visited) = @_;
    return if has_failing_server();
    open my $mark, '>>', closing() or return;
    my $began = time;
    my $is_kept = sub { /\bbytes_sent:/ && /\blastsnd:(\d+)/ && $1 < 3000 && $1 > 1000 * (time - $began) - 100 };
    sleep 0.1 while time < $began + 3 && grep { $is_kept->() } connections(@visited);
    return;
}

# New connections wait: their clients try again after a second. All ends by itself after 150 s, whatever becomes of us.
sub hold {
    my (@visited) = @_;
    my $table = table(@visited);
    # Where the next node has the address already, a browser can send its request there at once.
    my $end = holder() eq 'move' && $ENV{RELAIS_HAS_MOVED} ? 'reject with tcp reset' : 'drop';
    # A request has PSH set (RFC 9293, 3.9.1.2). A packet that only acknowledges a download has not.
    # One transaction, because the table may hold visitors already.
    return nft(<<~"END" . additions($table, 'held', @visited));
        table inet $table
        delete table inet $table
        table inet $table {
          set held_ip { type ipv4_addr; flags timeout; timeout 150s; }
          set held_ip6 { type ipv6_addr; flags timeout; timeout 150s; }
          set held_port { type inet_service; flags timeout; timeout 150s; }
          set ended_ip { type ipv4_addr . inet_service; flags timeout; timeout 150s; }
          set ended_ip6 { type ipv6_addr . inet_service; flags timeout; timeout 150s; }
          chain visitors {
            type filter hook input priority -400;
            ip saddr . tcp sport \@ended_ip tcp flags & psh == psh $end
            ip6 saddr . tcp sport \@ended_ip6 tcp flags & psh == psh $end
            ip daddr \@held_ip tcp flags & (syn | ack) == syn drop
            ip6 daddr \@held_ip6 tcp flags & (syn | ack) == syn drop
            iifname != "lo" tcp dport \@held_port tcp flags & (syn | ack) == syn drop
          }
          chain of_containers {
            type filter hook prerouting priority -400;
            ip daddr \@held_ip tcp flags & (syn | ack) == syn drop
          }
        }
        END
}

sub additions {
    my ($table, $set, @elements) = @_;
    return join '',
        map { "add element inet $table ${set}_" . (/:/ ? 'ip6' : /\./ ? 'ip' : 'port') . " { $_ }\n" } @elements;
}

# Requests under way come to their end, for 5 s at most, and downloads go on.
# Connections that nobody used for 3 s are closed, because their server may close them while their next request waits.
# That is dropped first, so that none is carried out and gets no answer. Returns the number of cut uploads.
sub finish_requests {
    my (@visited) = @_;
    my $filter = filter_of(@visited);
    my ($began, $cut, %is_ended) = (time, 0);
    while (1) {
        my ($is_busy, @ending, @closing);
        # A connection without a request so far stays: on a busy machine its first one may be under way.
        for my $line (connections(@visited)) {
            my ($unread, $unsent, $to, $from) = split ' ', $line;
            # A server that listens for both families sees IPv4 as [::ffff:192.0.2.1].
            my ($ip, $port) = $from =~ /^\[?(?:::ffff:(?=\d+\.))?([\da-f.:]+?)\]?:(\d+)$/ or next;
            # Milliseconds since something was sent and received; ss leaves a zero out.
            my ($sent, $received, $trip) = map { $line =~ /\b$_:([\d.]+)/ ? $1 : 0 } qw(lastsnd lastrcv rtt);
            my $waited = time - $began;
            next if $unsent > 0 && $waited > 1;
            my $has_spoken = $received < $sent;
            my ($asked, $answered) = map { $line =~ /\b$_:(\d+)/ ? $1 : 0 } qw(bytes_received bytes_sent);
            # With TLS it has got certificates before any answer.
            my $has_answer = $answered > ($to =~ /:443\z/ ? 8000 : 0);
            # With HTTP/2 it acknowledges an answer on its arrival. Later packets are requests.
            my $is_at_work =
                $unread + $unsent > 0 || $asked && !$answered || $has_spoken && $sent - $received > 2 * $trip + 20;
            # A browser often asks for more as soon as it has an answer.
            # With TLS 1.3 the server speaks last while it works on the first request.
            if ($waited < 5 && $is_at_work || $waited < 1 && ($has_spoken || $sent < 1000)) { $is_busy = 1 }
            elsif (!$is_ended{"$ip . $port"}++) {
                push @ending, "$ip . $port";
                $cut++ if $is_at_work && $has_spoken && is_uploading($line);
            }
            elsif (!$has_spoken && $sent >= 3000 && $has_answer) {
                push @closing, 'dst ' . ($ip =~ /:/ ? "[$ip]" : $ip) . ":$port";
            }
        }
        nft(additions(table(@visited), 'ended', @ending)) if @ending;
        while (my @some = splice @closing, 0, 100) {
            system "ss -K state established '$filter and ( " . join(' or ', @some) . " )' >/dev/null 2>&1";
        }
        next if @ending;
        last if !$is_busy;
        sleep 0.02;
    }
    return $cut;
}
