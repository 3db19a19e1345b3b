# The runner: runs commands on a host for relais.
# It comes over the stdin of the connection, leaves no file, and ends with the connection.
# Above this text stand $relais::ready, the line that it prints when it is ready, and $relais::silence:
# after so many seconds without a word the connection is lost. The time limit of each job is multiplied by the
# slowness of this machine, which is at most $relais::slowest.
#
# Frames both ways: type (1 byte), id (4), length (4), payload; integers are big-endian.
# To the host:   R run, I stdin bytes, Z end of stdin, K end it, P still here
# From the host: O stdout, E stderr, A n bytes of stdin were taken, X exit, S its slowness
#
# It loads no module: POSIX alone would cost a host two thirds of what the runner does. So the few numbers of
# the kernel that it needs stand here for each machine (asm/unistd.h), and POSIX is for the others.
# `perl -e` runs in the process that was forked for it, because another perl would cost four times as much.

# Outside of the package, so that such a program sees no variable of the runner.
sub perl { eval shift }

package relais;
use strict;
our ($ready, $silence, $slowest);

# Bytes to send and received ones; whether the connection is lost; when it was last heard; the runner's user; the jobs.
my ($TX, $RX, $LOST, $HEARD, $SELF, %J) = ('', '', 0, 0);

# ---- Numbers of the kernel, the clock, and users ----
# The head of perl's own ELF file names the processor.
my $machine = '';
if (open(my $own, '<', '/proc/self/exe')) { sysread($own, $machine, 20) }
my ($CLOCK, $SESSION) =
    @{ { 62 => [228, 112], 183 => [113, 157], 243 => [113, 157] }->{ unpack('x18v', $machine . "\0" x 20) } || [] };
require POSIX unless $CLOCK;
my ($GET, $SET, $NONBLOCK, $INTR, $AGAIN, $NOHANG) =
    $CLOCK
    ? (3, 4, 2048, 4, 11, 1)
    : (&POSIX::F_GETFL, &POSIX::F_SETFL, &POSIX::O_NONBLOCK, &POSIX::EINTR, &POSIX::EAGAIN, &POSIX::WNOHANG);
sub now {
    return (POSIX::times())[0] / POSIX::sysconf(&POSIX::_SC_CLK_TCK) unless $CLOCK;
    my $t = pack('q2', 0, 0);
    syscall($CLOCK, 1, $t);
    my ($s, $n) = unpack('q2', $t);
    $s + $n / 1e9;
}

sub who {
    my $u = shift;
    my @p = $u == 0 ? ('root', '', 0, 0, '', '', '', '/root') : getpwuid $u;
    { uid => $u, gid => $p[3] || 0, name => $p[0] || $u, home => $p[7] || '/' };
}

# Returns the user who logged in, before sudo.
sub login { $> == 0 && $ENV{SUDO_UID} ? who($ENV{SUDO_UID}) : $SELF }
sub nonblock { my $f = shift; fcntl($f, $SET, fcntl($f, $GET, 0) | $NONBLOCK) }

# ---- The connection ----
sub frame { my ($t, $id, $d) = @_; $TX .= pack('CNN', ord $t, $id, length $d) . $d unless $LOST }
sub flush {
    while (length $TX) {
        my $n = syswrite(STDOUT, $TX, 65536);
        if (defined $n) { substr($TX, 0, $n, ''); next }
        next if $! == $INTR;
        lost() unless $! == $AGAIN;
        return;
    }
}

# Reports the end of a job. $flags: 1 its time ran out, 2 it printed too much, 4 it was cancelled.
sub finish { my ($id, $code, $flags, $ms) = @_; frame('X', $id, pack('NCd>', $code, $flags, $ms)); delete $J{$id} }

# Asks the processes of a job to end. They are killed after $grace seconds.
sub stop {
    my ($j, $grace) = @_;
    return if !$j->{pid} || $j->{kill};
    kill('TERM', -$j->{pid});
    kill('CONT', -$j->{pid});
    $j->{kill} = now() + $grace;
}

# Ends all jobs, except those that are to outlive the connection and have all their input.
sub lost {
    return if $LOST;
    $LOST = 1;
    $TX = '';
    for my $id (keys %J) {
        my $j = $J{$id};
        next if $j->{keep} && $j->{eof};
        if ($j->{pid}) { stop($j, 5) }
        else { delete $J{$id} }
    }
}

# Handles each whole frame that has arrived.
sub take {
    while (length $RX >= 9) {
        my ($t, $id, $n) = unpack('CNN', $RX);
        last if length $RX < 9 + $n;
        my $d = substr($RX, 9, $n);
        substr($RX, 0, 9 + $n, '');
        $t = chr $t;
        if ($t eq 'R') {
            my ($ms, $max, $after, $flags, $argc, @w) = unpack('NNNCN(N/a)*', $d);
            $J{$id} = {
                ms => $ms, max => $max, after => $after, login => $flags & 1, keep => $flags & 2, stdin => $flags & 4,
                eof => !($flags & 4), in => '', sent => 0, argv => [splice(@w, 0, $argc)], env => [@w]
            };
        }
        my $j = $J{$id} or next;
        if ($t eq 'I') { $j->{in} .= $d }
        elsif ($t eq 'Z') { $j->{eof} = 1 }
        elsif ($t eq 'K') {
            $j->{cancelled} = 1;
            if ($j->{pid}) { stop($j, 2) }
            else { finish($id, 143, 4, 0) }
        }
    }
}

