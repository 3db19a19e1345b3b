# ==== causes ====
# Why visitors wait for a server that runs. It is asked for `relais status` only, and nothing moves because of it.
use strict;
use warnings;

my $patience_s = 5;
my $show_kill_s = 600;

# Returns a part of the node's report: see ../cause-findings.ts.
sub causes {
    my ($state) = @_;
    my $killed_at = first_line(run_file('.memory')) // 0;
    my %found = abs(time - $killed_at) < $show_kill_s ? (killedForMemory => $killed_at + 0) : ();
    $found{upgradeFails} = upgrade_failure() if -e run_file('.upgrade');
    return %found if $state !~ /^(?:ready|refusing)$/;
    %found = (%found, table_report()) if $> == 0;
    # The client ends at the first error, so the list of connections is first.
    my @rows = rows_of(<<'END');
SELECT 'connection', id, user, COALESCE(db, ''), command, time, COALESCE(state, '')
FROM information_schema.processlist WHERE id <> CONNECTION_ID();
SELECT 'zones', COUNT(*) FROM mysql.time_zone_name;
END
    my @connections = map { connection_of(@$_) } grep { $_->[0] eq 'connection' } @rows;
    $found{timeZones} = $_->[1] + 0 for grep { $_->[0] eq 'zones' } @rows;
    $found{mostConnections} = $_ for most_connections(@connections);
    $found{applying} = $_ for applying(@connections);
    my @locks = locks(@connections);
    return (%found, @locks ? (locks => \@locks) : ());
}

# See ../tables/findings.ts.
sub table_report {
    my @unsafe = map { unsafe_tables($_) } data_folder();
    my @lasting = grep { has_lasting_rows($_) } @unsafe;
    my @in_memory = grep { !has_lasting_rows($_) } @unsafe;
    my @differing = differing_tables();
    return (
        @lasting ? (unsafeTables => describe_tables(@lasting)) : (),
        @in_memory ? (memoryTables => describe_tables(@in_memory)) : (),
        @differing ? (differingTables => \@differing) : (),
    );
}

# Returns the rows that came in time. The client writes a tab or a newline in a value with a backslash.
sub rows_of {
    my ($statements) = @_;
    my (undef, $said) = run_sql("SET lock_wait_timeout = 0, wsrep_sync_wait = 0; $statements", 1.5);
    return grep { @$_ > 1 } map { [split /\t/, $_, -1] } split /\n/, $said;
}

