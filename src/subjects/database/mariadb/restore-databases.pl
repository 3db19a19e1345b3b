# Brings databases or a table back from the second server. relais sends it before restore-backup.pl, which uses it.
#
# Everything is loaded beside the tables that are in use.
# Then one statement exchanges them, so that visitors see the old or the new ones.
# A restore of several databases has a place for each: relais_restored_1, and so on.
# The database relais_restored shows all nodes that one is under way.
use strict;
use warnings;
use JSON::PP ();
use POSIX ();
use Sys::Hostname ();

our (@here, @there, $folder, $trial);
our $stage = 'relais_restored';
my @dump = dump_of(\@there,
    qw(--single-transaction --skip-add-locks --skip-dump-date --hex-blob --dump-history --skip-no-autocommit));

# Replaces what is there. Each database is { name, table }, without a table if it is wanted whole.
sub replace {
    my ($is_all, @databases) = @_;
    take_stage();
    my %wanted = map { parts(\@there, @$_{qw(name table)}) } @databases;
    my @accounts;
    my $is_loaded = eval {
        for my $number (1 .. @databases) {
            my $database = $databases[$number - 1];
            $database->{stage} = "${stage}_$number";
            $database->{tables} = [tables(\@there, @$database{qw(name table)})];
            my %is_there = map { $_ => 1 } @{ $database->{tables} };
            $database->{replaced} =
                [grep { $is_there{$_} || $ENV{RELAIS_NOTHING_NEWER} } tables(\@here, @$database{qw(name table)})];
        }
        refuse_references(@databases);
        @accounts = make_accounts() if $is_all;
        my %began = counters(@databases);
        make_database($_->{name}, $_->{name}) for @databases;
        make_sequences($_->{name}, $_->{name}) for @databases;
        load_tables(@databases);
        go_on_counting(\%began, @databases);
        1;
    };
    my $why = $@;
    if (!$is_loaded) {
        eval { drop_stage() };
        die $why =~ s/\.?\n$/. Nothing was replaced.\n/r;
    }
    exchange(@databases);
    check_counting(@databases);
    make_triggers(@$_{qw(name name)}, @{ $_->{tables} }) for @databases;
    my @whole = grep { !defined $_->{table} } @databases;
    drop_newer_objects($_->{name}) for $ENV{RELAIS_NOTHING_NEWER} ? @whole : ();
    my %rights = map { $_ => [rights(\@here, $_)] } @whole ? accounts(\@here) : ();
    make_programs(@$_{qw(name name)}) for @whole;
    make_views(map { [@$_{qw(name name)}] } @whole);
    # A procedure that is made again has lost the rights on it.
    for my $account (keys %rights) {
        my %has = map { $_ => 1 } rights(\@here, $account);
        give($account, $_) for grep { !$has{$_} } @{ $rights{$account} };
    }
    give_rights(@accounts);
    drop_stage();
    compare(\%wanted, @databases);
    compare_rights() if $is_all;
    return;
}

# ---- One restore at a time in the whole group: a database can be made only once. ----
sub take_stage {
    my $node = Sys::Hostname::hostname();
    my ($by) = eval { column(\@here, "SELECT node FROM $stage.restored_by") };
    die "Another restore is under way, on $by. If it was cut off: mariadb -e 'DROP DATABASE $stage'\n"
        if defined $by && $by ne $node;
    # Remains of one that was cut off here.
    drop_stage();
    statement("CREATE DATABASE $stage; CREATE TABLE $stage.restored_by (node VARCHAR(255) PRIMARY KEY) SELECT "
            . literal($node)
            . ' AS node');
    return;
}

sub drop_stage {
    statement("SET foreign_key_checks = 0; DROP DATABASE " . quoted($_))
        for column(\@here,
              "SELECT schema_name FROM information_schema.schemata "
            . "WHERE schema_name REGEXP '^$stage(_[0-9]+)?\$' ORDER BY 1 DESC");
    return;
}