# ---- Slowness ----
# The factor for time limits, when it was measured, and when with many rounds.
my ($SLOWNESS, $MEASURED, $CONFIRMED) = (1, 0, 0);
# On a fast core, the few rounds may fit into the 10 ms that a small quota gives at a time.
my ($FEW, $MANY) = (150, 600);

# Times a fixed piece of work by the clock, so that emulation, a quota and other load all count. A core of 2 GHz needs
# 0.18 ms for a round. The factor falls only step by step, because load comes in bursts.
sub measure {
    my ($most) = @_ or return;
    my ($began, $rounds, $text) = (now(), 0);
    while ($rounds < $most && now() - $began < 0.5) { $text = "$_" x 2 for 1 .. 1000; $rounds++ }
    $MEASURED = now();
    $CONFIRMED = $MEASURED if $most == $MANY;
    my $found = int(($MEASURED - $began) / ($rounds || 1) / 0.0003);
    $found = $SLOWNESS - 1 if $found < $SLOWNESS;
    $SLOWNESS = $found < 1 ? 1 : $found > $slowest ? $slowest : $found;
    frame('S', 0, pack('N', $SLOWNESS));
    stretch($_) for grep { $_->{pid} } values %J;
}

# Sets the deadline of a job. It never becomes earlier.
sub stretch {
    my ($j) = @_;
    my $deadline = $j->{start} + $SLOWNESS * $j->{ms} / 1000;
    $j->{deadline} = $deadline if $deadline > ($j->{deadline} // 0);
}

# Quick jobs cause no measurement. Nor do those that only wait for hours, such as a lock.
sub rounds_for {
    my ($j) = @_;
    my $now = now();
    return if $j->{kill} || $j->{ms} > 3_600_000 || $now - $j->{start} < 0.7;
    return $now - $CONFIRMED > 1 ? $MANY : () if $now >= $j->{deadline};
    return $now - $MEASURED > 15 ? $FEW : ();
}

# Returns the age of this process in seconds: starttime in proc_pid_stat(5).
sub age {
    open(my $stat, '<', '/proc/self/stat') or return 0;
    open(my $uptime, '<', '/proc/uptime') or return 0;
    (split ' ', <$uptime>)[0] - (split ' ', <$stat>)[21] / 100;
}

# ---- Jobs ----
sub start {
    my ($id, $j) = @_;
    my ($or, $ow, $er, $ew, $ir, $iw);
    my $ok = pipe($or, $ow) && pipe($er, $ew) && ($j->{stdin} ? pipe($ir, $iw) : open($ir, '<', '/dev/null'));
    my $pid = $ok ? fork() : undef;
    if (!defined $pid) { frame('E', $id, "relais: fork: $!\n"); finish($id, 126, 0, 0); return }
    if (!$pid) {
        # Ended right now, it must not take itself for the runner, and end all others as that does.
        %J = ();
        $SIG{$_} = 'DEFAULT' for qw(PIPE CHLD HUP INT TERM);
        $SESSION ? syscall($SESSION) : POSIX::setsid();
        open(STDIN, '<&', $ir);
        open(STDOUT, '>&', $ow);
        open(STDERR, '>&', $ew);
        close $_ for grep { defined } $ir, $iw, $or, $ow, $er, $ew;
        chdir '/';
        umask 022;
        my @argv = @{ $j->{argv} };
        my $who = $j->{login} ? login() : $SELF;
        unshift @argv, 'setpriv', "--reuid=$who->{uid}", "--regid=$who->{gid}", '--init-groups', '--'
            if $who->{uid} != $>;
        %ENV = (
            PATH => '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
            LANG => 'C.UTF-8', LC_ALL => 'C.UTF-8', HOME => $who->{home}, USER => $who->{name},
            LOGNAME => $who->{name}, RELAIS_SLOWNESS => $SLOWNESS, SHELL => '/bin/sh'
        );
        for (@{ $j->{env} }) { my ($k, $v) = split /=/, $_, 2; $ENV{$k} = $v }
        if ($argv[0] eq 'perl' && $argv[1] eq '-e') {
            @ARGV = @argv[3 .. $#argv];
            shift @ARGV if @ARGV && $ARGV[0] eq '--';
            main::perl($argv[2]);
            exit 0 if $@ eq '';
            print STDERR $@;
            exit 255;
        }
        { no warnings; exec { $argv[0] } @argv; }
        my $no = $! + 0;
        syswrite(STDERR, "relais: $argv[0]: $!\n");
        exit($no == 2 ? 127 : 126);
    }
    close $_ for $ow, $ew, $ir;
    nonblock($_) for $or, $er, $j->{stdin} ? $iw : ();
    @$j{qw(pid out err inw start)} = ($pid, $or, $er, $j->{stdin} ? $iw : undef, now());
    stretch($j);
}

# Sends the next piece of a job's stdout or stderr. Returns whether there was one.
sub pull {
    my ($id, $j, $which) = @_;
    my $n = sysread($j->{$which}, my $d, 65536);
    if (!defined $n) { return 0 if $! == $AGAIN || $! == $INTR; $n = 0 }
    if (!$n) { close $j->{$which}; delete $j->{$which}; return 0 }
    return 1 if $j->{large};
    $j->{sent} += $n;
    if ($j->{sent} > $j->{max}) { $j->{large} = 1; stop($j, 0.5) }
    else { frame($which eq 'out' ? 'O' : 'E', $id, $d) }
    return 1;
}

# If the job has ended, sends the rest of its output, and its exit code.
sub reap {
    my ($id, $j) = @_;
    return if waitpid($j->{pid}, $NOHANG) != $j->{pid};
    my $status = $?;
    kill('KILL', -$j->{pid}) if $j->{kill};
    for my $which (qw(out err)) { my $n = 0; 1 while $n++ < 1024 && $j->{$which} && pull($id, $j, $which) }
    my $code = $j->{timeout} ? 124 : $status & 127 ? 128 + ($status & 127) : $status >> 8;
    my $flags = ($j->{timeout} ? 1 : 0) | ($j->{large} ? 2 : 0) | ($j->{cancelled} ? 4 : 0);
    finish($id, $code, $flags, (now() - $j->{start}) * 1000);
}

# ---- The loop ----
$SIG{PIPE} = 'IGNORE';
$SIG{CHLD} = sub { };
$SIG{$_} = sub { lost() } for qw(HUP INT TERM);
nonblock(*STDIN);
nonblock(*STDOUT);
$HEARD = now();
$SELF = who($>);
$TX = "\n$ready\n";
measure($FEW) if age() > 0.15;
while (1) {
    # Starts the jobs that wait for no other.
    for my $id (sort { $a <=> $b } keys %J) {
        my $j = $J{$id};
        start($id, $j) if !$j->{pid} && !($j->{after} && $J{ $j->{after} });
    }
    flush();
    last if $LOST && !%J;
    # Waits for the connection, a pipe, or the next deadline.
    my ($r, $w, $wait, $now) = ('', '', 1, now());
    vec($r, 0, 1) = 1 unless $LOST;
    vec($w, 1, 1) = 1 if length $TX;
    for my $j (values %J) {
        next unless $j->{pid};
        if (length $TX < 1048576) {
            for (qw(out err)) { vec($r, fileno $j->{$_}, 1) = 1 if $j->{$_} }
        }
        if ($j->{inw}) {
            if (length $j->{in}) { vec($w, fileno $j->{inw}, 1) = 1 }
            elsif ($j->{eof}) { close $j->{inw}; delete $j->{inw} }
        }
        my $gone = !$j->{out} && !$j->{err};
        $j->{quiet} ||= $now if $gone;
        my $cap = $gone && $now - $j->{quiet} < 0.05 ? 0.001 : 0.1;
        for my $left ($cap, map { $_ > $now ? $_ - $now : 0 } $j->{kill} // $j->{deadline}) {
            $wait = $left if $left < $wait;
        }
    }
    my $n = select(my $ro = $r, my $wo = $w, undef, $wait);
    ($ro, $wo) = ('', '') if $n < 1;
    if (vec($ro, 0, 1)) {
        my $got = sysread(STDIN, $RX, 262144, length $RX);
        if ($got) { $HEARD = now(); take() }
        elsif (defined $got || !($! == $AGAIN || $! == $INTR)) { lost() }
    }
    elsif (now() - $HEARD > $silence) { lost() }
    # Moves each job's output and input, and ends it when its time is over.
    for my $id (sort { $a <=> $b } keys %J) {
        my $j = $J{$id};
        next unless $j->{pid};
        for my $which (qw(out err)) { pull($id, $j, $which) if $j->{$which} && vec($ro, fileno $j->{$which}, 1) }
        if ($j->{inw} && vec($wo, fileno $j->{inw}, 1)) {
            my $put = syswrite($j->{inw}, $j->{in}, 65536);
            if ($put) { substr($j->{in}, 0, $put, ''); frame('A', $id, pack('N', $put)) }
            elsif ($! != $AGAIN && $! != $INTR) {
                frame('A', $id, pack('N', 0xffffffff));
                $j->{in} = '';
                close $j->{inw};
                delete $j->{inw};
            }
        }
        $now = now();
        measure(rounds_for($j));
        if ($now >= $j->{deadline} && !$j->{timeout} && !$j->{kill}) { $j->{timeout} = 1; stop($j, 2) }
        if ($j->{kill} && $now >= $j->{kill}) { kill('KILL', -$j->{pid}); $j->{kill} = $now + 1 }
        reap($id, $j);
    }
}
