# ==== upgrade ====
# After each start, Debian runs mariadb-upgrade in the background. It alters the tables of the accounts after a new
# version, and after each full copy. A CREATE USER or GRANT of another node can deadlock with that. MariaDB does not
# notice, and soon the rows of all nodes wait.
use strict;
use warnings;

sub is_upgrading {
    my $program = qr{^(?:[^\0]*\0/etc/mysql/debian-start|[^\0]*(?:mariadb-|mysql_)upgrade)\0};
    return scalar grep { (first_line($_) // '') =~ $program } glob '/proc/[0-9]*/cmdline';
}

# The next steps of an apply make accounts. Their tables come first, so a long upgrade need not end.
sub await_upgrade {
    my $began = now();
    # The unit is active once it has begun the upgrade.
    while ((unit('ActiveState') eq 'activating' || is_upgrading()) && now() - $began < 60) {
        select undef, undef, undef, 0.2;
    }
    return;
}

# The statement of the other node can't be ended. The upgrade goes on without its own, and fails in the end.
sub end_deadlock_of_upgrade {
    return if !is_upgrading();
    my ($id) = map { $_->[1] } grep { $_->[0] eq 'upgrade' } rows_of(<<'END') or return;
SELECT 'upgrade', own.id FROM information_schema.processlist AS own, information_schema.processlist AS applier
WHERE own.user <> 'system user' AND own.db = 'mysql' AND own.info RLIKE '^\\s*ALTER\\s+TABLE'
  AND own.state = 'Waiting for table metadata lock' AND own.time >= 2
  AND applier.user = 'system user' AND applier.state = 'Waiting for table level lock' AND applier.time >= 2;
END
    note('An ALTER TABLE of the upgrade held up all rows, and was ended. To complete it: mariadb-upgrade --force');
    run_sql("SET wsrep_sync_wait = 0; KILL QUERY $id", 3);
    return;
}
