# The commands for the units of the jobs, and for Pacemaker. Above this text stand record.pl and due-times.pl,
# and below it before-move.pl.
#
#   begin SERVICE JOB   before a run: succeeds only where the job has to run
#   end SERVICE JOB     after a run: notes its result
#   show                for `relais status`
#   follow              runs all the time: writes the record of the node with the jobs to the disk of this one
#   catch-up SERVICE    starts what should have begun
#   rest ADDRESS        before a database leaves: lets the runs at that address end
#   start, stop, monitor, meta-data   of Pacemaker, for the service $OCF_RESKEY_service
use strict;
use warnings;
no warnings 'shadow';
use Fcntl qw(LOCK_EX LOCK_NB LOCK_SH);

our $state;

# A planned move waits so long for a job that runs, while visitors are served.
my $patience = 30;

my $rings = '/var/lib/corosync/ringid_*';
my $count_messages = '/usr/local/lib/relais/count-messages';

my ($action, $service, $job) = @ARGV;
$action //= '';
$service //= $ENV{OCF_RESKEY_service} // '';
die "It is not clear which service is meant.\n"
    if $action =~ /^(?:begin|end|start|stop|monitor|catch-up)$/ && $service !~ /\A[\w-]+\z/;
mkdir $state if $> == 0;

exit begin() if $action eq 'begin';
exit end_run() if $action eq 'end';
exit catch_up(5) if $action eq 'catch-up';
exit follow() if $action eq 'follow';
exit rest($service) if $action eq 'rest';
exit show() if $action eq 'show';
exit take() if $action eq 'start';
exit release() if $action eq 'stop';
exit monitor() if $action eq 'monitor';
if ($action eq 'meta-data') { print meta_data(); exit 0 }
exit($action eq 'validate-all' ? 0 : 3);

sub wait_for { select undef, undef, undef, $_[0] }
sub uptime { return (split ' ', text_of('/proc/uptime'))[0] }
sub unit_of { return "relais-job-$service:$_[0].service" }

# Rows of the list: node NAME, service NAME ADDRESS READY-ATTRIBUTE, job SERVICE NAME REPEAT CALENDAR.
sub jobs { return grep { $_->[0] eq $service } rows('job') }

# The turn of this node while Pacemaker has the jobs here, otherwise ''.
sub turn { return text_of("$state/$service.turn") }

# Whether PostgreSQL is about to move first: /usr/local/lib/relais/dependent-work
sub is_resting {
    my ($row) = grep { $_->[0] eq $service } rows('service') or return 0;
    open my $lock, '<', "/run/relais-work-rests-$row->[1]" or return 0;
    return !flock $lock, LOCK_SH | LOCK_NB;
}

# Returns the kinds of data of which this node may lack a part. With `files`, that holds for the record, too.
sub marks { return map { m{([^/]+)\z} } glob "$state/../relais-behind/*" }
sub may_lack_runs { return scalar grep { $_ eq 'files' } marks() }

# As Pacemaker's user, and apart from the job, which must not wait for it.
sub send_notice {
    my $notify = '/usr/local/lib/relais/notify';
    system qw(systemd-run --quiet --no-block --collect --uid=hacluster), $notify, 'tell', $_[0] if -x $notify;
}

# Before a run ---------------------------------------------------------------------------------------------------------

# The unit's ExecCondition=: with 1, systemd skips the run, and does not count it as failed (systemd.service(5)).
sub begin {
    # Started by its timer, or by catch_up() below. Otherwise by an admin, at any time.
    my $by_clock = unlink("$state/$service:$job.late") || $ENV{TRIGGER_UNIT};
    my $turn = turn();
    if (marks()) {
        print "$job does not run, because this node may lack data. See: relais status\n" if !$by_clock;
        return 1;
    }
    if ($turn eq '') {
        print "$job runs only on the node with the address of $service.\n" if !$by_clock;
        return 1;
    }
    my ($row) = grep { $_->[1] eq $job } jobs();
    return 1 if !$row || $by_clock && !is_due($row, own_record($service)->{jobs}{$job});
    # First the mark, then the question: release() looks in the other order, so it finds each run that begins.
    my $mark = "$state/$service:$job.runs";
    write_text($mark, '');
    my $is_resting = is_resting();
    return 0 if !$is_resting && turn() eq $turn && claim();
    unlink $mark;
    print $is_resting ? "$service is moving to another node. "
        : "The cluster does not confirm that this node has the address of $service. ",
        $by_clock ? "The job is tried again in some seconds.\n" : "Try again in some seconds.\n";
    return 1;
}

