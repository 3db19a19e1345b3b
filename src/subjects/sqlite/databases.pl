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
#   databases compare                     writes down the rows that only the databases in `kept` have
#
# A live file is never copied, because 18 of 20 such copies were corrupt.
# Syncthing copies the snapshots; each node has its own folder for them:
#   VERSION.db             the whole database
#   VERSION~BASE.part      the pages that differ from BASE.db: what changes in a large database is sent alone
#   VERSION.gone           the database was deleted
#   VERSION.about          its digest, and the numbers that its version leaves out
# The version has the number of each node's last snapshot of this database (lan-master=812,lan-slave=40,v2).
# A snapshot replaces a live file only if it includes everything in there.
# Otherwise the live file is first copied to the folder `kept`, where nothing is ever overwritten.
use strict;
use warnings;
use Digest::SHA;
use Fcntl qw(:flock :DEFAULT);
use File::Basename ();
use File::Find ();
use IO::Handle;
use IO::Socket::UNIX;
use JSON::PP ();
use List::Util ();
use POSIX ();
use Sys::Hostname ();
use Time::HiRes qw(sleep time stat clock_gettime CLOCK_MONOTONIC);

my $state = $ENV{STATE_DIRECTORY} || '/var/lib/relais-files/' . getpwuid($>);
# The user of containers may have the number of another account.
my $user = $state =~ s{.*/}{}r;
my $snapshots = "$state/databases";
my $kept = "$state/kept";
my $node = Sys::Hostname::hostname();
my $json = JSON::PP->new->canonical->pretty;
my $usual = '(?:db|db3|sqlite|sqlite3)';
my $programs = File::Basename::dirname($0);
my $etc = '/etc/relais';

# Path of a database =>
#   version, gaps       what the live file includes; count, counted_in: this node's last number, and its boot
#   seen, written       size and time of its files then, and the latest of these times
#   checked             the boot and the disk with which repair() has looked at it
#   served, served_in   1: the programs of visitors write here, so nothing may get lost; the boot in which they did
#   gone                1: deleted
#   failing             since when no snapshot can be taken or placed, and why
#   placing             1: its content is just being replaced
my $known = {};

# ---- Files and locks ----
sub slurp { my ($file) = @_; open my $in, '<:raw', $file or return; local $/; return scalar <$in> }

sub spew {
    my ($file, $text) = @_;
    open my $out, '>:raw', "$file.new" or die "$file.new: $!\n";
    print {$out} $text or die "$file.new: $!\n";
    $out->flush && $out->sync && close($out) && rename("$file.new", $file) or die "$file: $!\n";
    sync_path(File::Basename::dirname($file));
    return;
}

