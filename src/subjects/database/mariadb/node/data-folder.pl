# ==== data-folder ====
# Where MariaDB keeps its data on a machine, and whose data they are.
# For plans and checks. It has to agree with src/node/relais/mariadb/data_folder.py.
use strict;
use warnings;
use Cwd ();

# The folder itself, where links lead; undefined where the settings can't be read:
# then nobody may say that there are no data.
sub data_folder {
    my $options = qx(my_print_defaults --mysqld galera 2>/dev/null);
    # The server's own program to read them is gone with the server, its settings and its data may be there.
    $options = join '', map { /^\s*datadir\s*=\s*["']?([^"'\s]+)/ ? "--datadir=$1\n" : () } setting_lines()
        if $? == -1 || $? >> 8 == 127;
    return if $? > 0 && $? >> 8 != 127;
    my ($folder) = reverse '/var/lib/mysql', $options =~ /^--(?:loose[-_])?datadir=(.+?)\/*$/mg;
    return if $folder !~ m{^/};
    return Cwd::abs_path($folder) // $folder;
}

sub setting_lines {
    my @lines;
    for my $file ('/etc/mysql/my.cnf', glob('/etc/mysql/conf.d/*.cnf'), glob '/etc/mysql/mariadb.conf.d/*.cnf') {
        open my $in, '<', $file or next;
        push @lines, <$in>;
    }
    return @lines;
}

# The folder that the server which runs has its data in; undefined where none runs. It works there.
sub folder_in_use {
    my ($pid) = qx(systemctl show --property=MainPID --value mariadb.service 2>/dev/null) =~ /^([1-9]\d*)$/m;
    return if !$pid || (readlink("/proc/$pid/exe") // '') !~ m{/(?:mariadbd|mysqld)\b};
    my $folder = readlink("/proc/$pid/cwd") // return;
    return $folder eq '/' ? undef : $folder;
}

# The group that the data belong to (a UUID); '' for data that never were in one. Galera forgets it when a copy fails or
# the node drops out: its cache still has it, and so has the note that came with a full copy.
sub history_of {
    my ($folder) = @_;
    my ($history) = map { /^uuid:\s*([\da-f-]{36})/ } text_lines("$folder/grastate.dat");
    return '' if !defined $history;
    return $history if $history !~ /^0{8}-/;
    if (open my $cache, '<', "$folder/galera.cache") {
        read $cache, my $text, 200;
        return $1 if $text =~ /^GID: ((?!0{8}-)[\da-f-]{36})$/m;
    }
    return (
        map { /^((?!0{8}-)[\da-f-]{36}):\d/ }
        map { text_lines("$folder/$_") } qw(mariadb_backup_galera_info xtrabackup_galera_info)
    )[0] // '';
}

# Nothing for a folder that is not there.
# One that can't be read may be full, so the program ends: its caller would have these data replaced.
sub names_in {
    my ($folder) = @_;
    my $entries;
    if (!opendir $entries, $folder) { return if $!{ENOENT}; die "$folder can't be read: $!\n" }
    return sort readdir $entries;
}

# Somebody's databases: name, bytes (0 for one without tables), and when a file was last written.
# The server's own and those of relais are none.
sub databases_in {
    my ($folder) = @_;
    my @found;
    for my $entry (names_in($folder)) {
        next
            if !-d "$folder/$entry"
            || $entry =~ /^(?:[.#]|(?:mysql|sys|performance_schema|relais|relais-kept\.sst|lost\+found)$)/;
        my ($bytes, $changed) = (0, 0);
        for my $file (grep { !/^(?:\.\.?|db\.opt)$/ } names_in("$folder/$entry")) {
            my @about = stat "$folder/$entry/$file" or next;
            $bytes += $about[7];
            $changed = $about[9] if $about[9] > $changed;
        }
        # MariaDB writes www.shop.test as www@002eshop@002etest.
        my $name = $entry =~ s/\@([\da-f]{4})/my $letter = chr hex $1; utf8::encode($letter); $letter/ger;
        push @found, { name => $name, bytes => $bytes, changed => $changed };
    }
    return @found;
}

# A full copy of another node's data was cut off here, or is under way: half of what is there is nobody's.
# Galera's script makes .sst before it deletes anything.
sub is_half_copied { my ($folder) = @_; return -d "$folder/.sst" || -e "$folder/sst_in_progress" }

# Whether a server without the group has had these data since they left it in order: nobody knows what was written then.
sub has_run_alone {
    my ($folder, @databases) = @_;
    return 0 if history_of($folder) eq '';
    if (qx(systemctl is-active mariadb.service 2>/dev/null) =~ /^(?:activ|reload|refresh)/) {
        my ($start) = map { /(\S+)$/ } text_lines('/run/relais-database.started');
        return ($start // '') ne (readlink('/run/systemd/units/invocation:mariadb.service') // 'none');
    }
    return 0 if !grep { /^seqno:\s*\d/ } text_lines("$folder/grastate.dat");
    my $left = (stat "$folder/grastate.dat")[9];
    # At each stop in order InnoDB notes what it had in memory. Its last pages of the group's time come within minutes.
    return ((stat "$folder/ib_buffer_pool")[9] // 0) > $left + 300
        || scalar grep { $_->{changed} > $left + 900 } @databases;
}

sub text_lines { my ($path) = @_; open my $file, '<', $path or return; my @lines = <$file>; return @lines }
