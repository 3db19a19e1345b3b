# Tries a backup in a second database server on its node, and brings back from there what is wanted.
#
#   try NAME WHAT           starts that server with the backup;
#                           prints as JSON its tables with their rows, there and in the database that runs
#   start NAME              only starts it, for the trial of a stack
#   show NAME WHAT          prints the same for a second server that the program "offsite" has started
#   restore WHAT [AS]       replaces by SQL; with AS, into a new database of that name;
#                           prints as JSON what was kept, and what is missing
#   end                     ends that server, and deletes its data
#
# WHAT: all, a database, or DATABASE.TABLE.
# With RELAIS_NOTHING_NEWER, WHAT is a database, and all that the backup does not have of it is set aside, too.
# relais sends this program with the others that it uses, and gives the backups' folder as $ARGV[0].
use strict;
use warnings;
use Fcntl ();
use File::Path ();
use JSON::PP ();

our ($trial, $stage, $folder, @here, @there);
my $unit = 'relais-backup-trial';
my $spare = 1 << 30;

umask 0077;
binmode STDOUT, ':raw';
($folder, my ($command, @words)) = @ARGV;
my %commands = (try => \&try, start => \&try, show => \&show, restore => \&restore, end => \&end);
exit 0 if eval { $commands{$command}->(@words); 1 };
print STDERR $@;
exit 1;

# ---- The second server. ----
sub try {
    my ($name, $what) = @_;
    open my $lock, '>', '/run/relais-trial.lock' or die "/run/relais-trial.lock: $!\n";
    die "Another restore is under way here. If it was cut off, end it there: systemctl stop $unit\n"
        if !flock($lock, Fcntl::LOCK_EX | Fcntl::LOCK_NB) || is_active();
    return if eval { start($name); defined $what ? show($name, $what) : copy_settings(); 1 };
    my $why = $@;
    end();
    die $why;
}

