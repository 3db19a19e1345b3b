# Web servers and the files of their sites.
my %unit = (
    nginx => 'nginx',
    apache2 => 'apache2',
    lighttpd => 'lighttpd',
    caddy => 'caddy',
    haproxy => 'haproxy',
    varnish => 'varnish'
);
my %is_active;
for (lines_of('dpkg-query', '-W', '-f', '${Package} ${Version} ${db:Status-Status}\n', sort keys %unit)) {
    my ($name, $version, $status) = split / /;
    next unless $status eq 'installed';
    my ($state) = (lines_of('systemctl', 'is-active', "$unit{$name}.service"), '');
    $is_active{$name} = $state eq 'active';
    row('server', $name, $version, $state);
}
for (
    ['nginx', '/etc/nginx/sites-enabled/*'],
    ['nginx', '/etc/nginx/conf.d/*.conf'],
    ['apache2', '/etc/apache2/sites-enabled/*.conf']
) {
    my ($server, $files) = @$_;
    row('site', $server, $_, text_of($_, 1 << 18)) for grep { -f } glob $files;
}
# Included files can add names. The arguments are pairs: a server, and the command that prints its configuration.
my %dumps = @ARGV;
row('dump', $_, join "\n", lines_of('sh', '-c', $dumps{$_})) for grep { $is_active{s/^apache$/apache2/r} } keys %dumps;
