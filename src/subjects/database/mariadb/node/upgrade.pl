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

# Debian's own attempt may have been cut off, or lack root's password. Nothing is done to tables that are upgraded.
# The program writes its note into the data folder only at its end. MariaDB does not sync the tables that it makes.
sub upgrade_command {
    my $data = folder_of_this_start() // '/var/lib/mysql';
    my @as_mysql = qw(setpriv --reuid=mysql --regid=mysql --clear-groups);
    return ('sh', '-c', <<"END", 'sh', $data, run_file('.upgrade'));
chown -h mysql: "\$1"/m*_upgrade_info 2>/dev/null
said=\$(@as_mysql mariadb-upgrade --no-defaults --user=mysql --silent 2>&1) && sync -f "\$1" && exec rm -f "\$2"
printf '%s\\n' "\$said" >"\$2"
exit 1
END
}

# Returns whether no upgrade runs, and none is about to. One that fails is repeated, later each time.
my ($upgrade_of, $upgrade_at, $upgrade_failures) = ('');
sub complete_upgrade {
    ($upgrade_of, $upgrade_at, $upgrade_failures) = (this_start(), 0, 0) if $upgrade_of ne this_start();
    if (defined(my $status = end_of_job('upgrade'))) {
        $upgrade_at = $status == 0 ? undef : now() + 5 * ++$upgrade_failures**2;
        note('mariadb-upgrade has failed, and is repeated: ' . upgrade_failure()) if $status != 0;
    }
    return 1 if !defined $upgrade_at;
    return $upgrade_failures > 2 if now() < $upgrade_at;
    start_job('upgrade', upgrade_command())
        if !has_job('upgrade') && unit('ActiveState') ne 'activating' && !is_upgrading();
    return 0;
}

# A power cut during an upgrade may leave empty files of the system's tables, which no statement repairs.
sub is_upgrade_hopeless {
    return ($upgrade_failures // 0) > 1 && -e run_file('.upgrade') && upgrade_failure() =~ /^ERROR (?:130|1033) /;
}

sub upgrade_failure {
    my @lines = map { /(\S.*)/ } text_lines(run_file('.upgrade'));
    return (grep({ /error/i } @lines), reverse(@lines), 'it was ended')[0];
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
    note('An ALTER TABLE of the upgrade held up all rows, and was ended. The upgrade is repeated');
    # Without its note, also an upgrade that an admin has forced is repeated.
    unlink glob((folder_of_this_start() // '/var/lib/mysql') . '/m*_upgrade_info');
    $upgrade_at = 0;
    run_sql("SET wsrep_sync_wait = 0; KILL QUERY $id", 3);
    return;
}
