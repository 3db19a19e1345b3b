# Files in /etc that are not as a package brought them, and those that no package brought.
my (%sum, %package);
for (split /\n\n+/, text_of('/var/lib/dpkg/status', 1 << 26)) {
    my ($name) = /^Package: (\S+)/m;
    next unless / installed$/m and my ($files) = /^Conffiles:\n((?: .*\n?)+)/m;
    ($sum{$1}, $package{$1}) = ($2, $name)
        while $files =~ /^ (\/etc\/.+?) ([0-9a-f]{32})( obsolete| remove-on-upgrade)?$/mg;
}

# ucf(1) notes the sum of a file. If no package has one with that sum, a script has made it from somebody's answers.
my %noted = text_of('/var/lib/ucf/hashfile') =~ /^(?=.{34}(\/etc\/.+))([0-9a-f]{32})/mg;
my %is_shipped = map { ($_ => 0) } values %noted;
for (glob '/var/lib/dpkg/info/*.md5sums') { exists $is_shipped{$_} and $is_shipped{$_} = 1 for text_of($_) =~ /^\w+/mg }
$sum{$_} = $noted{$_} for grep { $is_shipped{ $noted{$_} } } keys %noted;
my @there = grep { -f } sort keys %sum;
while (my @some = splice @there, 0, 500) {
    for (lines_of('md5sum', '--', @some)) {
        row('changed', $2, $package{$2}) if /^([0-9a-f]{32})  (.+)$/ && $1 ne $sum{$2};
    }
}
my $packaged = packaged_in('/etc');
my @left = ('/etc');
my $found = 0;
while (defined(my $folder = pop @left)) {
    opendir my $in, $folder or next;
    for my $name (sort grep { $_ ne '.' && $_ ne '..' } readdir $in) {
        my $path = "$folder/$name";
        next
            if $path =~
            m{^/etc/(alternatives|rc[0-6S]\.d|ssl/certs|ssl/private|letsencrypt|relais|corosync|pacemaker|\.git)$};
        if (-l $path) { row('link', $path, readlink $path) if !$$packaged{$path} && $found++ < 5000 }
        elsif (-d _) { push @left, $path }
        elsif (-f _) { row('added', $path, -s _) if !$$packaged{$path} && !exists $sum{$path} && $found++ < 5000 }
    }
}
