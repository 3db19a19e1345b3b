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
