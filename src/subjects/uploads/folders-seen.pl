# Prints what a node has of copied folders.
# Parameters: KIND:NAME, a path for `folder`, a unit's name for `unit`, a user's for `user`.
# A folder that can't be read is neither absent nor empty, because the plan would replace it.
# So the program fails, and names it.
# 2: there is nothing with this name; 20: a folder in its path is a file.
my $is_gone = sub { $! == 2 || $! == 20 or die "$_[0]: $!\n"; 1 };
my $text = sub {
    my ($path) = @_;
    my @stat = lstat $path;
    return "" if !@stat && $is_gone->($path) || !-f _;
    open my $file, "<", $path or $is_gone->($path) && return "";
    defined read $file, my $content, 262144 or die "$path: $!\n";
    return $content;
};
my $is_filled = sub {
    my ($path) = @_;
    opendir my $entries, $path or die "$path: $!\n";
    $! = 0;
    while (defined(my $entry = readdir $entries)) {
        return 1 if $entry !~ /^(\.\.?|\.st(folder|ignore)|lost\+found)$/;
    }
    $! == 0 or die "$path: $!\n";
    return 0;
};
my %mounted =
    map { (split)[1] => 1 } do { open my $file, "<", "/proc/self/mounts" or die "/proc/self/mounts: $!\n"; <$file> };
my @missing = grep { m{^/.} && !$mounted{$_} } map { (split)[1] // "" } grep { !/^\s*#/ } split /^/,
    $text->("/etc/fstab");

for (@ARGV) {
    my ($kind, $name) = split /:/, $_, 2;
    if ($kind eq "user") { print "user $name\n" if getpwnam $name }
    elsif ($kind eq "unit") {
        my ($user) = map { /^\s*User\s*=\s*(\S+)/ } map { split /\n/, $text->($_) }
            reverse map { ("$_/$name", sort glob "$_/$name.d/*.conf") } "/usr/lib/systemd/system",
            "/lib/systemd/system", "/run/systemd/system", "/etc/systemd/system";
        print "unit $name ", $user // "root", "\n"
            if grep { -e "$_/$name" } "/usr/lib/systemd/system", "/lib/systemd/system", "/run/systemd/system",
            "/etc/systemd/system";
    }
    elsif ($kind eq "folder") {
        my @stat = lstat $name;
        my $is = !@stat && $is_gone->($name) ? "absent" : -l _ ? "link" : -d _ ? "folder" : "other";
        my $content = $is eq "folder" && $is_filled->($name) ? "filled" : "empty";
        my @owner = @stat ? (getpwuid($stat[4]) // $stat[4], getgrgid($stat[5]) // $stat[5]) : ("-", "-");
        # The user of containers may have the number of another account.
        if (@stat && $name =~ m{^/srv/volumes/([^/]{1,24})}) {
            my $own = lc "compose-$1";
            $owner[0] = $own if (getpwnam($own) // -1) == $stat[4];
            $owner[1] = $own if (getgrnam($own) // -1) == $stat[5];
        }
        printf "folder %s %s %s %s %o %s %s %s %s\n", $name, $is, @owner, ($stat[2] // 0) & 07777,
            $content, -e "$name/.stfolder" ? "marked" : "unmarked",
            (grep { index("$name/", "$_/") == 0 } @missing) ? "unmounted" : "there",
            (grep { -e "$name/$_" } "ibdata1", "PG_VERSION", "WiredTiger", "dump.rdb", "appendonlydir")
            ? "database"
            : "files";
    }
}
for my $file (glob "/etc/relais/files/*.xml") {
    my ($user) = $file =~ m{([^/]+)\.xml$};
    my $wanted = $text->($file);
    print "configuration $user ", unpack("H*", $wanted), "\n";
    print "runs $user ", unpack("H*", $text->("/run/relais-files/$user/started.service")), "\n"
        if $wanted eq $text->("/run/relais-files/$user/started.xml");
    print "enabled $user\n" if -l "/etc/systemd/system/multi-user.target.wants/relais-files\@$user.service";
}
for my $folder (glob "/var/lib/relais-files/*") {
    next if -l $folder;
    my ($user) = $folder =~ m{([^/]+)$};
    my ($body) = $text->("$folder/cert.pem") =~ m{-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END};
    print "certificate $user ", $body =~ s/\s//gr, "\n" if $body;
}
print "given $_\n" for split /\n/, $text->("/var/lib/relais/site-users/folders");
print "rsync\n"
    if -l "/etc/systemd/system/timers.target.wants/relais-sync.timer"
    || -d "/run/systemd/system" && system(qw(systemctl --quiet is-active relais-sync.timer)) == 0;
