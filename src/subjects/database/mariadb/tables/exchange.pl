# ==== exchange ====
# The programs of all nodes take the same steps, and tell each other their results in the table relais.exchange.
# Galera keeps the order of commits: a node that sees a result also has all that was written before it.
use strict;
use warnings;

our ($own, @nodes) = ((listed('own'))[0] // '', listed('node'));
our $db;         # the connection for the work
our $max_wait_s; # set while a table is locked: a statement of another node may wait for it, and stop all commits
our $on_delay;   # called each second while a step waits
my ($channel, $meeting, $step, $beats, $beat_at) = (undef, '', 0, 0, 0);

# Waits until the other nodes run the same $verb, and returns the result of $work. If one node fails, all do.
sub together {
    my ($verb, $patience_s, $work) = @_;
    die "MariaDB is not replicated yet: relais apply\n" if !@nodes;
    require Fcntl;
    open my $lock, '>', '/run/relais-tables.lock' or die "/run/relais-tables.lock: $!\n";
    # The automatic conversion may be at work.
    for (my $until = now() + $patience_s; !flock $lock, Fcntl::LOCK_EX() | Fcntl::LOCK_NB(); pause(0.2)) {
        die "Tables are being compared or converted already\n" if now() > $until;
    }
    ($db, $channel) = (open_connection(), open_connection());
    $channel->{on_wait} = sub {
        $on_delay->() if $on_delay && $_[0] > 0.9;
        die "Another node waits for the locked table\n" if $max_wait_s && $_[0] > $max_wait_s;
    };
    meet($verb, $patience_s);
    $db->{on_wait} = \&beat;
    my $result = eval { $work->() };
    return $result if $result;
    my $why = $@;
    kill 'KILL', $db->{pid};
    eval { $channel = open_connection(); publish('failed', $meeting, $why) };
    die $why;
}

# The name of a meeting is made of a random number of each node, so rows of earlier ones never count.
sub meet {
    my ($verb, $patience_s) = @_;
    require Digest::MD5;
    query($channel,
              'CREATE DATABASE IF NOT EXISTS relais; CREATE TABLE IF NOT EXISTS relais.exchange (slot VARBINARY(16), '
            . 'node VARBINARY(255), tag VARBINARY(64), value LONGBLOB, PRIMARY KEY (slot, node)) ENGINE=InnoDB')
        if !eval { read_slot('hello', $verb); 1 };
    publish('hello', $verb, rand . time);
    for (my $until = now() + $patience_s;; pause(0.2)) {
        my %numbers = read_slot('hello', $verb);
        my $name = Digest::MD5::md5_hex(join ' ', map { $numbers{$_} // '' } sort @nodes);
        publish('beat', $meeting = $name, 0) if $name ne $meeting;
        my %present = read_slot('beat', $meeting);
        my @absent = grep { !exists $present{$_} } @nodes or return;
        die "@absent did not take part\n" if now() > $until;
    }
}

# Returns the value of each node for this step. No node is more than one step ahead, so two slots are enough.
sub exchange {
    my ($value) = @_;
    return ($own => $value) if !$channel;
    $step++;
    publish($step % 2, "$meeting $step", $value);
    my ($began, $checked_at, %heard) = (now(), now());
    while (1) {
        my %values = (read_slot($step % 2, "$meeting $step", $own), $own => $value);
        my @absent = grep { !exists $values{$_} } @nodes or return %values;
        pause(now() - $began < 0.5 ? 0.002 : 0.2);
        next if now() - $checked_at < 1;
        $checked_at = now();
        $on_delay->() if $on_delay;
        check_others(\%heard, @absent);
    }
}

# Time is counted in this node's own commits: an ALTER TABLE stops those of all nodes.
sub check_others {
    my ($heard, @absent) = @_;
    my %failed = read_slot('failed', $meeting);
    die "$_: $failed{$_}" for sort keys %failed;
    beat();
    my %latest = read_slot('beat', $meeting);
    for my $node (@absent) {
        my $since = $heard->{ "$node " . ($latest{$node} // '') } //= $beats;
        die "$node no longer takes part\n" if $beats - $since > 6;
    }
    return;
}

sub beat {
    return if !$channel || now() - $beat_at < 5;
    publish('beat', $meeting, ++$beats);
    $beat_at = now();
    return;
}

sub publish {
    my ($slot, $tag, $value) = @_;
    my $values = join ', ', map { literal($_) } $slot, $own, $tag, $value;
    query($channel, "SET wsrep_retry_autocommit = 20; REPLACE INTO relais.exchange VALUES ($values)");
    return;
}

sub read_slot {
    my ($slot, $tag, $except) = map { literal($_ // '') } @_[0 .. 2];
    my $where = "slot = $slot AND tag = $tag AND node <> $except";
    return map { @$_ } query($channel, "SELECT node, value FROM relais.exchange WHERE $where");
}

sub are_equal {
    my (%values) = @_;
    my %distinct = reverse %values;
    return keys %distinct == 1;
}
