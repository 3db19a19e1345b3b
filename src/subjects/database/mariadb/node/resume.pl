# ==== resume ====
# When no node accepts writes and all are here.
# Galera goes on by its own notes (gvwstate.dat) when all members of the last group are back.
# Where those do not match, as after all were stopped in order, it waits for ever. When every node is here and waits,
# the one with the newest data begins again. The others hold still first, so that there is never a second group.
use strict;
use warnings;

my $positions_at = 0;
my ($held, $held_at);    # its position, where it holds still for another node
my $others_held_at;      # since when all others hold still for this one

sub is_holding { return defined $held }
sub resume_at_times {
    my ($seen) = @_;
    return if now() - $positions_at < 3;
    $positions_at = now();
    return resume($seen);
}

sub forget_position {
    return if !$positions_at;
    ($positions_at, $others_held_at) = (0) if set_attribute('database-position', '');
    return;
}

sub resume {
    my ($seen) = @_;
    my $own = $held // position_of($seen);
    return if $own eq '';
    set_attribute('database-position', $own . (defined $held ? ':held' : ''));
    my %all = attributes('database-position');
    my @nodes = listed('node');
    my ($history) = split /:/, $own;
    my $newest;
    if (!grep { ($all{$_} // '') !~ /^\Q$history\E:\d+(:held)?$/ } @nodes) {
        ($newest) = sort { (split /:/, $all{$b})[1] <=> (split /:/, $all{$a})[1] || $a cmp $b } @nodes;
    }
    if (defined $held) {
        return if defined $newest && $newest ne own_name() && !ready_elsewhere() && now() - $held_at < 180;
        release_hold();
        return;
    }
    return if !defined $newest;
    if ($newest ne own_name()) {
        end_waiting("All nodes wait: $newest has the newest data, and goes on") or return;
        ($held, $held_at) = ($own, now());
        write_file(run_file('.held'), '');
        set_attribute('database-position', "$own:held");
        return;
    }
    return $others_held_at = undef if grep { $_ ne own_name() && $all{$_} !~ /:held$/ } @nodes;
    # Without the others, Galera may find the members of its notes, and go on.
    $others_held_at //= now();
    return if now() - $others_held_at < 4;
    end_waiting('All nodes wait: this one has the newest data, and goes on') or return;
    # The arbiter does not listen to a member that starts again before it has noticed its end (handle_foreign in
    # evs_proto.cpp). If the member begins a group meanwhile, the two break it up again and again.
    sleep until_noticed();
    my $data = data_folder() // return;
    unlink "$data/gvwstate.dat";
    system qw(sed -i), 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/', "$data/grastate.dat";
    system 'sync', "$data/grastate.dat", $data;
    system 'galera_new_cluster';
    return;
}

# One that waits ignores a stop.
# Looks once more, at the last moment: a server that answers otherwise by now is not ended.
sub end_waiting {
    my ($why) = @_;
    my $seen = look();
    return 0 if $seen->{state} !~ /^(?:waiting|joining|copying)$/ || !$seen->{members} && has_found_group();
    kill_server($why) or return 0;
    system qw(systemctl stop mariadb.service);
    return 1;
}

# Seconds after which the others have a group without a member that died.
sub until_noticed { return 2 * ((join '', text_lines(configuration())) =~ /evs\.suspect_timeout=PT(\d+)S/ ? $1 : 5) }

sub release_hold {
    ($held, $held_at) = ();
    unlink run_file('.held');
    set_attribute('database-position', '');
    # The other one may have begun at this very moment.
    sleep 10;
    system qw(systemctl start --no-block mariadb.service);
    return;
}

# A server that answers may have written for days since its start.
# Before that, it has what galera_recovery found in the tables.
sub position_of {
    my ($seen) = @_;
    my $data = data_folder() // return '';
    # Half a copy of another node's data: that one has more.
    if (is_half_copied($data)) { my $history = history_of($data); return $history eq '' ? '' : "$history:0" }
    my ($history) = map { /^uuid:\s*((?!0{8})[\da-f-]{36})/ } text_lines("$data/grastate.dat");
    return "$history:$seen->{position}" if defined $history && ($seen->{position} // 0) > 0;
    my $pid = unit('MainPID') || return '';
    return (first_line("/proc/$pid/cmdline") // '') =~ /wsrep_start_position=([\da-f-]{36}:\d+)/ ? $1 : '';
}
