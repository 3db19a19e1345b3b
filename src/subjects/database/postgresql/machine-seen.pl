# Prints what a machine has of a PostgreSQL database.
# Parameters: data or vote, the folder of its keys, its address, and the unit of a vote.
my ($part, $keys, $address, $unit) = @ARGV;
# Files that can't be read may be somebody's data, which a plan would replace. So the program fails.
# 2: there is nothing with this name; 20: a folder in its path is a file.
my $is_gone = sub { $! == 2 || $! == 20 or die "$_[0]: $!\n"; 1 };
my $text = sub { open my $file, "<", $_[0] or $is_gone->($_[0]) && return ""; local $/; <$file> // "" };
my $names = sub {
    opendir my $folder, $_[0] or $is_gone->($_[0]) && return;
    sort grep { !/^\./ } readdir $folder;
};
# An arbiter has no more of Perl than perl-base: no Digest::SHA.
if (-s "$keys/ca.pem" && open my $sum, "-|", "sha256sum", "$keys/ca.pem") {
    print "authority $1\n" if <$sum> =~ /^([0-9a-f]+)/;
}
print "signs\n" if -s "$keys/ca.key";
print map { /^(.+)\.pem$/ && $1 ne "ca" ? "key $1\n" : () } $names->($keys);
my $group = getgrnam($part eq "vote" ? "etcd" : "postgres");
my @key = stat "$keys/$address.pem";
print "readable\n" if @key && defined $group && $key[5] == $group && $key[2] & 040;

$unit = "patroni.service" if $part eq "data";
print "enabled\n" if -l "/etc/systemd/system/multi-user.target.wants/$unit";
my $is_known = grep { -e "$_/$unit" } "/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system";
my $runs = $is_known && qx(systemctl is-active $unit) =~ /^(activ|reload|refresh)/;
print "runs\n" if $runs;
if ($part eq "vote") {
    my ($cluster) = $unit =~ /^relais-etcd-(.+)\.service$/;
    print "started ", $text->("/run/relais-etcd-$cluster/started") =~ /^([0-9a-f]+)/, "\n" if $runs;
    print "store\n" if -d "/var/lib/relais-etcd/$cluster/store/member";
    return;
}

# The program that looks after it writes there what an apply can add, such as a locale.
print map { "lacks $_\n" }
    (($text->("/run/relais-database/closer.json") =~ /"lacks": (.*)/)[0] // "") =~ /"((?:locale|folder|listen) [^"]+)"/g
    if $runs;
print map { "made $_\n" } split /\n/, $text->("/var/lib/relais/databases");
print "started ", $text->("/run/relais-patroni.started") =~ /^([0-9a-f]+)/, "\n" if $runs;

# Debian's servers; what every new one has got numbers below 16384 (FirstNormalObjectId).
for my $conf (glob "/etc/postgresql/*/*/postgresql.conf") {
    my ($version, $name) = $conf =~ m{^/etc/postgresql/([^/]+)/([^/]+)/};
    my $settings = $text->($conf) . $text->("/etc/postgresql/$version/$name/postgresql.base.conf");
    my ($data) = $settings =~ /^\s*data_directory\s*=?\s*'([^']+)'/m;
    $data //= "/var/lib/postgresql/$version/$name";
    my $port = $settings =~ /^\s*port\s*=?\s*'?(\d+)/m ? $1 : 5432;
    my $control = $text->("$data/global/pg_control");
    next if length $control < 8;
    my ($bytes, $databases, $has_own) = (0, 0, 0);
    for my $number (grep { /^\d+$/ } $names->("$data/base")) {
        my ($size, $own) = (0, 0);
        for ($names->("$data/base/$number")) {
            $size += (stat "$data/base/$number/$_")[7] // 0;
            $own = 1 if /^(\d+)/ && $1 >= 16384;
        }
        next if $number < 16384 && !$own;
        $bytes += $size;
        $databases++;
    }
    my $is_member = -e "$data/patroni.dynamic.json" ? 1 : 0;
    # After a power cut the file is still there.
    my ($pid) = $text->("$data/postmaster.pid") =~ /^(\d+)/;
    my $is_running = $pid && $text->("/proc/$pid/comm") eq "postgres\n" ? 1 : 0;
    my $is_primary = $is_running && !-e "$data/standby.signal" && !-e "$data/recovery.signal" ? 1 : 0;
    print "server $version $name ", unpack("Q<", $control),
        " $databases $bytes $is_member $is_running $port $is_primary\n";
}
