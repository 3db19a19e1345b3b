# Stops the file system of a lab host, so that nothing more reaches its disk.
# Arguments: a folder on that file system, the file with the disk, and the flag of EXT4_IOC_SHUTDOWN.
use strict;
use warnings;

my ($root, $disk, $flag) = @ARGV;
my $EXT4_IOC_SHUTDOWN = 0x8004587d;

open my $folder, '<', $root or do {
  exit 0 if $!{ENOENT} || $!{ESRCH};    # The host has just ended.
  die "$root: $!\n";
};

# The ioctl would stop any ext4, also this machine's own. So the open folder must be on the loop device of this disk.
my $device = (stat $folder)[0] // die "$root: $!\n";
my $number = (($device >> 8) & 0xfff) . ':' . (($device & 0xff) | (($device >> 12) & 0xfff00));
open my $loop, '<', "/sys/dev/block/$number/loop/backing_file" or die "$root is not on a loop device\n";
chomp(my $backing = <$loop> // '');
my ($found, $wanted) = map { join ' ', (stat)[0, 1] } grep { -f } $backing, $disk;
die "$root is on $backing, not on $disk\n" unless defined $wanted && $found eq $wanted;

ioctl $folder, $EXT4_IOC_SHUTDOWN, my $argument = pack 'L', $flag or die "$root: $!\n";
