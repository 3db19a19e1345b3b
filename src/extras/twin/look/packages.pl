# Packages that somebody chose, and where packages come from.
my %automatic;
for (split /\n\n+/, text_of('/var/lib/apt/extended_states', 1 << 24)) {
    my ($name) = /^Package: (\S+)/m;
    $automatic{$name} = 1 if defined $name && /^Auto-Installed: 1$/m;
}
for (split /\n\n+/, text_of('/var/lib/dpkg/status', 1 << 26)) {
    my %about = /^(Package|Status|Version|Priority|Section): (.*)$/mg;
    my ($name, $status) = ($about{Package} // '', $about{Status} // '');
    next if $name eq '' || $status !~ / installed$/;
    row('installed', $name);
    next if $automatic{$name};
    row('package', $name, $about{Version}, $about{Priority}, $about{Section}, $status =~ /^hold/ ? 'hold' : '');
}
for my $file (grep { -f } '/etc/apt/sources.list', glob('/etc/apt/sources.list.d/*')) {
    my $text = text_of($file);
    $text =~ s/^\s*#.*$//mg;
    next if $text =~ /^Enabled:\s*no\b/mi;
    my %from;
    $from{$1} = 1 while $text =~ /^deb\s+(?:\[[^\]]*\]\s+)?(\S+)/mg;
    for my $line ($text =~ /^URIs:\s*(.*)$/mgi) { $from{$_} = 1 for split ' ', $line }
    row('source', $file, $_) for sort keys %from;
}
