# Brings back all that databases have beside their tables: accounts, sequences, views, procedures, events.
# relais sends it before restore-backup.pl, which uses it.
use strict;
use warnings;

our (@here, @there);

# ---- Accounts: first without rights, since a right on a table needs the table. ----
# Those that are there keep their passwords and rights.
sub make_accounts {
    my %present = map { $_ => 1 } accounts(\@here);
    my @missing = grep { !$present{$_} } accounts(\@there);
    my @made;
    for my $account (@missing) {
        my ($text) = is_role($account) ? "CREATE ROLE $account" : column(\@there, "SHOW CREATE USER $account");
        # The rights of everybody have no account.
        my (undef, $why) = $account eq "'PUBLIC'" ? () : run_sql(\@here, $text);
        if (defined $why) { missing("the account $account", $why) }
        else { push @made, $account }
        # Only who may give a role to others can do it, whatever his other rights are.
        run_sql(\@here, "GRANT $account TO root\@localhost WITH ADMIN OPTION") if is_role($account);
    }
    return @made;
}

sub is_role { my ($account) = @_; return $account !~ /\@'[^']*'$/ }

# As SQL has them: 'shop'@'%', and 'reader' for a role.
sub accounts {
    my ($server) = @_;
    return column(
        $server, q{SELECT IF(is_role = 'Y', QUOTE(user), CONCAT(QUOTE(user), '@', QUOTE(host))) FROM mysql.user
        WHERE NOT (user = 'mariadb.sys' OR user = 'root' AND host = 'localhost') ORDER BY is_role DESC, 1}
    );
}

sub give_rights {
    for my $account (@_) {
        give($account, $_) for column(\@there, "SHOW GRANTS FOR $account");
    }
    return;
}

sub give {
    my ($account, $right) = @_;
    my (undef, $why) = run_sql(\@here, $right);
    missing("a right of $account", "$right: $why") if defined $why;
    return;
}

# ---- Sequences are never replaced: they only go on counting, above every number that was ever given. ----
sub make_sequences {
    my ($from, $into) = @_;
    my %present = map { $_ => 1 } sequences(\@here, $into);
    for my $sequence (sequences(\@there, $from)) {
        my ($next, $by) =
            @{ (rows(\@there, 'SELECT next_not_cached_value, increment FROM ' . path_of($from, $sequence)))[0] };
        if (!$present{$sequence}) {
            my $text = (rows(\@there, 'SHOW CREATE SEQUENCE ' . path_of($from, $sequence)))[0][1];
            # Galera accepts a cache only with the increment 0.
            $text =~
                s/^CREATE SEQUENCE \S.*? start with /'CREATE SEQUENCE ' . path_of($into, $sequence) . ' start with '/se;
            $text =~ s/ cache \d+ / nocache /;
            statement($text);
        }
        statement('DO SETVAL(' . path_of($into, $sequence) . ", $next, 0)");
    }
    return;
}

sub sequences {
    my ($server, $database) = @_;
    return column($server,
              "SELECT table_name FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND table_schema = "
            . literal($database)
            . ' ORDER BY 1');
}

# ---- Views: one may need another one, also of another database. ----
# mariadb-dump ends at the first one that does not work, such as one of an account that was deleted.
sub make_views {
    revive_definers($_->[0]) for @_;
    my @left = map {
        my $made = $_;
        map { [@$made, $_] } views(\@there, $made->[0])
    } @_;
    my (%why, %made);
    while (@left) {
        my @failed = grep { defined($why{ join "\0", @$_ } = make_view(@$_)) } @left;
        # A view can stay after its account is deleted, but one over it is refused:
        # the account is there for that moment.
        my @gone = grep { !$made{$_}++ }
            map { /^The user specified as a definer \((.*)\) does not exist/ ? $1 : () } grep { defined } values %why;
        statement("CREATE USER $_ ACCOUNT LOCK; GRANT SELECT, EXECUTE, SHOW VIEW ON *.* TO $_") for @gone;
        last if @failed == @left && !@gone;
        @left = @failed;
    }
    statement("DROP USER $_") for sort keys %made;
    note_reason("view $_->[1].$_->[2]", $why{ join "\0", @$_ }) for @left;
    return;
}