# Those that change what a statement does.
sub copy_settings {
    for my $name (qw(sql_mode collation_server time_zone)) {
        rows(\@there, "SET GLOBAL $name = " . literal(value(\@here, "SELECT \@\@GLOBAL.$name") // ''));
    }
    return;
}

sub is_active { return system("systemctl is-active --quiet $unit") == 0 }

sub start {
    my ($name) = @_;
    my $backup = "$folder/$name";
    my $about = JSON::PP::decode_json(read_file("$backup/about.json"));
    die "$name is damaged: its data is shorter than when it was made.\n"
        if (-s "$backup/data.xb.zst" // 0) != $about->{bytes};
    end();
    mkdir $trial or die "$trial: $!\n";
    my ($free) = qx(df -B1 --output=avail -- '$trial') =~ /(\d+)\s*$/;
    die sprintf "The backup needs %.1f GB to be tried, and %s has %.1f GB free. 1 GB stays free for the database.\n",
        $about->{dataBytes} / 1e9, $trial, $free / 1e9
        if $free < 1.1 * $about->{dataBytes} + $spare;
    run_shell('zstd -q -dc "$1" | mbstream -x -C "$2"', "$backup/data.xb.zst", $trial);
    run_shell(
        'mariadb-backup --prepare --target-dir="$1" >"$1/relais.log" 2>&1 || { tail -n 3 "$1/relais.log" >&2; '
            . 'exit 1; }',
        $trial
    );
    # Root may have had a password when the backup was made.
    write_file("$trial/relais.sql",
              "CREATE OR REPLACE USER root\@localhost IDENTIFIED VIA unix_socket;\n"
            . "GRANT ALL ON *.* TO root\@localhost WITH GRANT OPTION;\n");
    run('chown', '-R', 'mysql:mysql', $trial);
    # It ends after 6 hours, whatever becomes of who started it.
    run(
        'systemd-run', '--quiet', '--collect', "--unit=$unit", '--property=RuntimeMaxSec=6h',
        '--property=User=mysql', '--property=Nice=10',
        "--property=ExecStopPost=+/bin/rm -rf $trial",
        'mariadbd', "--defaults-file=$trial/backup-my.cnf", "--datadir=$trial", "--socket=$trial/socket",
        "--pid-file=$trial/pid", "--log-error=$trial/relais.log", "--init-file=$trial/relais.sql",
        qw(--skip-networking --wsrep-on=OFF --skip-log-bin --skip-slave-start --event-scheduler=OFF
            --innodb-buffer-pool-size=128M --max-allowed-packet=1G)
    );
    my $until = time + 600;
    until (-S "$trial/socket" && eval { value(\@there, 'SELECT 1') }) {
        die "The backup does not start:\n" . join '', grep { /ERROR/ } split /^/, read_file("$trial/relais.log")
            if time > $until || !is_active();
        select undef, undef, undef, 0.3;
    }
    return;
}

sub end {
    system "systemctl stop $unit 2>/dev/null";
    File::Path::remove_tree($trial);
    return;
}

# ---- What the backup has. ----
sub show {
    my ($name, $what) = @_;
    refuse_references({ name => $what, replaced => [tables(\@here, $what)] }) if $ENV{RELAIS_NOTHING_NEWER};
    my @tables = map {
        my $database = $_;
        map { table($database->{name}, $_) } tables(\@there, @$database{qw(name table)})
    } wanted($what, $name);
    print JSON::PP->new->canonical->encode({ tables => \@tables }), "\n";
    return;
}

# CHECK TABLE reads every row and every index.
sub table {
    my ($database, $table) = @_;
    my ($fault) =
        map { $_->[3] }
        grep { $_->[2] =~ /^error$/i && $_->[3] !~ /upgrade|rebuild/i }
        rows(\@there, 'CHECK TABLE ' . path_of($database, $table));
    my (undef, $rows) = eval { counts(\@there, $database, $table) };
    $fault //= $@ =~ s/\n$//r if !defined $rows;
    my (undef, $now) = tables(\@here, $database, $table) ? counts(\@here, $database, $table) : ();
    return {
        database => $database,
        table => $table,
        rows => defined $rows ? 0 + $rows : undef,
        rowsNow => defined $now ? 0 + $now : undef,
        defined $fault ? (fault => $fault) : ()
    };
}

# Databases as { name }, or one table as { name, table }. Names may have dots.
sub wanted {
    my ($what, $backup) = @_;
    my @all = databases(\@there);
    # Tables that a restore set aside come back only by their own name.
    return map { { name => $_ } } grep { !/_before_\d{8}_\d{6}$/ } @all if $what eq 'all';
    return { name => $what } if grep { $_ eq $what } @all;
    for my $database (sort { length $b <=> length $a } grep { index($what, "$_.") == 0 } @all) {
        my $table = substr $what, 1 + length $database;
        return { name => $database, table => $table } if tables(\@there, $database, $table);
    }
    die +($backup // 'The backup') . " has no $what. It has: " . join(', ', @all) . "\n";
}

# All but the server's own, and those of relais.
sub databases {
    my ($server) = @_;
    return column(
        $server,
        "SELECT schema_name FROM information_schema.schemata
        WHERE schema_name NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'relais')
        AND schema_name NOT REGEXP '^$stage(_[0-9]+)?\$' ORDER BY 1"
    );
}

sub tables {
    my ($server, $database, $table) = @_;
    my $one = defined $table ? ' AND table_name = ' . literal($table) : '';
    return column($server,
              "SELECT table_name FROM information_schema.tables "
            . "WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema = "
            . literal($database)
            . "$one ORDER BY 1");
}

# ---- Bringing it back. ----
sub restore {
    my ($what, $as) = @_;
    use_innodb(wanted($what)) if value(\@here, 'SELECT @@GLOBAL.wsrep_on');
    my ($packet) = value(\@here, 'SELECT @@GLOBAL.max_allowed_packet');
    # A row has to fit into one packet, and is twice as long there.
    statement('SET GLOBAL max_allowed_packet = 1073741824');
    my $is_done = eval { defined $as ? copy(wanted($what), $as) : replace($what eq 'all', wanted($what)); 1 };
    my $why = $@;
    statement("SET GLOBAL max_allowed_packet = $packet");
    die $why if !$is_done;
    return print_report();
}

# In the second server, so that Galera replicates each row. A table that InnoDB refuses comes back as it is.
sub use_innodb {
    my $alter = "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; ALTER TABLE";
    my $options = 'ENGINE=InnoDB, ROW_FORMAT=DYNAMIC, TRANSACTIONAL=DEFAULT, PAGE_CHECKSUM=DEFAULT, KEY_BLOCK_SIZE=0';
    for my $database (@_) {
        my $where = 'table_schema = ' . literal($database->{name});
        $where .= ' AND table_name = ' . literal($database->{table}) if defined $database->{table};
        next if value(\@there, "SELECT 1 FROM information_schema.tables WHERE $where AND engine = 'MRG_MyISAM'");
        run_sql([@there], "$alter " . path_of($database->{name}, $_) . " $options")
            for column(\@there, "SELECT table_name FROM information_schema.tables WHERE $where
            AND engine IN ('MyISAM', 'Aria', 'MEMORY', 'CSV') AND table_comment NOT LIKE '%relais: local%'");
    }
    return;
}

# A foreign key to a table that is not in the copy points nowhere: it would keep the other database from changes.
sub copy {
    my ($from, $as) = @_;
    my ($name, $table) = @$from{qw(name table)};
    die "The database $as is there already. Give another name.\n"
        if value(\@here, 'SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = ' . literal($as));
    my @tables = tables(\@there, $name, $table);
    make_database($name, $as);
    make_sequences($name, $as);
    load($name, $as, $as, sub { ($_[0] // path_of($name) . '.') eq path_of($name) . '.' ? $_[1] : $_[0] . $_[1] },
        @tables);
    make_triggers($name, $as, @tables);
    if (!defined $table) {
        make_programs($name, $as);
        make_views([$name, $as]);
    }
    compare_names($from, $as);
    return;
}

sub write_file {
    my ($file, $text) = @_;
    open my $out, '>', $file or die "$file: $!\n";
    print {$out} $text;
    close $out or die "$file: $!\n";
    return;
}

sub read_file { my ($file) = @_; open my $in, '<', $file or die "$file: $!\n"; local $/; return scalar <$in> }
sub run { system(@_) == 0 or die "$_[0] failed.\n"; return }
sub run_shell {
    my ($script, @values) = @_;
    system('bash', '-o', 'pipefail', '-c', $script, 'relais', @values) == 0 or die "The backup can't be unpacked.\n";
    return;
}
