# Puts the files of the plain server in place of the cluster's, and reloads the web servers.
#
#   hand-on ROOT [UNIT TEST]...   ROOT is '' but in tests.
#                                 TEST is the shell command that tests the configuration of the server UNIT
#
# The input has four fields for each file, each ended by a zero byte. See src/subjects/plain-server.ts.
#   text PATH CONTENT MODE | copy PATH FROM - | folder PATH FROM - | link PATH TARGET - | gone PATTERN [TARGET] -
#
# A run that was cut off is done again. A server that refuses its new configuration gets the old one back.
use strict;
use warnings;

my ($root, %tests) = @ARGV;

binmode STDIN;
my @fields = do { local $/ = "\0"; map { chomp; $_ } <STDIN> };
die "The list of files is not whole.\n" if (pop(@fields) // '') ne 'end' || @fields % 4;
my %files = map { $_ => [] } qw(text copy folder link gone);
while (my ($kind, $path, @more) = splice @fields, 0, 4) { push @{ $files{$kind} }, ["$root$path", @more] }

# ---- Files, and the way back ----
sub text_of {
    my ($path) = @_;
    open my $file, '<:raw', $path or die "$path: $!\n";
    local $/;
    return scalar(<$file>) // '';
}

sub state_of {
    my ($path) = @_;
    my @stat = lstat $path or return {};
    return { link => readlink $path } if -l _;
    return { text => text_of($path), mode => $stat[2] & 07777, owner => [@stat[4, 5]] };
}

sub make_folder_for { system('mkdir', '-p', $_[0] =~ s{/[^/]*\z}{}r) == 0 or exit 1; return }

sub put {
    my ($path, $state) = @_;
    if (!%$state) { unlink $path or die "$path: $!\n"; return }
    make_folder_for($path);
    # A server would read it under its own name with any ending, but not with a dot in front.
    my $new = $path =~ s{([^/]+)\z}{.$1.new}r;
    unlink $new;
    if (defined $state->{link}) { symlink $state->{link}, $new or die "$new: $!\n" }
    else {
        my $umask = umask 077;
        open my $file, '>:raw', $new or die "$new: $!\n";
        umask $umask;
        print {$file} $state->{text};
        close $file or die "$new: $!\n";
        chown @{ $state->{owner} }, $new;
        chmod $state->{mode}, $new;
        system('sync', '--', $new) == 0 or exit 1;
    }
    rename $new, $path or die "$path: $!\n";
    return;
}

my @before;
sub change { my ($path, $state) = @_; unshift @before, [$path, state_of($path)]; put($path, $state); return }

# ---- The new files. The old ones go last ----
for (@{ $files{copy} }) { change($_->[0], state_of("$root$_->[1]")) if -f "$root$_->[1]" }
change($_->[0], { text => $_->[1], mode => oct $_->[2], owner => [0, 0] }) for @{ $files{text} };
change($_->[0], { link => $_->[1] }) for @{ $files{link} };
for (@{ $files{gone} }) {
    my ($pattern, $target) = @$_;
    change($_, {}) for grep { $target eq '' ? lstat : (readlink // '') eq $target } glob $pattern;
}

# ---- Each server tests its new configuration ----
for my $unit (sort keys %tests) {
    my $output = `exec 2>&1; $tests{$unit}`;
    next if $? == 0;
    put(@$_) for @before;
    print STDERR "$unit refuses its configuration without relais, and goes on with the one that it had:\n$output";
    exit 1;
}

# ---- Switching over ----
my @timers = map { $_->[0] =~ m{/etc/systemd/system/site-([^/]+)\.timer\z} } @{ $files{text} };
my @former = map { ("relais-$_.timer", "relais-$_.service") } @timers;
for my $unit (grep { -e "$root/etc/systemd/system/$_" } @former) {
    system('systemctl', 'stop', $unit);
    unlink "$root/etc/systemd/system/$unit";
}
for (grep { -d "$root$_->[1]" } @{ $files{folder} }) {
    make_folder_for($_->[0]);
    # That of an earlier leave may have the key of a CA that browsers still trust.
    !-e $_->[0] or rename $_->[0], "$_->[0].before-leave-" . time or die "$_->[0]: $!\n";
    rename "$root$_->[1]", $_->[0] or die "$_->[1]: $!\n";
}
system('systemctl', 'daemon-reload') == 0 or exit 1;
for my $timer (@timers) { system('systemctl', '--quiet', 'enable', '--now', "site-$timer.timer") == 0 or exit 1 }
for my $unit (sort keys %tests) {
    system("! systemctl is-active --quiet $unit || systemctl reload $unit") == 0 or exit 1;
}
exit 0;
