# ---- Units with `once: yes` behind a site. Pacemaker starts them after the address has arrived. ----
# Each has a file with these words. `host` and `port` are where it listens.
sub once_programs {
    return map {
        my ($file, %program);
        @program{qw(ip unit ready host port)} = split ' ', <$file> // '' if open $file, '<', $_;
        defined $program{port} ? \%program : ();
    } glob '/etc/relais/once/*';
}

# No answer of systemd does not mean that it has ended.
sub is_running { return qx(systemctl is-active '$_[0]{unit}') !~ /^(?:inactive|failed)$/ }

# For a minute, the kernel's refusal of a connection to its port is dropped. So the web server tries again, and gets
# through as soon as the program listens. Conntrack has to see the refusal first, or it would keep the way without NAT.
# With $is_closed, no new connection reaches the program at all, for as long as its stop may take.
sub let_wait {
    my ($program, $is_closed) = @_;
    my ($host, $port) = @$program{qw(host port)};
    my $closed = $is_closed ? "elements = { $port };" : '';
    nft(<<~"END");
        table ip relais_once_$port
        delete table ip relais_once_$port
        table ip relais_once_$port {
          set starting { type inet_service; flags timeout; timeout 60s; elements = { $port }; }
          set closed { type inet_service; flags timeout; timeout 45s; $closed }
          chain visitors {
            type filter hook output priority 0;
            ip saddr $host tcp sport \@starting tcp flags & rst == rst tcp sequence 0 drop
            ip daddr $host tcp dport \@closed tcp flags & (syn | ack) == syn drop
          }
        }
        END
    # relais-visitors must not take those who wait for a rush.
    mkdir $run, 0755;
    open my $held, '>', "$run/.held-$port";
    return;
}

# The mark keeps the unit agent from reporting a failure: unit.sh.
sub stop_programs {
    my @programs = @_ or return;
    for my $program (@programs) {
        open my $state, '>', "/run/relais-$program->{ready}" or next;
        print {$state} "updating\n";
    }
    my @stop = (qw(systemctl stop --job-mode=ignore-dependencies), map { $_->{unit} } @programs);
    return if system('timeout', 35, @stop) == 0;
    system qw(systemctl kill --signal=KILL), map { $_->{unit} } grep { is_running($_) } @programs;
    system 'timeout', 10, @stop;
    return;
}

# Where the address returns at once, Pacemaker has not stopped the unit. Its next check has to find it missing.
sub await_program {
    my ($program) = @_;
    return if is_running($program);
    let_wait($program);
    unlink "/run/relais-$program->{ready}";
    return;
}

# Pacemaker starts it only after the former node has finished its downloads and sent its last files, while visitors wait
# here. It has ended there before the address left. Pacemaker's plan shows whether it may run here at all.
sub start_programs {
    my ($node, @programs) = @_;
    return if !@programs;
    my @planned = grep { /<rsc_action action="(?:start|move)"/ && / (?:node|dest)="\Q$node\E"/ }
        qx(timeout 5 crm_simulate --live-check --run --output-as=xml);
    for my $program (@programs) {
        my $id = $program->{ready} =~ s/-ready$//r;
        next if !grep { / resource="\Q$id\E"/ && !/ blocked="true"/ } @planned;
        system qw(systemctl start --no-block), $program->{unit};
    }
    return;
}

# Requests under way get 5 s.
sub pause_program {
    my ($program) = @_;
    let_wait($program, 'closed');
    my $until = time + 5;
    sleep 0.05 while qx(ss -Htn state established dst $program->{host}:$program->{port}) ne '' && time < $until;
    stop_programs($program);
    let_wait($program);
    return;
}
