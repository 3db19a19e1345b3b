# Lists all that databases have, so that a restore can say at its end what is missing.
# relais sends it before restore-backup.pl, which uses it.
use strict;
use warnings;
use JSON::PP ();

our (@here, @there);

# ---- What relais is told at the end. ----
my %report = map { $_ => [] } qw(databases programFiles numbers missing rights);
sub report { my ($key, $what) = @_; push @{ $report{$key} }, $what; return }
sub missing { my ($what, $why) = @_; report('missing', { what => $what, $why ? (why => $why) : () }); return }
sub print_report { print JSON::PP->new->canonical->encode({ %report, @_ }), "\n"; return }

# ---- Parts of a database by name, each with a text that differs if the part does. ----
sub parts {
    my ($server, $database, $table) = @_;
    my $of = literal($database);
    my @tables = tables($server, $database, $table);
    my %found =
        map { ("table $database.$_->[0]" => $_->[1] =~ s/ AUTO_INCREMENT=\d+//r) }
        @tables
        ? rows([@$server, "--database=$database"], join ";\n", map { 'SHOW CREATE TABLE ' . quoted($_) } @tables)
        : ();
    my $tables = @tables ? literals(@tables) : "''";
    my @queries = (
        "SELECT CONCAT('trigger ', '$database.', trigger_name), MD5(CONCAT_WS('|',
            event_object_table, action_timing, event_manipulation, action_statement, definer, sql_mode))
        FROM information_schema.triggers WHERE trigger_schema = $of AND event_object_table IN ($tables)"
    );
    push @queries,
        "SELECT CONCAT(LOWER(type), ' $database.', name), MD5(CONCAT_WS('|',
            param_list, returns, body, definer, security_type, sql_mode, comment))
        FROM mysql.proc WHERE db = $of",
        "SELECT CONCAT('event $database.', event_name), MD5(CONCAT_WS('|',
            event_definition, interval_value, interval_field, execute_at, definer, sql_mode, status = 'DISABLED'))
        FROM information_schema.events WHERE event_schema = $of",
        "SELECT CONCAT('view $database.', table_name), MD5(CONCAT_WS('|',
            view_definition, definer, security_type, check_option))
        FROM information_schema.views WHERE table_schema = $of",
        "SELECT CONCAT('sequence $database.', table_name), '' "
        . "FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND table_schema = $of"
        if !defined $table;
    $found{ $_->[0] } = $_->[1] for map { rows($server, $_) } @queries;
    return %found;
}

# Why a part was refused, for the comparison.
my %reasons;
sub note_reason { my ($part, $why) = @_; $reasons{$part} = $why; return }

# $wanted has the parts of the backup. A table with more rows or other numbers is the same one.
sub compare {
    my ($wanted, @databases) = @_;
    my %found = map { parts(\@here, @$_{qw(name table)}) } @databases;
    for my $part (sort keys %$wanted) {
        my $text = $found{$part};
        missing("the $part", defined $text ? 'it is there, but not as in the backup' : $reasons{$part})
            if !defined $text || $text ne $wanted->{$part};
    }
    return;
}

# For a copy by another name, whose parts name that one.
sub compare_names {
    my ($from, $as) = @_;
    my %wanted = parts(\@there, @$from{qw(name table)});
    my %found = map { s/^(\w+ )\Q$as\E\./$1$from->{name}./r => 1 } keys %{ { parts(\@here, $as) } };
    for (sort grep { !$found{$_} } keys %wanted) {
        missing("the $_", $reasons{$_} // $reasons{s/^(\w+ )\Q$from->{name}\E\./$1$as./r});
    }
    return;
}

# Accounts that were there keep their rights: those that only the backup has are named.
sub compare_rights {
    my %present = map { $_ => 1 } accounts(\@here);
    for my $account (accounts(\@there)) {
        next if !$present{$account};
        my %has = map { $_ => 1 } rights(\@here, $account);
        report('rights', $_) for grep { !$has{$_} } rights(\@there, $account);
    }
    return;
}

# Without passwords.
sub rights {
    my ($server, $account) = @_;
    return grep { !/^GRANT USAGE ON \*\.\*/ }
        map { s/ IDENTIFIED (?:BY|VIA) .*?(?= REQUIRE | WITH |$)//r } column($server, "SHOW GRANTS FOR $account");
}
1;
