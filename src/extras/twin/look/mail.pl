# What sends and receives mail.
my %unit = (
    'postfix' => 'postfix',
    'exim4-base' => 'exim4',
    'opensmtpd' => 'opensmtpd',
    'dovecot-core' => 'dovecot',
    'nullmailer' => 'nullmailer',
    'msmtp-mta' => '',
    'dma' => ''
);
for (lines_of('dpkg-query', '-W', '-f', '${Package} ${db:Status-Status}\n', sort keys %unit)) {
    my ($name, $status) = split / /;
    next unless $status eq 'installed';
    row(
        'server',
        $name =~ s/-(base|core|mta)$//r,
        $unit{$name} eq '' ? 'no service' : (lines_of('systemctl', 'is-active', "$unit{$name}.service"))[0]
    );
}
my $settings = join '|', qw(
    myhostname mydomain myorigin mydestination relayhost inet_interfaces
    virtual_mailbox_domains virtual_alias_domains home_mailbox
);
for (lines_of(qw(postconf -n))) {
    row('setting', $1, $2) if /^($settings) = (.*)$/;
}
my $exim = text_of('/etc/exim4/update-exim4.conf.conf');
row('setting', $1, $2)
    while $exim =~ /^dc_(eximconfig_configtype|other_hostnames|smarthost|local_interfaces)='(.*)'$/mg;
for (grep { -s } glob('/var/mail/*')) {
    row('mailbox', $_, -s _) unless -d;
}
