# Returns the pools in these files of php-fpm: a name => its settings. A later section of the same name adds to them.
sub pools_in {
    my (%pools, $name);
    for (map { split /\n/, text_of($_) } @_) {
        if (/^\s*\[([^\]]+)\]/) { $name = $1; next }
        my ($key, @value) = /^\s*([\w.\[\]]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^;]*[^;\s]))/ or next;
        next if lc($name // 'global') eq 'global';
        $key =~ s/^php_(?:admin_)?value\[(.*)\]$/$1/;
        $pools{$name}{$key} = (grep {defined} @value)[0] =~ s/\$pool/$name/gr;
    }
    for my $pool (values %pools) {
        $$pool{user} = getpwuid($1) // $1 if ($$pool{user} // '') =~ /^(\d+)$/;
        # A depth and a mode may stand before it.
        $$pool{sessions} = $1 if ($$pool{'session.save_path'} // '') =~ m{^(?:\d+;)*(/.*?)/*$};
    }
    return %pools;
}
