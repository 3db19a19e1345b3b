# Lets the runs end before the address or the database leaves this node. Above this text stands jobs.pl.

# The address leaves this node after this. A job may end first, but visitors must not wait for it.
sub release {
    unlink "$state/$service.turn", "$state/$service.waits";
    await_runs(20);
    # A node that was frozen may have overwritten the copies with its older record.
    update_others('all');
    return 0;
}

# The jobs stay on this node, because the move may still be refused.
sub rest {
    my ($address) = @_;
    ($service) = map { $_->[0] } grep { $_->[1] eq $address } rows('service') or return 0;
    local $| = 1;
    print "waits for the job $_, for $patience s at most\n" for running();
    await_runs(5);
    return 0;
}

sub running { return map { m{:([\w-]+)\.runs$} } glob "$state/$service:*.runs" }

# $grace: the seconds between SIGTERM and SIGKILL.
sub await_runs {
    my ($grace) = @_;
    my $began = uptime();
    while (my @names = running()) {
        # The move was interrupted.
        last if turn() ne '' && !is_resting();
        # After a failure, and on a node without quorum, the address has to leave at once.
        my ($waiting, $ending) = is_served() ? ($patience, $grace) : (0, 2);
        if (uptime() >= $began + $waiting) { end_runs($ending, @names); last }
        # Its unit may have been lost without a result.
        for (@names) { unlink "$state/$service:$_.runs" if !is_active($_) }
        wait_for(0.5);
    }
}

# Without systemd's order: at a shutdown the units would wait for Pacemaker, which waits for this agent.
sub end_runs {
    my ($seconds, @names) = @_;
    my @units = map { unit_of($_) } @names;
    write_text("$state/$service.leaving", '');
    system('timeout', $seconds, qw(systemctl --quiet stop --job-mode=ignore-dependencies), @units) == 0
        or system qw(timeout 10 systemctl kill --signal=KILL), @units;
    unlink "$state/$service.leaving";
}

# Whether visitors get their pages from this node.
sub is_served {
    my ($row) = grep { $_->[0] eq $service } rows('service') or return 0;
    return 0 if `timeout 2 crm_node --quorum 2>/dev/null` !~ /^1/;
    my (undef, $address, $ready) = @$row;
    return 0 if `ip -o address show to '$address'` eq '';
    my $databases = '/usr/local/lib/relais/dependent-work';
    return 0 if -x $databases && system($databases, 'is-lost', $address) == 0;
    return !$ready || `attrd_updater --query --name '$ready' 2>/dev/null` =~ /value="(?:1|leaving)"/;
}
