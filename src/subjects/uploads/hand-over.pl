#!/usr/bin/perl
# Made by relais: has a service's files and SQLite databases arrive on the other nodes before its address does.
#
#   hand-over send [FOLDER...]     before the address leaves this node: most goes over while visitors are served
#   hand-over leave [FOLDER...]    while they wait: the last snapshots and files go over
#   hand-over left [FOLDER...]     after it has left: what late requests wrote goes over
#   hand-over arrive [FOLDER...]   before it comes to this node: the newest snapshots are put in place
#   hand-over first NODE...        before the address starts for the first time:
#                                  the other nodes, these, get the databases that only this one has
#   hand-over prepare SERVICE...   for relais: waits until the other nodes have all, while visitors are served;
#                                  says what is missing
#   hand-over watch                for as long as it runs: takes and places snapshots,
#                                  and keeps the node attribute files-complete-SERVICE
#
# The first four are steps of relais/hand_over/order.py, which has the address in OCF_RESKEY_ip, and limits their time.
use strict;
use warnings;
use Time::HiRes qw(sleep time);
# Visitors wait for `arrive`, which asks no Syncthing. Loading these is most of its time.
if (($ARGV[0] // '') ne 'arrive') { require $_ for qw(IO/Socket/UNIX.pm JSON/PP.pm Sys/Hostname.pm Time/Local.pm) }

my $list = '/etc/relais/hand-over';
my $databases = '/usr/local/lib/relais/databases';
my $snapshots = 'relais-databases';
our $answer_s = 30;

# ---- The services, and Syncthing ----
sub note {
    require Sys::Syslog;
    Sys::Syslog::openlog('relais', '', 'daemon');
    Sys::Syslog::syslog('notice', '%s', $_[0]);
    return;
}

# Lines of the list: a service, its address, a folder. The folder's owner runs the Syncthing that copies it.
sub services {
    my ($is_wanted) = @_;
    my (%services, %is_on_volume);
    $is_on_volume{$_} = 1 for map { split /\n/, text_of($_) } glob '/var/lib/relais-volumes/*/folders';
    open my $in, '<', $list or return;
    while (<$in>) {
        my ($name, $ip, $folder) = /^(\S+) (\S+) (.+)$/ or next;
        my $uid = (stat $folder)[4] // next;
        # The user of containers may have the number of another account. Root has their folder once it is mirrored.
        my $own = $folder =~ m{^/srv/volumes/([^/]{1,24})} ? 'compose-' . lc $1 : '';
        my $user = (getpwnam($own) // -1) == $uid ? $own : getpwuid($uid) // next;
        next if $own && !$uid || $is_on_volume{$folder} || !$is_wanted->($name, $ip, $folder);
        $services{$name} ||= { name => $name, ip => $ip, folders => {} };
        push @{ $services{$name}{folders}{$user} }, $folder;
    }
    return map { $services{$_} } sort keys %services;
}

sub encode { my ($text) = @_; $text =~ s/([^\w.~-])/sprintf '%%%02X', ord $1/ge; return $text }

# Syncthing's REST API. Undefined where it does not answer.
sub api {
    my ($user, $method, $path) = @_;
    local $SIG{PIPE} = 'IGNORE';
    my $answer = eval {
        local $SIG{ALRM} = sub { die "no answer\n" };
        alarm $answer_s;
        my $socket = IO::Socket::UNIX->new(Peer => "/run/relais-files/$user/api.sock") or die "$!\n";
        print {$socket}
            "$method /rest/$path HTTP/1.0\r\nHost: localhost\r\nX-API-Key: relais\r\nContent-Length: 0\r\n\r\n";
        local $/;
        my ($head, $body) = split /\r\n\r\n/, scalar <$socket>, 2;
        alarm 0;
        die "$head\n" if $head !~ m{^HTTP/\S+ 2};
        length $body ? JSON::PP::decode_json($body) : {};
    };
    # After a refused connection, too: the signal would end this program.
    alarm 0;
    return $answer;
}

# The other nodes' names by their device ids: those that are connected. $target: only this one, if it is.
sub peers {
    my ($user, $target) = @_;
    my $connections = (api($user, 'GET', 'system/connections') // {})->{connections} // {};
    my %names = map { $_->{deviceID} => $_->{name} } @{ api($user, 'GET', 'config/devices') // [] };
    my @connected = grep { $connections->{$_}{connected} && $names{$_} } sort keys %$connections;
    my @wanted = grep { ($target // '') eq $names{$_} } @connected;
    return { map { $_ => $names{$_} } @wanted ? @wanted : @connected };
}

# When the folder was looked at before in this move: visitors do not wait for the same files twice.
my %scanned_at;

# Has Syncthing look at what changed since its last full scan: it may not have been told of it,
# and all else would take it long.
sub scan_changed {
    my ($user, $folder) = @_;
    my $now = time;
    my $last = ((api($user, 'GET', 'stats/folder') // {})->{$folder} // {})->{lastScan} // '';
    my ($y, $mo, $d, $h, $mi, $s, $sign, $zh, $zm) =
        $last =~ /^(\d+)-(\d+)-(\d+)T(\d+):(\d+):(\d+)[.\d]*(?:Z|([+-])(\d+):(\d+))$/;
    my @subs;
    my $since =
          $scanned_at{$folder}
        ? $scanned_at{$folder} - 2
        : $y && $y > 2000
        ? Time::Local::timegm($s, $mi, $h, $d, $mo - 1, $y) - ($sign ? "${sign}1" * ($zh * 3600 + $zm * 60) : 0) - 60
        : $now;
    # Where the clock was set back, nothing would be new.
    if ($since < $now) {
        open my $found, '-|', as($user, 'find', $folder, '-type', 'f', '-newerct', "\@$since", '-printf', '%P\\0')
            or return;
        local $/ = "\0";
        while (defined(my $name = <$found>)) {
            chomp $name;
            push @subs, $name if $name !~ m{^\.st|(?:^|/)\.syncthing\.};
            last if @subs > 300;
        }
        return if !@subs;
    }
    my $query = @subs && @subs <= 300 ? join '', map { '&sub=' . encode($_) } @subs : '';
    my $answer = api($user, 'POST', 'db/scan?folder=' . encode($folder) . $query);
    $scanned_at{$folder} = $now if $answer;
    return $answer;
}

sub keeps_owners { my ($user) = @_; return -e "/etc/relais/files/$user.owners" }

sub as {
    my ($user, @command) = @_;
    return ('/usr/local/lib/relais/as-owner', $user, @command) if keeps_owners($user);
    return ('setpriv', '--reuid', $user, '--regid', (getpwnam $user)[3], '--init-groups', '--', @command);
}

sub run_databases {
    my ($user, @words) = @_;
    my $state = local $ENV{STATE_DIRECTORY} = "/var/lib/relais-files/$user";
    # Visitors wait for these two, and most users have no database.
    return 1 if $words[0] =~ /^(?:last|place)$/ && !grep { -s } glob "$state/databases/*/list $state/writes-held-*";
    return system(as($user, 'timeout', $words[0] eq 'first' ? 3600 : 60, $databases, @words)) == 0;
}

# Returns what the others lack of these folders, by node: files and bytes.
sub missing {
    my ($user, $peers, @folders) = @_;
    my %missing;
    for my $id (keys %$peers) {
        for my $folder (@folders) {
            my $state = api($user, 'GET', 'db/completion?folder=' . encode($folder) . "&device=$id") or next;
            my $items = $state->{needItems} + $state->{needDeletes} or next;
            $missing{ $peers->{$id} }{files} += $items;
            $missing{ $peers->{$id} }{bytes} += $state->{needBytes};
        }
    }
    return \%missing;
}

# While visitors write there is always something on its way: what the hand-over itself can wait for.
sub is_little { my ($missing) = @_; return $missing->{files} <= 100 && $missing->{bytes} < 20e6 }

# Whether the others have all within the limit; $is_served: all but a little is enough after two seconds.
sub await_complete {
    my ($user, $peers, $limit_s, $is_served, @folders) = @_;
    my ($began, $asked_at) = (time, time);
    while (my %missing = %{ missing($user, $peers, @folders) }) {
        return 1 if $is_served && time > $began + 2 && !grep { !is_little($_) } values %missing;
        return 0 if time > $began + $limit_s;
        if ($ENV{OCF_RESKEY_ip} && time > $asked_at + 2) {
            return 0 if are_lost(keys %missing);
            $asked_at = time;
        }
        sleep 0.05;
    }
    return 1;
}

# Syncthing counts a node without power as connected for minutes.
sub are_lost {
    my (@nodes) = @_;
    my %is_member = map { $_ => 1 } split ' ', `timeout 2 crm_node --partition 2>/dev/null`;
    return %is_member && !grep { $is_member{$_} } @nodes;
}

# ---- The steps of a hand-over ----
my $address = $ENV{OCF_RESKEY_ip} // '';

sub text_of { open my $in, '<', $_[0] or return ''; local $/; return scalar(<$in>) // '' }

# Whether the next node refuses visitors until it has caught up: current/service.py.
sub is_next_behind {
    my $state = eval { JSON::PP::decode_json(text_of('/run/relais-current/state')) } or return 0;
    return scalar grep { $_ eq ($ENV{RELAIS_MOVE_TO} // '') } @{ $state->{behind} };
}

# A node that has just returned fetches nothing until it has compared its folders. Visitors need not wait for that if
# this node has served none, or if the next one refuses them anyway, and starts no program on old files.
sub is_wait_useless {
    my $is_useless = text_of('/run/relais-behind/files') =~ /outdated/
        || is_next_behind() && text_of("/etc/relais/moves/$address.json") !~ /"kind":"exclusive"/;
    return $is_useless && `systemctl is-system-running` !~ /stopping/;
}

# Snapshots and files of these services go to the others. Each owner has a process, because visitors wait for all.
# With a limit of 0, the snapshots are only taken.
sub hand_over {
    my ($what, $limit_s, @services) = @_;
    for my $service (@services) {
        my ($first, @others) = sort keys %{ $service->{folders} } or next;
        my @children;
        for my $user (@others) {
            my $pid = pipe(my $from, my $to) ? fork : undef;
            if ($pid) { push @children, [$pid, $from]; next }
            hand_over_user($what, $limit_s, $service, $user);
            next if !defined $pid;
            print {$to} "$scanned_at{$_} $_\n" for grep { $scanned_at{$_} } @{ $service->{folders}{$user} };
            exit 0;
        }
        hand_over_user($what, $limit_s, $service, $first);
        for my $child (@children) {
            my ($pid, $from) = @$child;
            while (my $line = <$from>) { $scanned_at{$2} = $1 if $line =~ /^(\S+) (.+)/ }
            waitpid $pid, 0;
        }
    }
    return;
}

sub hand_over_user {
    my ($what, $limit_s, $service, $user) = @_;
    my @folders = @{ $service->{folders}{$user} };
    my $peers = $limit_s ? peers($user, $ENV{RELAIS_MOVE_TO}) : {};
    run_databases($user, $what, @folders) or note("$service->{name}: not all SQLite databases of $user went over");
    # That step may have waited for a node that has just returned.
    $peers = peers($user, $ENV{RELAIS_MOVE_TO}) if $what eq 'last' && !%$peers;
    return if !%$peers;
    # A scan waits for the files that Syncthing still fetches from a lost node. A live move ends at such a loss.
    my $is_alone = !$ENV{OCF_RESKEY_CRM_meta_migrate_target} && are_lost(values %$peers);
    local $answer_s = $is_alone ? 2 : $answer_s;
    api($user, 'POST', "db/scan?folder=$snapshots");
    scan_changed($user, $_) for @folders;
    return if await_complete($user, $peers, $limit_s, $what eq 'take', @folders, $snapshots);
    my $missing = missing($user, $peers, @folders, $snapshots);
    note("$service->{name} leaves, and $_ still lacks $missing->{$_}{files} files") for sort keys %$missing;
    return;
}

sub send_most {
    my @services = own_services(@_) or return;
    note_leaving();
    my $began = time;
    sleep 0.2 while is_next_behind() && time < $began + 30;
    hand_over('take', $began + 31 - time, @services);
    note_step('sent', @services);
    return;
}

sub leave {
    my @services = own_services(@_) or return;
    # During an apply, an address agent may call this directly. Pacemaker also stops what does not run.
    return if !@_ && !is_here($address);
    note_leaving();
    # Only this step searches the folders for new databases.
    hand_over('take', 0, @services) if last_step(@services) eq '';
    # First, because `left` has to allow writes again even if this process is killed.
    note_step('released', @services);
    hand_over('last', is_wait_useless() ? 0.1 : 60, @services);
    return;
}

sub left {
    my @services = own_services(@_) or return;
    note_leaving();
    hand_over('left', 20, @services) if last_step(@services) eq 'released';
    unlink step_file(@services);
    return;
}

# Its time tells /usr/local/lib/relais/files until when visitors wrote here.
sub note_leaving { open my $stamp, '>', "/run/relais-left-$address"; return }

# Without folders, it has all of the address.
sub own_services {
    my %is_wanted = map { $_ => 1 } @_;
    return services(sub { $_[1] eq $address && (!%is_wanted || $is_wanted{ $_[2] }) });
}

sub step_file { return "/run/relais-files-step-$address-" . (sort keys %{ $_[0]{folders} })[0] }

sub note_step {
    my ($step, @services) = @_;
    open my $note, '>', step_file(@services) or return;
    print {$note} "$step\n", map { "$scanned_at{$_} $_\n" } sort keys %scanned_at;
    return;
}

# Returns '' if there was none in this move.
sub last_step {
    open my $note, '<', step_file(@_) or return '';
    chomp(my ($step, @scans) = <$note>);
    %scanned_at = map { reverse split / /, $_, 2 } @scans;
    return $step // '';
}

sub arrive {
    my @services = own_services(@_) or return;
    unlink step_file(@services);
    for my $service (@services) {
        run_databases($_, 'place', @{ $service->{folders}{$_} }) for sort keys %{ $service->{folders} };
    }
    return;
}
