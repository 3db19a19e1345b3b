# Prints the admin's cron jobs and timers of this machine: FILE, WHEN, USER, COMMAND, with tabs between. Leaves out
# those of Debian's packages and of relais, and those that ask first whether the machine has an address: they run
# beside that address alone.
use strict;
use warnings;

my %is_of_package;
for my $list (glob '/var/lib/dpkg/info/*.list') {
    open my $files, '<', $list or next;
    while (<$files>) { chomp; $is_of_package{$_} = 1 if m{^/etc/cron\.} }
}
my $asks_first = qr/address show to|only-beside/;
sub text_of { open my $file, '<', $_[0] or return ''; local $/; return scalar(<$file>) // '' }
sub row { print join("\t", map { substr s/\s+/ /gr, 0, 300 } @_), "\n" }

for my $file ('/etc/crontab', glob('/etc/cron.d/*'), glob('/var/spool/cron/crontabs/*')) {
    # cron(8) skips other names in cron.d: packages and editors leave them behind.
    next if $is_of_package{$file} || $file =~ m{^/etc/cron\.d/} && $file !~ m{/[\w-]+$};
    my ($owner) = $file =~ m{^/var/spool/cron/crontabs/(.+)$};
    open my $jobs, '<', $file or next;
    while (my $line = <$jobs>) {
        next if $line =~ /^\s*(?:#|$)|^\s*\w+\s*=|\brun-parts\b|^\s*\@reboot/ || $line =~ $asks_first;
        my ($when, $rest) = $line =~ /^\s*(\@\w+|(?:\S+\s+){4}\S+)\s+(.+)/ or next;
        my ($user, $command) = defined $owner ? ($owner, $rest) : $rest =~ /^(\S+)\s+(.+)/ or next;
        row($file, $when, $user, $command);
    }
}

# Programs that run-parts(8) starts.
for my $when (qw(hourly daily weekly monthly)) {
    for my $file (grep { -f && -x && m{/[\w-]+$} && !$is_of_package{$_} } glob "/etc/cron.$when/*") {
        row($file, "\@$when", 'root', $file) if text_of($file) !~ $asks_first;
    }
}

# Timers that somebody wrote, and that start with the machine.
for my $wanted (glob '/etc/systemd/system/*.wants/*.timer') {
    my ($name) = $wanted =~ m{/([^/]+)\.timer$};
    my $file = "/etc/systemd/system/$name.timer";
    next if $name =~ /^relais-/ || -l $file || !-f $file;
    my ($timer, $service) = map { text_of($_) } $file, "/etc/systemd/system/$name.service";
    my ($starts) = $timer =~ /^\s*Unit\s*=\s*(\S+)/m;
    my ($when) = $timer =~ /^\s*OnCalendar\s*=\s*(.+?)\s*$/m or next;
    next if $service =~ $asks_first || -e "/etc/systemd/system/$name.service.d/relais-beside.conf";
    row($file, $when, 'root', 'systemctl start ' . ($starts // "$name.service"));
}
