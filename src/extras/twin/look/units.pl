# systemd units that no package brought, and changes to those of packages.
my $packaged = packaged_in('/etc/systemd/system');
my @added;
for my $path (
    map { glob }
    map { ("/etc/systemd/system/*.$_", "/usr/local/lib/systemd/system/*.$_") } qw(service timer socket path mount)
) {
    next if -l $path || !-f $path || $$packaged{$path};
    my ($name) = $path =~ m{([^/]+)$};
    push @added, $name;
    row('unit', $name, $path, text_of($path, 1 << 16));
}
row('drop-in', $_) for grep { -f && !$$packaged{$_} } glob '/etc/systemd/system/*.d/*.conf';
# Units with an @ need the name of an instance.
@added = grep { !/@\./ } @added;
if (@added) {
    my %state;
    for (lines_of('systemctl', 'show', '--no-pager', '--property=Id,ActiveState,UnitFileState', '--', @added), '') {
        if (/^(\w+)=(.*)$/) { $state{$1} = $2; next }
        row('state', @state{qw(Id ActiveState UnitFileState)}) if $state{Id};
        %state = ();
    }
}
