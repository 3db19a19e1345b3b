# Prints the admin's cron jobs and timers of this machine, without those of Debian's packages and of relais.
# A row has these fields, with tabs between: FILE, WHEN, USER, COMMAND, the user's HOME, `guarded` if it runs only on
# the machine with an address, and each NAME=VALUE that its crontab sets before it.
use strict;
use warnings;

my ($own_name) = @ARGV;    # matches the units of relais
my %is_of_package;
for my $list (glob '/var/lib/dpkg/info/*.list') {
    open my $files, '<', $list or next;
    while (<$files>) { chomp; $is_of_package{$_} = 1 if m{^/etc/cron\.} }
}
sub text_of { open my $file, '<', $_[0] or return ''; local $/; return scalar(<$file>) // '' }
my $asks_first = qr/address show to|only-beside/;
# The condition of an earlier relais twin looked into folders that only root can read, and let other users pass.
my $guards_only_root = text_of('/usr/local/bin/only-beside') =~ m{/var/lib/relais/second-machine};

sub row {
    my ($file, $when, $user, $command, $is_guarded, @variables) = @_;
    my $home = (getpwnam $user)[7] // '';
    my @fields = ($file, $when =~ s/\s+/ /gr, $user, $command, -d $home ? $home : '', $is_guarded ? 'guarded' : '');
    print join("\t", map { tr/\t\n/  /r } @fields, @variables), "\n";
    return;
}

for my $file ('/etc/crontab', glob('/etc/cron.d/*'), glob('/var/spool/cron/crontabs/*')) {
    # cron(8) skips other names in cron.d: packages and editors leave them behind.
    next if $is_of_package{$file} || $file =~ m{^/etc/cron\.d/} && $file !~ m{/[\w-]+$};
    my ($owner) = $file =~ m{^/var/spool/cron/crontabs/(.+)$};
    open my $jobs, '<', $file or next;
    my %variables;
    while (my $line = <$jobs>) {
        # crontab(5): quotation marks around the whole value keep its blanks.
        if ($line =~ /^\s*(\w+)\s*=\s*(["']?)(.*?)\2\s*$/) { $variables{$1} = $3; next }
        next if $line =~ /^\s*(?:#|$)|\brun-parts\b|^\s*\@reboot/;
        my ($when, $rest) = $line =~ /^\s*(\@\w+|(?:\S+\s+){4}\S+)\s+(.*\S)/ or next;
        my ($user, $command) = defined $owner ? ($owner, $rest) : $rest =~ /^(\S+)\s+(.+)/ or next;
        my $is_guarded = $command =~ /only-beside/ ? $user eq 'root' || !$guards_only_root : $command =~ $asks_first;
        row($file, $when, $user, $command, $is_guarded, map { "$_=$variables{$_}" } sort keys %variables);
    }
}

# Programs that run-parts(8) starts.
for my $when (qw(hourly daily weekly monthly)) {
    for my $file (grep { -f && -x && m{/[\w-]+$} && !$is_of_package{$_} } glob "/etc/cron.$when/*") {
        row($file, "\@$when", 'root', $file, scalar(text_of($file) =~ $asks_first));
    }
}

# Timers that somebody wrote, and that start with the machine.
for my $wanted (glob '/etc/systemd/system/*.wants/*.timer') {
    my ($name) = $wanted =~ m{/([^/]+)\.timer$};
    my $file = "/etc/systemd/system/$name.timer";
    next if "$name.timer" =~ $own_name || -l $file || !-f $file;
    my ($timer, $service) = map { text_of($_) } $file, "/etc/systemd/system/$name.service";
    my ($starts) = $timer =~ /^\s*Unit\s*=\s*(\S+)/m;
    my ($when) = $timer =~ /^\s*OnCalendar\s*=\s*(.+?)\s*$/m or next;
    my $is_guarded = $service =~ $asks_first || -e "/etc/systemd/system/$name.service.d/relais-beside.conf";
    row($file, $when, 'root', 'systemctl start ' . ($starts // "$name.service"), $is_guarded);
}
