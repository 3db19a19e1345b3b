# ==== copy-rows ====
# Gives the other nodes the rows of a locked table. The table of the source is only read.
use strict;
use warnings;

our ($db, $own);
my $copy = 'relais.copied_rows';

# Fills a temporary table on each other node. Returns for each node how many of its rows the source does not have.
sub fetch_rows {
    my ($table, $source, $wanted) = @_;
    my $own_rows = 0;
    if ($own eq $source) { send_rows($table) }
    else {
        receive_rows($table, $source);
        die "The rows of $table->{sql} did not arrive unchanged\n" if checksum($db, $table, $copy) ne $wanted;
        $own_rows = value_of($db, <<"SQL");
SELECT IFNULL(SUM(surplus), 0) FROM (
  SELECT SUM(n) AS surplus FROM (
    SELECT $table->{hash} AS hash, 1 AS n FROM $table->{sql} UNION ALL SELECT $table->{hash}, -1 FROM $copy
  ) AS both_nodes GROUP BY hash HAVING surplus > 0
) AS only_here
SQL
    }
    my %counts = exchange($own_rows);
    return { map { $_ => $counts{$_} + 0 } keys %counts };
}

# In pieces, of which an empty one is the last.
sub send_rows {
    my ($table) = @_;
    my ($text, $piece_bytes) = ('', 1 << 18);
    my $on_line = sub {
        die "A row of $table->{sql} is larger than max_allowed_packet\n" if $_[0] eq 'NULL';
        $text .= "$_[0]\n";
        exchange(substr $text, 0, $piece_bytes, '') while length $text >= $piece_bytes;
    };
    each_line($db, "SELECT $table->{row} FROM $table->{sql}", $on_line);
    exchange($text) if $text ne '';
    exchange('');
    return;
}

sub receive_rows {
    my ($table, $source) = @_;
    query_locally("CREATE OR REPLACE TEMPORARY TABLE $copy ENGINE=InnoDB "
            . "AS SELECT $table->{columns} FROM $table->{sql} LIMIT 0");
    my $text = '';
    while ((my $piece = { exchange('') }->{$source}) ne '') {
        $text .= $piece;
        my @rows = map { unescape($_) } take_lines(\$text) or next;
        query_locally("INSERT INTO $copy ($table->{columns}) VALUES " . join ',', @rows);
    }
    return;
}

sub query_locally {
    my ($statements) = @_;
    query($db, 'SET wsrep_on = OFF');
    query($db, "$statements; SET wsrep_on = \@\@global.wsrep_on");
    return;
}

# Triggers have done their work when the rows were new, and must not do it again.
sub replace_rows {
    my ($table, $own_rows) = @_;
    keep_own_rows($table) if $own_rows > 0;
    my @triggers = map { quoted($table->{database}, $_) } trigger_names($table);
    my @again = map { trigger_statement($_) } @triggers;
    # Nothing may end the connection half-way.
    local @SIG{qw(HUP INT TERM)} = ('IGNORE') x 3;
    local $db->{on_wait} = sub { eval { beat() } };
    query_locally(join ";\n", map { "DROP TRIGGER $_" } @triggers) if @triggers;
    query_locally(
        join ";\n",
        "DELETE FROM $table->{sql}",
        "INSERT INTO $table->{sql} ($table->{columns}) SELECT $table->{columns} FROM $copy",
        @again, session_settings(), "DROP TEMPORARY TABLE $copy"
    );
    return;
}

sub keep_own_rows {
    my ($table) = @_;
    my $select = "SELECT $table->{row} FROM $table->{sql} WHERE $table->{hash} "
        . "NOT IN (SELECT hash FROM (SELECT DISTINCT $table->{hash} AS hash FROM $copy) AS of_source)";
    my $write = sub {
        my ($file) = @_;
        my $insert = "INSERT INTO $table->{sql} ($table->{columns}) VALUES ";
        print $file session_settings(), ";\n";
        each_line($db, $select, sub { print $file $insert, unescape($_[0]) =~ s/\r/\\r/gr =~ s/\n/\\n/gr, ";\n" });
    };
    save("$table->{backup}.only-here.sql", $write);
    return;
}

sub trigger_names {
    my ($table) = @_;
    my ($database, $name) = map { '_utf8mb4 ' . literal($_) } @$table{qw(database table)};
    return map { $_->[0] } query($db, <<"SQL");
SELECT trigger_name FROM information_schema.triggers
WHERE event_object_schema = $database AND event_object_table = $name ORDER BY action_order, trigger_name
SQL
}

sub trigger_statement {
    my (undef, $mode, $text, $charset, $collation) = @{ (query($db, "SHOW CREATE TRIGGER $_[0]"))[0] };
    return "SET sql_mode = '$mode', character_set_client = '$charset', collation_connection = '$collation';\n"
        . "EXECUTE IMMEDIATE _$charset " . literal($text);
}