sub connection_of {
    my (undef, @values) = @_;
    my %connection;
    @connection{qw(id account database command seconds state)} = map { $_ // '' } @values[0 .. 5];
    return \%connection;
}

sub is_own { return $_[0]{account} =~ /^(?:mysql|system user)$/ }

sub most_connections {
    my %by_account;
    push @{ $by_account{ $_->{account} } }, $_ for grep { !is_own($_) } @_;
    my ($most) = sort { @{ $by_account{$b} } <=> @{ $by_account{$a} } || $a cmp $b } keys %by_account or return;
    my $idle = grep { $_->{command} eq 'Sleep' } @{ $by_account{$most} };
    return { account => $most, count => scalar @{ $by_account{$most} }, idle => $idle };
}

# ---- A statement of another node ----
# Without a key, this node searches the whole table for each row that the other one has changed.
sub applying {
    my ($applier) = grep { $_->{account} eq 'system user' && $_->{state} =~ /_rows_log_event/ } @_ or return;
    # The list of connections has neither the table nor the age of the whole statement.
    my ($held, $queue) = rows_of(<<"END");
SELECT table_schema, table_name, TIMESTAMPDIFF(SECOND, trx_started, NOW()) FROM information_schema.metadata_lock_info
JOIN information_schema.innodb_trx ON trx_mysql_thread_id = thread_id
WHERE thread_id = $applier->{id} AND table_name <> '' AND table_schema <> 'mysql' LIMIT 1;
SHOW GLOBAL STATUS LIKE 'wsrep_flow_control_active';
END
    return if !$queue || $held->[2] < $patience_s;
    my ($database, $table) = map { "CONVERT(X'" . unpack('H*', $_) . "' USING utf8mb4)" } @$held[0, 1];
    my ($key) = rows_of(<<"END");
SELECT SUM(column_key = 'PRI'), MAX(IF(extra LIKE '%auto_increment%', column_name, ''))
FROM information_schema.columns WHERE table_schema = $database AND table_name = $table
END
    return {
        database => $held->[0],
        table => $held->[1],
        seconds => $held->[2] + 0,
        holdsUpOthers => $queue->[1] eq 'true' ? \1 : \0,
        $key && $key->[0] eq '0' ? (keyless => { counter => $key->[1] }) : (),
    };
}

# ---- Locks ----
# Returns the connections for which others wait, and which do not wait themselves. The longest queue is first.
sub locks {
    my %by_id = map { $_->{id} => $_ } @_;
    my @slow = grep { $_->{command} =~ /^(?:Query|Execute)$/ && $_->{seconds} >= $patience_s } @_ or return;
    my $for_tables = grep { $_->{state} =~ /^Waiting for .*lock$/ } @slow;
    my @waits = rows_of(row_waits() . ($for_tables ? table_waits() : ''));
    my %is_waiting = map { $_->[0] => 1 } @waits;
    my %queues;
    for (grep { $by_id{ $_->[0] } && $by_id{ $_->[1] } && !$is_waiting{ $_->[1] } } @waits) {
        my ($waiter, $holder, $table, $age_s) = @$_;
        my $queue = $queues{$holder} //= { table => $table =~ tr/`//dr, age_s => $age_s, waiters => {} };
        $queue->{waiters}{$waiter} = $by_id{$waiter}{seconds};
    }
    my @locks = map { describe_lock($by_id{$_}, $queues{$_}) } grep { !is_own($by_id{$_}) } sort keys %queues;
    @locks = sort { $b->{waiting} <=> $a->{waiting} } @locks;
    return splice @locks, 0, 3;
}

# Both return the waiter, the holder, the table, and the seconds for which the holder may have had the lock.
sub row_waits {
    return <<'END';
SELECT waiter.trx_mysql_thread_id, holder.trx_mysql_thread_id, COALESCE(lock_table, ''),
  TIMESTAMPDIFF(SECOND, holder.trx_started, NOW())
FROM information_schema.innodb_lock_waits
JOIN information_schema.innodb_trx AS waiter ON waiter.trx_id = requesting_trx_id
JOIN information_schema.innodb_trx AS holder ON holder.trx_id = blocking_trx_id
LEFT JOIN information_schema.innodb_locks ON lock_id = requested_lock_id;
END
}

# MariaDB lists only the holders. Those of LOCK TABLES and FLUSH TABLES WITH READ LOCK make others wait.
sub table_waits {
    return <<'END';
SELECT waiter.id, holder.id, CONCAT_WS('.', NULLIF(table_schema, ''), NULLIF(table_name, '')), holder.time
FROM information_schema.metadata_lock_info
JOIN information_schema.processlist AS holder ON holder.id = thread_id
JOIN information_schema.processlist AS waiter ON waiter.state LIKE 'Waiting for %lock'
WHERE lock_mode LIKE 'MDL_BACKUP_FTWRL%'
  OR lock_mode IN ('MDL_SHARED_NO_READ_WRITE', 'MDL_SHARED_READ_ONLY', 'MDL_SHARED_READ', 'MDL_SHARED_NO_WRITE')
    AND LOCATE(table_name, waiter.info) > 0 AND holder.time >= waiter.time
    AND (lock_mode <> 'MDL_SHARED_READ' OR holder.command = 'Sleep')
ORDER BY lock_mode = 'MDL_SHARED_READ';
END
}

# A young transaction only has its turn in a long queue.
sub describe_lock {
    my ($holder, $queue) = @_;
    my ($waited_s) = sort { $b <=> $a } values %{ $queue->{waiters} };
    return if $waited_s < $patience_s || $queue->{age_s} < $patience_s;
    return {
        pid => $holder->{id} + 0,
        account => $holder->{account},
        database => $holder->{database},
        isIdle => $holder->{command} eq 'Sleep' ? \1 : \0,
        ageS => $queue->{age_s} + 0,
        table => $queue->{table},
        waiting => scalar keys %{ $queue->{waiters} },
        waitedS => $waited_s + 0,
        holdsUpRows => \1,
    };
}

# systemd.exec(5): the commands after a stop learn its reason.
sub note_stop {
    return if ($ENV{SERVICE_RESULT} // '') ne 'oom-kill';
    write_file(run_file('.memory'), time . "\n");
    # `relais why` reads this: see src/work/journal-readers.ts.
    note('MariaDB was killed, because memory ran out');
    return;
}
