# Finds work that is late, by the notes of due.pl. `due` runs it, and `relais status` on each node:
# so it loads no module, and starts a program only where something seems late.
# late_jobs returns a line for each: NAME, when it was last done, SECONDS, WHAT, REMEDY.

# Returns which boot this is, and for how many seconds the machine runs.
# In a container both are those of its first process.
sub machine_time {
    my ($boot, $up, $first) = map { my $file; open($file, '<', $_) && <$file> || '' }
        qw(/proc/sys/kernel/random/boot_id /proc/uptime /proc/1/stat);
    my $began = ($first =~ /.*\) (.*)/ ? (split / /, $1)[19] : 0) / 100;
    chomp $boot;
    return ("$boot/$began", int((split / /, $up)[0] - $began));
}

# Whether the unit of a job is there, and enabled or running.
sub is_wanted {
    my ($unit) = split /:/, $_[0];
    open my $said, '-|', 'systemctl', 'show', '--property=LoadState,ActiveState,UnitFileState', '--', $unit or return 1;
    my %of = map { /^(\w+)=(.*)$/ ? ($1 => $2) : () } <$said>;
    return ($of{LoadState} // '') ne 'not-found'
        && !(($of{UnitFileState} // '') eq 'disabled' && $of{ActiveState} eq 'inactive');
}

sub late_jobs {
    my ($own, $others) = @_;
    my ($boot, $uptime) = machine_time();
    my @late;
    for my $path (glob("$own/*"), glob("$others/*")) {
        my ($user, $name) = $path =~ m{^\Q$own\E/([^/]+)$} ? (0, $1) : $path =~ m{/([1-9]\d*)\.([^/]+)$};
        next if !defined $name;
        # A user could leave a link or a pipe, or a note in the name of another one.
        next if !lstat $path || !-f _ || (lstat _)[4] != $user;
        my $without_waiting = 2048;
        sysopen my $file, $path, $without_waiting or next;
        read $file, my $text, 4000;
        my ($at, $then, $then_up, $seconds, $what, $remedy) = split /\n/, $text;
        next if !defined $remedy || grep { !/^\d+$/ } $at, $then_up, $seconds;
        # A date in the future says nothing: since the boot it was not done.
        my $age = $then eq $boot ? $uptime - $then_up : $at <= time ? time - $at : $uptime;
        my $time_to_catch_up = $then eq $boot ? 0 : $seconds < 3600 ? $seconds : 3600;
        next if $age <= $seconds || $uptime <= $time_to_catch_up || $name !~ /^[\w.@\\:,%+-]+$/ || !is_wanted($name);
        if ($user) {
            $what = substr($what =~ s/[^\w .,()\/@%+-]//gr, 0, 100);
            $remedy = 'See why: journalctl -u ' . (split /:/, $name)[0] . ' -n 20';
        }
        push @late, join("\t", $name, time - $age, $seconds, $what, $remedy);
    }
    return @late;
}