# Writes a file, or the names in a folder, to the disk.
sub sync_path {
    my ($path) = @_;
    open my $in, '<', $path or return $!{ENOENT} || die "$path: $!\n";
    return $in->sync || die "$path: $!\n";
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
    for ($snapshots, "$snapshots/$node", $kept, map { "$state/$_" } qw(drafts history at-boot)) {
        sync_path(File::Basename::dirname($_)) if mkdir;
    }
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

sub rights_of { my ($file) = @_; return ((stat $file)[2] // 0600) & 0777 }

# Whether there is no such file. No answer, such as that of a disk with errors, is not a no.
sub is_absent { my ($path) = @_; return !lstat $path && ($!{ENOENT} || $!{ENOTDIR}) }

# Syncthing's marker above a file. Without it, its disk may not be mounted.
sub marker_of {
    my ($path) = @_;
    while ($path =~ s{/[^/]*\z}{} && length $path) { return "$path/.stfolder" if -e "$path/.stfolder" }
    return;
}

sub is_mounted { my ($path) = @_; return defined marker_of($path) }

sub note_seen {
    my ($entry, $seen) = @_;
    @$entry{qw(seen written)} = ($seen, written_at($seen));
    return;
}

sub note_failing {
    my ($entry, $why) = @_;
    $entry->{failing} = { since => int($entry->{failing} ? $entry->{failing}{since} : time), said => $why };
    return;
}

sub new_entry { my ($path) = @_; return { version => {}, seen => '', checked => start_of($path) } }

# ---- The names of snapshots ----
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

sub names {
    my ($folder) = @_;
    opendir my $in, $folder or return;
    return map { "$folder/$_" } grep { !/^\./ } sort readdir $in;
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
    repair($path) if is_unchecked($path);
    my ($entry, $seen) = ($known->{$path}, look($path));
    return 0 if $entry && $seen eq $entry->{seen} && !$entry->{gone};
    return take_deletion($path) if is_absent($path);
    $entry = $known->{$path} ||= new_entry($path);
    # Its program has not written it yet, or it has lost everything.
    if (-z $path) { $entry->{seen} = $seen; return 0 }
    my $draft = "$state/drafts/" . key($path);
    my ($base, $part) = $entry->{needs_whole} ? () : own_snapshot($path);
    my $what = run(1800, 'copy-database', 'take', $path, $base // '', $draft);
    if (!defined $what) {
        note_failing($entry, $@);
        warn "$path: no snapshot: $@\n";
        return 0;
    }
    chomp $what;
    my $was_recent = is_recent($path);
    # The head of a part has 8 bytes.
    my $is_new = $what ne 'part' || ($part ? slurp($part) ne slurp($draft) : -s $draft != 8);
    # A power cut must not take the live file back behind its snapshot. SQLite does not sync the end of its journal.
    sync_path($_) for "$path-wal", $path, File::Basename::dirname($path);
    if ($is_new) {
        chmod rights_of($path), $draft;
        publish($path, $draft, $what eq 'part' ? ($base =~ m{([^/]+)\.db$}, 'part') : ('', 'db'));
    }
    else { unlink $draft }
    note_seen($entry, $seen);
    # After a recent write, the next look must compare the content again.
    $entry->{seen} = '' if $was_recent;
    delete @$entry{qw(failing needs_whole)};
    return $is_new ? 1 : 0;
}

# Only what this node itself had can have been deleted here.
sub take_deletion {
    my ($path) = @_;
    my $entry = $known->{$path};
    return 0 if !$entry || $entry->{gone} || !%{ $entry->{version} } || !is_mounted($path);
    my $draft = "$state/drafts/" . key($path);
    spew($draft, '');
    sync_path(File::Basename::dirname($path));
    publish($path, $draft, '', 'gone');
    note_seen($entry, look($path));
    return $entry->{gone} = 1;
}

# Gives a snapshot its version, under which Syncthing sends it.
sub publish {
    my ($path, $draft, $base, $kind) = @_;
    my $entry = $known->{$path};
    my $folder = "$snapshots/$node/" . key($path);
    sync_path("$snapshots/$node") if mkdir $folder;
    my @former = names($folder);
    # A slow node may still be getting the last one, and would get none if each went with the next.
    my @last = $entry->{needs_whole} ? () : own_snapshot($path);
    my %is_needed = map { ($_ => 1, about_of($_) => 1) } @last, "$folder/$base.db";
    count_on($entry, map { number_of($_) } @former);
    @$entry{qw(served served_in)} = (1, boot());
    # Programs have written it since a replacement failed: it must not be overwritten without a look.
    delete @$entry{qw(gone placing)};
    # The notes first: no other node may know a number that this one has forgotten.
    write_known();
    my $file = "$folder/" . version_text($entry->{version}) . ',v2' . ($base eq '' ? '' : "~$base") . ".$kind";
    spew("$draft.about", $json->encode({ gaps => $entry->{gaps}, digest => digest_of($draft) }));
    rename("$draft.about", about_of($file)) && rename($draft, $file) or die "$folder: $!\n";
    sync_path($folder);
    unlink grep { !$is_needed{$_} } @former;
    remember($path, $_) for read_snapshot($file);
    return;
}

# ---- Placing a snapshot ----
# Whether a snapshot has something that the live file lacks.
sub is_news { my ($best, $entry) = @_; return $best && !($entry && %{ $entry->{version} } && covers($entry, $best)) }

# Whether it comes from a node that has lost something of the live file here.
sub is_worse { my ($best, $entry) = @_; return $entry && must_yield($best, $entry, $best->{writer}) }

# Gives the live file the content of the newest snapshot. Returns whether there was a newer one.
sub place {
    my ($path) = @_;
    repair($path) if is_unchecked($path);
    my $best = newest($path);
    return 0 if !is_news($best, $known->{$path});
    my $entry = $known->{$path} ||= new_entry($path);
    my $seen = look($path);
    # A file whose replacement was cut off is worth nothing, and what it had before was looked at then.
    my $is_included = $entry->{placing} || $seen eq $entry->{seen} && covers($best, $entry);
    my $file = !$is_included && -s $path ? keep($path, $entry, $best) : undef;
    if ($best->{gone}) { set_aside_deleted($path, $seen) }
    elsif (!replace_content($path, $entry, $best, $seen)) {
        my $why = $@;
        discard($file) if defined $file && !$entry->{placing};
        die "$path: not replaced: $why\n";
    }
    $entry = $known->{$path} = {
        %$best{qw(version gaps)},
        (map { defined $entry->{$_} ? ($_ => $entry->{$_}) : () } qw(checked counted_in)),
        count => highest($entry->{count}, $best->{version}{$node}),
        $best->{gone} ? (gone => 1) : ()
    };
    note_seen($entry, look($path));
    write_known();
    unlink boot_copy($path), names(history_folder($path));
    remember($path, $best);
    # The snapshots of this node are outdated, and other nodes must not take them for new ones.
    my %is_needed = map { $_ => 1 } files_of($best);
    unlink grep { !$is_needed{$_} } names("$snapshots/$node/" . key($path));
    return 1;
}

# Returns whether it worked, with the reason in $@. The caller ends `placing`.
sub replace_content {
    my ($path, $entry, $snapshot, $seen) = @_;
    my $is_new = is_absent($path);
    make_folders($path) if $is_new;
    # Syncthing may delete the snapshot at any moment.
    my $rights = rights_of($snapshot->{file});
    # An earlier version could leave a new database without any.
    chmod $rights, $path if !$is_new && !(((stat $path)[2] // 1) & 0777);
    my $was_cut_off = $entry->{placing};
    $entry->{placing} = 1;
    write_known();
    if (!defined run(1800, 'copy-database', 'place', @{ $snapshot->{content} }, $path, $seen)) {
        note_failing($entry, $@) if $? >> 8 != 3;
        # Nothing was changed: a program writes it, or the snapshot is gone. The next attempt looks at it again.
        delete $entry->{placing} if $? >> 8 == 3 && (!$was_cut_off || look($path) ne $seen);
        return 0;
    }
    chmod $rights, $path;
    sync_path($_) for "$path-wal", $path, File::Basename::dirname($path);
    return 1;
}

# A snapshot may arrive before the folder of its database.
sub make_folders {
    my ($path) = @_;
    is_mounted($path) or die "$path: its folder is not mounted\n";
    my $at = '';
    for my $part (split m{/}, File::Basename::dirname($path)) {
        $at .= "$part/";
        mkdir $at or next;
        chown((stat "$at..")[4, 5], $at) if $ENV{RELAIS_OWNER};
        sync_path("$at..");
    }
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
    sync_path(File::Basename::dirname($path));
    return;
}
