#!/usr/bin/perl
# Made by relais: tells what belongs to this machine or came with its image from what people have set up for a site.
# It only reads, and needs only perl-base. The rules and their limits: docs/daily-work.md
#
# Lines on standard input, with a tab after the first word:
#   file PATH       a crontab, or a file in /etc that is not as a package brought it
#   shared ADDRESS  a service address, which is not this machine's own
#   wanted NAME     a path or a package that the admin asks for
#   machine REGEX   packages that are known to belong to a machine
#   sites REGEX     packages that are known to serve sites
# It prints such lines, too. A NAME is a path or a package:
#   machine NAME    no other machine gets it
#   part PATH       a file in /etc of such a package
#   image NAME      it came with the image and does no harm elsewhere. Nothing shows that a site uses it
#   preinstalled NAME  it came with the image, and is a part of PHP, a web server or the like
#   bound PATH      a program binds to an address of this machine in it
#   address ADDRESS such an address
use strict;
use warnings;

my $root = $ENV{RELAIS_ROOT} // '';
my %given = map { ($_ => []) } qw(file shared wanted machine sites);
while (<STDIN>) { push @{ $given{$1} }, $2 if /^(\w+)\t(.+)$/ }
my ($of_machines, $of_sites) = map { qr/$given{$_}[0]/ } qw(machine sites);
my %wanted = map { ($_ => 1) } @{ $given{wanted} };

sub text_of {
    my ($path, $most) = (@_, 1 << 18);
    -f "$root$path" and open my $file, '<', "$root$path" or return '';
    read($file, my $text, $most);
    return $text // '';
}