# Writes the run into the record of all nodes. It may begin only when they have it: one of them may take over next.
sub claim {
    my $ring = ring();
    return 0 if !is_in_charge($ring);
    my $former;
    my $claim = change_record($service, sub {
        my ($record) = @_;
        $former = $record->{jobs}{$job};
        my $before = !$former ? 'ok' : $former->{state} eq 'running' ? $former->{before} : $former->{state};
        $record->{jobs}{$job} = { begun => time, node => node_name(), state => 'running', ended => 0 };
        $record->{jobs}{$job}{before} = $before;
    });
    return 1 if is_delivered($claim) && ring() eq $ring;
    change_record($service, sub {
        my ($record) = @_;
        if ($former) { $record->{jobs}{$job} = $former } else { delete $record->{jobs}{$job} }
        return 1;
    });
    return 0;
}

# A machine that was frozen, or lost its network, may have lost the service without knowing it. That needs a new ring,
# so one proof counts for a ring, as long as catch_up() shows that the machine is not frozen.
sub is_in_charge {
    my ($ring) = @_;
    return 1 if is_proven($ring);
    # Two values: see is_delivered().
    for my $value (map { "$$." . uptime() . ".$_" } 1, 2) {
        set_value("relais-echo-$service.$job", $value, node_name());
        awaited(sub { (values_of("relais-echo-$service.$job")->{ node_name() } // '') eq $value }) or return 0;
    }
    # Nodes that have just found each other need a moment to exchange their values.
    wait_for(2) if grep { abs(time - (stat)[9]) < 10 } glob $rings;
    return 0 if is_replaced() || `crm_node --quorum 2>/dev/null` !~ /^1/ || ring() ne $ring;
    write_text("$state/$service.ring", time . " $ring");
    return 1;
}

sub is_proven {
    my ($at, $ring) = split / /, text_of("$state/$service.ring"), 2;
    return $at && $ring eq $_[0] && abs(time - $at) < 15;
}

# Whether another node has taken the jobs over. Only take() writes this value, so no node overwrites that of another.
sub is_replaced { my $turn = turn() || 0; return grep { $_ > $turn } values %{ values_of("relais-turn-$service") } }

# A value comes back through Corosync, but also without the other nodes if this one has the token just then. A second
# value needs the token again: so the others have got the first one, or the nodes have formed a new ring.
sub is_delivered {
    my ($record) = @_;
    my $is_at = sub { my $shared = shared_records($service); !grep { is_behind($shared->{$_}, $record) } @_ };
    return awaited(sub { $is_at->(other_nodes()) })
        && awaited(sub { share_record($service, $record, node_name()); $is_at->(node_name()) });
}

sub is_behind { my ($copy, $record) = @_; return !$copy || is_newer($record, $copy) }

sub awaited {
    my ($is_there) = @_;
    my $until = uptime() + 15;
    for (my $pause = 0.05; !$is_there->(); $pause *= 2) {
        return 0 if uptime() > $until;
        wait_for($pause < 1 ? $pause : 1);
    }
    return 1;
}

# Corosync stores the id of each new ring before it delivers a message there.
sub ring { return unpack 'H*', join '', map { text_of($_) } glob $rings }

# Nodes that joined later lack the record. A node with a higher turn has taken over, and knows better.
# With `all`, every value is sent: after a join, the nodes may see different values of one node.
sub update_others {
    my ($which) = @_;
    my $shared = shared_records($service);
    my $lock = lock_record($service);
    my $own = own_record($service);
    return if grep { $_->{turn} > $own->{turn} } values %$shared;
    my @behind = grep { is_behind($shared->{$_}, $own) } other_nodes();
    share_record($service, $own, $which eq 'all' ? (node_name(), other_nodes()) : @behind);
}

sub is_due {
    my ($row, $run) = @_;
    my (undef, $name, $repeat, $calendar) = @$row;
    return 1 if $run && $run->{state} eq 'cut' && $repeat eq 'repeat';
    my $due = due_time($service, $name, $calendar, $run);
    return $due && $due <= time;
}

# After a run ----------------------------------------------------------------------------------------------------------

# The unit's ExecStopPost=, with the result in the environment: systemd.exec(5).
sub end_run {
    my ($result, $code, $status) = map { $ENV{$_} // '' } qw(SERVICE_RESULT EXIT_CODE EXIT_STATUS);
    return 0 if $result eq 'exec-condition';
    unlink "$state/$service:$job.runs";
    my $how = $code eq 'exited' && $status eq '0' ? 'ok' : -e "$state/$service.leaving" ? 'cut' : $status || $result;
    my $before;
    change_record($service, sub {
        my $run = $_[0]{jobs}{$job};
        return 0 if !$run || $run->{state} ne 'running' || $run->{node} ne node_name();
        $before = $run->{before};
        @$run{qw(state ended)} = ($how, time);
    }) or return 0;
    report($job, $before, $how);
    return 0;
}

# One notice when a job begins to fail, and one when it works again.
sub report {
    my ($name, $before, $how) = @_;
    my $here = node_name();
    my ($row) = grep { $_->[1] eq $name } jobs();
    my $text = "The job $name of $service " . (
          $how eq 'ok'  ? 'works again.'
        : $how eq 'cut' ? 'was cut off, and its result is unknown.'
        :                 "failed on $here ($how).");
    # A node that lost its power could not write this into its own journal.
    system qw(logger --priority warning --tag), "$service:$name", $text if $how eq 'cut';
    return if $how eq $before || $how eq 'cut' && $row && $row->[2] eq 'repeat' || $how eq 'ok' && $before eq 'cut';
    send_notice($how eq 'ok' ? $text : "$text To see what to do, run: relais status");
}

# On the other nodes ---------------------------------------------------------------------------------------------------

# After a power cut of all nodes, this one may return alone. systemd starts a newer version of this program.
sub follow {
    my $program_at = (stat $0)[9];
    my ($counter, $counter_pid);
    my ($count, %answers) = (0);
    do {
        for (rows('service')) {
            $service = $_->[0];
            # Asks twice after each message of Corosync: the first question may overtake it.
            next if turn() ne '' || ($answers{$service} // 0) >= 2;
            my @shared = values %{ shared_records($service) };
            learn_record($service, @shared);
            $answers{$service}++ if @shared;
        }
        # An apply writes that program after this one.
        $counter_pid ||= -x $count_messages && open $counter, '-|', $count_messages;
        my $before = $count;
        $count = await_count($counter_pid ? $counter : ());
        %answers = () if !$count || $count != $before;
    } while (stat $0)[9] == $program_at;
    kill 'KILL', $counter_pid if $counter_pid;
    return 0;
}

# Returns the number of Corosync's messages after about a second, or 0 if it is unknown.
sub await_count {
    my ($counter) = @_;
    if ($counter) {
        vec(my $waiting = '', fileno $counter, 1) = 1;
        return 0 if select($waiting, undef, undef, 1.02) < 1;
        if (sysread $counter, my $lines, 65536) { return $lines =~ /(\d+)\n\z/ ? $1 : 0 }
    }
    wait_for(1);
    return 0;
}

# Pacemaker ------------------------------------------------------------------------------------------------------------

# The jobs begin to run on this node. A run that another node has begun and not ended was cut off.
# A new turn would make an old record the newest one, so it waits until this node is current: see monitor().
sub take {
    if (may_lack_runs()) { write_text("$state/$service.waits", ''); return 0 }
    my @shared = values %{ shared_records($service) };
    my @turns = values %{ values_of("relais-turn-$service") };
    my @cut;
    my $record = change_record($service, sub {
        my ($record) = @_;
        %$record = %{ merged($record, @shared) };
        # With the time, a node whose record is old or lost does not use a turn again.
        $record->{turn} = 1 + (sort { $b <=> $a } $record->{turn}, @turns, time)[0];
        for my $name (sort keys %{ $record->{jobs} }) {
            my $run = $record->{jobs}{$name};
            next if $run->{state} ne 'running' || $run->{node} eq node_name() && -e "$state/$service:$name.runs";
            push @cut, [$name, $run->{before}];
            @$run{qw(state ended)} = ('cut', time);
        }
        return 1;
    });
    share_record($service, $record, node_name());
    set_value("relais-turn-$service", $record->{turn}, node_name());
    unlink "$state/$service.leaving", "$state/$service.ring";
    write_text("$state/$service.turn", $record->{turn});
    unlink "$state/$service.waits";
    report(@$_, 'cut') for @cut;
    apart('catch-up');
    return 0;
}

# Pacemaker must not wait for this, because on a busy machine it would take a slow answer for a failure.
sub apart {
    my ($command) = @_;
    defined(my $child = fork) or return;
    return if $child;
    POSIX::setsid();
    open STDIN, '<', '/dev/null';
    open $_, '>', '/dev/null' for *STDOUT, *STDERR;
    exec $0, $command, $service;
}

# Starts what should have begun some seconds ago. Timers start the rest.
sub catch_up {
    my ($seconds) = @_;
    open my $lock, '>', "$state/$service.catch-up" or return 1;
    flock $lock, LOCK_EX | LOCK_NB or return 0;
    return 0 if turn() eq '';
    my $ring = ring();
    if (is_proven($ring)) { write_text("$state/$service.ring", time . " $ring") }
    elsif (is_replaced()) { unlink "$state/$service.turn"; return 0 }
    else {
        # A node that leaves a ring loses its values.
        set_value("relais-turn-$service", turn(), node_name());
    }
    update_others('behind');
    return 0 if marks();
    my $runs = own_record($service)->{jobs};
    for my $row (jobs()) {
        my $name = $row->[1];
        my $run = $runs->{$name};
        next if -e "$state/$service:$name.runs" && is_active($name) || !is_due($row, $run);
        my $was_cut = $run && $run->{state} eq 'cut';
        next if !$was_cut && due_time($service, $name, $row->[3], $run) > time - $seconds;
        write_text("$state/$service:$name.late", '');
        system qw(systemctl start --no-block), unit_of($name);
    }
    return 0;
}

sub is_active { return `systemctl is-active '@{[unit_of($_[0])]}'` =~ /^(?:active|activating|deactivating)$/ }

sub monitor {
    # A node that joins learns what has run meanwhile. After a power cut of all nodes, they learn it from their disks.
    if (!$ENV{OCF_RESKEY_CRM_meta_interval} && turn() eq '') {
        my $latest = learn_record($service, values %{ shared_records($service) });
        share_record($service, $latest, node_name()) if $latest->{turn};
    }
    return take() if -e "$state/$service.waits";
    return 7 if turn() eq '';
    apart('catch-up') if $ENV{OCF_RESKEY_CRM_meta_interval};
    return 0;
}

sub meta_data {
    return <<'END';
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="jobs" version="1.0">
<version>1.1</version>
<longdesc lang="en">Runs the jobs of a service at their times on the node with its address.</longdesc>
<shortdesc lang="en">jobs of a service</shortdesc>
<parameters>
<parameter name="service" unique="1" required="1">
<longdesc lang="en">Name of the service in relais.yaml.</longdesc>
<shortdesc lang="en">service</shortdesc><content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="60s"/><action name="stop" timeout="90s"/>
<action name="monitor" timeout="60s" interval="10s"/>
<action name="validate-all" timeout="5s"/><action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
}

# Status ---------------------------------------------------------------------------------------------------------------

# Prints what this node knows: SERVICE JOB TURN SEQ BEGUN NODE STATE ENDED BEFORE DUE.
sub show {
    my $until = uptime() + 2;
    for (rows('job')) {
        ($service, my ($name, undef, $calendar)) = @$_;
        my $record = own_record($service);
        my $run = $record->{jobs}{$name};
        my @run = $run ? @$run{qw(begun node state ended before)} : qw(0 - never 0 ok);
        # Each time that is not known yet costs a program. On a busy machine, the answer counts more.
        my $due = uptime() < $until ? due_time($service, $name, $calendar, $run) : 0;
        print join(' ', $service, $name, @$record{qw(turn seq)}, @run, $due), "\n";
    }
    return 0;
}
