# Prints what a node has of MariaDB before relais sets it up, a line for each fact, its parts separated by tabs.
# The last line says that it came to its end.
# The functions of node/data-folder.pl and node/log-in.pl stand before it. Changes nothing.
use strict;
use warnings;

$| = 1;
sub tell_fact {
    my @parts = map { my $part = $_ // ''; $part =~ s/[\t\n]/ /g; $part } @_;
    print join("\t", @parts), "\n";
    return;
}

sub lines_of {
    my @command = @_;
    open my $out, '-|', 'timeout', '-s', 'KILL', 10 * ($ENV{RELAIS_SLOWNESS} // 1), @command or return;
    my @lines = <$out>;
    close $out;
    chomp @lines;
    return @lines;
}

sub has {
    my ($program) = @_;
    return grep { -x "$_/$program" } qw(/usr/sbin /usr/bin /usr/local/sbin /usr/local/bin);
}
open STDERR, '>', '/dev/null';

my $ours = '70-relais.cnf';
my @options = has('my_print_defaults') ? lines_of('my_print_defaults', '--mysqld', 'galera') : ();
my $folder = data_folder() // '';
if ($folder eq '') { tell_fact('unreadable'); tell_fact('end'); exit 0 }
my $in_use = folder_in_use();
tell_fact('elsewhere', $in_use) if defined $in_use && $in_use ne $folder;

my $version = has('mariadbd') ? (lines_of('mariadbd', '--version'))[0] // '' : '';
($version) = $version =~ /Ver (\S+)/;
if (!$version) {
    ($version) = map { /^\s+Candidate: (?:\d+:)?(\d\S*)/ ? $1 : () } lines_of('apt-cache', 'policy', 'mariadb-server');
}
tell_fact('version', $version) if $version;
tell_fact('mysql', $folder) if -e "$folder/mysql.ibd";

# The folder may not be there yet: then it comes onto the disk of the next one above it.
my $above = $folder;
$above =~ s{/[^/]*$}{} while $above ne '' && !-d $above;
my ($free) = map { /^\s*(\d+)$/ ? $1 : () } lines_of('df', '-B1', '--output=avail', '--', $above || '/');
tell_fact('room', $folder, $free);

# A copy that was cut off has left nothing of anybody's.
my @databases = is_half_copied($folder) ? () : grep { $_->{bytes} > 0 } databases_in($folder);
tell_fact('database', $_->{name}, $_->{bytes}, $_->{changed}) for @databases;
tell_fact('group', history_of($folder)) if history_of($folder) ne '';
tell_fact('alone') if has_run_alone($folder, @databases);
tell_fact('ours') if -e "/etc/mysql/mariadb.conf.d/$ours";

# Options that are read after those of relais, and lose rows or keep Galera from working.
my %safe = (
    innodb_flush_log_at_trx_commit => qr/^1$/,
    innodb_doublewrite => qr/^(?:1|ON|TRUE|fast)$/i,
    binlog_format => qr/^ROW$/i,
    innodb_autoinc_lock_mode => qr/^2$/,
    wsrep_on => qr/^(?:1|ON|TRUE)$/i,
    wsrep_cluster_address => qr/(?!)/,
    wsrep_provider => qr/(?!)/,
);
my @files = grep { (split m{/})[-1] gt $ours } glob '/etc/mysql/mariadb.conf.d/*.cnf';
for my $file (@files) {
    open my $in, '<', $file or next;
    while (<$in>) {
        my ($name, $value) = /^\s*([\w-]+)\s*=\s*["']?([^"'\s#]*)/ or next;
        $name =~ tr/-/_/;
        tell_fact('option', $file, $., $name, $value) if $safe{$name} && $value !~ $safe{$name};
    }
}

# A Galera group that somebody else set up.
for my $option (-e "/etc/mysql/mariadb.conf.d/$ours" ? () : @options) {
    tell_fact('member', $1) if $option =~ /^--wsrep[-_]cluster[-_]address=(gcomm:\S+)/;
}

if (has('cibadmin')) {
    for (lines_of('cibadmin', '--query', '--scope', 'resources')) {
        next if !/<primitive /;
        my ($id) = /\bid="([^"]+)"/;
        my ($type) = /\btype="([^"]+)"/;
        tell_fact('resource', $id, $type)
            if ($type // '') =~ /^(?:galera|garbd|mariadb|mysql|mysql-proxy|mysqld)(?:\.service)?$/;
    }
}

# Nobody listens, or nobody gets in: that is not the same.
my ($is_open, $answer) = has('mariadb') ? run_sql('SELECT 1') : (0, '');
if (!$is_open) {
    my $why = refusal_in($answer);
    tell_fact('closed', $why) if defined $why;
    tell_fact('end');
    exit 0;
}

sub rows_of {
    my ($is_done, $rows) = run_sql($_[0], 30);
    if (!$is_done) { tell_fact('closed', $rows); exit 0 }
    return split /\n/, $rows;
}
tell_fact('running');
tell_fact('replica', (split /\t/)[3]) for grep { /\S/ } rows_of('SHOW ALL SLAVES STATUS');
# A table has one AUTO_INCREMENT column at most: where there is one, it becomes the key.
# Without a primary key, MariaDB takes a unique one whose columns are NOT NULL, and marks them PRI.
tell_fact('table', split /\t/) for rows_of(<<'SQL');
SELECT t.table_schema, t.table_name, t.engine,
  IF(k.table_name IS NULL, 'keyless', 'keyed'), IFNULL(c.column_name, '')
FROM information_schema.tables t
LEFT JOIN (SELECT DISTINCT table_schema, table_name FROM information_schema.columns WHERE column_key = 'PRI') k
  ON k.table_schema = t.table_schema AND k.table_name = t.table_name
LEFT JOIN information_schema.columns c
  ON c.table_schema = t.table_schema AND c.table_name = t.table_name AND c.extra LIKE '%auto_increment%'
WHERE t.table_type = 'BASE TABLE'
  AND t.table_schema NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'relais')
  AND t.engine NOT IN ('MRG_MyISAM', 'FEDERATED', 'BLACKHOLE') AND t.table_comment NOT LIKE '%relais: local%'
AND (t.engine <> 'InnoDB' OR k.table_name IS NULL) ORDER BY 1, 2
SQL
# Galera refuses one that keeps numbers in reserve, as CREATE SEQUENCE makes it.
tell_fact('sequence', split /\t/)
    for rows_of(
        "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'SEQUENCE' ORDER BY 1, 2");
tell_fact('end');
