#!/usr/bin/perl
# Made by relais: copies SQLite databases that a program writes, as snapshots. Runs as the owner of their folders.
#
#   databases ignore                      tells Syncthing to ignore the live files, before it starts
#   databases watch ADDRESS FOLDER...     runs all the time: takes snapshots on the node with ADDRESS,
#                                         and places them on the others
#   databases first ADDRESS FOLDER...     the same once, before ADDRESS starts for the first time:
#                                         what only this node has goes to the others
#   databases take FOLDER...              takes snapshots before ADDRESS leaves, while visitors are served
#   databases last FOLDER...              takes the last snapshots, while visitors wait. From then on, programs here
#                                         can't write until `left` or `place`: a late request fails,
#                                         instead of being told that its entry is stored
#   databases left FOLDER...              after it has left: finds databases that were written nevertheless
#   databases place FOLDER...             places the newest snapshots before ADDRESS arrives
#   databases compare                     writes down which rows only the databases in `kept` have
#
# A live file is never copied, because 18 of 20 such copies were corrupt.
# Syncthing copies the snapshots; each node has its own folder for them:
#   VERSION.db             the whole database
#   VERSION~BASE.part      the pages that differ from BASE.db: what changes in a large database is sent alone
#   VERSION.gone           the database was deleted
# The version says how many snapshots each node had made of this database (lan-master=812,lan-slave=40).
# A snapshot replaces a live file only if it includes everything in there.
# Otherwise the live file is first copied to the folder `kept`, where nothing is ever overwritten.
use strict;
use warnings;
use Digest::SHA;
use Fcntl qw(:flock :DEFAULT);
use File::Basename ();
use File::Find ();
use IO::Socket::UNIX;
use JSON::PP ();
use POSIX ();
use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6);
use Sys::Hostname ();
use Time::HiRes qw(sleep time stat clock_gettime CLOCK_MONOTONIC);

my $state = $ENV{STATE_DIRECTORY} || '/var/lib/relais-files/' . getpwuid($>);
my $snapshots = "$state/databases";
my $kept = "$state/kept";
my $node = Sys::Hostname::hostname();
my $json = JSON::PP->new->canonical->pretty;
my $usual = '(?:db|db3|sqlite|sqlite3)';
my $programs = File::Basename::dirname($0);
my $etc = '/etc/relais';

# Path of a database => version (a number for each node), seen (size and time of its files), served (1:
# the programs of visitors write here, so nothing may get lost), gone (1:
# deleted), failing (since when there is no snapshot, and why), placing (1: its content is just being replaced).
my $known = {};

# ---- Files and locks ----
sub slurp { my ($file) = @_; open my $in, '<:raw', $file or return; local $/; return scalar <$in> }

sub spew {
    my ($file, $text) = @_;
    open my $out, '>:raw', "$file.new" or die "$file.new: $!\n";
    print {$out} $text or die "$file.new: $!\n";
    close $out && rename "$file.new", $file or die "$file: $!\n";
    return;
}

sub read_known {
    return eval { $json->decode(slurp("$state/databases.json")) } || {};
}

