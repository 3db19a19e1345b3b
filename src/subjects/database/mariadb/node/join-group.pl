# ==== join-group ====
# Before MariaDB starts: a member that joins at a bad moment, or with old notes, breaks up a group that accepts writes.
use strict;
use warnings;

# One that begins a new group asks nobody.
sub prepare_to_join {
    return if $ENV{_WSREP_NEW_CLUSTER};
    await_majority();
    forget_last_group();
    return;
}

# Galera wants each member to reach all others: reaching the arbiter, and not the other node, is not enough.
sub await_majority {
    my $said = 0;
    until (has_majority()) {
        note('MariaDB starts when this node reaches the others') if !$said++;
        select undef, undef, undef, 0.5;
    }
    return;
}

# Without Corosync nobody knows, unless it is about to start.
sub has_majority {
    return $1 eq 'Yes' if qx(corosync-quorumtool -s 2>/dev/null) =~ /^Quorate:\s+(\w+)/m;
    return qx(systemctl show --property=Job,ActiveState corosync.service 2>/dev/null) !~
        /^(Job=[1-9]|ActiveState=activating)/m;
}

# A server that was killed takes its identity from Galera's notes, and counts on from the view that they name.
# If it has used those numbers before, as after a snapshot, a member that remembers them does not listen to it,
# and another one does (is_msg_from_previous_view in evs_proto.cpp): these two then lose each other.
# The notes only help to begin again when no node accepts writes.
sub forget_last_group {
    my $data = data_folder() // return;
    my $notes = "$data/gvwstate.dat";
    return if !-e $notes || !goes_on_without_this_node();
    note('Another node accepts writes: MariaDB joins as a new member');
    empty_cache($data);
    unlink $notes;
    sync_folder_of($notes);
    return;
}

# Galera never syncs its cache, so a power cut may leave half a write set there. To catch up, it prefers that to the
# one that it is sent, and fails. The cache stays where it alone names the group: see history_of().
sub empty_cache {
    my ($data) = @_;
    return if !grep { /^uuid:\s*(?!0{8})[\da-f-]{36}/ } text_lines("$data/grastate.dat");
    require Fcntl;
    return sysopen my $cache, "$data/galera.cache", Fcntl::O_WRONLY() | Fcntl::O_TRUNC() | Fcntl::O_NOFOLLOW();
}

# Without the arbiter, the other node accepts writes only until it has noticed the end of this one.
sub goes_on_without_this_node {
    await_word_of_others();
    my $until = now() + until_noticed() + 2;
    while (ready_elsewhere()) {
        return 1 if now() >= $until;
        select undef, undef, undef, 0.5;
    }
    return 0;
}

