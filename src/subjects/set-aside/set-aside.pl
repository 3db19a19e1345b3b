#!/usr/bin/perl
# Made by relais: sets data aside, so that what people entered is neither deleted nor overwritten.
#
#   set-aside PATH [FOLDER]
#
# Renames PATH, a file or a folder, to BASENAME.kept-2026-12-23-063459, or with -2, -3, … behind it where that exists.
# It stays in its folder, or goes to FOLDER, which has to be there and on the same file system. Prints the new path.
# Exit code 0: all of it is at the new path, and on the disk.
# Any other: nothing was changed, and stderr says why.
#
# Root may call this, and the owner of a site in folders of its own. Stop what writes there first.
# A link is renamed itself, not what it leads to. `relais status` names what lies there until an admin deletes it:
# what root has set aside, and what is at one of the places that a Subject lists as `kept` (src/subjects/subject.ts).
use strict;
use warnings;
use Fcntl qw(O_RDONLY O_WRONLY O_CREAT O_EXCL O_NONBLOCK);
use IO::Handle ();
use POSIX ();

# A line for each path that root has set aside.
my $list = $ENV{RELAIS_SET_ASIDE} // '/var/lib/relais/set-aside';

my ($path, $folder) = @ARGV;
@ARGV == 1 || @ARGV == 2 or refuse('Type: set-aside PATH [FOLDER]');
$path =~ s{(?<=.)/+\z}{};
my ($own, $name) = $path =~ m{\A(.*/)?([^/]+)\z}s;
defined $name && $name ne '.' && $name ne '..' or refuse("$path can't be set aside");
lstat $path or refuse("$path: $!");
my $is_folder = -d _;
$folder //= $own // '.';
-d $folder or refuse("$folder is not a folder");
$folder = POSIX::getcwd() . ($folder eq '.' ? '' : "/$folder") if $folder !~ m{^/};
$folder =~ s{/*\z}{/};

# An empty file or folder holds the new name, so that two callers never get the same. rename(2) replaces it in one step.
my $new;
END { my $code = $?; give_back(); $? = $code }
$SIG{$_} = sub { exit 143 }
    for qw(HUP INT TERM);
# The caller may have written it a moment ago, and replaces it next.
if ($is_folder) { system 'sync', '-f', '--', $path }
elsif (!-l $path && -f _) { sync_path($path) }
reserve();
note($new);
rename $path,
    $new
    or refuse(
          $!{EXDEV} ? "$path and $folder are on different file systems. Name a folder on that of $path"
        : $!{EBUSY} ? "$path is the top of a file system, which can't be renamed"
        : "$path can't become $new: $!"
    );
sync_path($_) for $folder, $own // '.';
print "$new\n";
$new = undef;
exit 0;

sub refuse { print STDERR "set-aside: $_[0]. Nothing was changed.\n"; exit 1 }

sub sync_path { sysopen my $file, $_[0], O_RDONLY | O_NONBLOCK or return; return $file->sync }

sub reserve {
    # A name has at most 255 bytes.
    my $wanted = $folder . substr($name, 0, 220) . POSIX::strftime('.kept-%Y-%m-%d-%H%M%S', localtime);
    for (my $count = 1;; $count++) {
        my $free = $count == 1 ? $wanted : "$wanted-$count";
        if ($is_folder ? mkdir $free, 0700 : sysopen my $file, $free, O_WRONLY | O_CREAT | O_EXCL, 0600) {
            $new = $free;
            return;
        }
        $!{EEXIST} or refuse("$free can't be made: $!");
    }
}

# Only while PATH is still in its place: otherwise the new name is that of the data.
sub give_back {
    return if !defined $new || !lstat $path;
    if ($is_folder) { rmdir $new }
    elsif (-z $new) { unlink $new }
}

# Written before the data move, so that they are never at a place that nobody knows.
sub note {
    return if $> != 0 || $_[0] =~ /\n/;
    open my $lines, '>>', $list or return;
    print {$lines} "$_[0]\n";
    $lines->flush && $lines->sync;
}
