# Asks the MariaDB that is in use, @here, and the second one that has the backup, @there.
# relais sends it before restore-backup.pl, which uses it.
use strict;
use warnings;

our $trial = '/var/lib/relais-trial';
our @utf8 = ('--no-defaults', '--default-character-set=utf8mb4', '--max-allowed-packet=1G');
# Root may have a password there; the account of the server's own user has none.
our @here = (qw(setpriv --reuid=mysql --regid=mysql --clear-groups mariadb), @utf8, '--user=mysql');
our @there = ('mariadb', @utf8, "--socket=$trial/socket");
my $scratch = "/run/relais-restore-$$";

sub quoted { my ($name) = @_; return '`' . ($name =~ s/`/``/gr) . '`' }
sub path_of {
    return join '.', map { quoted($_) } @_;
}

sub literal { my ($text) = @_; return "'" . ($text =~ s/(['\\])/\\$1/gr) . "'" }
sub literals {
    return join ', ', map { literal($_) } @_;
}

# The same login for mariadb-dump.
sub dump_of {
    my ($server, @options) = @_;
    return ((map { $_ eq 'mariadb' ? 'mariadb-dump' : $_ } @$server), @options);
}

# Rows, each a list of its columns.
sub rows {
    my ($server, $text) = @_;
    my ($lines, $why) = run_sql([@$server, '-NB'], $text);
    die "$why\n" if defined $why;
    my %meant = (n => "\n", t => "\t", 0 => "\0");
    return map { [map { s/\\(.)/$meant{$1} \/\/ $1/gser } split /\t/, $_, -1] } @$lines;
}

# The first column.
sub column {
    return map { $_->[0] } rows(@_);
}

sub value { my ($first) = column(@_); return $first }
sub statement { my ($text) = @_; rows(\@here, $text); return }

# Returns the printed lines, and the first error.
sub run_sql {
    my ($client, $text) = @_;
    open my $in, '>', "$scratch.sql" or die "$scratch.sql: $!\n";
    print {$in} $text;
    close $in or die "$scratch.sql: $!\n";
    open my $out, '-|', 'sh', '-c', 'exec "$@" <"$0.sql" 2>"$0.errors"', $scratch, @$client or die "sh: $!\n";
    chomp(my @lines = <$out>);
    return (\@lines, close $out ? undef : first_error());
}

# From one server into the other one, without a copy on the disk.
sub pipe_sql {
    my ($from, $into) = @_;
    my $script = 'exec 2>"$0.errors"; n=$1; shift; "${@:1:n}" | "${@:n+1}" >/dev/null';
    return system('bash', '-o', 'pipefail', '-c', $script, $scratch, scalar @$from, @$from, @$into) == 0
        ? undef
        : first_error();
}

sub first_error {
    open my $in, '<', "$scratch.errors" or return 'The database does not answer.';
    chomp(my @lines = grep { /\S/ } <$in>);
    my ($why) = grep { /error|couldn't/i } @lines;
    $why //= $lines[-1] // 'The database does not answer.';
    return $why =~ s/^(?:mariadb|mysql)\S*: |^ERROR \d+ \(\w+\)(?: at line \d+)?: //gr;
}

END { unlink "$scratch.sql", "$scratch.errors" }
1;
