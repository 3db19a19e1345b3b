# Versions of PHP with their modules, pools, and the settings that are not as in Debian.
for my $folder (glob '/etc/php/*') {
    my ($version) = $folder =~ m{/(\d[\d.]*)$} or next;
    for my $way (grep { -d "$folder/$_" } qw(apache2 fpm cgi cli)) {
        next unless -f "$folder/$way/php.ini";
        my $active =
              $way eq 'fpm' ? (lines_of('systemctl', 'is-active', "php$version-fpm.service"))[0]
            : $way eq 'apache2' && -e "/etc/apache2/mods-enabled/php$version.load" ? 'active'
            : '';
        row('runs', $version, $way, $active);
        for (glob "$folder/$way/conf.d/*.ini") { row('module', $version, $way, $1) if m{/(?:\d+-)?([^/]+)\.ini$} }
        my $usual = settings(
            $way eq 'cli'
            ? "/usr/lib/php/$version/php.ini-production.cli"
            : "/usr/lib/php/$version/php.ini-production"
        );
        my $own = settings("$folder/$way/php.ini");
        next unless %$usual;
        for (sort keys %$own) { row('setting', $version, $way, $_, $$own{$_}) if ($$usual{$_} // '') ne $$own{$_} }
    }
    my %pools = pools_in(glob "$folder/fpm/pool.d/*.conf");
    for my $name (sort keys %pools) {
        my %set = %{ $pools{$name} };
        row('pool', $version, $name, @set{qw(user listen sessions)});
        my @of_files = map { ($_ // '') =~ m{^(/.+)/} } @set{qw(listen access.log slowlog error_log)};
        my @temporary = map { ($_ // '') =~ m{^(/.+?)/*$} } @set{qw(upload_tmp_dir sys_temp_dir)};
        row('work', $version, $_) for @of_files, @temporary;
    }
}

sub settings {
    my %set = text_of($_[0]) =~ /^\s*([A-Za-z][\w.]*)\s*=[ \t]*(.*?)\s*$/mg;
    return \%set;
}
