# Certificates that servers use, and what renews them.
my %used;
my @files = map { glob } qw(
    /etc/nginx/nginx.conf /etc/nginx/sites-enabled/* /etc/nginx/conf.d/* /etc/nginx/snippets/*
    /etc/apache2/sites-enabled/* /etc/apache2/conf-enabled/* /etc/haproxy/haproxy.cfg
    /etc/postfix/main.cf /etc/dovecot/conf.d/10-ssl.conf
);
my $setting = qr/ssl_certificate|SSLCertificateFile|smtpd_tls_cert_file|ssl_cert|ssl_server_cert_file/;
for my $file (grep { -f } @files) {
    my $text = text_of($file);
    $used{$1}{$file} = 1 while $text =~ /^\s*$setting\b[\s=<]+"?(\/[^\s";]+)/mg;
    $used{$1}{$file} = 1 while $text =~ /^\s*bind\s.*\scrt\s+(\/\S+)/mg;
}
$used{$_} //= {} for glob '/etc/letsencrypt/live/*/fullchain.pem';
# Debian makes this one for examples.
delete $used{'/etc/ssl/certs/ssl-cert-snakeoil.pem'};
for my $path (sort keys %used) {
    my ($first) = text_of($path) =~ /(-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----)/s;
    row('certificate', $path, $first);
    row('use', $path, $_) for sort keys %{ $used{$path} };
}
for my $file (glob '/etc/letsencrypt/renewal/*.conf') {
    my $text = text_of($file);
    my %set = $text =~ /^(authenticator|installer|server)\s*=\s*(\S+)/mg;
    row('renewal', $file =~ m{/([^/]+)\.conf$}, $set{authenticator}, $set{installer}, $set{server});
}
row('hook', $_) for grep { -f } glob '/etc/letsencrypt/renewal-hooks/*/*';
row('tool', 'certbot', (lines_of(qw(systemctl is-active certbot.timer)))[0] // '')
    if -x '/usr/bin/certbot' || -x '/snap/bin/certbot';
row('tool', 'acme.sh', '') if grep { -d } glob '/root/.acme.sh /home/*/.acme.sh';
row('tool', 'dehydrated', '') if -d '/etc/dehydrated';
row('tool', 'lego', '') if grep { -d } glob '/root/.lego /etc/lego /var/lib/lego';
