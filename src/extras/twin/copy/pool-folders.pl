# Makes the missing folders that the pools below $ARGV[0] name. Without that of a log or socket, php-fpm does not start.
umask 022;
for my $pool (map { values %{ { pools_in(glob "$_/*.conf") } } } glob "$ARGV[0]/*/fpm/pool.d") {
    # Its workers write these, and root the others.
    my @own = (@$pool{qw(sessions upload_tmp_dir sys_temp_dir)}, folders_of($$pool{error_log}));
    my @owner = (getpwnam($$pool{user} // ''))[2, 3];
    for my $path (grep { defined && m{^/} } @own) {
        next if !@owner || -e $path;
        make_all(folders_of($path =~ s{/+$}{}r));
        system 'chown', '-h', join(':', @owner), $path if mkdir $path, 0711;
    }
    make_all(folders_of(@$pool{qw(listen access.log slowlog)}));
}

sub folders_of { return map { ($_ // '') =~ m{^(/.+)/} } @_ }

sub make_all {
    for (@_) { next if system('mkdir', '-p', $_) == 0; print "$_ can't be made\n"; exit 1 }
}
