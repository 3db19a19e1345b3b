# Lists and restores files that were deleted or replaced in a copied folder. Syncthing keeps them on the nodes that
# received the change. Runs as root, but touches files only as the owner of the folder.
#
#   list FOLDER VERSIONS SINCE   prints `deleted|replaced|newer TIME SIZE PATH`, with times in s since the epoch:
#                                the last version of a deleted file, or that of a replaced file at the time SINCE.
#                                `newer`: that one is not kept any more, or the file did not exist at that time
#   list-at FOLDER VERSIONS SINCE   the same, but a deleted file has its version of that time, too.
#                                `later`: it has none, because it was made afterwards
#   restore FOLDER VERSIONS      restores the files on stdin, lines `deleted|replaced TIME PATH`.
#                                The current version of a replaced file is kept as another version.
#                                If there is a new file in place of a deleted one, it stays
#
# USER in VERSIONS stands for the name of the owner. In a path, %XX stands for characters other than plain ASCII.
# The name of a version is NAME~YYYYMMDD-HHMMSS.EXT, in the node's local time: lib/versioner/util.go of Syncthing.
use strict;
use warnings;
use JSON::PP ();
use POSIX ();

my ($what, $folder, $versions, $since) = @ARGV;
my $keeps_owners = $ENV{RELAIS_OWNER};
my $user = $keeps_owners ? $ENV{USER} : become_owner();
$versions =~ s{/USER/}{/$user/};

