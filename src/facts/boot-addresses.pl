# Addresses that this machine's network configuration sets beside its own, as address-at-boot.sh writes them.
# Without a parameter, prints each with its file.
# With an address, deletes it there.
# With ADDRESS/PREFIX, leaves it to the cluster: the interface keeps it, also when its program reads its files again.
my ($gone, $prefix) = split m{/}, $ARGV[0] // '';
my ($nic, $held) = $prefix ? qx(ip -o address show to $gone) =~ m{^\d+: (\S+) .*? \Q$gone\E/(\d+) } : ();
# With this prefix it is not the one that the program has set.
my $is_other = defined $held && $held != $prefix;
system qw(ip address replace), "$gone/$prefix", qw(brd + dev), $nic if $is_other;
my $networks = '/etc/systemd/network';
for my $file (glob(
          "/etc/network/interfaces /etc/network/interfaces.d/service-address "
        . "$networks/*.network.d/service-address.conf "
        . "/etc/systemd/system/service-address.service /etc/NetworkManager/system-connections/*"
))
{
    open my $in, '<', $file or next;
    my $text = join '', <$in>;
    close $in;
    my @interfaces = $text =~ /^\s*iface\s+(\S+)/mg;
    my $method = qr{static\n    address|manual\n    up ip address replace};
    my $entry =
          $file =~ /\.conf$/ ? qr{^Address=([\da-f.:]+)/\d+\n}m
        : $file =~ /\.service$/ ? qr{^ExecStart=/sbin/ip address replace ([\da-f.:]+)/.*\n}m
        : $file =~ /NetworkManager/ ? qr{^address(?!1=)\d+=([\da-f.:]+)/\d+.*\n}m
        : qr{^\n?iface (?:\S+) inet6? $method ([\da-f.:]+)/.*\n(?![ \t]+\S)}m;
    my @found;
    while ($text =~ /$entry/g) {
        my ($ip, $from, $length) = ($1, $-[0], $+[0] - $-[0]);
        # Without another stanza, it is the only address of its interface.
        my ($interface) = substr($text, $from, $length) =~ /^iface (\S+)/m;
        next if $file eq '/etc/network/interfaces' && 2 > grep { $_ eq $interface } @interfaces;
        push @found, [$ip, $from, $length];
    }
    print map { "$_->[0] $file\n" } @found if !defined $gone;
    my ($one) = grep { defined $gone && $_->[0] eq $gone } @found or next;
    if ($file =~ /NetworkManager/) {
        my ($address) = substr($text, $one->[1], $one->[2]) =~ m{=([^/]+/\d+)};
        my ($connection) = $text =~ /^uuid=(\S+)/m;
        my $family = $gone =~ /:/ ? 'ipv6' : 'ipv4';
        $code = 1 if system 'nmcli', 'connection', 'modify', $connection, "-$family.addresses", $address;
        next;
    }
    # If it restarts, systemd-networkd would delete an address that it does not know, and that the cluster has set.
    if ($prefix && $file =~ m{^$networks/(.*)/}) {
        mkdir $_ for '/run/systemd/network', "/run/systemd/network/$1";
        open my $keep, '>', "/run/systemd/network/$1/relais-$gone.conf" or die "$1: $!\n";
        print $keep "[Network]\nKeepConfiguration=static\n";
        close $keep;
    }
    substr($text, $one->[1], $one->[2]) = '';
    if ($file =~ /service-address/ && @found == 1) {
        system 'systemctl', '--quiet', 'disable', 'service-address.service' if $file =~ /\.service$/;
        unlink $file or die "$file: $!\n";
        rmdir $1 if $file =~ m{^($networks/.*)/};
    }
    else {
        my $mode = (stat $file)[2] & 07777;
        open my $out, '>', "$file.new" or die "$file: $!\n";
        print $out $text;
        close $out or die "$file: $!\n";
        chmod $mode, "$file.new";
        system('sync', "$file.new") == 0 && rename "$file.new", $file or die "$file: $!\n";
    }
    system 'sync', '-f', '/etc';
    system 'systemctl', 'daemon-reload' if $file =~ /\.service$/;
    system 'networkctl', 'reload' if $is_other && $file =~ /\.conf$/;
}
system qw(ip address delete), "$gone/$held", 'dev', $nic
    if $is_other && qx(ip -o address show dev $nic to $gone) =~ m{ \Q$gone/$held\E };
