# Tells systemd when each job last began, after the cluster has ended. The timers of the plain server then make up for
# a run that is due before they start: Persistent= in systemd.timer(5). record.pl comes before this text.
#
#   last-runs ROOT   ROOT is '' but in tests
use strict;
use warnings;
no warnings 'shadow';
use File::Path qw(make_path);

our $state;
my ($root) = @ARGV;

# No run begins any more. One that runs gets as long as at a move.
unlink glob "$state/*.turn";
for (1 .. 60) {
    my @running = glob "$state/*.runs" or last;
    select undef, undef, undef, 0.5;
}

my $stamps = "$root/var/lib/systemd/timers";
make_path($stamps);
for (rows('job')) {
    my ($service, $job) = @$_;
    # Without this file, the new timer has taken over, and its stamp is newer than the record.
    my $written = (stat "$root/etc/systemd/system/relais-job-$service:$job.timer")[9] // next;
    my $begun = own_record($service)->{jobs}{$job}{begun} // 0;
    my $last = $begun > $written ? $begun : $written;
    my $stamp = "$stamps/stamp-site-job-$service:$job.timer";
    write_text($stamp, '');
    utime $last, $last, $stamp or die "$stamp: $!\n";
}
