# ==== apply ====
# For relais apply, relais recover, and planned work.
use strict;
use warnings;

# ---- The commands ----
sub hand_over {
    my ($to) = @_;
    my ($said, $since) = ('', now());
    return if !grep { $_ ne own_name() } listed('node');
    refuse_unsafe_tables();
    while (1) {
        return if grep { !defined $to || $_ eq $to } ready_elsewhere();
        # This node does not have all data either, so nothing is lost when it leaves.
        return if state()->{state} !~ /^(ready|full|refusing|closed)$/;
        my $whom = $to // 'another node';
        print "waits until $whom has all data of the database\n" if !$said++;
        # While it gets a copy it is not ready, and this node says that it gives one.
        $since = now() if (run_sql("SHOW STATUS LIKE 'wsrep_local_state_comment'", 3))[1] =~ /Donor/;
        if (now() - $since > 120) {
            print STDERR "$whom does not have all data of the database, and gets none\n";
            exit 1;
        }
        select undef, undef, undef, 0.5;
    }
}

# Equal checksums would not help: visitors write until the address has moved.
sub refuse_unsafe_tables {
    return if !serves() || state()->{state} ne 'ready';
    await_conversion() if ready_elsewhere();
    my @tables = grep { has_lasting_rows($_) } map { unsafe_tables($_) } data_folder() or return;
    print STDERR 'rows of ', describe_tables(@tables), ' may be on ', own_name(),
        " only. First run: relais tables convert\n";
    exit 1;
}

# The watchers do it: see entries.pl. It waits as long as one is at work, and half a minute for the next attempt.
sub await_conversion {
    my $data = data_folder() // return;
    my ($said, $until) = (0, now() + 30);
    while (now() < $until && (my @tables = unconverted_tables($data))) {
        print 'waits until these tables are InnoDB: ', describe_tables(@tables), "\n" if !$said++;
        $until = now() + 30 if -d '/proc/' . (first_line('/run/relais-tables.converts') || 'none');
        select undef, undef, undef, 0.5;
    }
    return;
}

sub copy_again {
    if (serves() || !ready_elsewhere()) {
        print STDERR "Nothing was changed: another node has to serve, and to accept writes. See: relais status\n";
        exit 1;
    }
    replace_all('An admin has asked for a full copy', '')
        or give_up("The data can't be kept beside a copy, so nothing was replaced");
    await(180);
    write_out_copy() or give_up("The copy can't be written to the disk");
    return;
}

sub print_position {
    # A server that finds no group ends, and has a position again with its next start.
    for (my $until = now() + 60; now() < $until; sleep 1) {
        my ($history, $write) = split /:/, position_of(look());
        return print json({ history => $history, write => $write + 0 }) if defined $write;
    }
    print STDERR "MariaDB does not run, or has no data of the group: journalctl -u mariadb -n 30\n";
    exit 1;
}

sub alone {
    # One that waits for the others ignores a stop.
    system qw(systemctl kill --signal=KILL mariadb.service);
    # With more than two nodes, another one may have sound data.
    my @nodes = listed('node');
    begin(was_killed => 1, is_last => @nodes <= 2);
    return;
}

# A new history: with the old one a node that had been a member before would be given only what it "missed".
sub begin {
    my %how = @_;
    return if state()->{state} eq 'ready';
    my $data = folder_of_server();
    refuse_closed();
    system qw(systemctl stop mariadb.service);
    # As in resume(): the arbiter has to notice the end of the old member first.
    sleep until_noticed() if $how{was_killed};
    unlink "$data/grastate.dat", "$data/gvwstate.dat";
    my $began = time;
    start_new_group() || $how{is_last} && has_aria_failed($began) && repair_aria($data) && start_new_group()
        or give_up('MariaDB did not start');
    await(300);
    prepare_account();
    return;
}

sub start_new_group {
    return 1 if system('galera_new_cluster') == 0;
    # It would start again and again, and wait for a group that there is not.
    system qw(systemctl stop mariadb.service);
    return 0;
}

sub join_group {
    refuse_unknown_data(@_);
    my $data = folder_of_server();
    # Settings that came from another machine may name a folder that this one does not have yet.
    system(qw(install -d -o mysql -g mysql -m 700), $data) == 0
        or give_up("The folder $data can't be made")
        if !-e $data;
    my @own = grep { $_->{bytes} > 0 } databases_in($data);
    if (@own && has_run_alone($data, @own)) {
        replace_all('MariaDB has run here without the group', '')
            or give_up("The data in $data can't be kept beside a copy, so nothing was replaced");
    }
    else {
        # It may run by itself, without the group.
        system qw(systemctl stop mariadb.service) if !is_started_as_member();
        system qw(systemctl --no-block start mariadb.service);
    }
    await(180);
    write_out_copy() or give_up("The copy in $data can't be written to the disk");
    return;
}

sub start_again {
    folder_of_server();
    refuse_closed();
    if (state()->{state} !~ /^(ready|full|refusing)$/ && !ready_elsewhere()) {
        # Nobody takes writes, and this one may wait for a lost node afterwards, too: relais recover is the way out.
        # It would ignore a stop.
        print "MariaDB starts again, and waits for other nodes as before\n";
        system qw(systemctl kill --signal=KILL mariadb.service);
        system qw(systemctl --no-block restart mariadb.service);
        return;
    }
    # Another node may still get its copy from this one, as after an apply that was cut off.
    my %others = attributes(ready_attribute());
    delete $others{ own_name() };
    hand_over() if %others;
    my $had_visitors = serves();
    can_other_database_move() or exit 1;
    send_visitors_away();
    # A member that leaves holds up the others' writes for a moment, and Pacemaker would plan the move again.
    system 'timeout 60 crm_resource --wait >/dev/null 2>&1' if $had_visitors && !serves();
    system qw(systemctl restart mariadb.service);
    await(180);
    prepare_account();
    return;
}

