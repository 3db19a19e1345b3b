# The second half of hand-over.pl, which it follows in one file: whether other nodes have everything,
# and whether this one has.

# Fails where the cluster does not run.
# The CIB may lack the attribute, or have an older value (docs/decisions/address.md): then all are written again.
sub mark {
    my ($service, $value) = @_;
    my $name = "files-complete-$service->{name}";
    return system(
        "{ attrd_updater --name '$name' --update $value --delay 0 &&
        { crm_attribute --quiet --query --lifetime reboot --name '$name' | grep -qx $value ||
        attrd_updater --refresh; }; } >/dev/null 2>&1"
    ) == 0;
}

# A line whenever there is news: `waiting FILES BYTES NODE`. Then `complete`, or why it can not be: `refused REASON`.
sub prepare {
    my (@names) = @_;
    $| = 1;
    my %is_wanted = map { $_ => 1 } @names;
    my $refuse = sub { print "refused @_\n"; exit 1 };
    for my $service (services(sub { $is_wanted{ $_[0] } })) {
        for my $user (sort keys %{ $service->{folders} }) {
            my @folders = (@{ $service->{folders}{$user} }, $snapshots);
            my $why = trouble($user, @folders);
            $refuse->($why) if defined $why;
            my $peers = await_peers($user);
            $refuse->(
                "no other node is connected by TCP port 22000 and up, or relais-files\@$user.service does not run there"
            ) if !%$peers;
            my $end = time + 60;
            sleep 0.5 while is_holding(@folders) && time < $end;
            $refuse->('files from before the last boot are not compared with those of another node yet')
                if is_holding(@folders);
            scan_changed($user, $_) for @folders;
            # Visitors get such a file only from this node, so it is missed only if they leave.
            for my $folder (is_here($service->{ip}) ? @folders : ()) {
                my ($name) = refused_names($user, $folder) or next;
                utf8::encode($name);
                $refuse->("$folder/$name needs another name: its name is in Latin-1, or has separate accents");
            }
            my $began = time;
            my ($least, $last, $since) = (9**20, '', $began);
            while (my %missing = %{ missing($user, $peers, @folders) }) {
                my ($node) = sort keys %missing;
                my ($files, $bytes) = @{ $missing{$node} }{qw(files bytes)};
                last if time > $began + 5 && !grep { !is_little($_) } values %missing;
                my $news = "waiting $files $bytes $node\n";
                print $news if $news ne $last;
                $last = $news;
                # As long as it gets less it is waited for.
                ($least, $since) = ($bytes + $files, time) if $bytes + $files < $least;
                $refuse->("$node lacks $files files, and got none for a minute") if time > $since + 60;
                sleep 0.2;
            }
        }
    }
    print "complete\n";
    return;
}

# After a boot, Syncthing may need a minute to connect again.
sub await_peers {
    my ($user) = @_;
    my $end = time + 90;
    while (1) {
        my $peers = peers($user);
        return $peers if %$peers || time >= $end;
        sleep 0.5;
    }
}

# Nodes that do not have them would begin with empty databases, and what is here would have to give way.
# Where the address is here already, it stays.
sub first {
    my (@nodes) = @_;
    for my $service (services(sub { 1 })) {
        next if is_here($service->{ip});
        for my $user (sort keys %{ $service->{folders} }) {
            my $state = "/var/lib/relais-files/$user/databases";
            next if system('grep', '-qs', '^database', "$state/" . Sys::Hostname::hostname() . '/list') != 0;
            my %missing = map { $_ => 1 } @nodes;
            my $began = time;
            while (%missing) {
                my %connected = map { $_ => 1 } values %{ peers($user) };
                delete @missing{ grep { $connected{$_} && -e "$state/$_/list" } keys %missing };
                last if !%missing;
                die join(', ', sort keys %missing),
                    " can't be reached on TCP port 22000 and up, "
                    . "and does not get the SQLite databases of $service->{name}\n"
                    if time > $began + 60;
                sleep 0.2;
            }
            run_databases($user, 'first', $service->{ip}, @{ $service->{folders}{$user} })
                or die "$service->{name}: its SQLite databases can't be copied\n";
            api($user, 'POST', "db/scan?folder=$snapshots");
            await_complete($user, peers($user), 3600, 0, $snapshots)
                or die "$service->{name}: its SQLite databases did not arrive within an hour\n";
        }
    }
    return;
}

