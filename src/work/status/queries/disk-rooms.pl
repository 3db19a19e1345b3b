# Finds the room on the disks of a node: disk_rooms returns a line for each folder that it gets, and for each disk:
# path, size and free space in KiB, inodes and free ones, and where it is mounted.
# A full disk of /srv or of PHP's sessions stops programs as one of /var does.
sub disk_rooms {
    my @there = grep { -e } @_;
    # proc(5). Those of containers are the host's again.
    open my $mounts, '<', '/proc/mounts' or return;
    while (<$mounts>) {
        my (undef, $at, $type, $options) = split;
        next
            if $options =~ /^ro\b/
            || $type !~ /^(ext[234]|xfs|btrfs|zfs|f2fs|jfs|bcachefs|tmpfs)$/
            || $at =~ m{^/(dev|run|sys|proc|boot)(/|$)|/containers?/|/docker/};
        push @there, $at =~ s/\\([0-7]{3})/chr oct $1/ger;
    }
    return if !@there;
    open my $df, '-|', 'df', '-k', '--output=size,avail,itotal,iavail,target', '--', @there or return;
    my ($heading, @lines) = <$df>;
    return
        map { my $path = shift @there; /^ *(\d+) +(\d+) +(\d+|-) +(\d+|-) +(\/.*)$/ ? "$path $1 $2 $3 $4 $5" : () }
        @lines;
}
