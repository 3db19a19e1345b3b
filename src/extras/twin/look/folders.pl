# Folders with data and programs that no package brought: their owners and sizes, and SQLite databases in them.
my $end = time + 20;
system 'ionice', '-c', 3, '-p', $$;
my (%user, %group, %running, %file_system);
while (my ($name, undef, $id) = getpwent) { $user{$id} //= $name }
while (my ($name, undef, $id) = getgrent) { $group{$id} //= $name }
for (glob '/proc/[0-9]*') { my $id = (stat)[4]; $running{$id} = 1 if defined $id }
# With `pm = ondemand`, an idle pool has no process.
my @pools = map { values %{ { pools_in(glob "$_/*.conf") } } } glob '/etc/php/*/fpm/pool.d';
for (@pools) { $running{ getpwnam($$_{user} // '') // 0 } = 1 }
my %working_in = map { ((readlink "$_/cwd") // '', 1) }
    grep { text_of("$_/comm") =~ /^(?:mariadbd|mysqld|postgres)$/ } glob '/proc/[0-9]*';
# Files on other machines are not looked at.
for (split /\n/, text_of('/proc/mounts')) {
    my ($source, $folder, $type) = split / /;
    $folder =~ s/\\([0-7]{3})/chr oct $1/ge;
    if ($type =~ /^(nfs|cifs|smb|ceph|gluster|fuse\.(?!lxcfs))/) {
        $file_system{$folder} = $type;
        row('mount', $folder, $type, $source);
    }
}
my %left_out = map { ("/var/lib/$_" => 1) } qw(
    apt aptitude dpkg systemd private docker containerd containers lxc mysql mariadb postgresql redis
    valkey mongodb ldap influxdb elasticsearch opensearch clickhouse couchdb rabbitmq etcd cassandra
    relais relais-files pacemaker corosync ucf chrony ntpsec postfix exim4 nginx php dhcp logrotate NetworkManager
    colord polkit-1 snapd sudo udisks2 unattended-upgrades AccountsService fwupd man-db dbus lightdm gdm3 letsencrypt
    initramfs-tools python shim-signed swcatalog usbutils vim xfonts grub misc os-prober pam sgml-base xml-core
    apache2 tpm2-tss emacsen-common polkit upower geoclue saned wtmpdb sddm rtkit avahi-autoipd nfs mlocate plocate
    clamav relais-offsite relais-offsite-sqlite relais-wal relais-trial relais-docker relais-docker-work
);
my @folders;
# The programs of a person are folders in a home.
for my $root (glob '/var/www /srv /opt /home/* /root /usr/local /var/lib /data /app /apps /var/vmail /var/mail') {
    next if -l $root || $file_system{$root};
    opendir my $in, $root or next;
    my @names = sort grep { $_ ne '.' && $_ ne '..' } readdir $in;
    # Loose files there belong to packages.
    my $about = $root eq '/var/lib' ? {} : part($root, lstat $root);
    for my $name (@names) {
        my $path = "$root/$name";
        next if $left_out{$path} || ($root =~ m{^/(root|home/)} && $name =~ /^\./);
        next if is_running_database($path) || is_database($path);
        my @stat = lstat $path or next;
        if (-d _) { walk($path, part($path, @stat)) }
        else { count($path, $about, @stat) }
    }
}
for my $path (map { $$_{sessions} // () } @pools) {
    next if "$path/" =~ m{^/(var/lib/php/sessions|(var/)?tmp|run|dev)/} || grep { $$_{path} eq $path } @folders;
    my @stat = lstat $path;
    part($path, @stat) if -d _;
}
my @used = grep { $$_{files} || $$_{id} || $$_{path} eq '/var/mail' } @folders;
row('folder', @$_{qw(path user group mode files bytes newest running)}) for @used;
row('incomplete') if time > $end;

# The data of MariaDB or PostgreSQL, moved to a larger disk: the database replicates them.
sub is_database { my ($path) = @_; return -e "$path/ibdata1" && -d "$path/mysql" || -e "$path/PG_VERSION" }

# Both servers work in their data folder. A backup looks the same, and has to be copied.
sub is_running_database {
    my ($path) = @_;
    return 0 unless $working_in{$path} && is_database($path);
    row('of-database', $path);
    return 1;
}

sub part {
    my ($path, @stat) = @_;
    my $about = {
        path => $path,
        id => $stat[4],
        user => $user{ $stat[4] } // $stat[4],
        group => $group{ $stat[5] } // $stat[5],
        mode => sprintf('%04o', $stat[2] & 07777),
        files => 0,
        bytes => 0,
        newest => 0,
        running => $stat[4] != 0 && $running{ $stat[4] } ? 1 : 0
    };
    push @folders, $about;
    return $about;
}

sub count {
    my ($path, $about, @stat) = @_;
    $$about{files}++;
    $$about{bytes} += $stat[7];
    $$about{newest} = $stat[9] if $stat[9] > $$about{newest};
    # Its size is a multiple of the page size: https://sqlite.org/fileformat.html
    return unless -f _ && $stat[7] >= 512 && $stat[7] % 512 == 0;
    open my $file, '<', $path or return;
    my $head = '';
    read $file, $head, 16;
    row('sqlite', $path, $user{ $stat[4] } // $stat[4], $stat[7], $stat[9]) if $head eq "SQLite format 3\0";
}

# A folder of another owner than the one around it is counted by itself.
sub walk {
    my ($folder, $about) = @_;
    my @left = ([$folder, $about]);
    while (my $next = pop @left) {
        return if time > $end || @folders > 2000;
        my ($path, $part) = @$next;
        opendir my $in, $path or next;
        for my $name (readdir $in) {
            next if $name eq '.' || $name eq '..';
            my @stat = lstat "$path/$name" or next;
            if (!-d _) { count("$path/$name", $part, @stat); next }
            next if $file_system{"$path/$name"} || is_running_database("$path/$name");
            next if "$path/$name" eq '/usr/local/lib/relais/python';
            push @left, ["$path/$name", $stat[4] == $$part{id} ? $part : part("$path/$name", @stat)];
        }
    }
}