# Why this node can not hand over, or take, all of these folders; undefined where it can.
sub trouble {
    my ($user, @folders) = @_;
    for my $folder (@folders) {
        my $state = api($user, 'GET', 'db/status?folder=' . encode($folder));
        return "relais-files\@$user.service does not answer" if !$state;
        return "$folder: $state->{error}" if $state->{error};
        next if !$state->{errors};
        my @all = errors($user, $folder);
        my ($first) = grep { !is_about_name($_) } @all;
        next if @all && !$first;
        my $example = $first ? ", such as $first->{path}: $first->{error}" : '';
        utf8::encode($example);
        return "$folder: $state->{errors} files are not copied$example";
    }
    return;
}

sub errors {
    my ($user, $folder) = @_;
    return @{ (api($user, 'GET', 'folder/errors?folder=' . encode($folder)) // {})->{errors} // [] };
}

# Syncthing sends only names in UTF-8 with composed letters. A node that has another name lacks nothing.
sub is_about_name { my ($error) = @_; return $error->{error} =~ /item is not in [\w ]*UTF8 \w+(?: form)?$/ }

# Syncthing misses the deletion of a name in Latin-1, so it scans the folders of such names again.
sub refused_names {
    my ($user, $folder) = @_;
    my $list = sub { map { $_->{path} } grep { is_about_name($_) } errors($user, $folder) };
    my %parents = map { (m{^(.*)/}s ? $1 : '') => 1 } $list->() or return;
    my @subs = $parents{''} || keys %parents > 300 ? () : sort keys %parents;
    utf8::encode($_) for @subs;
    api($user, 'POST', 'db/scan?folder=' . encode($folder) . join '', map { '&sub=' . encode($_) } @subs);
    return $list->();
}

# Whether files wait for a comparison with another node's. Syncthing counts them as neither there nor missing.
sub is_holding { return scalar grep { -s "$_/.stfolder/held" } @_ }

sub has_all {
    my ($user, @folders) = @_;
    return 0 if -e "/var/lib/relais-files/$user/behind";
    return 0 if !%{ peers($user) };
    return 0 if defined trouble($user, @folders);
    return !grep {
        my $s = api($user, 'GET', 'db/status?folder=' . encode($_));
        !$s || $s->{needTotalItems} || $s->{state} =~ /scan/
    } @folders;
}

# A node that misses something for half a minute is no home for the address,
# but stays one for what was written this second.
sub watch {
    my (%children, %views, %marked, %complete_at);
    my $program_at = (stat $0)[9];
    local $SIG{TERM} = sub { kill 'TERM', values %children; exit 0 };
    # systemd starts a newer version of it.
    while ((stat $0)[9] == $program_at) {
        for my $service (services(sub { 1 })) {
            my $name = $service->{name};
            my $is_complete = 1;
            for my $user (sort keys %{ $service->{folders} }) {
                my @folders = @{ $service->{folders}{$user} };
                my $key = "$name $user @folders";
                # Under `as-owner`, it sees the folder that was there at its start, and no disk that came later.
                my $view = keeps_owners($user) ? join ' ', map { (stat)[0, 1] } @folders : '';
                kill 'TERM', $children{$key} if $children{$key} && $views{$key} ne $view;
                if (!$children{$key} || waitpid($children{$key}, 1) != 0) {
                    $views{$key} = $view;
                    defined($children{$key} = fork) or next;
                    if (!$children{$key}) {
                        $ENV{STATE_DIRECTORY} = "/var/lib/relais-files/$user";
                        exec as($user, $databases, 'watch', $service->{ip}, @folders) or exit 1;
                    }
                }
                $is_complete &&= is_here($service->{ip}) || has_all($user, @folders, $snapshots);
            }
            $complete_at{$name} = time if $is_complete;
            my $value = $is_complete || time < ($complete_at{$name} // 0) + 30 ? 1 : 0;
            my ($last, $at) = @{ $marked{$name} // ['', 0] };
            if ($value ne $last || time > $at + 30) {
                $marked{$name} = mark($service, $value) ? [$value, time] : ['', 0];
            }
        }
        sleep 5;
    }
    kill 'TERM', values %children;
    return;
}

chdir '/';
my ($what, @names) = @ARGV;
my %work = (
    send => \&send_most, leave => \&leave, left => \&left, arrive => \&arrive,
    first => \&first, prepare => \&prepare, watch => \&watch,
);
my $work = $work{ $what // '' }
    or die "usage: hand-over first NODE... | send | leave | left | arrive | prepare SERVICE... | watch\n";
$work->(@names);
