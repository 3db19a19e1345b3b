# ==== aria ====
# MariaDB keeps its accounts in tables of Aria, whose log a power cut may leave unusable. Then it does not start,
# although InnoDB has every row. A node gets a copy from the other one for that; the last node has to be repaired.
use strict;
use warnings;

# $_[0] seconds since 1970.
sub has_aria_failed {
    my ($since) = @_;
    my $said = qx(journalctl --quiet --unit=mariadb.service --output=cat --since=\@$since 2>/dev/null);
    return $said =~ /Aria recovery failed|Aria engine: log initialization failed/
        && $said !~ /Can't lock|Permission denied|No space left/i;
}

# As MariaDB's own message says, after a copy of all files that it changes. The server has to be stopped.
sub repair_aria {
    my ($data) = @_;
    opendir my $top, $data or return 0;
    my @names = grep { !/^\.\.?$/ } readdir $top;
    my @logs = grep { /^aria_log\.\d+$/ } @names;
    my @files;
    for my $database (grep { $_ ne 'relais-kept.sst' && -d "$data/$_" } @names) {
        opendir my $folder, "$data/$database" or return 0;
        push @files, map { "$database/$_" } grep { /\.MA[ID]$/ } readdir $folder;
    }
    my $copy = copy_folder($data) =~ s/relais-before$/relais-aria/r;
    return 0 if !chdir $data || system('mkdir', '-p', '-m', '700', $copy) != 0;
    return 0 if system('cp', '-a', '--parents', '-t', $copy, '--', 'aria_log_control', @logs, @files) != 0;
    my ($kept) = qx(sync -f '$copy' && /usr/local/lib/relais/set-aside '$copy') =~ /^(.+)$/m or return 0;
    note("The log of Aria is damaged, so its tables are repaired. Their files are kept as $kept");
    my @as_mysql = qw(setpriv --reuid=mysql --regid=mysql --clear-groups);
    return 0 if system(@as_mysql, qw(aria_chk --silent --recover --), grep { /\.MAI$/ } @files) != 0;
    return unlink(@logs) == @logs && system('sync', '-f', $data) == 0;
}
