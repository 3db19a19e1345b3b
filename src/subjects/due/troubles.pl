# Finds troubles that need a message although the cluster goes on: troubles returns [key, message,
# message when it is over, whether one look is enough] for each.
# $_[0] and $_[1] are the folders with the notes of root and of other users.
# Above this text stand late_jobs and disk_rooms.
sub troubles {
    my ($own, $others) = @_;
    my ($host) = split /\n/, text_of('/proc/sys/kernel/hostname');
    my $state = $own =~ s{/[^/]+$}{}r;
    my $more = 'For details, run: relais status';
    return (
        (
            map {
                my ($name, undef, undef, $what) = split /\t/;
                [$name, "$what on $host is late. $more", "$what on $host works again."]
            } late_jobs($own, $others)
        ),
        (
            map { [
                "disk $_->[0]",
                "The disk of $host is full at $_->[0]: $_->[1]. $more",
                "The disk of $host has room again at $_->[0]."
            ] } full_disks()
        ),
        (
            map { ["kept $_", "$host has set data aside in $_. $more", ''] } grep { -e } split /\n/,
            text_of("$state/set-aside")
        ),
        (
            map { [
                "visitors $_",
                "Visitors of $_ are not all served on $host. $more",
                "No further requests to $_ have failed. If it has few visitors, try it yourself."
            ] } split ' ', text_of($ENV{RELAIS_TROUBLE} // '/run/relais-visitors/trouble')
        ),
        (
            map { [
                'firewall',
                "Firewall rules of the cluster are gone on $host. To restore them, run: relais apply",
                "The firewall of $host lets the cluster in again."
            ] } grep { $_ } lost_rules($state)
        ),
        (
            map { [
                'door',
                "Visitors who come to $host may get no answer: $_. $more",
                "Visitors who come to $host are served again."
            ] } door_fault()
        ),
        table_troubles($host, $more),
        unlogged_tables($host, $more),
    );
}

# As `relais status` judges them: src/subjects/database/mariadb/tables/findings.ts.
sub table_troubles {
    my ($host, $more) = @_;
    my $tables = $ENV{RELAIS_TABLES} // '/usr/local/lib/relais/tables';
    return if !-x $tables;
    my %found = qx($tables troubles 2>/dev/null) =~ /^(\w+)\t(.+)$/mg;
    return ['tables unknown', "The tables of MariaDB on $host can't be listed. $more", ''] if $?;
    my %texts = (
        unsafe => ['are not replicated safely', 'Run: relais tables convert', 'are replicated safely again'],
        differ => ['differ from those of another node', $more, 'are the same as on the other nodes again'],
    );
    return map {
        my ($trouble, $remedy, $end) = @{ $texts{$_} };
        my $subject = "Tables of MariaDB on $host";
        ["tables $_", "$subject $trouble: $found{$_}. $remedy", "$subject $end.", !is_worked_on()]
    } sort keys %found;
}

# The node that accepts writes has them in its report: src/subjects/database/postgresql/closer_look.py.
# A move ends this trouble here and begins it on the other node, so its end gets no message.
sub unlogged_tables {
    my ($host, $more) = @_;
    my $report = text_of($ENV{RELAIS_POSTGRESQL_REPORT} // '/run/relais-database/closer.json');
    return if $report !~ /"unlogged /;
    require JSON::PP;
    my @names = map { /^unlogged ((?:"[^"]*")+|\S+) (.+)/ ? "$1.$2" : () } @{ JSON::PP::decode_json($report)->{needs} };
    splice @names, 5, @names, '...' if @names > 5;
    utf8::encode(my $names = join ', ', @names);
    return ['unlogged', "Unlogged tables of PostgreSQL on $host are not replicated: $names. $more", '', 1];
}

sub is_worked_on { return text_of('/run/relais/lock') =~ /^(\d+)/ && kill 0, $1 }

# In two places, as `relais status` judges it: src/subjects/door/findings.ts.
sub door_fault {
    my $door = $ENV{RELAIS_DOOR} // '/usr/local/lib/relais/door';
    return if !-x $door || is_worked_on();
    my $report = qx($door report 2>/dev/null);
    return 'it does not pass them on' if $report !~ /"runs": true, "error": ""/;
    return 'the name server of the serving node does not answer there' if $report =~ /"nameAnswers": false/;
    return;
}

# As `relais status` judges them: src/work/status/findings/disk.ts.
sub full_disks {
    my %full;
    for (disk_rooms('/var')) {
        my ($size, $free, $inodes, $free_inodes, $mount) = m{ (\d+) (\d+) (\d+|-) (\d+|-) (/[^\t]*)$} or next;
        next if $mount !~ m{^/($|(var|srv|home|tmp|opt|usr)(/|$))};
        $full{$mount} = 'no program can write there' if $size > 16_000 && $free < 2048;
        $full{$mount} = 'it has no inodes left for new files' if $inodes =~ /^[1-9]/ && $free_inodes eq '0';
    }
    return map { [$_, $full{$_}] } sort keys %full;
}

# The rules of relais that were there after the last apply, and are not there now. 0 while somebody works on this node.
sub lost_rules {
    my ($state) = @_;
    my $applied = (stat "$state/applied.json")[9] // return 0;
    return 0 if is_worked_on();
    my %there =
        map { s/^\s+|\s+$//gr => 1 } grep { /comment "relais"/ } qx(nft --stateless --terse list ruleset 2>/dev/null);
    return 0 if $?;
    my ($of, @before) = split /\n/, text_of("$state/firewall-rules");
    if (($of // '') ne $applied) {
        write_text("$state/firewall-rules", join '', map { "$_\n" } $applied, sort keys %there);
        return 0;
    }
    return scalar grep { !$there{$_} } @before;
}