# Returns the name. Where the files have several owners, `as-owner` has done this already.
sub become_owner {
    my ($uid, $gid) = (lstat $folder)[4, 5];
    defined $uid && -d _ or die "relais: $folder is not there\n";
    $uid or die "relais: $folder belongs to root, and is not copied\n";
    # The user of containers may have the number of another account.
    my $of_stack = $folder =~ m{/srv/volumes/([^/]{1,24})} ? 'compose-' . lc $1 : '';
    my $name = (getpwnam($of_stack) // -1) == $uid ? $of_stack : getpwuid $uid;
    $( = $gid;
    $) = "$gid $gid";
    POSIX::setuid($uid);
    $> == $uid && $< == $uid or die "relais: can't become $name\n";
    return $name;
}
umask 022;

# ---- Names of files and of their versions ----
sub plain { return $_[0] =~ s/([^\x21-\x24\x26-\x7e])/sprintf '%%%02X', ord $1/gser }
sub bytes { return $_[0] =~ s/%([0-9A-F]{2})/chr hex $1/ger }
sub tag { return POSIX::strftime('%Y%m%d-%H%M%S', localtime $_[0]) }
sub version_of {
    my ($path, $tag) = @_;
    my ($above, $name) = $path =~ m{^(.*/)?([^/]+)\z}s;
    my ($stem, $ext) = $name =~ m{^(.*?)((?:\.[^.]*)?)\z}s;
    return "$versions/" . ($above // '') . "$stem~$tag$ext";
}

# ---- list ----
# Old pieces would damage the search index or the queue that a program has now: uploads/store_notes.py.
sub rebuilt_stores {
    open my $in, '<', $versions =~ s{/versions(?:/.*)?\z}{/stores.json}sr or return;
    my @names = eval { @{ JSON::PP::decode_json(scalar <$in>)->{$folder}{rebuilt} } };
    utf8::encode($_) for @names;
    return @names;
}

if ($what =~ /^list/) {
    my %is_rebuilt = map { ("$_/" => 1) } rebuilt_stores();
    my @folders = ('');
    while (defined(my $at = shift @folders)) {
        next if $is_rebuilt{$at};
        opendir my $all, "$versions/$at" or next;
        my %found;
        for my $name (readdir $all) {
            next if $name =~ /^\.\.?\z/;
            my @seen = lstat "$versions/$at$name" or next;
            if (-d _) { push @folders, "$at$name/"; next }
            my ($stem, $year, $month, $day, $hour, $minute, $second, $ext) =
                $name =~ /^(.*)~(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)((?:\.[^.]*)?)\z/s
                or next;
            my $time = POSIX::mktime($second, $minute, $hour, $day, $month - 1, $year - 1900, 0, 0, -1);
            push @{ $found{"$stem$ext"} }, [$time, $seen[7], $seen[9]] if $time >= $since;
        }
        for my $name (sort grep { !$is_rebuilt{"$at$_/"} } keys %found) {
            my @all = sort { $a->[0] <=> $b->[0] } @{ $found{$name} };
            my $is_there = lstat "$folder/$at$name";
            my $is_of_then = $is_there || $what eq 'list-at';
            my ($time, $size, $written) = @{ $all[$is_of_then ? 0 : -1] };
            # A version has the time at which its content was written.
            my ($kept, $not_kept) = $is_there ? qw(replaced newer) : qw(deleted later);
            my $kind = $is_of_then && $written > $since ? $not_kept : $kept;
            print join(' ', $kind, $time, $size, plain("$at$name")), "\n";
        }
    }
    exit 0;
}

# ---- restore ----
my $began = time;
my $back = 0;

# Syncthing ignores such a name. Only next to its target is it certainly in the same mount.
sub temporary_for { return $_[0] =~ s{[^/]*\z}{.syncthing.relais-$_[1]-$$.tmp}r }

sub make_folders {
    my ($file) = @_;
    my $at = '';
    for my $part (split m{/}, $file =~ s{/[^/]*\z}{}r) {
        $at .= "$part/";
        chown((stat "$at..")[4, 5], $at) if $at ne '/' && mkdir($at) && $keeps_owners;
    }
}

# Syncthing keeps a version without its owner. It gets that of the file that it replaces, or of its folder.
sub give_owner {
    my ($version, $to) = @_;
    my @like = lstat $to;
    chmod $like[2] & 0777, $version if @like && -f _ && !-l $version;
    @like = stat $to =~ s{/[^/]*\z}{}r if !@like;
    POSIX::lchown(@like[4, 5], $version) if @like;
}

# Between two mounts the file is copied, and gets its name when it is complete. It never replaces a file.
sub fetch {
    my ($from, $to) = @_;
    return 1 if link $from, $to;
    return 0 unless $!{EXDEV} || $!{EPERM};
    my $temp = temporary_for($to, 'new');
    unlink $temp;
    my $is_done = system('cp', '-p', '--', $from, $temp) == 0 && system('sync', '--', $temp) == 0 && link($temp, $to);
    discard($temp);
    return $is_done;
}

# $! keeps the reason of the failure before it.
sub discard { local $! = 0; return unlink $_[0] }

while (my $line = <STDIN>) {
    my ($kind, $time, $path) = $line =~ /^(deleted|replaced) (\d+) (\S+)$/ or next;
    $path = bytes($path);
    next if $path =~ m{(?:^|/)\.\.?(?:/|\z)|^/|\0};
    my ($from, $to) = (version_of($path, tag($time)), "$folder/$path");
    make_folders($to);
    give_owner($from, $to) if $keeps_owners;
    my $done;
    if ($kind eq 'replaced' && lstat $to) {
        my $now = version_of($path, tag(time));
        make_folders($now);
        my $former = temporary_for($to, 'former');
        unlink $former;
        $done = fetch($from, $former) && fetch($to, $now) && rename $former, $to;
        discard($former);
    }
    else { $done = fetch($from, $to) }
    if ($done) { unlink $from; $back++ }
    else { print "failed ", plain($path), " $!\n" }
}

# Tells uploads/changes.py that no program wrote them.
if ($back && $versions =~ m{^(.*?)/versions(?:/|\z)} && open my $note, '>', "$1/restored") { print $note "$began\n" }
system 'sync', '-f', '--', $folder if $back;
print "back $back\n";
