#!/usr/bin/perl
# Made by relais: sees to it that no row of MariaDB is on one node only. See docs/databases.md
#
#   tables list                    prints as JSON the tables that Galera does not replicate safely
#   tables troubles                for alerts: prints these tables, and those that differ between the nodes
#   tables convert-alone FILE...   first apply: converts tables to InnoDB on a server without Galera
#
# These have to run on all nodes at the same time, as `relais tables` and the timer do it:
#   tables convert FROM FILE...    converts tables to InnoDB, with the rows of the node FROM, which may be empty
#   tables auto SINCE              the same for all that were not tried yet, as relais-database.service does it
#   tables compare                 compares all InnoDB tables
#   tables weekly                  the same, unless they were equal in the last week
#
# The parts, in this order. Each begins with a line of ====, and is a file of that name in the source of relais.
#   tables          from the command to its function
#   data-folder     where the data are
#   log-in          how relais logs in
#   unsafe-tables   which tables are not InnoDB
#   connection      statements in one session; checksums
#   exchange        how the programs of the nodes talk to each other
#   compare         compare, weekly
#   convert         convert, auto, convert-alone
#   copy-rows       how a node gets the rows of another one

# ==== tables ====
use strict;
use warnings;
use IO::Handle ();

# The last line of the program calls it.
sub main {
    my ($verb, @words) = @_;
    my %verbs = (
        list => sub { print_json([name_tables(unsafe_tables(known_folder()))]) },
        troubles => \&print_troubles,
        'convert-alone' => \&convert_alone,
        convert => sub { print_json(together('convert', 90, sub { convert(@words) })) },
        auto => sub { together('auto', 25, sub { convert_automatically(@words) }) },
        compare => sub { print_json(together('compare', 90, \&compare)) },
        weekly => \&compare_weekly,
    );
    my $do = $verbs{ $verb // '' };
    if (!$do) { print STDERR 'tables ', join('|', sort keys %verbs), "\n"; return 64 }
    umask 0077;
    local $SIG{PIPE} = 'IGNORE';
    local @SIG{qw(HUP INT TERM)} = (sub { die "It was interrupted\n" }) x 3;
    return 0 if eval { $do->(@words); 1 };
    print STDERR $@;
    return 1;
}

sub print_troubles {
    # The watcher converts a new table within seconds, which is no reason for an alert.
    my @pending = -e '/run/relais-database.json' ? unconverted_tables(known_folder()) : ();
    my %is_recent = map { $_->{file} => abs(time - $_->{defined_at}) < 300 } @pending;
    my @unsafe = grep { !$is_recent{ $_->{file} } } unsafe_tables(known_folder());
    my @differing = differing_tables();
    print "unsafe\t", describe_tables(@unsafe), "\n" if @unsafe;
    print "differ\t", join(', ', first_five(@differing)), "\n" if @differing;
    return;
}

sub known_folder { return data_folder() // die "The settings of MariaDB can't be read: my_print_defaults --mysqld\n" }

sub print_json {
    require JSON::PP;
    print JSON::PP->new->canonical->encode($_[0]), "\n";
    return;
}

# The file has lines `own NAME`, `node NAME` and `address IP`.
sub listed { return map { /^\Q$_[0]\E (\S+)$/ } text_lines('/etc/relais/database/members') }

sub serves { return scalar grep { qx(ip -oneline address show to $_) ne '' } listed('address') }

# Seconds since the boot.
sub now { return (split ' ', (text_lines('/proc/uptime'))[0])[0] }

sub pause { select undef, undef, undef, $_[0]; return }

# $write gets the open file, which has its name only when all of it is on the disk.
sub save {
    my ($path, $write) = @_;
    my $folder = $path =~ s{/[^/]+\z}{}r;
    system('mkdir', '-p', $folder) == 0 && open my $file, '>', "$path.new" or die "$path can't be written: $!\n";
    $write->($file);
    $file->flush && $file->sync && close($file) && rename("$path.new", $path) && system('sync', $folder) == 0
        or die "$path can't be written: $!\n";
    return $path;
}
