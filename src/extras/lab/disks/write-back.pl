# Writes each file of a lab host to its disk 30 s after it was changed, as the kernel does with Debian's settings.
# The kernel has one such setting for all disks, and this machine's may be longer. Syncing the whole disk every 30 s
# would not do: it would also save what is a second old.
# Argument: the pid of the host's first process. Ends with that process.
use strict;
use warnings;
use Config;
use IO::Handle;

my $EXPIRE_S = 30;    # vm.dirty_expire_centisecs
my $COMMIT_S = 4;     # ext4 commits its journal after 5 s, rounded up to a full second.
my $TICK_S   = 0.25;

# Perl's base package knows these system calls only by number.
my %generic = (init => 262, mark => 263, open_by_handle => 265, sync_range => 84);
my %calls   = (
  x86_64  => { init => 300, mark => 301, open_by_handle => 304, sync_range => 277 },
  aarch64 => \%generic,
  riscv64 => \%generic,
);
my $call = $calls{ $Config{archname} =~ s/-.*//r };

# This folder stays that of the same process, even if another one gets the pid later.
chdir "/proc/$ARGV[0]" or exit;

# The root is open only for a moment, because an open file keeps the disk mounted.
sub open_root {
  open my $root, '<', 'root' or exit;
  return $root;
}

sub now {
  open my $uptime, '<', '/proc/uptime' or die "/proc/uptime: $!\n";
  return (split ' ', <$uptime>)[0];
}

# Returns a stream of the changes of all files on the disk, or nothing: fanotify(7).
sub watch_disk {
  return unless $call;
  my ($NONBLOCK, $UNLIMITED_QUEUE, $REPORT_FID) = (0x2, 0x10, 0x200);
  my ($ADD, $FILESYSTEM, $MODIFY, $CLOSE_WRITE, $AT_FDCWD) = (0x1, 0x100, 0x2, 0x8, -100);
  my $fd = syscall $call->{init}, $NONBLOCK | $UNLIMITED_QUEUE | $REPORT_FID, 0;
  return if $fd < 0;
  return if syscall($call->{mark}, $fd, $ADD | $FILESYSTEM, $MODIFY | $CLOSE_WRITE, $AT_FDCWD, my $path = 'root') < 0;
  return IO::Handle->new_from_fd($fd, 'r');
}

# Returns a handle for each file that has changed since the last call. A handle stays valid after a rename.
sub changed_files {
  my ($changes) = @_;
  my @handles;
  while (sysread $changes, my $events, 65536) {
    for (my $at = 0; $at < length $events;) {
      my ($length, $head) = unpack "\@$at L x2 S", $events;
      my $skipped = $head + 12;    # The header of the record, and the id of the file system.
      push @handles, substr $events, $at + $skipped, $length - $skipped if $length > $skipped;
      $at += $length;
    }
  }
  return @handles;
}

# Writes the data, but leaves the journal alone, unlike fsync.
sub write_files {
  my @handles = @_;
  my $root    = open_root();
  my ($O_NONBLOCK, $WAIT_WRITE_WAIT) = (0x800, 7);
  for my $handle (@handles) {
    my $fd = syscall $call->{open_by_handle}, fileno $root, $handle, $O_NONBLOCK;
    next if $fd < 0;    # Deleted.
    my $file = IO::Handle->new_from_fd($fd, 'r');
    syscall $call->{sync_range}, $fd, 0, 0, $WAIT_WRITE_WAIT;
  }
  return;
}

sub write_each_file {
  my ($changes) = @_;
  my (@waiting, %is_waiting, $commit_at);
  while (-d 'root') {
    my $now = now();
    push @waiting, map { [$now + $EXPIRE_S, $_] } grep { !$is_waiting{$_}++ } changed_files($changes);
    my @due;
    push @due, (shift @waiting)->[1] while @waiting && $waiting[0][0] <= $now;
    delete @is_waiting{@due};
    if (@due) {
      write_files(@due);
      $commit_at //= $now + $COMMIT_S;
    }
    if (defined $commit_at && $commit_at <= $now) {
      open_root()->sync;
      undef $commit_at;
    }
    select undef, undef, undef, $TICK_S;
  }
  return;
}

# Without fanotify, nothing stays unwritten for longer than on Debian, but much is written earlier.
sub write_whole_disk {
  for (my $seconds = 1; -d 'root'; $seconds++) {
    sleep 1;
    system 'sync', '--file-system', 'root' if $seconds % $EXPIRE_S == 0;
  }
  return;
}

my $changes = watch_disk();
$changes ? write_each_file($changes) : write_whole_disk();
