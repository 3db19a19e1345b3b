# Writes what this node sees of its cluster for Prometheus: $ARGV[0] is the list of what to look at (see metrics.ts),
# $ARGV[1] the file to write.
# libxml2 prints the XML of Pacemaker, so each tag is matched as it stands.
# Above this text stand %help, the words that describe each metric, and $served,
# a program that prints the certificates that visitors are shown.
my ($list, $target) = @ARGV;
$ENV{LC_ALL} = 'C.UTF-8';

# ---- The text for Prometheus, and other programs ----
my $text = '';

# Adds a metric. Each sample is [value, label => text, ...].
sub metric {
    my ($name, @samples) = @_;
    return unless @samples;
    $text .= "# HELP $name $help{$name}\n# TYPE $name gauge\n";
    for (@samples) {
        my ($value, @labels) = @$_;
        my @pairs;
        while (my ($label, $of) = splice @labels, 0, 2) {
            $of =~ s/([\\"])/\\$1/g;
            $of =~ s/\n/\\n/g;
            push @pairs, qq($label="$of");
        }
        $text .= $name . (@pairs ? '{' . join(',', @pairs) . '}' : '') . " $value\n";
    }
}
open STDERR, '>', '/dev/null';
sub begin { open my $out, '-|', @_ or return; $out }
sub said { my $out = shift or return ''; local $/; <$out> // '' }

# ---- Pacemaker ----
my %plain = (amp => '&', lt => '<', gt => '>', quot => '"', apos => "'");

# Returns the attributes of an XML tag, with entities resolved.
sub attributes {
    my %of = shift =~ /([\w-]+)="([^"]*)"/g;
    s{&(#x?[0-9a-f]+|\w+);}{
        my $c = $1;
        $plain{$c} // ($c =~ m{^#x(.*)} ? chr hex $1 : $c =~ m{^#(.*)} ? chr $1 : '')
    }gei for values %of;
    return \%of;
}

my (@open, @nodes, @resources, %known, $current, %option, $dc);
my $xml = said(begin(qw(crm_mon --one-shot --inactive --output-as=xml)));
while ($xml =~ m{<(/?)([\w-]+)((?:\s+[\w:-]+="[^"]*")*)\s*(/?)>}g) {
    my ($end, $tag, $rest, $empty) = ($1, $2, $3, $4);
    if ($end) { pop @open; next }
    my $of = attributes($rest);
    my $section = @open > 1 ? $open[1]{tag} : '';
    my $parent = @open ? $open[-1]{tag} : '';
    if ($section eq 'summary') {
        %option = %$of if $tag eq 'cluster_options';
        $dc = $of->{name} if $tag eq 'current_dc';
    }
    elsif ($section eq 'nodes' && $tag eq 'node') {
        push @nodes, $of;
    }
    elsif ($section eq 'resources' && $tag eq 'resource') {
        my $within = @open > 2 ? $open[2]{id} // '' : '';
        my %in = map { $_->{tag} => $_->{id} // '' } @open;
        # A clone's instances are one resource that is active on several nodes.
        $current = $known{"$within $of->{id}"} //= do {
            push @resources,
                { %$of, within => $within, group => $in{group} // '', clone => $in{clone} // '', on => [] };
            $resources[-1];
        };
        $current->{now} = lc $of->{role};
    }
    elsif ($section eq 'resources' && $tag eq 'node' && $parent eq 'resource') {
        push @{ $current->{on} }, [$of->{name}, $current->{now}];
    }
    push @open, { tag => $tag, id => $of->{id} } unless $empty;
}

my $self = said(begin(qw(uname -n)));
chomp $self;
my $is = sub { my ($of, $name) = @_; ($of->{$name} // '') eq 'true' };
# Where the cluster does not run, this node is in no state.
metric(
    'ha_cluster_pacemaker_nodes',
    map {
        my $of = $_;
        my $state =
              $is->($of, 'unclean') ? 'unclean'
            : $is->($of, 'pending') ? 'pending'
            : !$is->($of, 'online') ? 'offline'
            : $is->($of, 'shutdown') ? 'shutdown'
            : $is->($of, 'maintenance') ? 'maintenance'
            : $is->($of, 'standby') || $is->($of, 'standby_onfail') ? 'standby'
            : 'online';
        my %now =
            ($state => 1, dc => ($dc // '') eq $of->{name}, online => $state !~ /^(unclean|pending|offline)$/);
        map { [$now{$_} ? 1 : 0, node => $of->{name}, status => $_, type => 'member'] }
            qw(online standby maintenance pending unclean shutdown dc);
    } @nodes ? @nodes : { name => $self }
);
metric(
    'ha_cluster_pacemaker_resources',
    map {
        my $of = $_;
        my @on = @{ $of->{on} };
        my $trouble =
              $is->($of, 'blocked') ? 'blocked'
            : $is->($of, 'failed') ? 'failed'
            : $is->($of, 'orphaned') || $is->($of, 'removed') ? 'orphaned'
            : '';
        map {
            my ($node, $role) = @$_;
            map { [
                $_ eq $trouble || ($_ eq 'active' && @on) ? 1 : 0,
                agent => $of->{resource_agent},
                managed => $of->{managed},
                node => $node,
                resource => $of->{id},
                role => $role,
                status => $_,
                within => $of->{within},
                group => $of->{group},
                clone => $of->{clone}
            ] } qw(active orphaned blocked failed);
        } @on ? @on : ['', 'stopped'];
    } @resources
);
metric('ha_cluster_pacemaker_stonith_enabled',
    [$is->(\%option, 'stonith-enabled') || $is->(\%option, 'fencing-enabled') ? 1 : 0])
    if %option;

# ---- Corosync ----
my $quorum = said(begin(qw(corosync-quorumtool -s)));
my ($quorate, $expected, $total, $needed) = map { $quorum =~ /^$_:\s*(\w+)/m ? $1 : undef } 'Quorate',
    'Expected votes', 'Total votes', 'Quorum';
if (defined $quorate && defined $needed) {
    metric('ha_cluster_corosync_quorate', [$quorate eq 'Yes' ? 1 : 0]);
    metric(
        'ha_cluster_corosync_quorum_votes',
        [$expected, type => 'expected_votes'],
        [$total, type => 'total_votes'],
        [$needed, type => 'quorum']
    );
}

# To a node whose cluster is stopped all links are down: that is no news.
my %online = map { $_->{id} => 1 } grep { $is->($_, 'online') } @nodes;
my @down = grep { $online{$_} } said(begin(qw(corosync-cfgtool -s))) =~ /^\s+nodeid:\s*(\d+):\s+disconnected/mg;
metric('ha_cluster_corosync_ring_errors', [scalar @down]) if @nodes;

# ---- Addresses and pages ----
my (@services, @pages);
if (open my $lines, '<', $list) {
    while (<$lines>) { my ($kind, @of) = split; push @{ $kind eq 'page' ? \@pages : \@services }, \@of }
}
my %held = map { $_ => 1 } said(begin(qw(ip -o address show))) =~ / inet6? ([^ \/]+)/g;
metric('relais_service_node',
    map { [$held{ $_->[1] } ? 1 : 0, service => $_->[0], address => $_->[1], node => $self] } @services);
my (@up, @took);
while (my @some = splice @pages, 0, 10) {
    my @asked = map {
        my ($service, $address, $site, $port, $url) = @$_;
        my $to = $address =~ /:/ ? "[$address]" : $address;
        [
            begin(
                qw(curl --silent --insecure --noproxy * --max-time 3 --user-agent relais --output /dev/null),
                qw(--netrc-optional --netrc-file /etc/relais/health.netrc),
                '--write-out', '%{http_code} %{time_total}', '--connect-to', "::$to:$port", '--', $url
            ),
            service => $service,
            site => $site,
            address => $address
        ];
    } @some;
    for (@asked) {
        my ($out, @labels) = @$_;
        my ($status, $seconds) = split ' ', said($out);
        push @up, [$status >= 100 && $status < 400 || $status == 401 ? 1 : 0, @labels];
        push @took, [$seconds + 0, @labels] if $status >= 100;
    }
}
metric('relais_page_up', @up);
metric('relais_page_duration_seconds', @took);

# ---- What visitors got: see relais-visitors.service ----
if (open my $figures, '<', $ENV{RELAIS_FIGURES} // '/run/relais-visitors/figures') {
    my ($all, %count, $p90_ms);
    ($all, @count{qw(error refused abandoned late)}, $p90_ms) = split ' ', said($figures);
    $all -= $_ for values %count;
    $count{served} = $all;
    metric('relais_visitor_requests', map { [$count{$_}, node => $self, outcome => $_] } sort keys %count);
    metric('relais_visitor_p90_seconds', [$p90_ms / 1000, node => $self]) if $p90_ms;
}

# ---- Certificates ----
my @ends;
for (split /^== /m, said(begin('sh', '-c', $served))) {
    my ($site, $until) = /^(\S+)\n.*^notAfter=([^\n]+)/ms or next;
    my $at = said(begin('date', '-d', $until, '+%s'));
    push @ends, [$at + 0, site => $site, node => $self] if $at;
}
metric('relais_certificate_not_after_timestamp_seconds', @ends);

# ---- Writing the file ----
# As the folder's owner, who could put a link in the file's place: root would write to wherever it leads.
my ($uid, $gid) = (stat $target =~ s/[^\/]*$//r)[4, 5];
$) = "$gid $gid";
$> = $uid;
umask 022;
unlink "$target.new";
open my $file, '>', "$target.new" or exit 1;
print $file $text;
close $file && rename "$target.new", $target or exit 1;
