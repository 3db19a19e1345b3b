# Prints the pages that visitors got within the last day, the most frequent first: how often, path.
# Each parameter is an access log.
use POSIX 'mktime';
my %month = (
    Jan => 0, Feb => 1, Mar => 2, Apr => 3, May => 4, Jun => 5, Jul => 6, Aug => 7, Sep => 8, Oct => 9, Nov => 10,
    Dec => 11
);
for my $log (@ARGV) {
    my %count;
    for my $file ("$log.1", $log) {
        next unless -f $file && (stat _)[9] > time - 86400;
        open my $in, '<', $file or next;
        # The newest part of a very large log is enough.
        seek $in, -200e6, 2 if -s $file > 200e6;
        while (<$in>) {
            my ($day, $name, $year, $hour, $minute, $zone, $hours, $minutes, $path, $status) =
                m{\[(\d+)/(\w+)/(\d+):(\d+):(\d+):\d+ ([+-])(\d\d)(\d\d)\] "GET (/\S*) HTTP/[\d.]+" (\d+) }
                or next;
            next unless $status < 400;
            # timegm: mktime(3) counts in the time of this machine.
            $ENV{TZ} = 'UTC';
            my $at = mktime(0, $minute, $hour, $day, $month{$name} // 0, $year - 1900) -
                ($zone eq '-' ? -1 : 1) * ($hours * 3600 + $minutes * 60);
            $count{$path}++ if $at > time - 86400;
        }
    }
    my @paths = sort { $count{$b} <=> $count{$a} || $a cmp $b } keys %count;
    row('page', $log, $count{$_}, $_) for @paths > 500 ? @paths[0 .. 499] : @paths;
}
