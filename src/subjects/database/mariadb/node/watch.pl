# ==== watch ====
# Looks every second for as long as it runs, tells the cluster where entries are accepted,
# and helps a server that does not find back by itself.
use strict;
use warnings;

my $memory = '/var/lib/relais/database';    # when this node was a member last, through a reboot
my ($restarted_at, $renewed_at, $journal_at) = (-1000, -10000, -1000);
my $elsewhere_at;                           # since when another node takes writes, while this one waits

sub watch {
    my ($last, $since, $confirmed_at, $told, $told_history) = ('', time, 0, '', '');
    my $program_at = (stat $0)[9];
    my $member_at = first_line($memory) // 0;
    my ($refuses_since, $copies_alone_since);
    # The start of the server that took writes when relais last could see that.
    my $ready_start = '';
    # This program was started again while MariaDB held still for another node.
    release_hold() if -e run_file('.held');
    while (((stat $0)[9] // 0) == $program_at || has_job('convert')) {
        my $began = now();
        my $seen = look();
        $seen->{state} = 'joining' if $seen->{state} =~ /^(ready|full|refusing)$/ && !write_out_copy();
        my $is_member = is_started_as_member();
        $seen->{state} = 'joining' if $is_member && is_catching_up($seen);
        if ($seen->{state} eq 'ready' && defined(my $why = refused_rows())) {
            $seen = { %$seen, state => 'refusing', why => $why };
        }
        # For a moment there may be no place for a further connection.
        if ($seen->{state} ne 'refusing') { undef $refuses_since }
        elsif (now() - ($refuses_since //= now()) < 3 && $last eq 'ready') { $seen->{state} = 'ready' }
        my $state = is_holding() ? 'waiting' : $seen->{state};
        # The copy of a node that died: its server waits for as long as that one does,
        # and both have to find each other again.
        if ($state ne 'copying' || ready_elsewhere()) { undef $copies_alone_since }
        elsif (now() - ($copies_alone_since //= now()) > 60) { $state = 'waiting' }
        # MariaDB itself may need half a minute to say that it has no majority: it ends, and is started again.
        if ($state eq 'joining' && !$seen->{members} && time - $since > 20 && $last =~ /^(joining|waiting|damaged)$/) {
            my $why = damage();
            $seen->{why} = $why if defined $why;
            $state = defined $why ? 'damaged' : has_found_group() ? 'joining' : 'waiting';
        }
        if ($state ne $last) {
            # It counts as waiting since it left the group.
            $since = time if !($last =~ /^(joining|waiting|damaged)$/ && $state =~ /^(joining|waiting|damaged)$/);
            # `relais why` reads the first of these: see src/work/journal-readers.ts.
            note($last eq 'ready' ? "mariadb.service: $state; writes go to another node" : "MariaDB is $state here")
                if $last ne '';
            $last = $state;
        }
        if ($seen->{members} && $state =~ /^(ready|full)$/ && time - $member_at > 30) {
            write_file($memory, time . "\n");
            $member_at = time;
        }
        write_file(
            run_file('.json'),
            json({
                %$seen,
                engine => 'mariadb',
                state => $state,
                since => $since,
                member => $member_at + 0,
                arrived => arrived()
            })
        );
        mark_behind($state, time - $since, $member_at);
        my $start = this_start();
        $ready_start = $start if $state eq 'ready';
        # A server that lets relais in no more goes on as it was: its visitors have accounts of their own.
        # Nor is there a better one while the rows of all nodes wait.
        my $is_as_before = $state eq 'closed' || ($seen->{why} // '') eq 'stalled';
        my $value = ($state eq 'ready' || $is_as_before && $ready_start eq $start) ? 1 : 0;
        $value = $told eq '0' ? 0 : 'leaving' if $value && is_leaving();
        # Pacemaker gives up a move half-way when its reason is gone. Then no node has the address for a while.
        $value = $told if $value && is_away($told) && is_address_leaving() && ready_elsewhere();
        if ($value ne $told) { $told = set_attribute(ready_attribute(), $value) ? $value : '' }
        if ($state eq 'ready' && ($seen->{history} // $told_history) ne $told_history) {
            $told_history = $seen->{history} if set_attribute('database-history', $seen->{history});
        }
        if (now() - $confirmed_at > (is_unsettled() ? 3 : 60) && $told ne '') {
            $confirmed_at = now();
            confirm($told) or ($told, $told_history) = ('', '');
        }
        # A server that somebody runs without the group is left alone.
        help($seen, $state, time - $since) if is_holding() || $is_member;
        end_stalled_copy($seen);
        convert_tables($state, $since) if $is_member || has_job('convert');
        keep_events(($seen->{scheduler} // '') eq 'ON') if $state eq 'ready';
        my $left = $began + 1 - now();
        select undef, undef, undef, $left if $left > 0;
    }
    return;
}

# While this file exists, the sites that need data answer 503. A planned restart does not make it.
sub behind_file { return '/run/relais-behind/mariadb' }

# $member_at is 0 until the first apply has made this node a member: its sites may not use the database yet.
sub mark_behind {
    my ($state, $seconds, $member_at) = @_;
    my $is_late = seconds_of_applying($state) > 20;
    if ($state =~ /^(?:ready|full|refusing|closed|outside)$/ && !$is_late) {
        write_file(run_file('.joined'), '') if !-e run_file('.joined');
        unlink behind_file();
        return;
    }
    my $lacks_majority = $state =~ /^(?:waiting|dropped)$/ && $seconds > 10;
    return if -e behind_file() || !($is_late || $lacks_majority || $member_at && !-e run_file('.joined'));
    system qw(install -d -m 755), behind_file() =~ s{/[^/]+\z}{}r;
    write_file(behind_file(), '');
    return;
}

# Returns for how long statements have waited for the rows of another node, after a move: see ../await-rows.sh.
my $applies_since;
sub seconds_of_applying {
    my ($state) = @_;
    undef $applies_since if defined end_of_job('await') || $state !~ /^(?:ready|full|refusing)$/;
    return 0 if !-e run_file('.awaits') || $state !~ /^(?:ready|full|refusing)$/;
    start_job('await', '/usr/local/lib/relais/await-rows', 'end');
    return now() - ($applies_since //= now());
}

# Whether nodes have lost or found each other in the last half minute: Corosync stores the id of each new membership.
sub is_unsettled {
    return scalar grep { abs(time - ((stat)[9] // 0)) < 30 } glob '/var/lib/corosync/ringid_*';
}

# The CIB may lack the attribute, or have an older value: see docs/decisions/address.md.
# A Pacemaker that was started again has none at all.
sub confirm {
    my ($value) = @_;
    my $name = ready_attribute();
    my $in_cib = qx(crm_attribute --quiet --query --lifetime reboot --name $name 2>/dev/null);
    return 1 if set_attribute(ready_attribute(), $value) && $in_cib =~ /^$value$/;
    system 'attrd_updater --refresh >/dev/null 2>&1';
    return 0;
}

# Nothing is done to a server that answers, other than to bring it back into its group.
sub help {
    my ($seen, $state, $seconds) = @_;
    if ($state ne 'waiting' || !ready_elsewhere()) { undef $elsewhere_at }
    else { $elsewhere_at //= now() }
    my $is_damaged = $state eq 'damaged' || $state eq 'ready' && is_upgrade_hopeless() && !serves();
    if ($state eq 'silent' && $seconds >= (is_busy() ? 30 : 8)) {
        # One that hangs can't be stopped, only killed.
        kill_server('MariaDB does not answer: killed');
    }
    elsif ($state eq 'dropped' && has_room() && now() - $restarted_at > 60) {
        # It would stay without the group for ever.
        $restarted_at = now() if kill_server('MariaDB dropped out of the group: started again, it gets what it lacks');
    }
    elsif ($is_damaged && ready_elsewhere() && now() - $renewed_at > 3600) {
        $renewed_at = now();
        replace_all('The data of MariaDB are damaged here', history_of(data_folder() // ''))
            or system qw(systemctl start --no-block mariadb.service);
    }
    elsif (is_holding()) { resume($seen) }
    elsif ($state eq 'waiting') {
        if (remembers_too_much($seen)) {
            kill_server('MariaDB waits for a node that may have newer data: '
                    . 'started again, so that it does not take its own for the newest');
        }
        elsif ($seen->{members} && defined $elsewhere_at && now() - $elsewhere_at > 15) {
            # It found the arbiter, and both missed the node that goes on. When a cable is back,
            # the group needs some seconds to take it in, and a member that ends meanwhile would break it up.
            kill_server('MariaDB waits, while another node takes writes: started again');
        }
        elsif ($seconds > (is_busy() ? 30 : 20)) { resume_at_times($seen) }
    }
    else { forget_position() }
    retry_catching_up() if $state eq 'joining' && $seen->{members} && $seconds > 10;
    release($seen->{history}, 1) if $state =~ /^(ready|full|refusing)$/;
    release(group_in_journal(), 0) if $state eq 'copying';
    write_file(copy_note(), '') if $state eq 'copying' && !-e copy_note() && -d (data_folder() // '') . '/.sst';
    return;
}

# After a failed incremental state transfer (IST), a server stays outside of the group, and says "Joining" for ever.
sub retry_catching_up {
    return if now() - $journal_at < 10;
    $journal_at = now();
    my ($failure) = grep { /\[ERROR\] WSREP: Receiving IST failed/ } journal_of_this_start() or return;
    kill_server('MariaDB failed to catch up: started again') or return;
    # The cache of either node has half a write set. Each further attempt would meet it again.
    return if $failure !~ /checksum/ || !ready_elsewhere() || now() - $renewed_at < 3600;
    $renewed_at = now();
    replace_all("Galera's cache is damaged", history_of(data_folder() // ''))
        or system qw(systemctl start --no-block mariadb.service);
    return;
}

# A server that lost the others, and finds some of them again, remembers the last group that it was in.
# When the node comes back that went on without it, Galera takes the oldest memory for the state of all,
# since that node remembers nothing, and its rows are given up (state_quorum_remerge in gcs_state_msg.cpp).
# Started again, every node has its position alone, and the newest wins.
sub remembers_too_much {
    my ($seen) = @_;
    return if ($seen->{members} // 0) < 2;
    # While a group forms, this is so for a moment.
    select undef, undef, undef, 0.3;
    my $again = look();
    return $again->{state} eq 'waiting' && ($again->{members} // 0) > 1;
}

# ---- Before and after a stop. ----
# Runs at every stop: an update of the package, a reboot, an admin.
# It does not wait where no other node could take over.
sub leave {
    # On a busy node, Pacemaker ends jobs and workers one after the other.
    my $latest = now() + 240;
    my $is_shutdown = qx(systemctl is-system-running 2>/dev/null) =~ /^stopping/;
    my %ready = attributes(ready_attribute());
    # After a crash, systemd names no process.
    my $is_planned = $ENV{MAINPID} && ($ready{ own_name() } // '0') ne '0';
    # `relais why` reads this.
    note('MariaDB is being stopped or restarted; writes go to another node, if one is ready')
        if $ENV{MAINPID} && !$is_shutdown && serves();
    write_file(run_file('.leaving'), '');
    set_attribute(ready_attribute(), $is_planned ? 'leaving' : 0);
    my $until = now() + 15;
    while (now() < $latest && serves() && ($is_shutdown || ready_elsewhere())) {
        # Visitors are still served while jobs end, and while their files go over.
        if (now() >= $until) {
            last if !$ENV{MAINPID} || !is_pacemaker_busy();
            extend_stop();
            write_file(run_file('.leaving'), '');
            $until = now() + 1;
        }
        select undef, undef, undef, 0.1;
    }
    set_attribute(ready_attribute(), 0) if $is_planned;
    return if !is_started_as_member();
    # When all machines are shut down at once, the other nodes say so within a moment.
    $until = now() + ($is_shutdown ? 2 : 0);
    while (others_stay()) {
        next if now() >= $until && !is_group_confirmed() && now() < $until + 15;
        return if now() >= $until;
        select undef, undef, undef, 0.2;
    }
    # The last one that leaves in order takes its group along: nobody could begin it again.
    # One that is killed finds the arbiter's vote again.
    note('No other node has this data now: MariaDB is killed, so that it can go on alone');
    run_sql('FLUSH LOCAL TABLES', 5);
    system qw(systemctl kill --signal=KILL mariadb.service);
    return;
}

# systemd would end this program after 60 s: sd_notify(3). It only listens to the main process, which root may name.
sub extend_stop {
    local $ENV{NOTIFY_SOCKET} = '/run/systemd/notify';
    return system 'systemd-notify', '--no-block', "--pid=$ENV{MAINPID}", 'EXTEND_TIMEOUT_USEC=60000000';
}

# `crm_resource --wait` would not do: it takes two seconds in an idle cluster, too.
# A Pacemaker that runs and does not answer may be overloaded, or in an election.
sub is_pacemaker_busy {
    my $state = qx(timeout 3 sh -c 'crmadmin --status "\$(crmadmin --quiet --dc_lookup)"' 2>/dev/null);
    return $state !~ /\bS_IDLE\b/ && system('pidof -q pacemaker-controld') == 0;
}

# Gets a value of the node attribute. `leaving` asks Pacemaker for a planned move, while MariaDB still accepts writes.
sub is_away { return ($_[0] // '') =~ /^(?:0|leaving)$/ }

# Other nodes with data that are not about to leave, too. Where nobody knows, they stay.
sub others_stay {
    my %ready = attributes(ready_attribute());
    my ($is_known, $members) =
        run_sql('SET wsrep_dirty_reads = ON; SELECT node_name FROM mysql.wsrep_cluster_members', 3);
    return 1 if !$is_known;
    my %node = map { $_ => 1 } listed('node');
    return grep { $node{$_} && $_ ne own_name() && !is_away($ready{$_}) } split /\n/, $members;
}

# Galera counts a dead node for two more seconds. This statement needs an answer of each member, or a new group.
sub is_group_confirmed {
    my $began = now();
    run_sql('SET wsrep_sync_wait = 1, wsrep_dirty_reads = OFF; BEGIN', 5);
    return now() - $began < 0.5;
}

# The address agent makes these marks during a live move.
sub is_address_leaving { return grep { time - ((stat)[9] // 0) < 300 } glob '/run/relais-sends-*' }

sub is_leaving { return -e run_file('.leaving') && time - (stat _)[9] < 90 }
