# Cron jobs, each with the package that brought it.
my $packaged = packaged_in('/etc/cron[^/]*');
for my $file (grep { -f } '/etc/crontab', glob('/etc/cron.d/*'), glob('/var/spool/cron/crontabs/*')) {
    my ($owner) = $file =~ m{^/var/spool/cron/crontabs/(.+)$};
    # cron(8) reads no files in cron.d whose names have other characters.
    next if $file =~ m{^/etc/cron\.d/} && $file !~ m{/[A-Za-z0-9_-]+$};
    for (split /\n/, text_of($file)) {
        next if /^\s*(#|$)/ || /^\s*\w+\s*=/;
        my ($when, $rest) = /^\s*(@\w+|\S+\s+\S+\s+\S+\s+\S+\s+\S+)\s+(.+)$/ or next;
        my $user = $owner;
        ($user, $rest) = split /\s+/, $rest, 2 unless defined $owner;
        # Debian's own crontab starts those of cron.daily and the like.
        next if $file eq '/etc/crontab' && $rest =~ /run-parts/;
        row('job', $file, $user, $when =~ s/\s+/ /gr, $rest, $$packaged{$file});
    }
}
for my $often (qw(hourly daily weekly monthly)) {
    for (grep { -x && -f && m{/[A-Za-z0-9_-]+$} } glob "/etc/cron.$often/*") {
        row('job', $_, 'root', $often, $_, $$packaged{$_});
    }
}
