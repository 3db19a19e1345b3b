# Prints what a machine has of a database. The functions of node/data-folder.pl and node/unsafe-tables.pl
# stand before it.
# Parameters: data or vote, the cluster's name, the folder of its keys, the configuration that MariaDB reads.
my ($part, $cluster, $keys, $conf) = @ARGV;
my $text = sub { open my $file, "<", $_[0] or return ""; local $/; <$file> // "" };
my $key = $text->("$keys/node.key") . $text->("$keys/node.pem");
# A bare Debian has perl-base alone, without Digest::SHA, and no keys.
if ($key =~ /PRIVATE KEY.*BEGIN CERTIFICATE/s) {
    require Digest::SHA;
    print "keys ", Digest::SHA::sha256_hex($key), "\n";
}
my $unit = $part eq "vote" ? "relais-garbd-$cluster.service" : "mariadb.service";
print "enabled\n" if -l "/etc/systemd/system/multi-user.target.wants/$unit";
my $runs_here =
       -e "/etc/systemd/system/$unit"
    || -e "/usr/lib/systemd/system/$unit"
    || -e "/lib/systemd/system/$unit" ? qx(systemctl is-active $unit) =~ /^(activ|reload|refresh)/ : 0;
print "runs\n" if $runs_here;
# A note of an earlier start says nothing of the server that runs now.
my ($started) =
    $text->($part eq "vote" ? "/run/relais-garbd-$cluster/started" : "/run/relais-database.started") =~ /^(.+)$/m;
my $invocation = readlink("/run/systemd/units/invocation:$unit") // "";
print "started $started\n" if $runs_here && defined $started && ($part eq "vote" || $started =~ / \Q$invocation\E$/);
return if $part eq "vote";
my %held = map { $_ => 1 } qx(ip -oneline address) =~ / inet6? ([^\/ ]+)/g;
# A node of an earlier release has its addresses in another file. The apply that upgrades it restarts this node last.
my $settings = $text->("/etc/relais/database/mariadb.json") || $text->("/etc/relais/database/members");
print "serves\n" if grep { $held{$_} } $settings =~ /[^\s"]+/g;

my $group = getgrnam "mysql";
my @stat = stat "$keys/node.key";
my $is_open = !grep { !((stat $_)[2] & 1) } grep { -e } $keys =~ s{/[^/]+$}{}r, "/etc/relais";
print "readable\n" if $is_open && @stat && defined $group && $stat[5] == $group && $stat[2] & 040;
my $data = data_folder() // die "my_print_defaults --mysqld fails: the settings of MariaDB can't be read\n";
my $saved = $text->("$data/grastate.dat");
my $history = history_of($data);
print "history $history\n" if $history;
print "position $1\n" if $saved =~ /^seqno:\s*(\d+)/m;
if ($text->("/run/relais-database.json") =~ /"state":"(\w+)"/ && time - (stat "/run/relais-database.json")[9] < 20) {
    print "state $1\n";
}

# A copy that was cut off has left nothing of anybody's.
my @databases = is_half_copied($data) ? () : databases_in($data);
my $changed = 0;
for (@databases) { $changed = $_->{changed} if $_->{changed} > $changed }
print "changed $changed\n" if $changed;
print "alone\n" if has_run_alone($data, @databases);
print "unsafe $_->{file}\n" for @databases ? unsafe_tables($data) : ();
# An empty table of Aria has one page.
my $lacks_zones = ((-s "$data/mysql/time_zone_name.MAD") || 0) == 8192 || -e "/var/lib/relais/time-zones-loading";
print "no-zones\n" if $lacks_zones && -e "/usr/share/zoneinfo/UTC";
print "database $_->{bytes} $_->{name}\n" for @databases;
