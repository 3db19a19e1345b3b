# ==== compare ====
# Compares the InnoDB tables and the accounts of all nodes, without a lock. Most tables are equal at the first look.
# The others are read in snapshots that all nodes have taken at the same position of Galera.
use strict;
use warnings;

our ($db, @nodes);

my @account_tables = qw(global_priv db tables_priv columns_priv procs_priv roles_mapping);

# The timer starts it every night, so that one that failed is tried again. `due` reports if that lasts.
sub compare_weekly {
    note_age('begin');
    my $age_days = -M comparison_file();
    return if defined $age_days && abs $age_days < 6.5 && !differing_tables();
    eval { print_json(together('compare', 300, \&compare)); 1 } or print STDERR $@;
    return;
}

sub note_age {
    my $due = '/usr/local/lib/relais/due';
    my @words = ('The comparison of the tables', 'Try it, and see why it fails: relais tables compare');
    system $due, @_, 'relais-database-compare.timer', 10 * 86400, @words if -x $due;
    return;
}

sub compare {
    my %here = map { unpack('H*', "$_->[0]\0$_->[1]") => 1 } query($db, <<'SQL');
SELECT table_schema, table_name FROM information_schema.tables
WHERE engine = 'InnoDB' AND table_type <> 'SEQUENCE' AND table_schema NOT IN ('mysql', 'sys', 'relais')
SQL
    my %lists = exchange(join ' ', keys %here);
    my %all = map { $_ => 1 } map { split ' ' } values %lists;
    my @suspects = unequal(sort(keys %all), map { unpack 'H*', "mysql\0$_" } @account_tables);
    # A commit may be visible a moment before or after the position counts it. So a difference has to show each time.
    my $looks = 0;
    while (@suspects && $looks < 3 && take_snapshot()) {
        @suspects = unequal(@suspects);
        query($db, 'ROLLBACK');
        $looks++;
    }
    my @names = map { pack('H*', $_) =~ tr/\0\n\t/.  /r } @suspects;
    return { tables => scalar keys %all, differing => [], undecided => \@names } if @names && $looks < 3;
    save(comparison_file(), sub { print { $_[0] } map { "$_\n" } @names });
    note_age();
    return { tables => scalar keys %all, differing => \@names, undecided => [] };
}

sub unequal {
    my @tables = @_;
    my %sums = exchange(join "\n", map { checksum_if_there(split /\0/, pack 'H*', $_) } @tables);
    $_ = [split /\n/] for values %sums;
    return @tables[grep { my $at = $_; !are_equal(map { $_ => $sums{$_}[$at] } @nodes) } 0 .. $#tables];
}

# Each other error ends the comparison, such as that of a migration which has aborted the snapshot.
sub checksum_if_there {
    my @names = @_;
    return eval { checksum($db, describe_table($db, @names)) } // ($@ =~ /^ERROR (?:1146|1049) / ? 'absent' : die $@);
}

# The nodes agree on a position just ahead, and each waits for it inside its server. Returns whether all have hit it.
sub take_snapshot {
    my $position = "(SELECT variable_value + 0 FROM information_schema.global_status "
        . "WHERE variable_name = 'WSREP_LAST_COMMITTED')";
    query($db, 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET wsrep_sync_wait = 0');
    for (1 .. 200) {
        my $earlier = value_of($db, "SELECT $position");
        pause(0.1);
        my %ahead = exchange(value_of($db, "SELECT 2 * $position - $earlier"));
        my ($target) = sort { $b <=> $a } values %ahead;
        my $taken = value_of($db, 'EXECUTE IMMEDIATE ' . literal(<<"SQL"));
BEGIN NOT ATOMIC
  SET \@turn = 0;
  WHILE (\@before := $position) < $target AND (\@turn := \@turn + 1) < 500 DO DO SLEEP(0.0002); END WHILE;
  START TRANSACTION WITH CONSISTENT SNAPSHOT;
  SELECT IF(\@before = $position, \@before, 'moved');
END
SQL
        # The next commit would move the position of a node that is slower.
        pause(0.3);
        return 1 if are_equal(exchange($taken)) && $taken ne 'moved';
        query($db, 'ROLLBACK');
    }
    return 0;
}