# After a boot, Pacemaker has the attributes some seconds after Corosync has its members.
sub await_word_of_others {
    my ($members) = qx(corosync-quorumtool -s 2>/dev/null) =~ /^Nodes:\s+(\d+)/m;
    my $until = now() + (($members // 0) > 1 ? 15 : 0);
    while (now() < $until) {
        my %ready = attributes(ready_attribute());
        return if grep { $_ ne own_name() && $ready{$_} ne '' } keys %ready;
        select undef, undef, undef, 0.3;
    }
    return;
}

# ---- Data that a power cut has left incomplete ----
# It exists from the start of a full copy until that is on the disk.
sub copy_note { return '/var/lib/relais/database-copying' }

# Deletes them, so that MariaDB asks for a full copy. keep() has linked what was here before.
sub discard_incomplete_data {
    my $data = data_folder() // return;
    my $saved = join '', text_lines("$data/grastate.dat");
    # Half a copy may not start at all.
    my $is_cut_off = -e copy_note() || -d "$data/.sst" && $saved !~ /^uuid:\s*(?!0{8})[\da-f-]{36}/m;
    # MyISAM loses rows in a crash, and Galera would not send them again. Older tables are the admin's: see convert.pl.
    my $member_at = first_line('/var/lib/relais/database');
    my @tables = $saved =~ /^seqno:\s*-1/m && $member_at ? unconverted_tables($data) : ();
    @tables = grep { has_lasting_rows($_) && $_->{defined_at} > $member_at - 600 } @tables;
    return if !$is_cut_off && !@tables || $ENV{_WSREP_NEW_CLUSTER} || defined outside_of($data);
    return if !is_half_copied($data) && databases_in($data) && !-e copy_folder($data);
    return if !goes_on_without_this_node();
    # Some of their rows may be nowhere else.
    return if !$is_cut_off && !write_file(copy_folder($data) . '/relais-history', "none\n");
    note(($is_cut_off ? 'A full copy was cut off' : 'A table was not InnoDB yet') . ': MariaDB gets all data again');
    mkdir "$data/.sst" and system 'chown', '-h', 'mysql:', "$data/.sst";
    system 'find', $data, qw(-mindepth 1 -maxdepth 1 ! -name *.sst ! -name galera.cache -exec rm -rf {} +);
    return;
}

# ---- A returning node must not hold up the others ----
# Galera's flow control makes all nodes wait for the slowest. So MariaDB starts without it (70-relais.cnf), and gets it
# when it has caught up and its upgrade is done. Returns whether it still has a long queue.
my ($flow, $before, $shortest, $shortest_at) = ('');
sub is_catching_up {
    my ($seen) = @_;
    return 0 if !$seen->{members};
    my ($queue, $is_member) = ($seen->{queue}, scalar $seen->{state} =~ /^(?:ready|full|refusing)$/);
    my $is_upgraded = $is_member && complete_upgrade();
    return 0 if $is_member && $flow eq this_start() . ' 16';
    if ($is_upgraded && $queue <= 100) { set_flow(16, 1) }
    elsif ($seen->{state} eq 'waiting') { set_flow(1000000, '0.000016') }
    my $applied = $seen->{position} - ($before // $seen->{position});
    $before = $seen->{position};
    # With a long queue, this node writes no row of its own that could show the deadlock.
    end_deadlock_of_upgrade() if $is_member && $queue > 100 && $applied == 0;
    if ($queue <= 100 || $applied <= 0) { undef $shortest }
    elsif (!defined $shortest || $queue < $shortest && $flow !~ / slow/) { ($shortest, $shortest_at) = ($queue, now()) }
    elsif (now() - $shortest_at > 30) {
        # The others write faster than it applies, so it would never catch up. They are slowed, and not stopped.
        # Galera multiplies the limit by the root of the number of nodes.
        my @nodes = listed('node');
        $shortest = ($queue < $shortest || $flow !~ / slow/ ? $queue : $shortest) - $applied / 4;
        set_flow(int(($shortest > 100 ? $shortest : 16) / sqrt @nodes), 1, ' slow');
    }
    return $seen->{state} eq 'ready' && $queue > 100;
}

# An admin's own wsrep_provider_options stay as they are.
sub set_flow {
    my ($limit, $factor, $reason) = @_;
    my $wanted = this_start() . " $limit" . ($reason // '');
    return if $flow eq $wanted;
    my ($options) = reverse qx(my_print_defaults --mysqld galera 2>/dev/null) =~ /^--wsrep.provider.options=(.*)/mg;
    # MariaDB 11 has a variable for each option, and refuses the other way.
    my @ways = (
        "SET GLOBAL wsrep_provider_gcs_fc_factor = $factor, wsrep_provider_gcs_fc_limit = $limit",
        "SET GLOBAL wsrep_provider_options = 'gcs.fc_factor=$factor;gcs.fc_limit=$limit'",
    );
    $flow = $wanted if ($options // '') !~ /gcs\.fc_limit=1000000/ || grep { (run_sql($_, 2))[0] } @ways;
    return;
}

# At the end of a full copy, the donor blocks all commits until it has sent the rest. If the other node stops reading,
# or loses its power, TCP would try for a quarter of an hour. That node asks for a new copy.
my ($sent, $sent_at, $stall_s) = ('', 0, 2);
sub end_stalled_copy {
    my ($seen) = @_;
    $stall_s = 2 if $stall_s > 2 && now() - $sent_at > 3600;
    return if ($seen->{galera} // '') !~ /Donor/;
    my $socket = qx(ss -HtnOip state established dport = :4444 2>/dev/null);
    my ($pid, $bytes) = $socket =~ /^\d+\s+[1-9].*"socat[^"]*",pid=(\d+).* bytes_acked:(\d+)/m or return;
    ($sent, $sent_at) = ("$pid $bytes", now()) if $sent ne "$pid $bytes";
    return if now() - $sent_at < $stall_s;
    return if !rows_of("SELECT 1, 1 FROM information_schema.metadata_lock_info WHERE lock_mode LIKE '%BACKUP_WAIT%'");
    note('The other node does not read its full copy, and commits wait for that: the copy is ended');
    kill 'KILL', $pid;
    # A node that is only slow has to get its copy in the end.
    $stall_s *= 2;
    return;
}
