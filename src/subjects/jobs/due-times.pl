# When a job is due: after its last run, or after its timer was written if it has not run yet. So a run that was
# missed is made up for once.

# The next times after $base, by systemd itself: it knows time zones and summer time.
sub next_times {
    my ($calendar, $base, $count) = @_;
    my @command = ('systemd-analyze', 'calendar', "--iterations=$count", "--base-time=\@$base", $calendar);
    open my $answer, '-|', @command or return;
    local $ENV{TZ} = 'UTC0';
    POSIX::tzset();
    my @times;
    while (my $line = <$answer>) {
        my ($label, $year, $month, $day, $hour, $minute, $second) =
            $line =~ /^ *(Next elapse|Iter.*?|\(in UTC\)): \S+ (\d{4})-(\d\d)-(\d\d) (\d\d):(\d\d):(\d\d) / or next;
        # This line follows each local time, unless the zone is the same as UTC all year, as in Dakar.
        pop @times if $label eq '(in UTC)';
        push @times, POSIX::mktime($second, $minute, $hour, $day, $month - 1, $year - 1900);
    }
    return @times;
}

# $run is from the record, and undef if the job has not run yet.
sub due_time {
    my ($service, $job, $calendar, $run) = @_;
    my $written = (stat "/etc/systemd/system/relais-job-$service:$job.timer")[9] // time;
    my $base = $run && $run->{begun} > $written ? $run->{begun} : $written;
    # The clock was set back. A run that comes again within half the time between two runs has been done. Otherwise
    # the clock was wrong before, and a job would wait until the clock gets there.
    if ($base > time) {
        my ($first, $second) = next_times($calendar, time, 2);
        $base = wrong_since($service, $job, $base, $run) if !$second || $base - time >= ($second - $first) / 2;
    }
    my $known = "$state/$service:$job.due";
    my ($of, $due) = split ' ', text_of($known);
    return $due if $due && ($of // '') eq "$base/$written";
    ($due) = next_times($calendar, $base, 1);
    $due //= 0;
    write_text($known, "$base/$written $due") if -d $state && $> == 0;
    return $due;
}

# Returns when a time in the future was first seen, or the last run since. From the present, a job would never be due.
sub wrong_since {
    my ($service, $job, $future, $run) = @_;
    my $note = "$state/$service:$job.ahead";
    my ($of, $since) = split ' ', text_of($note);
    if (($of // '') ne $future || $since > time) {
        $since = time;
        write_text($note, "$future $since") if -d $state && $> == 0;
    }
    return $run && $run->{begun} > $since && $run->{begun} <= time ? $run->{begun} : $since;
}
