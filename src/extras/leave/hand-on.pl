# On the machine that is kept, all that visitors need goes on without relais: the configuration of the web servers,
# the certificates with their renewal, nightly backups, and what the firewall lets in at boot.
# Names have "site" where they had "relais". Pages, uploads and databases stay where they are.
#
#   hand-on ROOT [UNIT TEST]...   ROOT is '' but in tests.
#                                 TEST is the shell command that tests the configuration of the server UNIT
#
# The old files go last: a run that was cut off is done again.
# A server that refuses its new configuration gets the old one back.
use strict;
use warnings;

my ($root, %tests) = @ARGV;

# ---- New names in texts ----
my $servers = '/etc/(?:apache2|nginx|haproxy)/(?:(?:conf|sites)-(?:available|enabled)/|conf\.d/)?';
my $folders = qr{(?:$servers|/etc/systemd/system/|/etc/\*/|/etc/|/usr/local/lib/|/var/lib/|/run/)(?:000-0-)?};
# /var/lib/relais-programs stays: its files keep the sites of packaged programs open, and let their jobs run.
sub renamed { my ($text) = @_; $text =~ s{($folders)relais(?=[/.-])(?!-programs/)}{$1site}g; return $text }

# A configuration without what only relais asked for: headers with the names of node and site,
# health checks that are not logged, drills, connections that end at a move, the counter and its limits.
sub plain {
    my ($text) = @_;
    $text =~ s/^# Made by relais from relais\.yaml: .*/# Set up by relais, which has left. Change it as you like./m;
    $text =~ s/^[ \t]*(?:Header always set|add_header) Relais-(?:Node|Site) .*\n//mg;
    $text =~ s{^include /etc/nginx/relais-drill.*\n}{}m;
    $text =~ s{^location \^~ /\.relais-busy/ .*\n}{}m;
    my $for_counter = qr{access_log \S+/relais-visitors\.log [^;]*;|if \(-e \$relais_queue-\w+\) \{[^\}]*\}};
    $text =~ s/^ *$for_counter\n| $for_counter//mg;
    $text =~ s{^ *ErrorDocument 503 "%\{file:/usr/local/lib/relais/busy/.*?</If>\n}{}msg;
    $text =~ s{ ?include /etc/nginx/relais/header\.conf;}{}g;
    $text =~ s/ "expr=! \([^"]*HTTP_USER_AGENT\} == 'relais'\)"//g;
    $text =~ s/ if=\$relais_logged;/;/g;
    $text =~ s/^map "\$remote_addr \$http_user_agent" \$relais_logged \{\n.*?^\}\n//ms;
    $text =~ s/^map "\$server_protocol \$http_upgrade" \$relais_close \{\n.*?^\}\n//ms;
    $text =~ s/^(?:# While the address goes to another node, .*|.*\brelais[_-]closing\b.*)\n//mg;
    # Apache's lines that give PHP the folder of a version: there is one left.
    $text =~ s/^ *ProxyFCGISetEnvIf "-f '\/srv\/relais\/.*\n//mg;
    $text =~ s/^Description=Certificates of relais:/Description=Certificates of the web sites:/m;
    $text =~ s/^(Description=.*), when no other node makes one/$1/m;
    # Jobs of a service: systemd alone starts them, and makes up for one that was due while the machine was off.
    $text =~ s{^# Made by relais(?:: runs only on the node .*)?$}
              {# Set up by relais, which has left. Change it as you like.}m;
    $text =~ s{^Exec(?:Condition|StopPost)=\+/usr/lib/ocf/resource\.d/relais/jobs .*\n}{}mg;
    $text =~ s/^# At a shutdown, Pacemaker lets it end .*\nDefaultDependencies=no\n//m;
    $text =~ s/^(Description=Starts the job .*\n(?:.*\n)*?AccuracySec=1s\n)/$1Persistent=yes\n/m;
    $text =~ s/\$relais_/\$site_/g;
    $text =~ s/(comment )("?)relais\2/$1$2site$2/g;
    return renamed($text);
}

# Rules of the firewall that let visitors in. ufw has its comments in hex.
sub of_visitors {
    my ($text) = @_;
    $text =~ s/(comment )("?)relais\2/$1$2site$2/g;
    $text =~ s/comment=72656c616973\b/comment=73697465/g;
    $text =~ s/^# relais: (begin|end) /# site: $1 /mg;
    $text =~
        s/^# Lets the cluster in, whatever the rules above say\..*/# Lets visitors in, whatever the rules above say./m;
    return $text;
}

# ---- Files, and the way back ----
sub found {
    return grep { -e || -l } map { glob "$root$_" } @_;
}

sub text_of {
    my ($path) = @_;
    open my $file, '<:raw', $path or die "$path: $!\n";
    local $/;
    return scalar(<$file>) // '';
}

# Pairs of a path and what was there. They are put back where a server refuses its configuration.
my @before;
sub note {
    my ($path) = @_;
    my @stat = lstat $path;
    push @before,
        [
            $path,
            !@stat ? undef
            : -l _ ? { link => readlink $path }
            : { text => text_of($path), mode => $stat[2] & 07777, owner => [@stat[4, 5]] }
        ];
    return;
}

sub write_text {
    my ($path, $text, $mode, $owner) = @_;
    system('mkdir', '-p', $path =~ s{/[^/]*\z}{}r) == 0 or exit 1;
    my $umask = umask 077;
    open my $file, '>:raw', "$path.new" or die "$path.new: $!\n";
    umask $umask;
    print {$file} $text;
    close $file or die "$path.new: $!\n";
    chown @$owner, "$path.new";
    chmod $mode, "$path.new";
    system('sync', '--', "$path.new") == 0 && rename "$path.new", $path or die "$path: $!\n";
    return;
}

sub write_link { my ($path, $to) = @_; unlink $path; symlink $to, $path or die "$path: $!\n"; return }
sub restore {
    for (reverse @before) {
        my ($path, $was) = @$_;
        if (!$was) { unlink $path }
        elsif (defined $was->{link}) { write_link($path, $was->{link}) }
        else { write_text($path, $was->{text}, $was->{mode}, $was->{owner}) }
    }
    return;
}

# ---- The files of relais on this machine ----
my @old = found(
    (map { ("/etc/$_/sites-available/relais-*.conf", "/etc/$_/relais/*") } qw(apache2 nginx haproxy)),
    qw(/etc/apache2/conf-enabled/relais*.conf /etc/nginx/conf.d/relais*.conf),
    qw(/etc/relais/certificates /etc/relais/acme-authority.pem /etc/relais/firewall /etc/relais/backups),
    qw(/etc/relais/*.env),
    qw(/usr/local/lib/relais/certificates /usr/local/lib/relais/acme-http /usr/local/lib/relais/bind-acme-account),
    qw(/usr/local/lib/relais/firewall),
    qw(/etc/systemd/system/relais-certificates.* /etc/systemd/system/relais-backup.*),
    qw(/etc/systemd/system/relais-firewall.service /etc/systemd/system/relais-job-*),
);
my @links = found(
    map { ("/etc/$_/sites-enabled/relais-*.conf", "/etc/$_/sites-enabled/000-0-relais-*.conf") } qw(apache2 nginx)
);
# relais had put nothing in the place of Debian's page, which answered for unknown names.
my @needless = grep { (readlink // '') eq '/dev/null' } found('/etc/nginx/sites-enabled/default');

# Programs of the admin's own: the cluster started them again after a failure, and gave them their environment.
my @programs = grep { text_of($_) =~ /the cluster starts and stops this unit/ }
    found('/etc/systemd/system/*.service.d/relais.conf');

# ---- Writing them under their new names ----
for my $path (@old) {
    my $new = $root . renamed(substr $path, length $root);
    next if $path =~ m{/nginx/relais/header\.conf\z|/relais-visitors\.conf\z};
    my @stat = stat $path;
    note($new);
    # Keys and certificates have no names in them.
    write_text($new, $path =~ /\.pem\z/ ? text_of($path) : plain(text_of($path)), $stat[2] & 07777, [@stat[4, 5]]);
}
for my $path (found(qw(
    /etc/haproxy/haproxy.cfg /etc/nftables.conf /etc/iptables/rules.v4 /etc/iptables/rules.v6
    /etc/ufw/user.rules /etc/ufw/user6.rules
))) {
    my ($text, @stat) = (text_of($path), stat $path);
    my $new = $path =~ /haproxy/ ? renamed($text) : of_visitors($text);
    next if $new eq $text;
    note($path);
    write_text($path, $new, $stat[2] & 07777, [@stat[4, 5]]);
}
for my $path (@programs) {
    my ($folder) = $path =~ m{^(.*)/};
    my ($unit) = $folder =~ m{([^/]+)\.d\z};
    my $own = join '', map { text_of($_) } found("/etc/systemd/system/$unit", "/usr/lib/systemd/system/$unit");
    my @lines = text_of($path) =~ m{^(EnvironmentFile=/etc/relais/[^/]+\.env)$}mg;
    push @lines, 'Restart=on-failure' if $own !~ /^Restart=/m && $own !~ /^Type=oneshot/m;
    next if !@lines;
    note("$folder/site.conf");
    write_text("$folder/site.conf", renamed(join "\n", '[Service]', @lines, ''), 0644, [0, 0]);
}
for my $path (@links) {
    my $new = $root . renamed(substr $path, length $root);
    note($_) for $new, $path;
    write_link($new, (readlink $path) =~ s{/relais-}{/site-}r);
    unlink $path;
}
my @active = grep { m{/(?:conf-enabled|conf\.d)/} } @old;
for my $path (@needless, @active) { note($path); unlink $path }

# ---- Each server tests its new configuration ----
exit 0 if !@old && !@links && !@programs;
for my $unit (sort keys %tests) {
    my $said = `exec 2>&1; $tests{$unit}`;
    next if $? == 0;
    restore();
    print STDERR "$unit refuses its configuration without relais, and goes on with the one that it had:\n$said";
    exit 1;
}

# ---- Switching over ----
# Certificates: their keys and the account move in one go, while nothing renews them.
my @timers = map { m{([^/]+)\z} } found('/etc/systemd/system/site-*.timer');
system "systemctl stop $_ 2>/dev/null" for map { (s/^site/relais/r, s/^site/relais/r =~ s/timer\z/service/r) } @timers;
for my $folder (qw(acme authority)) {
    next if !-d "$root/var/lib/relais/$folder";
    mkdir "$root/var/lib/site";
    rename "$root/var/lib/relais/$folder", "$root/var/lib/site/$folder" or die "/var/lib/relais/$folder: $!\n";
}
system 'systemctl daemon-reload';
system "systemctl --quiet enable --now $_" for @timers;
system 'systemctl --quiet enable site-firewall.service' if -e "$root/etc/systemd/system/site-firewall.service";
for my $unit (sort keys %tests) {
    system("! systemctl is-active --quiet $unit || systemctl reload $unit") == 0 or exit 1;
}
unlink @old, @programs;
rmdir "$root/etc/$_/relais" for qw(apache2 nginx haproxy);
exit 0;
