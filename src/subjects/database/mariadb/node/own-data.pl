# ==== own-data ====
# Data that only this node may have: a full copy of another node's data would delete them.
use strict;
use warnings;

# Hard links cost no room, and keep what a full copy deletes.
# They can't leave a disk: where the data have one of their own, the links are on it,
# in a folder that Galera's script leaves alone by its name (cpat in wsrep_sst_mariabackup: .*\.sst$).
sub is_own_disk { my ($data) = @_; return ((stat $data)[0] // 0) != ((stat "$data/..")[0] // 0) }
sub copy_folder {
    my ($data) = @_;
    return is_own_disk($data) ? "$data/relais-kept.sst/mysql.relais-before" : "$data.relais-before";
}

# ---- Before each start. ----
sub keep {
    prepare_to_join();
    note_start();
    unlink run_file('.refused');
    link_data();
    discard_incomplete_data();
    return;
}

sub link_data {
    # Without its settings it does not start either.
    my $data = data_folder() // return;
    my $copy = copy_folder($data);
    my ($saved) = map { /^uuid:\s*(\S+)/ } text_lines("$data/grastate.dat");
    if (-e $copy) {
        # A full copy of another node's data was cut off: what is here now is half of each.
        return if is_half_copied($data) || !is_in_use($data, $copy) && ($saved // '0') =~ /^0/;
        # The copy was finished, and this program has not seen it; or it never began, and there may be new tables since.
        settle($data, $copy, $saved // '') or return;
    }
    return if !databases_in($data);
    my $why = hard_link($data, $copy, history_of($data)) ? undef : "The data in $data can't be kept beside a copy";
    $why //= outside_of($data);
    return if !defined $why;
    note($why);
    # It may start where it gets what it missed alone.
    my ($own, %group) = (history_of($data), attributes('database-history'));
    my @others = grep { $_ ne own_name() && $group{$_} ne '' && $group{$_} ne $own } keys %group;
    return if !@others;
    write_file(run_file('.refused'), "$why, and @others would replace them\n");
    exit 1;
}

# $_[2] of which group the data were. Its first line says that.
sub hard_link {
    my ($data, $copy, $history) = @_;
    my $making = "$copy.new";
    system 'rm', '-rf', $making;
    my $is_made = system('mkdir', '-p', '-m', '700', $making) == 0
        && system('find', $data, qw(-mindepth 1 -maxdepth 1 ! -name relais-kept.sst -exec cp -al -t), $making, '{}',
            '+') == 0
        && write_file("$making/relais-history", ($history || 'none') . "\n")
        && system('sync', '-f', $making) == 0
        && rename($making, $copy)
        && sync_folder_of($copy);
    # MariaDB's own user has to get there when it is looked into: see missing.pl.
    system 'chmod', '711', "$data/relais-kept.sst" if -d "$data/relais-kept.sst";
    system 'rm', '-rf', $making if !$is_made;
    return $is_made;
}

# InnoDB's own files on another disk: Galera's script empties these folders as well.
sub outside_of {
    my ($data) = @_;
    for my $folder (qx(my_print_defaults --mysqld galera 2>/dev/null) =~
        /^--innodb[-_](?:data[-_]home[-_]dir|log[-_]group[-_]home[-_]dir|undo[-_]directory)=(.+?)\/*$/mg)
    {
        my $real = Cwd::abs_path($folder =~ m{^/} ? $folder : "$data/$folder") // next;
        return "InnoDB has files in $folder, which can't be kept beside a copy" if $real ne $data;
    }
    return;
}

# ---- Once the group is known. ----
# Galera's script leaves a full copy in memory. After a power cut, the definitions of its tables would be empty files.
my $written_start = '';

sub write_out_copy {
    my $start = readlink('/run/systemd/units/invocation:mariadb.service') // 'none';
    return 1 if $written_start eq $start;
    return 0 if system('sync', '-f', data_folder() // folder_in_use() // '/') != 0;
    unlink copy_note() and sync_folder_of(copy_note());
    $written_start = $start;
    return 1;
}

# $_[0] the history of the group, $_[1] whether this node has all its data by now.
sub release {
    my ($history, $is_complete) = @_;
    return if !-e copy_folder(folder_of_this_start() // return);
    my $data = data_folder() // return;
    my $copy = copy_folder($data);
    return if !$history || !-e $copy;
    return if !$is_complete && (first_line("$copy/relais-history") // 'none') ne $history;
    settle($data, $copy, $history);
    return;
}

# Deletes the links where the group $history has these data, too, or where they are still the ones in use;
# else they stay for good.
sub settle {
    my ($data, $copy, $history) = @_;
    my $is_needless = (first_line("$copy/relais-history") // 'none') eq $history || is_in_use($data, $copy);
    return system('rm', '-rf', $copy) == 0 if $is_needless;
    my ($name) = qx(/usr/local/lib/relais/set-aside '$copy') =~ /^(.+)$/m;
    return 0 if !defined $name;
    # MariaDB went on writing into these: by them, a server would refuse the data.
    unlink map { "$name/$_" } qw(tc.log ddl.log ddl_recovery.log galera.cache gvwstate.dat grastate.dat);
    note("The data that this node had before are kept as $name");
    return 1;
}

# Whether the links lead to the files that the server has.
sub is_in_use { my ($data, $copy) = @_; return ((stat "$copy/ibdata1")[1] // 0) == ((stat "$data/ibdata1")[1] // 1) }

sub group_in_journal {
    my $data = data_folder() // return;
    return if !-e copy_folder($data);
    # Only this start counts: an earlier one may have met the group that has only this node's data.
    my $start = readlink('/run/systemd/units/invocation:mariadb.service') // return;
    my ($group) = reverse map { /Group state: ([\da-f-]{36})/ }
        qx(journalctl --quiet --output=cat _SYSTEMD_INVOCATION_ID=$start 2>/dev/null);
    return $group;
}

# ---- Before relais itself has data replaced. ----
# $_[0] histories that the plan knew of. Ends where the node has databases that nobody spoke of.
sub refuse_unknown_data {
    my %known = map { $_ => 1 } @_, values %{ { attributes('database-history') } };
    my $data = folder_of_server();
    my @own = grep { $_->{bytes} > 0 } databases_in($data);
    return if !@own || is_half_copied($data);
    my $history = history_of($data);
    return if $history ne '' && $known{$history};
    my $list = join ', ',
        map { sprintf '%s (%d MB, last changed %s)', $_->{name}, $_->{bytes} / 1e6 + 1, scalar localtime $_->{changed} }
        @own;
    print STDERR "MariaDB on this node has databases that the other nodes do not have: $list. "
        . "They are in $data, and a copy would replace them. Nothing was changed.\n",
        "relais check says what to do.\n";
    exit 1;
}

# Ends where nobody can say which data a start would use.
sub folder_of_server {
    my $data = data_folder();
    my $in_use = folder_in_use();
    if (!defined $data) {
        print STDERR "The settings of MariaDB can't be read: my_print_defaults --mysqld\nNothing was changed.\n";
        exit 1;
    }
    return $data if !defined $in_use || $in_use eq $data;
    print STDERR "MariaDB runs with the data in $in_use, and its settings name $data: "
        . "after a start its databases would not be there. Nothing was changed.\n",
        "Correct datadir in the files below /etc/mysql: grep -rn datadir /etc/mysql\n";
    exit 1;
}

# ---- Data that are damaged. ----
# It starts again and again, and ends each time. Only its own word for a damage counts; any other reason is the admin's.
sub damage {
    return if unit('NRestarts') < 3;
    my @said = qx(journalctl --quiet --unit=mariadb.service --output=cat --since=-3min 2>/dev/null);
    return if grep { /Can't lock|Permission denied|No space left|err(?:no|code): (?:13|28)\b/i } @said;
    my ($line) = grep {
        /Aria recovery failed|Aria engine: log initialization failed|Aria engine.*(?:corrupt|damaged)|InnoDB:.*corrupt/i
            || /Size of control file is smaller than expected/
    } @said;
    return if !defined $line;
    chomp $line;
    return $line =~ s/^\S+ +\S+ +\d+ //r;
}

# Has it get everything from the other nodes: by the position that is in its tables,
# Galera would send it only what it "missed". Its own data are kept first, as before any full copy.
# $_[1] the group that has them, too; '' where nobody has.
sub replace_all {
    my ($why, $history) = @_;
    my $data = data_folder() // return 0;
    my $copy = copy_folder($data);
    return 0 if defined outside_of($data);
    note("$why: it gets all data from the other nodes");
    system qw(systemctl stop mariadb.service);
    my $is_kept = -e $copy && is_half_copied($data)
        || (!-e $copy || settle($data, $copy, history_of($data))) && hard_link($data, $copy, $history);
    return 0 if !$is_kept;
    system 'find', $data, qw(-mindepth 1 -maxdepth 1 ! -name relais-kept.sst -exec rm -rf {} +);
    system qw(systemctl start --no-block mariadb.service);
    return 1;
}