sub without_comments { my $text = text_of(@_); return $text =~ /\0/ ? '' : $text =~ s/^[ \t]*[#;].*//mgr }

sub inside {
    my ($folder) = @_;
    !-l "$root$folder" and opendir my $in, "$root$folder" or return;
    return map { "$folder/$_" } sort grep { !/^\.\.?$/ } readdir $in;
}

# ---- Packages, and their files that matter here ----
my (%package, %owners);
for (split /\n\n+/, text_of('/var/lib/dpkg/status', 1 << 26)) {
    next unless /^Status: .* installed$/m;
    my %about = (
        (map { ($_ => '') } qw(Architecture Section Priority Provides Depends Description)),
        /^(Package|Architecture|Section|Priority|Provides|Depends|Description): (.*)$/mg
    );
    my $info = "/var/lib/dpkg/info/$about{Package}";
    $info .= ":$about{Architecture}" unless -e "$root$info.list";
    my @files = text_of("$info.list", 1 << 24) =~
        m{^(/(?:usr/)?(?:etc|boot|s?bin|lib/(?:systemd|udev|modules|firmware)|share/initramfs-tools)/.+)$}mg;
    push @{ $owners{$_} }, $about{Package} for @files;
    $package{ $about{Package} } = { %about, info => $info, files => \@files };
}

# The package whose settings a file has, or ''.
sub package_of {
    my ($path) = @_;
    return $owners{$path}[0] if $owners{$path};
    my ($top, $name) = $path =~ m{^(/etc/(?:default/|systemd/system/)?([^/.]+)[^/]*)} or return '';
    return $package{$name} ? $name : @{ $owners{$top} // [] } == 1 ? $owners{$top}[0] : '';
}

# ---- The image: all that is older than the first boot, or than the end of Debian's installer ----
# machine-id(5) is written then. Nobody can set the time of a file's last change of status, so a copy counts as new.
my ($born) = sort { $b <=> $a } 0, map { (stat "$root$_")[9] // () } '/etc/machine-id', '/var/log/installer/status';
$born = 0 if $born > time || !-s "$root/etc/machine-id";

sub is_old { my $changed = (lstat "$root$_[0]")[10]; return defined $changed && $changed < $born }

# Those of the paths that were there before, even if they have changed since.
sub made_before {
    my @paths = grep { lstat "$root$_" and !is_old($_) } @_;
    my @found;
    while ($born && (my @some = splice @paths, 0, 500)) {
        open my $from, '-|', 'stat', '--printf=%W %n\0', '--', map { "$root$_" } @some or die "stat: $!\n";
        local $/ = "\0";
        push @found, map { /^([1-9]\d*) \Q$root\E(.*)\0/s && $1 < $born ? $2 : () } <$from>;
    }
    return @found, grep { is_old($_) } @_;
}

# The image of a cloned server has the admin's work in it, so age says nothing there.
$born = 0 if made_before(
    grep { !$owners{$_} && !m{^/var/www/html(/index(\.nginx-debian)?\.html)?$|/lost\+found$} }
    map { inside($_) }
    qw(/var/www /var/www/html /srv /var/lib/relais /etc/nginx/conf.d),
    map { "/etc/$_/sites-available" } qw(nginx apache2)
);

# An upgrade replaces the files of a package, but not its folder of documents.
my %in_image = map { (s{.*/}{}r => 1) } made_before(map { "/usr/share/doc/$_" } keys %package);
$in_image{$_} = 1 for grep { is_old("$package{$_}{info}.list") } keys %package;

# A larger folder counts as the admin's. relais twin makes hard links, which change the status of a file.
sub is_untouched {
    my @left = @_;
    my ($names, @files) = (0);
    while (defined(my $path = pop @left)) {
        my $written = (lstat "$root$path")[9];
        return 0 if !defined $written || ++$names > 1000;
        if (-d _) { push @left, inside($path) }
        elsif ($path !~ /\.(pid|log|pyc)$/) { $written < $born or return 0; push @files, $path }
    }
    my @linked = grep { !is_old($_) } @files;
    my @old = made_before(@linked);
    return @files && @old == @linked;
}
my @programs = grep { !m{\n|/relais$} } inside('/opt'), map { inside($_) } inside('/usr/local');
my %old_program = map { ($_ => 1) } grep { is_untouched($_) } made_before(@programs);

# ---- What works on the machine itself, whoever has set it up ----
sub units_of {
    return map { without_comments($_) } grep { m{/systemd/system/[^/]+\.(service|socket)$} } @{ $_[0]{files} };
}

sub serves_sites {
    my ($about) = @_;
    return $$about{Section} =~ /\b(httpd|php|database|mail|web)$/
        || $$about{Provides} =~ /\b(cron|system-log)-daemon\b/
        || $$about{Package} =~ /^(ufw|firewalld|nftables|iptables|.*-persistent|podman|docker.*|containerd.*)$/;
}

sub drives_machine {
    my ($about) = @_;
    return 1 if $$about{Package} =~ $of_machines;
    return 0 if serves_sites($about) || is_everywhere($about);
    return 1 if $$about{Provides} =~ /\b(time-daemon|dhcp-client|resolvconf)\b/;
    return 1 if $$about{Description} =~ /\bguest (agent|environment|utilities)\b/i;
    return 1 if grep { m{^/boot/|/lib/(modules|firmware)/} } @{ $$about{files} };
    return scalar grep { /^Before=.*\b(network(-online)?\.target|cloud-(init|config|final))/m } units_of($about);
}

sub is_everywhere { return $_[0]{Priority} eq 'required' || $_[0]{Package} =~ /^(systemd|dbus.*|procps|sudo|kmod)$/ }

my %at_boot = map { (s{.*/}{}r => 1) } grep { is_old($_) } map { inside($_) } inside('/etc/systemd/system');

# It does something without being called, and no admin has enabled it.
sub is_active {
    my ($about) = @_;
    return 1 if grep { m{/udev/rules\.d/|/initramfs-tools/|/system-generators/} } @{ $$about{files} };
    my @units = grep { m{/systemd/system/([^/]+\.(?:service|socket))$} && $at_boot{$1} } @{ $$about{files} };
    return scalar grep { text_of($_) !~ m{^ConditionPathExists=(/etc/\S+)}m || -e "$root$1" } @units;
}

sub describes_machine {
    my ($path) = @_;
    return readlink("$root$path") eq '/dev/null' && $path =~ m{^/etc/systemd/} if -l "$root$path";
    return 1 if text_of($path, 400) =~ /^#.*\b(created|generated|written|added) by cloud-init/im;
    return without_comments($path =~ s/\.automount$/.mount/r) =~ m{^What\s*=\s*(/dev/|(PART)?(UUID|LABEL)=)}m
        if $path =~ m{^/etc/systemd/.*mount$};
    return $path =~ m{^/etc/systemd/.*\.swap$}
        || $path eq '/etc/rc.local' && without_comments($path) =~ /(^|[\s\/])(ip|ifconfig|route|ethtool)\s/m;
}

my %kind = map { ($_ => 'machine') } grep { drives_machine($package{$_}) } keys %package;
my @files = @{ $given{file} };
# An admin's file may lie in the folder of such a package, but its own files are the machine's.
$kind{$_} = 'machine' for grep { describes_machine($_) || $owners{$_} && $kind{ $owners{$_}[0] } } @files;

# ---- What the admin's work uses of the image: it changes its settings, names its files or calls its programs ----
my %used = %wanted;
my @to_read = grep { !$kind{$_} && !is_old($_) } @files, grep { m{^/usr/local/s?bin/} && !$old_program{$_} } @programs;
$used{ package_of($_) } = 1 for @to_read;
$used{cron} = 1 if grep { m{^/(etc|var/spool)/cron} } @to_read;
push @to_read, map { inside("/etc/$_/sites-enabled") } qw(nginx apache2);
push @to_read, grep { m{/(relais-job|worker)-} } inside('/etc/systemd/system');
my %is_read = map { ($_ => 1) } @to_read;
while ($born && defined(my $path = shift @to_read)) {
    my $text = without_comments($path);
    my @named = join(' ', $text, readlink("$root$path") // ()) =~ m{(/(?:etc|opt|usr/local)/[\w./@+-]+)}g;
    my $commands = $path =~ m{/cron|^/usr/local/} ? $text : join ' ', $text =~ /^Exec\w+=(.*)/mg;
    for my $word ($commands =~ m{([\w.+-]++)(?!/)}g) {
        $used{$_} = 1 for map { @{ $owners{"$_/$word"} // [] } } qw(/bin /sbin /usr/bin /usr/sbin);
        push @named, grep { -e "$root$_" } "/usr/local/bin/$word", "/usr/local/sbin/$word";
    }
    for my $name (@named) {
        $used{$_} = 1 for $name, $name =~ m{^(/opt/[^/]+|/usr/local/[^/]+/[^/]+)};
        push @to_read, $name if !$is_read{$name}++ && !$owners{$name} && (is_old($name) || $old_program{$name});
    }
}

# ---- The rest of the image ----
my @unused = grep { !$kind{$_} && !$used{$_} && ($_ !~ $of_sites || /^python3/) } keys %in_image;
my @optional = grep { !serves_sites($package{$_}) && !is_everywhere($package{$_}) } @unused;
$kind{$_} = 'machine' for grep { is_active($package{$_}) } @optional;
# Such a package would bring one of the machine along.
sub needs_machine {
    return grep { /^\s*([^\s:|]+)[^|]*$/ && $kind{$1} } split /,/, $package{ $_[0] }{Depends};
}
push @optional, grep { /^libnss-/ } keys %package;
while (my @more = grep { !$kind{$_} && needs_machine($_) } @optional) { $kind{$_} = 'machine' for @more }
my @parts = grep { m{^/etc/} && !-d "$root$_" } map { @{ $package{$_}{files} } } grep { $kind{$_} } keys %package;

# These packages would make their files again on another machine, perhaps with other answers.
my %of_scripts = map { ($_ => 1) } map { text_of("$package{$_}{info}.postinst") =~ m{/etc/[\w./+-]+}g }
    grep { !$kind{$_} && !is_everywhere($package{$_}) } keys %in_image;
$kind{$_} //= 'image' for @unused;
$kind{$_} //= 'preinstalled' for grep { !$used{$_} } keys %in_image;
$kind{$_} //= 'preinstalled' for grep { m{^/etc/(php|apache2|nginx)/} && is_old($_) } @files;
for my $path (grep { !$kind{$_} && is_old($_) } @files) {
    my $name = $path =~ m{^/etc/[^/]+\.d/|^/etc/cron} ? '' : package_of($path);
    my $is_carried = $name ne '' && !is_everywhere($package{$name}) && ($kind{$name} // '') ne 'machine';
    if ($path =~ m{^/etc/(localtime|locale\.gen)$}) { $kind{$path} = 'image' }
    elsif (!$used{$path}) {
        $kind{$path} = $is_carried || $of_scripts{$path} || $path =~ m{^/etc/(mysql|exim4)/} ? 'image' : 'machine';
    }
}

$kind{$_} = 'machine' for grep { !$used{$_} } keys %old_program;
delete @kind{ keys %wanted };

# ---- Files that bind to an address of this machine. Each machine has the same bridges for containers ----
my %shared = map { ($_ => 1) } @{ $given{shared} };
open my $ip, '-|', qw(ip -o address show scope global) or die "ip: $!\n";
my @addresses = grep { !$shared{$_} } map { m{^\d+:\s+(?!docker|podman|br-|cni|virbr)\S+\s+inet6?\s+([^\s/]+)} } <$ip>;
close $ip or die "ip did not list the addresses\n";
my $own = join '|', '(?!)', map { /:/ ? "(?<![\\w:])$_(?![\\w:])" : "(?<![\\w.])\Q$_\E(?!\\w|\\.\\d)" } @addresses;
my $binds = qr/bind|listen|interface|(ip|node|agent|source).?address|source.?ip|(^|\s)-[lb]\s/im;
# Postfix's file is adapted after a copy.
for my $path (grep { ($kind{$_} // '') ne 'machine' && !m{/cron|^/etc/postfix/main\.cf$} } @files) {
    my $text = without_comments($path);
    next unless grep { index($text, $_) >= 0 } @addresses;
    $kind{$path} = 'bound' if $text =~ /$binds.{0,200}(?:$own)/i;
}

print "$kind{$_}\t$_\n" for sort keys %kind;
print "part\t$_\n" for sort @parts;
print "address\t$_\n" for @addresses;