# The second server shows another text for a view whose account was deleted.
sub revive_definers {
    my ($database) = @_;
    my %present = map { $_ => 1 } accounts(\@there), q{'root'@'localhost'};
    for (column(
        \@there, 'SELECT DISTINCT definer FROM information_schema.views WHERE table_schema = ' . literal($database)
    )) {
        my $account = /^(.*)\@(.*)$/s ? literal($1) . '@' . literal($2) : next;
        rows(\@there, "CREATE USER $account; GRANT ALL ON *.* TO $account") if !$present{$account};
    }
    return;
}

sub make_view {
    my ($from, $into, $view) = @_;
    my ($shown) = eval { rows([@there, "--database=$from"], 'SHOW CREATE VIEW ' . quoted($view)) };
    return $@ =~ s/\n$//r if !$shown;
    my (undef, $text, undef, $collation) = @$shown;
    $text =~ s/^CREATE /CREATE OR REPLACE /;
    return (run_sql(
        [@here, "--database=$into"],
        "SET collation_connection = $collation;\nDELIMITER \$relais\$\n$text\n\$relais\$\n"
    ))[1];
}

sub views {
    my ($server, $database) = @_;
    return column($server,
              'SELECT table_name FROM information_schema.views WHERE table_schema = '
            . literal($database)
            . ' ORDER BY 1');
}

# ---- Procedures, functions, events, triggers. The comparison at the end names those that are refused. ----
sub make_programs {
    my ($from, $into) = @_;
    pipe_sql([programs_of(\@there, $from, [qw(--skip-triggers --routines --events)])],
        [@here, '--force', "--database=$into"]);
    return wake_events($from, $into);
}

# A migration that runs again would find them in its way. set_programs_aside has saved them.
sub drop_newer_objects {
    my ($database) = @_;
    my $name = literal($database);
    my $list = "SELECT 'VIEW', table_name FROM information_schema.views WHERE table_schema = $name;
        SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = $name;
        SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = $name";
    my %is_wanted = map { ("@$_" => 1) } rows(\@there, $list);
    statement("DROP $_->[0] IF EXISTS " . path_of($database, $_->[1]))
        for grep { !$is_wanted{"@$_"} } rows(\@here, $list);
    return;
}

# An event rests on all nodes but the one where it was made.
# The list relais.events has those that are on, and the backup has that list.
sub wake_events {
    my ($from, $into) = @_;
    my @resting = rows(\@there,
              "SELECT event_name, definer FROM information_schema.events "
            . "WHERE status = 'SLAVESIDE_DISABLED' AND event_schema = "
            . literal($from))
        or return;
    my %is_on = eval {
        map { $_ => 1 } column(\@there, 'SELECT name FROM relais.events WHERE of_database = ' . literal($from));
    };
    my $is_known = !$@;
    for (@resting) {
        my ($event, $definer) = @$_;
        my $account = $definer =~ /^(.*)\@(.*)$/s ? literal($1) . '@' . literal($2) : 'CURRENT_USER';
        my $wake = "ALTER DEFINER=$account EVENT " . path_of($into, $event) . ' ENABLE';
        if (!$is_known) {
            missing("the event $into.$event is off", "the backup does not say whether it was on; to turn it on: $wake");
        }
        elsif ($is_on{$event}) { run_sql(\@here, $wake) }
    }
    return;
}

sub make_triggers {
    my ($from, $into, @tables) = @_;
    pipe_sql([programs_of(\@there, $from, ['--triggers'], @tables)], [@here, '--force', "--database=$into"]) if @tables;
    return;
}

# Without views: see above.
sub programs_of {
    my ($server, $database, $kinds, @tables) = @_;
    return (
        dump_of($server, qw(--force --no-data --no-create-info --skip-dump-date)),
        @$kinds, (map { "--ignore-table=$database.$_" } views($server, $database)),
        '--', $database, @tables
    );
}
1;
