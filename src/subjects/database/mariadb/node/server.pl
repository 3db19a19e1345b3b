# ==== server ====
# Asks MariaDB how it is. One client asks again and again: a new connection costs more, and may find no place.
use strict;
use warnings;
use Config;
use IPC::Open3;
use POSIX ();

my ($client, $in, $out);

# Returns its variables; none where nobody listens; `is_silent` where no answer comes in time;
# `refused` with its own words where it lets nobody in.
sub ask {
    my $said = $client ? ask_client() : undef;
    # A connection that somebody ended says nothing of the server.
    return $said if $said && !defined $said->{refused};
    for my $account (accounts()) {
        ($in, $out) = (undef, undef);
        $client =
            eval { open3($in, $out, undef, @$account, qw(--no-auto-rehash --batch --skip-column-names --unbuffered)) }
            or return { refused => "$@" };
        $said = ask_client();
        return $said // {} if !is_locked_out('ERROR ' . ($said ? $said->{refused} // '' : ''));
    }
    return $said;
}

# Undefined where the connection ended without a word of the server.
# One that gets no work done at all hangs; where it does, and the machine is busy, it gets longer.
sub ask_client {
    my ($began, $worked) = (now(), worked());
    local $SIG{PIPE} = 'IGNORE';
    my $status = join ',', map { "'$_'" } qw(Threads_connected),
        map { "wsrep_$_" }
        qw(ready connected cluster_status cluster_size cluster_state_uuid last_committed local_state_comment
        local_recv_queue);
    my $settings = join ',', map { "'$_'" } qw(read_only max_connections wsrep_on event_scheduler);
    # SHOW is answered without a majority, too. The last line ends the answer.
    my $is_sent = syswrite $in,
        "SHOW GLOBAL STATUS WHERE Variable_name IN ($status);\n"
        . "SHOW GLOBAL VARIABLES WHERE Variable_name IN ($settings);\nSHOW GLOBAL STATUS LIKE 'Uptime';\n";
    my ($text, $latest) = ('', $began + 60);
    while ($text !~ /^Uptime\t\d+\n/m) {
        my $waiting = '';
        vec($waiting, fileno $out, 1) = 1;
        if (!select $waiting, undef, undef, 0.5) {
            # A client that still starts, or waits for processor or disk, has not asked yet.
            my $is_late = (first_line("/proc/$client/stat") // '') =~ /\) [RD] / && now() < $latest;
            ($began, $worked) = (now(), worked()) if $is_late;
            my $waited = now() - $began;
            next if $waited < 2.5 || $waited < 10 && worked() - $worked > 2 * $waited;
            hang_up();
            return { is_silent => 1 };
        }
        last if !sysread $out, $text, 65536, length $text;
    }
    return { $text =~ /^(?:wsrep_)?(\w+)\t(.*)$/mg } if $text =~ /^Uptime\t\d+\n/m;
    hang_up();
    # 2002 and the like: nobody listens.
    # All else is an answer, or a client that can't ask: neither says that there is no server.
    return if $text !~ /\S/ || $text =~ /^ERROR 2\d{3} /m;
    chomp $text;
    return { refused => refusal_in($text) // $text };
}

# Hundredths of a second for which its threads had a processor. proc_pid_stat(5)
sub worked {
    my $pid = first_line('/run/mysqld/mysqld.pid') or return 0;
    my @stat = split ' ', (first_line("/proc/$pid/stat") // '') =~ s/^.*\)//r;
    return ($stat[11] // 0) + ($stat[12] // 0);
}

sub hang_up {
    return if !$client;
    kill 'KILL', $client;
    waitpid $client, 0;
    close $in;
    close $out;
    undef $client;
    return;
}

# ---- How it is. ----
my $silent_since;
sub look {
    my $said = ask();
    if ($said->{is_silent}) {
        # A server that starts listens before it answers. Killed for that, a slow one would never get to its end.
        my $is_starting = now() - ($silent_since //= now()) < 120 && unit('ActiveState') eq 'activating';
        return { state => $is_starting ? 'joining' : 'silent' };
    }
    undef $silent_since;
    return { state => $said->{refused} =~ /^1040 / ? 'refusing' : 'closed', why => $said->{refused} }
        if defined $said->{refused};
    if (!%$said) {
        # It is not started at all, since a copy would delete what can't be kept: see keep().
        my $why = first_line(run_file('.refused'));
        return defined $why ? { state => 'stopped', why => $why } : { state => without_answer() };
    }
    my %seen = (
        members => $said->{cluster_size} // 0,
        history => $said->{cluster_state_uuid} // '',
        position => $said->{last_committed} // -1,
        scheduler => $said->{event_scheduler} // '',
        queue => $said->{local_recv_queue} // 0,
        galera => $said->{local_state_comment} // ''
    );
    my $is_member = ($said->{ready} // '') eq 'ON' && ($said->{cluster_status} // '') eq 'Primary';
    my $comment = $said->{local_state_comment} // '';
    my $why = $is_member ? refusal($said) : undef;
    return { %seen, state => 'refusing', why => $why } if defined $why;
    my $state =
          $is_member ? (has_room() ? 'ready' : 'full')
        : !is_started_as_member() ? 'outside'
        : $comment =~ /Inconsistent/ || ($said->{connected} // '') eq 'OFF' ? 'dropped'
        # While it gets what it missed, it says non-Primary, too (log_state_change in wsrep_server_service.cc).
        # Galera says which one it is.
        : ($said->{cluster_status} // '') eq 'Primary'
        || $comment =~ /^(Join|Synced|Donor)/ && $comment !~ /failed/ ? 'joining'
        : 'waiting';
    return { %seen, state => $state };
}

# The setting by which it refuses entries, while it calls itself healthy.
sub refusal {
    my ($said) = @_;
    return 'read_only' if ($said->{read_only} // 'OFF') !~ /^(?:OFF|0)$/i;
    return 'wsrep_on' if ($said->{on} // 'ON') !~ /^(?:ON|1)$/i;
    return 'max_connections' if ($said->{Threads_connected} // 0) >= ($said->{max_connections} // 1e9);
    return;
}

sub without_answer {
    my $active = unit('ActiveState');
    return 'stopped' if $active !~ /^(activating|active|reloading|deactivating)$/;
    return 'copying' if is_copying();
    # It needs 12 MB to start (ibtmp1), and tries again and again.
    return (free_mb() // 100) < 12 ? 'full' : 'joining';
}

# A server that starts first finds its group, and then opens its tables, which takes long after a crash.
# It does not answer until then, so only its journal says that it has a majority and all data.
# A JOINER gets its missing rows afterwards, if a node is there to send them.
sub has_found_group {
    my ($state) = ((reverse map { /WSREP: Shifting \S+ -> (\w+)/ } journal_of_this_start()), '');
    return $state =~ /^(?:JOINED|SYNCED|DONOR)$/ || $state eq 'JOINER' && ready_elsewhere() ? 1 : 0;
}

sub journal_of_this_start {
    my $start = readlink('/run/systemd/units/invocation:mariadb.service') // return;
    return qx(journalctl --quiet --output=cat --lines=2000 _SYSTEMD_INVOCATION_ID=$start 2>/dev/null);
}

sub is_copying {
    return -d (data_folder() // '') . '/.sst'
        || grep { (first_line($_) // '') =~ /wsrep_sst_/ } glob '/proc/[0-9]*/cmdline';
}

# MariaDB calls itself ready while its disk is full, and refuses every row.
# A little more room is wanted before it is used again.
my $is_full = 0;
sub has_room {
    my $free = free_mb() // return 1;
    $is_full = $free < ($is_full ? 1.5 : 1) * 100;
    return !$is_full;
}

# The start of df each second would cost more than all else. Perl knows statfs(2) only by its number.
sub free_mb {
    my $data = folder_of_this_start() // return;
    my $statfs = { x86_64 => 137, aarch64 => 43 }->{ $Config{archname} =~ s/-linux-gnu-.*//r };
    my $disk = "\0" x 120;
    if ($statfs && syscall($statfs, $data, $disk) == 0) {
        my ($available_blocks, $block_bytes) = unpack '@32 Q @72 Q', $disk;
        return POSIX::ceil($available_blocks * $block_bytes / 2**20);
    }
    return (qx(exec df --output=avail --block-size=1M '$data' 2>/dev/null) =~ /(\d+)\s*$/)[0];
}

# For what is asked every second: the folder can change only with a start of the server.
my ($known_start, $known_folder) = ('');
sub folder_of_this_start {
    my $start = readlink('/run/systemd/units/invocation:mariadb.service') // return data_folder();
    ($known_start, $known_folder) = ($start, scalar data_folder()) if $start ne $known_start || !defined $known_folder;
    return $known_folder;
}

# ---- With what it was started. ----
# A plan compares it. Without relais's configuration it starts outside of the group.
sub note_start {
    my ($keys) = map { m{^tkey=(.+)/node\.key$} } text_lines(configuration()) or return unlink run_file('.started');
    require Digest::SHA;
    my $digest = sub {
        Digest::SHA::sha256_hex(join '', map { text_lines($_) } @_);
    };
    return write_file(
        run_file('.started'),
        join(' ',
            $digest->(configuration()),
            $digest->("$keys/node.key", "$keys/node.pem"),
            $ENV{INVOCATION_ID} // '')
            . "\n"
    );
}

# Whether the server that runs now was started with relais's configuration.
sub is_started_as_member {
    my ($start) = reverse split ' ', first_line(run_file('.started')) // '';
    return ($start // '') eq (readlink('/run/systemd/units/invocation:mariadb.service') // 'none');
}

# Ends a server that can't be stopped; systemd starts it again.
# One that stops in order is left alone: it writes its pages for as long as it needs.
sub kill_server {
    my ($why) = @_;
    return 0 if is_leaving() || unit('ActiveState') eq 'deactivating';
    note($why);
    return system(qw(systemctl kill --signal=KILL mariadb.service)) == 0;
}