sub make_database {
    my ($like, $name) = @_;
    my $text = (rows(\@there, 'SHOW CREATE DATABASE ' . quoted($like)))[0][1];
    $text =~ s/^CREATE DATABASE `(?:[^`]|``)+`/'CREATE DATABASE IF NOT EXISTS ' . quoted($name)/e;
    return statement($text);
}

# ---- Loading. ----
sub load_tables {
    my @databases = @_;
    # A foreign key has to lead to the table that is loaded with it, and otherwise to the one in use.
    my %place;
    for my $database (@databases) {
        $place{ path_of($database->{name}, $_) } = path_of($database->{stage}, $_) for @{ $database->{tables} };
    }
    for my $database (@databases) {
        my ($name, $into) = @$database{qw(name stage)};
        make_database($name, $into);
        my $lead =
            sub { my $path = path_of($name) . ".$_[1]"; $path = $_[0] . $_[1] if $_[0]; return $place{$path} // $path };
        load($name, $into, $name, $lead, @{ $database->{tables} });
    }
    return;
}

# $sequences is the database whose sequences the tables use.
# $lead returns the place of a table that a foreign key names, from its database with a dot, or nothing, and its name.
sub load {
    my ($from, $into, $sequences, $lead, @tables) = @_;
    return if !@tables;
    my ($lines, $why) = run_sql([@dump, qw(--no-data --skip-triggers --), $from, @tables], '');
    die "$why\n" if defined $why;
    my $name = qr/`(?:[^`]|``)+`/;
    my ($old, $new) = map { path_of($_) } $from, $sequences;
    s/(nextval|lastval)\(\Q$old\E\./$1($new./g for @$lines;
    for (@$lines) { s/( REFERENCES )($name\.)?($name)(?= \()/$1 . $lead->($2, $3)/e if /^  CONSTRAINT .* FOREIGN KEY / }
    (undef, $why) = run_sql([@here, "--database=$into"], join "\n", @$lines);
    die "$why\n" if defined $why;
    widen_numbers($from, @tables);
    $why = pipe_sql([@dump, qw(--no-create-info --skip-triggers --), $from, @tables], [@here, "--database=$into"]);
    die "$why\n" if defined $why;
    my %wanted = counts(\@there, $from, @tables);
    my %loaded = counts(\@here, $into, @tables);
    for (@tables) {
        die "$from.$_ has $wanted{$_} rows in the backup, and $loaded{$_} arrived.\n" if $wanted{$_} != $loaded{$_};
    }
    return;
}

# MariaDB prints a FLOAT with 6 digits, and a DOUBLE with all that it has.
sub widen_numbers {
    my ($database, @tables) = @_;
    my %of;
    push @{ $of{ $_->[0] } }, 'MODIFY ' . quoted($_->[1]) . ' DOUBLE'
        for rows(
            \@there, "SELECT table_name, column_name FROM information_schema.columns
        WHERE data_type = 'float' AND generation_expression IS NULL AND table_schema = "
            . literal($database) . ' AND table_name IN (' . literals(@tables) . ')'
        );
    rows(
        \@there,
        'SET system_versioning_alter_history = KEEP; ALTER TABLE ' . path_of($database, $_) . ' ' . join ', ',
        @{ $of{$_} }
    ) for sort keys %of;
    return;
}

# Rows by table, with the earlier versions of rows where a table keeps them.
sub counts {
    my ($server, $database, @tables) = @_;
    return if !@tables;
    my %is_versioned = map { $_ => 1 } column($server,
        "SELECT table_name FROM information_schema.tables WHERE table_type = 'SYSTEM VERSIONED' AND table_schema = "
            . literal($database));
    return map { @$_ } rows(
        $server,
        join ";\n",
        map {
                  'SELECT '
                . literal($_)
                . ', COUNT(*) FROM '
                . path_of($database, $_)
                . ($is_versioned{$_} ? ' FOR SYSTEM_TIME ALL' : '')
        } @tables
    );
}

# ---- The exchange. ----
sub exchange {
    my @databases = @_;
    my $time = POSIX::strftime('_before_%Y%m%d_%H%M%S', localtime);
    my @renames;
    for my $number (1 .. @databases) {
        my $database = $databases[$number - 1];
        my ($name, $place) = @$database{qw(name stage)};
        if (@{ $database->{replaced} }) {
            # A name has 64 letters at most.
            $database->{kept} = length $name <= 41 ? "$name$time" : "relais_$number$time";
            make_database($name, $database->{kept});
            push @renames,
                map { path_of($name, $_) . ' TO ' . path_of($database->{kept}, $_) } @{ $database->{replaced} };
        }
        push @renames, map { path_of($place, $_) . ' TO ' . path_of($name, $_) } @{ $database->{tables} };
    }
    set_programs_aside($_) for @databases;
    if (@renames && !eval { statement('SET foreign_key_checks = 0; RENAME TABLE ' . join ', ', @renames); 1 }) {
        my $why = $@;
        run_sql([@here, '--force', "--database=$_->{name}"], read_file($_->{programs}))
            for grep { $_->{programs} } @databases;
        drop_stage();
        die $why =~ s/\.?\n$/. Nothing was replaced.\n/r;
    }
    for my $database (@databases) { report('databases', $database->{kept}) if $database->{kept} }
    return;
}

# Procedures, views and events give way to those of the backup. A table with triggers can't go to another database.
sub set_programs_aside {
    my ($database) = @_;
    my ($name, @tables) = ($database->{name}, @{ $database->{replaced} });
    my $is_whole = !defined $database->{table};
    my $here = literal($name);
    my @triggers =
        @tables
        ? column(\@here,
              "SELECT trigger_name FROM information_schema.triggers "
            . "WHERE event_object_schema = $here AND event_object_table IN ("
            . literals(@tables) . ')')
        : ();
    my $others = value(
        \@here, "SELECT (SELECT COUNT(*) FROM information_schema.routines WHERE routine_schema = $here)
        + (SELECT COUNT(*) FROM information_schema.events WHERE event_schema = $here)
        + (SELECT COUNT(*) FROM information_schema.views WHERE table_schema = $here)"
    );
    return if !@triggers && !($is_whole && $others);
    my $file =
          "$folder/"
        . (($database->{kept} // "$name" . POSIX::strftime('_before_%Y%m%d_%H%M%S', localtime)) =~ s/[^\w.-]/_/gr)
        . '.programs.sql';
    my ($text, $why) = run_sql(
        [
            programs_of(
                \@here, $name,
                $is_whole ? [qw(--triggers --routines --events)] : ['--triggers'],
                $is_whole ? () : @tables
            )
        ],
        ''
    );
    my @views = $is_whole
        ? map {
            'CREATE OR REPLACE '
            . ((rows([@here, "--database=$name"], 'SHOW CREATE VIEW ' . quoted($_)))[0][1] =~ s/^CREATE //r) . ';'
        } views(\@here, $name)
        : ();
    write_file($file, join "\n", @$text, @views, '');
    $database->{programs} = $file;
    statement('DROP TRIGGER ' . path_of($name, $_)) for @triggers;
    report('programFiles', $file);
    return;
}

# Tables that are not replaced would lose their parent: their foreign key follows the table that is set aside.
sub refuse_references {
    my @databases = @_;
    my %is_replaced = map {
        my $name = $_->{name};
        map { ("$name\0$_" => 1) } @{ $_->{replaced} }
    } @databases;
    my @others;
    for (rows(
        \@here,
        'SELECT DISTINCT table_schema, table_name, referenced_table_schema, referenced_table_name '
            . 'FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL ORDER BY 1, 2'
    )) {
        my ($schema, $table, $parent_schema, $parent) = @$_;
        push @others, "$schema.$table refers to $parent"
            if $is_replaced{"$parent_schema\0$parent"} && !$is_replaced{"$schema\0$table"};
    }
    die join(', ', @others)
        . ", so it can't be replaced alone. Restore all, or restore into a new database: --as NAME\n"
        if @others;
    return;
}

# ---- Numbers of new rows: no number of a lost row is given to another one, since rows elsewhere may refer to it. ----
# Next numbers in use, by table.
sub counters {
    my @databases = @_;
    return map {
        my $name = $_->{name};
        map { ("$name\0$_->[0]" => $_->[1]) } next_numbers(\@here, $name)
    } @databases;
}

sub next_numbers {
    my ($server, $database) = @_;
    return rows(
        $server,
        'SELECT table_name, auto_increment, column_type
        FROM information_schema.tables JOIN information_schema.columns USING (table_schema, table_name)
        WHERE auto_increment IS NOT NULL AND extra LIKE \'%auto_increment%\' AND table_schema = '
            . literal($database) . ' ORDER BY 1'
    );
}

sub go_on_counting {
    my ($began, @databases) = @_;
    my %now = counters(@databases);
    my %given = given_numbers();
    for my $database (@databases) {
        my ($name, $place) = @$database{qw(name stage)};
        my %is_loaded = map { $_ => 1 } @{ $database->{tables} };
        for (grep { $is_loaded{ $_->[0] } } next_numbers(\@there, $name)) {
            my ($table, $first, $type) = @$_;
            my $present = $now{"$name\0$table"};
            # Visitors go on writing until the exchange.
            my $next = $present && $present + 10 * ($present - $began->{"$name\0$table"});
            if (!$next) {
                $next = most($first, $given{"$name\0$table"});
                # The log was applied up to the statement that deleted the table.
                $next += unknown_numbers($next, $type) if !-e "$trial/complete";
            }
            next if $next <= $first;
            count_from($place, $table, $next);
            note_given($name, $table, $next);
            report(
                'numbers',
                {
                    table => "$name.$table",
                    from => 0 + $first,
                    to => $next - 1,
                    isKnown => defined $present ? JSON::PP::true : JSON::PP::false
                }
            );
        }
    }
    return;
}

# A later restore of a deleted table has to know how far an earlier one went. Backups hold this list, too.
sub given_numbers {
    my %given;
    for my $server (\@here, \@there) {
        next
            if !value($server,
                  "SELECT COUNT(*) FROM information_schema.tables "
                . "WHERE table_schema = 'relais' AND table_name = 'given_numbers'");
        for (rows($server, 'SELECT database_name, table_name, next_number FROM relais.given_numbers')) {
            $given{"$_->[0]\0$_->[1]"} = most($_->[2], $given{"$_->[0]\0$_->[1]"});
        }
    }
    return %given;
}

sub note_given {
    my ($database, $table, $next) = @_;
    return statement(
        'CREATE DATABASE IF NOT EXISTS relais;
        CREATE TABLE IF NOT EXISTS relais.given_numbers (database_name VARCHAR(64), table_name VARCHAR(64),
            next_number BIGINT UNSIGNED NOT NULL, PRIMARY KEY (database_name, table_name));
        REPLACE INTO relais.given_numbers VALUES (' . join(', ', literals($database, $table), $next) . ')'
    );
}

sub most {
    my ($most) = sort { $b <=> $a } grep { defined } @_;
    return $most;
}

# Nobody knows how many rows a deleted table got after the backup: as many as ever before,
# but not all that the column has left.
sub unknown_numbers {
    my ($first, $type) = @_;
    my %bytes = (tinyint => 1, smallint => 2, mediumint => 3, int => 4, bigint => 8);
    my $bits = 8 * ($bytes{ ($type =~ /^(\w+)/)[0] } // 3) - ($type =~ /unsigned/ ? 0 : 1);
    my ($jump) = sort { $a <=> $b } 10_000_000, ($first > 10_000 ? $first : 10_000), int((2**$bits - $first) / 4);
    return $jump > 0 ? $jump : 0;
}

sub count_from {
    my ($database, $table, $next) = @_;
    return statement('SET system_versioning_alter_history = KEEP; ALTER TABLE '
            . path_of($database, $table)
            . " AUTO_INCREMENT = $next");
}

# Rows that came in the moment before the exchange.
sub check_counting {
    for my $database (grep { $_->{kept} } @_) {
        my %is_new = map { $_ => 1 } @{ $database->{tables} };
        my %next = map { @$_[0, 1] } next_numbers(\@here, $database->{name});
        for (next_numbers(\@here, $database->{kept})) {
            my ($table, $next) = @$_;
            count_from($database->{name}, $table, $next) if $is_new{$table} && $next > ($next{$table} // $next);
        }
    }
    return;
}
1;
