# ==== connection ====
# Runs statements in one session, which keeps its locks and its snapshot. All values are bytes.
use strict;
use warnings;
use IPC::Open3;

# Rows are copied as they are, also those that a strict mode would refuse today.
sub session_settings {
    return "SET NAMES utf8mb4; SET character_set_results = binary, time_zone = '+00:00', autocommit = 1, "
        . "sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES,NO_ENGINE_SUBSTITUTION', lock_wait_timeout = 15, "
        . 'max_statement_time = 0, wait_timeout = 86400, net_write_timeout = 600, '
        . 'wsrep_dirty_reads = OFF, wsrep_sync_wait = 0';
}

sub open_connection {
    my @options = qw(--batch --skip-column-names --unbuffered --quick --force --skip-reconnect --binary-mode
        --max-allowed-packet=1G --default-character-set=utf8mb4);
    for my $account (accounts()) {
        my %connection = (account => $account, errors => IO::Handle->new);
        $connection{pid} = open3($connection{in}, $connection{out}, $connection{errors}, @$account, @options);
        $connection{errors}->blocking(0);
        return \%connection if eval { query(\%connection, session_settings()); 1 };
        last if !is_locked_out($@);
    }
    die $@;
}

# Returns the rows. After an error the other statements still run, and then it dies.
sub query {
    my ($connection, $statements) = @_;
    my @rows;
    each_line($connection, $statements, sub { push @rows, [map { unescape($_) } split /\t/, $_[0], -1] });
    return @rows;
}

sub value_of { return ((query(@_))[0] // [])->[0] // '' }

sub unescape {
    my %escaped = (0 => "\0", t => "\t", n => "\n", '\\' => '\\');
    return $_[0] =~ s/\\([0tn\\])/$escaped{$1}/gr;
}

# Calls $on_line for each row as the client prints it, and the connection's `on_wait` at least once a second.
sub each_line {
    my ($connection, $statements, $on_line) = @_;
    die "The connection to MariaDB was given up\n" if $connection->{is_busy}++;
    my ($end, $text, $errors, $began) = ('end ' . rand, '', '', now());
    print { $connection->{in} } "$statements;\nSELECT '$end';\n";
    while ($connection->{is_busy}) {
        my $ready = '';
        vec($ready, fileno $connection->{$_}, 1) = 1 for qw(out errors);
        my $has_output = select($ready, undef, undef, 1) > 0 && vec($ready, fileno $connection->{out}, 1);
        my $has_ended = $has_output && !sysread $connection->{out}, $text, 65536, length $text;
        1 while sysread $connection->{errors}, $errors, 65536, length $errors;
        # Without a connection or a majority, the last line never comes.
        die first_error($errors) // "The connection to MariaDB has ended\n"
            if $has_ended || $errors =~ /^ERROR (?:2\d{3}|1047) /m;
        for my $line (take_lines(\$text)) {
            if ($line eq $end) { $connection->{is_busy} = 0 }
            elsif (!defined first_error($errors)) { $on_line->($line) }
        }
        # Galera may have aborted the last statement itself.
        print { $connection->{in} } "SELECT '" . ($end .= '+') . "';\n"
            if $connection->{is_busy} && !$has_output && defined first_error($errors);
        $connection->{on_wait}->(now() - $began) if $connection->{on_wait};
    }
    die $_ for first_error($errors) // ();
    return;
}

sub first_error { return $_[0] =~ /^(ERROR \d+ \(\w+\))(?: at line \d+)?(.*)/m ? "$1$2\n" : undef }

# Removes the complete lines from a text, and returns them.
sub take_lines {
    my ($text) = @_;
    return substr($$text, 0, rindex($$text, "\n") + 1, '') =~ /(.*)\n/g;
}

sub quoted { return join '.', map { '`' . s/`/``/gr . '`' } @_ }

sub literal { return "X'" . unpack('H*', $_[0]) . "'" }

# ---- Checksums ----
# Returns the pieces of SQL by which a table is read.
sub describe_table {
    my ($connection, $database, $table) = @_;
    my $sql = quoted($database, $table);
    my @columns = grep { $_->[5] !~ /GENERATED/ } query($connection, "SHOW COLUMNS FROM $sql");
    @columns = grep { $_->[0] !~ /^(?:Timestamp|Grantor|Priv)$/ } @columns if $database eq 'mysql';
    # A FLOAT is printed with six digits only.
    my @values = map { 'CAST(' . quoted($_->[0]) . ($_->[1] =~ /^float/ ? ' + 0e0' : '') . ' AS BINARY)' } @columns;
    # Each node notes its own times and versions there, and salts a password of PARSEC itself.
    push @values, map({ "JSON_VALUE(Priv, '\$.$_')" } qw(access plugin account_locked)),
        "IF(JSON_VALUE(Priv, '\$.plugin') = 'parsec', '', JSON_VALUE(Priv, '\$.authentication_string'))"
        if "$database.$table" eq 'mysql.global_priv';
    return {
        database => $database,
        table => $table,
        sql => $sql,
        columns => join(', ', map { quoted($_->[0]) } @columns),
        hash => 'MD5(CONCAT(' . join(', ', map { "IFNULL(MD5($_), '-')" } @values) . '))',
        row => "CONCAT('(', " . join(", ',', ", map { "IF($_ IS NULL, '', '_binary'), QUOTE($_)" } @values) . ", ')')",
    };
}

# The number of rows, and a sum. Unlike CHECKSUM TABLE, it is the same for each engine and row format.
sub checksum {
    my ($connection, $table, $from) = @_;
    my $sum = "SUM(CAST(CONV(LEFT($table->{hash}, 15), 16, 10) AS UNSIGNED))";
    return value_of($connection, "SELECT CONCAT_WS(' ', COUNT(*), $sum) FROM " . ($from // $table->{sql}));
}