sub write_known {
    my $text = $json->encode($known);
    spew("$state/databases.json", $text) if $text ne (slurp("$state/databases.json") // '');
    return;
}

# Runs $work while no other process does the same, with the current notes.
sub locked {
    my ($work) = @_;
    mkdir $_ for $snapshots, "$snapshots/$node", "$state/drafts", $kept;
    sysopen my $lock, "$state/databases.lock", O_RDWR | O_CREAT, 0600 or die "$state/databases.lock: $!\n";
    flock $lock, LOCK_EX;
    $known = read_known();
    my $result = eval { $work->() };
    warn $@ if $@;
    write_known();
    return $result;
}

# Runs a program beside this one. Returns what it prints; undefined if it fails, with the reason in $@.
sub run {
    my ($limit_s, $program, @words) = @_;
    my $pid = open(my $out, '-|') // die "fork: $!\n";
    if (!$pid) {
        open STDERR, '>&', \*STDOUT;
        exec 'timeout', $limit_s, "$programs/$program", @words or POSIX::_exit(127);
    }
    local $/;
    my $said = <$out> // '';
    $@ = '';
    return $said if close $out;
    $@ = $? >> 8 == 124 ? "not done after $limit_s s" : (split /\n/, $said)[-1] // "$program failed";
    return;
}

# ---- The state of a database ----
# Returns size and time of SQLite's files. An empty write-ahead log counts as missing.
sub look {
    my ($path) = @_;
    return join ' ', map { my @s = stat $_; @s && $s[7] ? "$s[7]:$s[9]" : '-' } $path, "$path-wal", "$path-journal";
}

# Whether there was a write just now. Another one within the same tick of the clock would not change the time.
sub is_recent {
    my ($path) = @_;
    return grep { my @s = stat $_; @s && abs(time - $s[9]) < 0.1 } $path, "$path-wal";
}

sub is_database {
    my ($file) = @_;
    open my $in, '<:raw', $file or return;
    read $in, my $head, 16;
    return ($head // '') eq "SQLite format 3\0";
}

# Whether there is no such file. No answer, such as that of a disk with errors, is not a no.
sub is_absent { my ($path) = @_; return !lstat $path && ($!{ENOENT} || $!{ENOTDIR}) }

# Whether Syncthing's marker is above a file. Without it, its disk may not be mounted.
sub is_mounted {
    my ($path) = @_;
    while ($path =~ s{/[^/]*\z}{} && length $path) { return 1 if -e "$path/.stfolder" }
    return 0;
}

# ---- Versions and their snapshots ----
# Makes a file name of a path, with / and % as in a URL. Syncthing copies no names that are not UTF-8.
# A long name ends with a digest.
sub key {
    my ($path) = @_;
    my $special = utf8::decode(my $text = $path) ? qr{[/%\x00-\x1f]} : qr{[/%\x00-\x1f\x80-\xff]};
    (my $key = $path) =~ s{($special)}{sprintf '%%%02X', ord $1}ge;
    return $key if length $key < 200;
    my $start = substr $key, 0, 150;
    chop $start while !utf8::decode($text = $start);
    return $start . Digest::SHA::sha256_hex($path);
}

sub version_text {
    my ($version) = @_;
    return join ',', map { "$_=$version->{$_}" } sort keys %$version;
}

# Whether the first version includes everything of the other one.
sub covers {
    my ($one, $other) = @_;
    return !grep { ($one->{$_} // 0) < $other->{$_} } keys %$other;
}

sub names {
    my ($folder) = @_;
    opendir my $in, $folder or return;
    return map { "$folder/$_" } grep { !/^\./ } sort readdir $in;
}

# Finds the newest snapshot of a database from the other nodes.
# If two exclude each other, it is the one with more changes: no clock decides.
sub newest {
    my ($path) = @_;
    my ($best, $most);
    for my $file (map { names("$_/" . key($path)) } grep { $_ ne "$snapshots/$node" } names($snapshots)) {
        my ($folder, $text, $base, $kind) = $file =~ m{^(.*)/([^/~]+)(?:~([^/]+))?\.(db|gone|part)$} or next;
        # Syncthing may copy the part first.
        next if $kind eq 'part' && !-e "$folder/$base.db";
        my %version = map { /^(.+)=(\d+)$/ ? ($1, $2) : () } split /,/, $text;
        my $changes = 0;
        $changes += $_ for values %version;
        next
            if $best
            && !covers(\%version, $best->{version})
            && (covers($best->{version}, \%version) || $changes <= $most);
        my @content = $kind eq 'part' ? ("$folder/$base.db", $file) : ($file, '');
        ($best, $most) = (
            {
                file => $file,
                content => \@content,
                version => \%version,
                gone => $kind eq 'gone',
                at => (stat $file)[9] // 0
            },
            $changes
        );
    }
    return $best;
}

# The newest snapshot of this node: a whole database, and the part that belongs to it, if there is one.
sub own_snapshot {
    my ($path) = @_;
    my $folder = "$snapshots/$node/" . key($path);
    my ($newest) = sort { number_of($b) <=> number_of($a) } grep { /\.(?:db|part)$/ } names($folder);
    return !$newest ? () : $newest =~ /~([^\/]+)\.part$/ ? ("$folder/$1.db", $newest) : ($newest);
}

# How many snapshots this node had made, by the name of one.
sub number_of { my ($file) = @_; return $file =~ m{[/,]\Q$node\E=(\d+)[^/~]*(?:~[^/]*)?\z} ? $1 : 0 }

# ---- Taking a snapshot ----
# Takes a snapshot if the database was written since the last one. Returns whether there is a new one.
sub take {
    my ($path) = @_;
    my ($entry, $seen) = ($known->{$path}, look($path));
    return 0 if $entry && $seen eq $entry->{seen} && !$entry->{gone};
    return take_deletion($path) if is_absent($path);
    $entry = $known->{$path} ||= { version => {}, seen => '' };
    my $folder = "$snapshots/$node/" . key($path);
    my $draft = "$state/drafts/" . key($path);
    my ($base, $part) = own_snapshot($path);
    my $what = run(1800, 'copy-database', 'take', $path, $base // '', $draft);
    if (!defined $what) {
        $entry->{failing} = { since => int($entry->{failing} ? $entry->{failing}{since} : time), said => $@ };
        warn "$path: no snapshot: $@\n";
        return 0;
    }
    chomp $what;
    # After a recent write, the next look must compare the content again.
    $entry->{seen} = is_recent($path) ? '' : $seen;
    delete $entry->{failing};
    # The head of a part has 8 bytes.
    if ($what eq 'part' && ($part ? slurp($part) eq slurp($draft) : -s $draft == 8)) { unlink $draft; return 0 }
    chmod +(stat $path)[2] & 0777, $draft;
    publish($path, $draft, $what eq 'part' ? ($base =~ m{([^/]+)\.db$}, 'part') : ('', 'db'));
    return 1;
}

# Only what this node itself had can have been deleted here.
sub take_deletion {
    my ($path) = @_;
    my $entry = $known->{$path};
    return 0 if !$entry || $entry->{gone} || !%{ $entry->{version} } || !is_mounted($path);
    my $draft = "$state/drafts/" . key($path);
    spew($draft, '');
    $entry->{seen} = look($path);
    publish($path, $draft, '', 'gone');
    return $entry->{gone} = 1;
}

# Gives a snapshot its version, under which Syncthing sends it.
sub publish {
    my ($path, $draft, $base, $kind) = @_;
    my $entry = $known->{$path};
    my $folder = "$snapshots/$node/" . key($path);
    mkdir $folder;
    my @former = names($folder);
    # A number must not be used twice, even after a crash between these lines.
    my ($count) = sort { $b <=> $a } $entry->{count} // 0, $entry->{version}{$node} // 0, map { number_of($_) } @former;
    # A slow node may still be getting the last one, and would get none if each went with the next.
    my %is_needed = map { $_ => 1 } own_snapshot($path), "$folder/$base.db";
    $entry->{version}{$node} = $entry->{count} = $count + 1;
    $entry->{served} = 1;
    # Programs have written it since a replacement failed: it must not be overwritten without a look.
    delete @$entry{qw(gone placing)};
    rename $draft, "$folder/" . version_text($entry->{version}) . ($base eq '' ? '' : "~$base") . ".$kind"
        or die "$folder: $!\n";
    unlink grep { !$is_needed{$_} } @former;
    return;
}

# ---- Placing a snapshot ----
# Gives the live file the content of the newest snapshot. Returns whether there was a newer one.
sub place {
    my ($path) = @_;
    my $best = newest($path) or return 0;
    my $entry = $known->{$path} ||= { version => {}, seen => '' };
    return 0 if %{ $entry->{version} } && covers($entry->{version}, $best->{version});
    my $seen = look($path);
    # A file whose replacement was cut off is worth nothing, and what it had before was looked at then.
    my $is_included = $entry->{placing} || $seen eq $entry->{seen} && covers($best->{version}, $entry->{version});
    my $file;
    if (!$is_included && -s $path) {
        $file = keep($path, $entry);
        # Both nodes had the last snapshot: only later entries are missing now.
        keep_former($path, $file) if covers($best->{version}, $entry->{version});
    }
    if ($best->{gone}) { set_aside_deleted($path, $seen) }
    else {
        my $is_new = is_absent($path);
        make_folders($path) if $is_new;
        my $was_cut_off = $entry->{placing};
        $entry->{placing} = 1;
        write_known();
        if (!defined run(1800, 'copy-database', 'place', @{ $best->{content} }, $path, $seen)) {
            my $why = $@;
            # Nothing was changed: a program writes it, or the snapshot is gone. The next attempt looks at it again.
            if ($? >> 8 == 3) {
                delete $entry->{placing} if !$was_cut_off || look($path) ne $seen;
                unlink $file, former_of($file), "$file.sql", list_of($file) if defined $file;
            }
            die "$path: not replaced: $why\n";
        }
        chmod +(stat $best->{file})[2] & 0777, $path if $is_new;
    }
    $known->{$path} = {
        version => $best->{version},
        seen => look($path),
        count => $entry->{count} // 0,
        $best->{gone} ? (gone => 1) : ()
    };
    # The snapshots of this node are outdated, and other nodes must not take them for new ones.
    unlink names("$snapshots/$node/" . key($path));
    return 1;
}

# A snapshot may arrive before the folder of its database.
sub make_folders {
    my ($path) = @_;
    is_mounted($path) or die "$path: its folder is not mounted\n";
    my $at = '';
    for my $part (split m{/}, File::Basename::dirname($path)) { $at .= "$part/"; mkdir $at if $at ne '/' }
    return;
}

# Puts a database that was deleted on another node where Syncthing puts deleted files:
# `relais files restore` finds it there.
sub set_aside_deleted {
    my ($path, $seen) = @_;
    return if is_absent($path);
    die "$path: written just now\n" if look($path) ne $seen;
    my ($stem, $ending) = File::Basename::basename($path) =~ /^(.*?)((?:\.[^.]*)?)\z/s;
    my $at = "$state/versions";
    for my $part (split m{/}, File::Basename::dirname($path)) { $at .= "/$part" if length $part; mkdir $at }
    save($path, free_name("$at/$stem~" . POSIX::strftime('%Y%m%d-%H%M%S', localtime), $ending));
    unlink $path, "$path-wal", "$path-shm", "$path-journal";
    return;
}

# ---- Keeping what would be replaced ----
# Copies a live file that has something of its own, before it is replaced.
# Entries from a time when another node had the visitors are kept apart.
sub keep {
    my ($path, $entry) = @_;
    my $is_visitors = $entry->{served} || !%{ $entry->{version} };
    my $folder = $is_visitors ? $kept : "$kept/without-address";
    mkdir $folder;
    my $file = free_name("$folder/" . POSIX::strftime('%Y-%m-%dT%H-%M-%S', localtime), '.' . key($path));
    save($path, $file);
    return $file;
}

sub former_of { my ($file) = @_; return "$kept/before/" . File::Basename::basename($file) }

# Where all nodes get the rows that only this copy has.
sub list_of { my ($file) = @_; return "$snapshots/$node/entries/" . File::Basename::basename($file) . '.sql' }

sub keep_former {
    my ($path, $file) = @_;
    my ($base, $part) = own_snapshot($path) or return;
    mkdir "$kept/before";
    run(600, 'copy-database', 'place', $base, $part // '', former_of($file), '- - -') // warn "$path: $@\n";
    return;
}

sub free_name {
    my ($start, $end) = @_;
    my ($name, $count) = ("$start$end", 1);
    $name = "$start-" . ++$count . $end while !is_absent($name);
    return $name;
}

# A file that SQLite cannot read is copied as it is, with its log.
sub save {
    my ($path, $to) = @_;
    return if defined run(600, 'copy-database', 'keep', $path, $to);
    unlink $to;
    for my $ending (grep { $_ eq '' || -s "$path$_" } '', '-wal', '-journal') {
        system('cp', '-p', '--', "$path$ending", "$to$ending") == 0 or die "$path: not copied to $to\n";
    }
    return;
}
