# Name, system, memory, disks and addresses.
my $release = text_of('/etc/os-release');
my %about = $release =~ /^(\w+)="?(.*?)"?$/mg;
row('system', (lines_of('uname', '-n'))[0],
    $about{PRETTY_NAME}, $about{ID}, $about{VERSION_ID}, (lines_of('uname', '-m'))[0]);
my ($memory) = text_of('/proc/meminfo') =~ /^MemTotal:\s+(\d+)/m;
my $processors = () = text_of('/proc/cpuinfo') =~ /^processor\s/mg;
row('size', $processors, ($memory // 0) * 1024);
for (lines_of(qw(df -B1 -x tmpfs -x devtmpfs -x efivarfs), '--output=size,avail,target')) {
    row('disk', $3, $1, $2) if /^\s*(\d+)\s+(\d+)\s+(\/.*)$/;
}
for (lines_of(qw(ip -o address show scope global))) {
    row('address', $1, $2) if /^\d+:\s+(\S+)\s+inet6?\s+(\S+)/;
}
