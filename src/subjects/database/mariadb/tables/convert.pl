# ==== convert ====
# Converts tables to InnoDB, one after the other. The table is locked on all nodes, and made equal.
# Then each node converts its own. Statements that use it wait, and do not fail.
use strict;
use warnings;
use IPC::Open3;

our ($db, $own, @nodes, $max_wait_s, $on_delay);

sub convert_alone {
    my @files = @_;
    @nodes = ($own);
    $db = open_connection();
    die "MariaDB is replicated already: relais tables convert\n" if value_of($db, 'SELECT @@wsrep_on');
    my $result = convert('', @files);
    print "The backup of the tables is in $result->{backup}\n";
    my @refused = grep { $_->{why} } @{ $result->{tables} } or return;
    die map({ "$_->{name} can't be converted: $_->{why}\n" } @refused),
        "Change the table. If its rows may stay on one node: ALTER TABLE ... COMMENT 'relais: local'\n";
}

# A table is new if each node has made it since it accepts writes, which is $since here. Such a table can differ only
# by statements that the other nodes have repeated wrongly, so the serving node's rows count, and it needs no dump.
my %is_new;
sub convert_automatically {
    my ($since) = @_;
    save('/run/relais-tables.converts', sub { print { $_[0] } "$$\n" });
    my @tables = unconverted_tables(known_folder());
    my %lists = exchange(join ' ', map { "$_->{file}:" . ($_->{defined_at} > $since ? 'new' : 'old') } @tables);
    my %count;
    $count{$_}++ for map { split ' ' } values %lists;
    %is_new = map { /(.+):new/ && $count{$_} == @nodes ? ($1 => 1) : () } keys %count;
    my %files = map { s/:\w+\z//r => 1 } keys %count;
    my @left = grep { $_->{why} } @{ convert('', sort keys %files)->{tables} };
    print STDERR "$_->{name} stays as it is: $_->{why}. See: relais tables convert\n" for @left;
    my %is_left = map { $_->{file} => 1 } @left;
    my @lines = map { "$_->{version}\n" } grep { $is_left{ $_->{file} } } @tables;
    save(left_tables_file(), sub { print { $_[0] } text_lines(left_tables_file()), @lines }) if @left;
    return 1;
}

# $from is the node whose rows count. If it is empty, that is the node with the address, provided it lacks no row.
sub convert {
    my ($from, @files) = @_;
    require POSIX;
    my %serving = exchange(serves());
    my ($leader) = ((grep { $serving{$_} } sort @nodes), sort @nodes);
    my %times = exchange(POSIX::strftime('%Y-%m-%d-%H%M%S', localtime));
    my %run = (from => $from, leader => $leader, backup => "/var/backups/relais-tables/$times{$leader}");
    my %lists = exchange(join ' ', map { $_->{file} } unsafe_tables(known_folder()));
    my %is_unsafe = map { $_ => 1 } map { split ' ' } values %lists;
    my @results = map { +{ file => $_, %{ convert_table($_, \%run) } } } grep { $is_unsafe{$_} } @files;
    return { backup => $run{backup}, tables => \@results };
}

sub convert_table {
    my ($file, $run) = @_;
    my @names = @{ (query($db, 'SELECT ' . decoded_names($file)))[0] };
    my $name = join '.', @names;
    print STDERR "converts $name\n";
    # One that is damaged, or was dropped meanwhile, must not keep the others from their conversion.
    my $described = eval { describe_table($db, @names) };
    my $unreadable = $described ? '' : "$own can't read it: " . (refusal_in($@) // die $@);
    my $table = { %{ $described // {} }, file => $file, backup => "$run->{backup}/$file" };
    my $why = first_reason($unreadable || obstacle($table))
        || !$is_new{$file} && first_reason(back_up($table));
    return { name => $name, why => $why } if $why;
    local $max_wait_s = 20;
    query($db, 'USE ' . quoted($table->{database}));
    lock_everywhere($table, $run->{leader}) or return { name => $name, why => 'several nodes keep writing to it' };
    local $on_delay = sub { die "Another statement needs $table->{sql}\n" if holds_up_commits() };
    my %result = convert_locked($table, $run);
    query($db, 'UNLOCK TABLES');
    return { name => $name, %result };
}

# A statement that changes a table's definition, or that of another node, stops all commits while it waits for a lock.
sub holds_up_commits {
    return value_of($db, <<'SQL');
SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for %lock'
  AND (user = 'system user' OR info RLIKE '^[^a-z]*(ALTER|CREATE|DROP|OPTIMIZE|RENAME|REPAIR|TRUNCATE)')
SQL
}

# The node that writes to the table has to be first. Otherwise its statement waits for the lock of another node,
# and all commits wait behind it. That node then gives way.
sub lock_everywhere {
    my ($table, $leader) = @_;
    for my $first (($leader, sort grep { $_ ne $leader } @nodes) x 3) {
        my $gave_way = '';
        local $db->{on_wait};
        local $on_delay = sub {
            return if !holds_up_commits();
            query($db, 'UNLOCK TABLES');
            $gave_way = 'yes';
        };
        for my $has_turn ($own eq $first, $own ne $first) {
            query($db, "LOCK TABLES $table->{sql} WRITE") if $has_turn;
            exchange('');
        }
        if (!first_reason($gave_way)) {
            die "A statement of another node needs $table->{sql}\n" if $gave_way;
            return 1;
        }
        query($db, 'UNLOCK TABLES');
        exchange('');
    }
    return 0;
}

sub convert_locked {
    my ($table, $run) = @_;
    my $source = $run->{from} || $run->{leader};
    my %counters = exchange(definition_of($table) =~ /^\) ENGINE=\w+ AUTO_INCREMENT=(\d+)/m ? $1 : 0);
    # After a conversion that was cut off, one node may have InnoDB already.
    my $columns = join ' ', map { @$_[0 .. 2] } query($db, "SHOW FULL COLUMNS FROM $table->{sql}");
    return (why => 'its columns or its triggers differ between the nodes')
        if !are_equal(exchange(join "\n", $columns, trigger_names($table)));
    my %sums = exchange(checksum($db, $table));
    my %result = (source => $source, rows => { map { $_ => (split ' ', $sums{$_})[0] + 0 } @nodes });
    if (!are_equal(%sums)) {
        $result{ownRows} = fetch_rows($table, $source, $sums{$source});
        my $is_decided = $run->{from} || $is_new{ $table->{file} };
        return (%result, why => 'undecided') if !$is_decided && grep { $_ > 0 } values %{ $result{ownRows} };
        replace_rows($table, $result{ownRows}{$own}) if $sums{$own} ne $sums{$source};
        verify($table, $sums{$source});
    }
    my ($counter) = sort { $b <=> $a } values %counters;
    my $why = first_reason(alter($table, $counter));
    return (%result, why => $why) if $why;
    die "$table->{sql} is not InnoDB after its conversion\n" if definition_of($table) !~ /^\) ENGINE=InnoDB/m;
    verify($table, $sums{$source});
    return %result;
}

sub definition_of { return (query($db, "SHOW CREATE TABLE $_[0]{sql}"))[0][1] }

# InnoDB refuses some options of the other engines. No number that any node has given is given again.
sub alter {
    my ($table, $counter) = @_;
    my $options = 'ENGINE=InnoDB, ROW_FORMAT=DYNAMIC, TRANSACTIONAL=DEFAULT, PAGE_CHECKSUM=DEFAULT, KEY_BLOCK_SIZE=0';
    $options .= ", AUTO_INCREMENT=$counter" if $counter;
    return '' if eval { query_locally("ALTER TABLE $table->{sql} $options"); 1 };
    return refusal_in($@) // die $@;
}

sub verify {
    my ($table, $wanted) = @_;
    return if are_equal(exchange(checksum($db, $table)), ' wanted' => $wanted);
    die "$table->{sql} does not have the expected rows on each node"
        . (-e "$table->{backup}.sql" ? ". Its backup is $table->{backup}.sql\n" : "\n");
}

# Returns the same on all nodes; '' if none has a reason.
sub first_reason {
    my %reasons = exchange($_[0]);
    return (grep { $_ ne '' } @reasons{ sort @nodes })[0] // '';
}

# ---- Before the lock ----
sub obstacle {
    my ($table) = @_;
    my ($database, $name) = map { '_utf8mb4 ' . literal($_) } @$table{qw(database table)};
    my ($about) = query($db,
              'SELECT engine, table_type, IFNULL(data_length + index_length, 0) FROM information_schema.tables '
            . "WHERE table_schema = $database AND table_name = $name");
    my ($engine, $type, $bytes) = @$about;
    return "relais does not convert the engine $engine" if $engine !~ /^(?:MyISAM|Aria|MEMORY|CSV|InnoDB)$/;
    return "relais does not convert a table of the type $type" if $type ne 'BASE TABLE';
    return 'it is part of a MERGE table, which needs MyISAM' if merged_files()->{ $table->{file} };
    # The backup, a copy of another node's rows, and the new table.
    my $needed_mb = int(6 * $bytes / 2**20) + 200;
    for my $folder (known_folder(), '/var/backups') {
        open my $df, '-|', qw(df --output=avail --block-size=1M --), $folder or die "df: $!\n";
        my ($free_mb) = map { /(\d+)/ } <$df>;
        return "$own needs $needed_mb MB of free space in $folder" if ($free_mb // 0) < $needed_mb;
    }
    return '';
}

# The file of a MERGE table has a line for each part: its name, or its path if it is in another database.
my $merged;
sub merged_files {
    return $merged if $merged;
    my $folder = known_folder();
    $merged = {};
    for my $database (grep { !/\./ && -d "$folder/$_" } names_in($folder)) {
        my @parts = map { text_lines("$folder/$database/$_") } grep { /\.MRG$/ } names_in("$folder/$database");
        $merged->{$_} = 1 for map { "$database/$_" =~ m{([^/]+/[^/\n]+)$} } @parts;
    }
    return $merged;
}

# Each node keeps its own rows, with the definition and the triggers.
sub back_up {
    my ($table) = @_;
    my @dump = ((map { s/^mariadb$/mariadb-dump/r } @{ $db->{account} }), qw(--hex-blob --max-allowed-packet=1G --));
    my $write = sub {
        my $pid = open3(my $in, '>&' . fileno $_[0], '>&STDERR', @dump, @$table{qw(database table)});
        until (waitpid $pid, POSIX::WNOHANG()) { pause(0.05); beat() }
        die "mariadb-dump has failed\n" if $?;
    };
    return '' if eval { save("$table->{backup}.sql", $write) };
    die $@ if $@ !~ /^mariadb-dump/;
    return "mariadb-dump can't read it on $own. Try REPAIR TABLE";
}
