# ==== entries ====
# Whether entries arrive, here and from the other nodes: a row every 10 seconds, by a new connection, as programs write.
# A server may say that it is healthy, and refuse every entry: a lock, a session setting, no place for a connection.
# Each node has its own row.
use strict;
use warnings;
use IPC::Open3;
use POSIX ();

my ($writer, $answer, $began) = (undef, undef, -1000);
my ($turn, $failures, $refused) = (time, 0, undef);
my $told_slow = '';    # what the other nodes know: 1 while a row waits here
my %arrived;           # for each other node: its last number, and when it came

# Returns why rows are refused; undefined where they arrive.
sub refused_rows {
    if ($writer) {
        if (waitpid($writer, POSIX::WNOHANG()) == 0) {
            # It waits for a lock, or for the other nodes. A second one would wait beside it.
            $refused = waiting_row(now() - $began) // $refused;
            return $refused;
        }
        my $is_done = $? == 0;
        undef $writer;
        tell_slow(0);
        judge_row($is_done, join '', <$answer>);
    }
    return $refused if now() - $began < 10;
    $began = now();
    $turn++;
    my $node = own_name();
    my $pid = open3(
        my $in,
        $answer,
        undef,
        @{ (accounts())[0] },
        qw(--batch --skip-column-names -e),
        "SET lock_wait_timeout=10, innodb_lock_wait_timeout=10; REPLACE INTO relais.arriving (node, "
            . "turn) VALUES ('$node', $turn); SELECT node, turn FROM relais.arriving"
    );
    close $in;
    $writer = $pid;
    return $refused;
}

# A long ALTER TABLE stops the rows of all nodes: then visitors gain nothing by another one.
# So each tells the others that its row waits.
sub waiting_row {
    my ($seconds) = @_;
    if ($seconds > 5) {
        tell_slow(1);
        end_deadlock_of_upgrade();
    }
    return if $seconds < (is_busy() ? 60 : 20);
    my %slow = attributes('database-slow');
    return 'no answer' if grep { ($slow{$_} // '0') ne '1' } ready_elsewhere();
    return $seconds > 60 ? 'stalled' : undef;
}

sub tell_slow {
    my ($value) = @_;
    $told_slow = $value if $told_slow ne $value && set_attribute('database-slow', $value);
    return;
}

sub judge_row {
    my ($is_done, $said) = @_;
    if ($is_done) {
        ($failures, $refused) = (0, undef);
        while ($said =~ /^(\S+)\t(\d+)$/mg) {
            $arrived{$1} = [$2, now()] if $1 ne own_name() && ($arrived{$1} // [0])->[0] != $2;
        }
        return;
    }
    my $why = refusal_in($said) // return;
    # The account of relais is another matter: see accounts().
    return if is_locked_out($said);
    if ($why =~ /^(?:1049|1146) /) {
        run_sql('CREATE DATABASE IF NOT EXISTS relais; CREATE TABLE IF NOT EXISTS relais.arriving '
                . '(node VARCHAR(64) PRIMARY KEY, turn BIGINT NOT NULL) ENGINE=InnoDB');
        return;
    }
    # One alone may have met a deadlock, or the end of the server.
    $refused = $why if ++$failures > 1;
    return;
}

# Seconds since something new came from each other node.
sub arrived {
    return { map { $_ => int(now() - $arrived{$_}[1]) } keys %arrived };
}
