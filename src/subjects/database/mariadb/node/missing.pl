# ==== missing ====
# What only data that were kept have: they are started as a second server, which nobody else reaches,
# and each row that the database lacks is printed as SQL.
use strict;
use warnings;

my $kept_unit = 'relais-kept-data';

sub print_missing {
    my ($folder) = @_;
    my $other = '/usr/local/lib/relais/database-postgresql';
    exec $other, 'kept', @_ if defined $folder && -e "$folder/PG_VERSION" && -x $other;
    if (!defined $folder || $folder !~ m{^/} || !-e "$folder/ibdata1") {
        print STDERR "Name the folder with the data, as relais status has it: database kept /var/lib/mysql.kept-…\n";
        exit 64;
    }
    if (-e "$folder/aria_log_control" && $folder eq (data_folder() // '')) {
        print STDERR "$folder has the data in use.\n";
        exit 64;
    }
    my $is_done = eval { start_kept($folder); compare_with_kept("$folder/relais.sock"); 1 };
    my $why = $@;
    system "systemctl stop $kept_unit.service 2>/dev/null";
    return if $is_done;
    print STDERR $why;
    exit 1;
}

sub start_kept {
    my ($folder) = @_;
    die "Another comparison is under way here. If it was cut off: systemctl stop $kept_unit\n"
        if system("systemctl is-active --quiet $kept_unit") == 0;
    unlink "$folder/relais.log";
    system 'chown', 'mysql:', $folder;
    # Nobody but root and mysql gets at its socket, so it asks for no passwords.
    system(
        'systemd-run', '--quiet', '--collect', "--unit=$kept_unit",
        qw(--property=RuntimeMaxSec=6h --property=User=mysql --property=Nice=10),
        'mariadbd', '--no-defaults', "--datadir=$folder", "--socket=$folder/relais.sock",
        "--pid-file=$folder/relais.pid", "--log-error=$folder/relais.log",
        qw(--skip-networking --skip-grant-tables --skip-log-bin --innodb-buffer-pool-size=128M)
        ) == 0
        or die "systemd-run failed\n";
    my $until = now() + 600;
    until (-S "$folder/relais.sock"
            && system("mariadb --no-defaults --socket='$folder/relais.sock' -e 'DO 1' 2>/dev/null") == 0)
    {
        next
            if now() < $until && system("systemctl is-active --quiet $kept_unit") == 0 && !select undef, undef, undef,
            0.3;
        die "The data in $folder do not start:\n", (grep { /ERROR/ } text_lines("$folder/relais.log")),
            "Its log: $folder/relais.log\n";
    }
    return;
}

sub compare_with_kept {
    my ($socket) = @_;
    my $tables = "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'BASE TABLE'
        AND table_schema NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'relais') ORDER BY 1, 2";
    my ($is_read, $here) = run_sql($tables, 60);
    die "The database does not answer: $here" if !$is_read;
    my %here = map { $_ => 1 } split /\n/, $here;
    open my $list, '-|', 'mariadb', '--no-defaults', "--socket=$socket", '--default-character-set=utf8mb4', '-NBe',
        $tables
        or die "mariadb: $!\n";
    my ($used, $found) = ('', 0);
    while (my $line = <$list>) {
        chomp $line;
        my ($database, $table) = split /\t/, $line;
        # One line for each row, the same on both sides where the row is the same.
        my @words = ('relais', $socket, $database, $table, $here{$line} ? 'compare' : 'all', @{ (accounts())[0] });
        open my $rows, '-|', 'bash', '-o', 'pipefail', '-c', <<'SH', @words or die "bash: $!\n";
export LC_ALL=C
socket=$1 database=$2 table=$3 way=$4
shift 4
rows() {
  "$@" --default-character-set=utf8mb4 --single-transaction --skip-add-locks --skip-extended-insert \
    --complete-insert --hex-blob --compact "$database" "$table"
}
there="mariadb-dump --no-defaults --socket=$socket"
[ "$way" = compare ] || { rows $there; exit; }
log_in=()
while [ "$1" != mariadb ]; do log_in+=("$1"); shift; done
shift
comm -23 <(rows $there --no-create-info | sort) <(rows "${log_in[@]}" mariadb-dump "$@" --no-create-info | sort)
SH
        while (my $row = <$rows>) {
            print "-- These rows are not in the database, or differ there. A row that was changed or deleted since\n",
                "-- is listed in its old state: look it up before you enter it again. If another row has taken\n",
                "-- its ID since, it gives error 1062, and is still missing: enter it with a new ID.\n"
                if !$found;
            print "USE `$database`;\n" if $used ne $database;
            $used = $database;
            print $row;
            $found++;
        }
        close $rows or die "$database.$table can't be read\n";
    }
    print "-- Nothing is missing.\n" if !$found;
    return;
}