# PostgreSQL moves with the address, and nothing can refuse that move once it has begun.
sub can_other_database_move {
    my ($program) = listed('moves-along');
    return !defined $program || !-x $program || !serves() || !ready_elsewhere() || system($program, 'before-move') == 0;
}

# An address first waits for its jobs and files.
sub send_visitors_away {
    my $until = now() + 120;
    while (serves() && ready_elsewhere() && (now() < $until || is_address_leaving())) {
        write_file(run_file('.leaving'), '');
        select undef, undef, undef, 0.5;
    }
    return;
}

# ---- The account of relais ----
# A server that lets relais in no more can't be looked after once it has started again.
sub refuse_closed {
    my $seen = look();
    return if $seen->{state} ne 'closed';
    print STDERR "MariaDB does not let relais log in: $seen->{why}\nNothing was changed. "
        . "Type this on this node, with the password of MariaDB's root:\n",
        account_statement('-p'), "\n";
    exit 1;
}

# Full copies log in as mysql@localhost. A server that came from an old release may lack it.
sub prepare_account {
    my @account = @{ (accounts())[0] };
    return if system("@account -e 'DO 1' >/dev/null 2>&1") == 0;
    my $statement = account_statement('--no-defaults');
    system("$statement >/dev/null 2>&1") == 0 or give_up('Copies of the database need the account mysql@localhost');
    return;
}

sub account_statement {
    my ($option) = @_;
    return "mariadb $option -e \"CREATE USER IF NOT EXISTS mysql\@localhost; ALTER USER mysql\@localhost "
        . "IDENTIFIED VIA unix_socket ACCOUNT UNLOCK; GRANT ALL ON *.* TO mysql\@localhost WITH GRANT OPTION\"";
}

# ---- Waiting, and why it fails ----
# $_[0] seconds without any progress.
sub await {
    my ($patience) = @_;
    my ($said, $size, $since, $grows, $attempts) = ('', -1, now(), 0, 0);
    while ((my $seen = look())->{state} ne 'ready') {
        my $state = $seen->{state};
        my $now =
            $state eq 'copying'
            ? (qx(du -sm '@{[ data_folder() // '/var/lib/mysql' ]}' 2>/dev/null) =~ /^(\d+)/)[0] // 0
            : 0;
        if ($now != $size) {
            # A copy that fails and begins again and again changes its size, too.
            $attempts++ if !$grows && $now > $size;
            ($grows, $size) = ($now > $size, $now);
            $since = now() if $attempts < 10;
        }
        my $words =
            $state eq 'copying'
            ? sprintf('copies the data: %d MB', $now)
            : "MariaDB is $state" . (defined $seen->{why} ? ": $seen->{why}" : '');
        print "$words\n" if $words ne $said;
        $said = $words;
        if ($state =~ /^(?:closed|refusing)$/ && now() - $since > 10) { give_up($words) }
        if (-e run_file('.refused')) { give_up(first_line(run_file('.refused'))) }
        give_up("$words, after $patience s") if now() - $since > $patience;
        select undef, undef, undef, $state eq 'copying' ? 1 : 0.2;
    }
    unlink behind_file();
    await_upgrade();
    return;
}

sub give_up {
    my ($why) = @_;
    my @said = qx(journalctl --quiet --unit=mariadb.service --output=cat --lines=12);
    print STDERR "$why\n", small_packets(), @said ? @said : "Its journal has nothing: journalctl -u mariadb\n";
    exit 1;
}

# Small packets arrive and large ones don't: the members see each other, and no data comes.
# Interfaces of rented networks often promise more than the network carries.
sub small_packets {
    my ($members) = (join '', text_lines(configuration())) =~ m{^wsrep_cluster_address=gcomm://(\S+)}m or return '';
    for my $address (map { /^\[(.+)\]/ || /^([\d.]+)/ ? $1 : () } split /,/, $members) {
        my $route = qx(ip -oneline route get $address 2>/dev/null);
        my ($device) = $route =~ / dev (\S+)/ or next;
        next if $device eq 'lo';
        my ($mtu) = $route =~ / mtu (\d+)/ ? $1 : first_line("/sys/class/net/$device/mtu") // 1500;
        my $arrives = sub {
            my ($bytes) = @_;
            $bytes -= $address =~ /:/ ? 48 : 28;
            return system("ping -n -q -M do -c 2 -i 0.3 -W 1 -s $bytes $address >/dev/null 2>&1") == 0;
        };
        next if $arrives->($mtu) || !$arrives->(576);
        my ($low, $high) = (576, $mtu);
        while ($high - $low > 8) {
            my $middle = int(($low + $high) / 2);
            if ($arrives->($middle)) { $low = $middle }
            else { $high = $middle }
        }
        return "Packets of $mtu bytes do not reach $address, and $device promises them; "
            . "$low bytes do. On each node: ip link set dev $device mtu $low\n";
    }
    return '';
}

# Returns what watch has seen, or looks itself where nobody watches.
sub state {
    my $text = -e run_file('.json') && time - (stat _)[9] < 15 ? join '', text_lines(run_file('.json')) : '';
    require JSON::PP;
    return eval { JSON::PP::decode_json($text) } // { %{ look() }, engine => 'mariadb' };
}
