# ==== events ====
# Events (CREATE EVENT) run beside the service's address alone.
# Galera copies the events of a server with its data, and then every node would run them. One that is made later
# is SLAVESIDE_DISABLED on all other nodes, and would run nowhere without the node on which it was made.
# So the scheduler is on beside the address alone, and the table relais.events says which events are to run there.
# Its row without a name says that the scheduler is on.
use strict;
use warnings;

my ($serves_since, $begun, $looked_at, $noted_at) = (undef, '', -1000, -1000);

# $_[0] whether the scheduler is on here.
sub keep_events {
    my ($is_on) = @_;
    return if now() - $looked_at < 2;
    $looked_at = now();
    # During a move, the new node has the address early, while the old one still runs the events.
    my $is_here = grep { is_here($_) && !-e "/run/relais-arriving-$_" } listed('address');
    if (!$is_here) {
        undef $serves_since;
        run_sql('SET GLOBAL event_scheduler=OFF') if $is_on;
    }
    else {
        # The other node has noticed by then that its address is gone.
        $serves_since //= now();
        return if now() - $serves_since < 5;
        my $start = readlink('/run/systemd/units/invocation:mariadb.service') // '';
        if ($begun ne "$start $serves_since") {
            my ($is_known, $was_on) = run_sql("SELECT 1 FROM relais.events WHERE name = ''");
            run_sql('SET GLOBAL event_scheduler=ON') if $is_known && $was_on ne '' || wants_events();
            $begun = "$start $serves_since";
            $noted_at = -1000;
        }
    }
    return if now() - $noted_at < 30;
    $noted_at = now();
    return $is_here ? note_events() : offer_events();
}

# relais's own line, in 70-relais.cnf, begins with loose.
sub wants_events {
    my ($value) = reverse qx(my_print_defaults --mysqld galera 2>/dev/null) =~ /^--event[-_]scheduler(?:=(\S+))?$/mg
        or return 0;
    return ($value // 'ON') =~ /^(?:ON|1|TRUE)$/i;
}

# Turns on here what ran elsewhere, and writes down what is on now.
sub note_events {
    my ($is_done, $count) = run_sql('SELECT COUNT(*) FROM information_schema.events');
    return if $is_done && $count eq "0\n" && lacks_event_table();
    my ($is_known, $enable) = run_sql(<<'SQL');
SELECT CONCAT('ALTER DEFINER=`', REPLACE(SUBSTRING_INDEX(definer, '@', 1), '`', '``'), '`@`',
  REPLACE(SUBSTRING_INDEX(definer, '@', -1), '`', '``'), '` EVENT `',
  REPLACE(event_schema, '`', '``'), '`.`', REPLACE(event_name, '`', '``'), '` ENABLE;')
FROM information_schema.events
JOIN relais.events ON BINARY event_schema = BINARY of_database AND BINARY event_name = BINARY name
WHERE status = 'SLAVESIDE_DISABLED'
SQL
    return if !$is_done || !$is_known && ($count == 0 || $enable !~ /^ERROR 1146 /m);
    if (!$is_known) {
        run_sql('CREATE TABLE IF NOT EXISTS relais.events (of_database VARCHAR(64), name VARCHAR(64), '
                . 'PRIMARY KEY (of_database, name)) ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin');
    }
    elsif ($enable ne '') { run_sql($enable) }
    my $on =
          "SELECT event_schema, event_name FROM information_schema.events WHERE status = 'ENABLED' "
        . "UNION ALL SELECT '', '' FROM DUAL WHERE @\@global.event_scheduler = 'ON'";
    my $digest =
        sub { "SELECT MD5(GROUP_CONCAT(HEX($_[0]), '.', HEX($_[1]) ORDER BY HEX($_[0]), HEX($_[1]))) FROM $_[2]" };
    my $is_same =
          $digest->('event_schema', 'event_name', "($on) AS present")
        . ' UNION '
        . $digest->('of_database', 'name', 'relais.events');
    # One line: both are the same.
    return if (run_sql($is_same))[1] =~ /\A.*\n\z/;
    run_sql("START TRANSACTION; DELETE FROM relais.events; INSERT INTO relais.events $on; COMMIT");
    return;
}

# Most sites never have an event. The file shows that without the start of a client.
sub lacks_event_table {
    my $data = folder_of_this_start() // return 0;
    return -e "$data/relais/arriving.frm" && !-e "$data/relais/events.frm";
}

# One that was made or turned on here, beside no address, is to run there.
sub offer_events {
    return if lacks_event_table();
    run_sql(
        "INSERT INTO relais.events SELECT event_schema, event_name FROM information_schema.events
        WHERE status = 'ENABLED' AND NOT EXISTS
            (SELECT 1 FROM relais.events WHERE BINARY of_database = BINARY event_schema
            AND BINARY name = BINARY event_name)"
    );
    return;
}
