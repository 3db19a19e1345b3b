# Web servers and the files of their sites.
my %unit = (
    nginx => 'nginx',
    apache2 => 'apache2',
    lighttpd => 'lighttpd',
    caddy => 'caddy',
    haproxy => 'haproxy',
    varnish => 'varnish'
);
for (lines_of('dpkg-query', '-W', '-f', '${Package} ${Version} ${db:Status-Status}\n', sort keys %unit)) {
    my ($name, $version, $status) = split / /;
    next unless $status eq 'installed';
    row('server', $name, $version, (lines_of('systemctl', 'is-active', "$unit{$name}.service"))[0]);
}
for (
    ['nginx', '/etc/nginx/sites-enabled/*'],
    ['nginx', '/etc/nginx/conf.d/*.conf'],
    ['apache2', '/etc/apache2/sites-enabled/*.conf']
) {
    my ($server, $files) = @$_;
    row('site', $server, $_, text_of($_, 1 << 18)) for grep { -f } glob $files;
}
