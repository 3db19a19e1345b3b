# ==== entries ====
# Whether entries arrive, here and from the other nodes: a row every 10 seconds, by a new connection, as programs write.
# A server may say that it is healthy, and refuse every entry: a lock, a session setting, no place for a connection.
# Each node has its own row. A negative number asks the others to take part in a conversion.
use strict;
use warnings;
use IPC::Open3;
use POSIX ();

my ($writer, $answer, $began) = (undef, undef, -1000);
my ($turn, $failures, $refused) = (time, 0, undef);
my $told_slow = '';    # what the other nodes know: 1 while a row waits here
my %arrived;           # for each other node: its last number, and when it came

my ($is_asked, @unconverted);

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
    my $sign = @unconverted && has_job('convert') ? '-' : '';
    my $pid = open3(
        my $in,
        $answer,
        undef,
        @{ (accounts())[0] },
        qw(--batch --skip-column-names -e),
        "SET lock_wait_timeout=10, innodb_lock_wait_timeout=10, wsrep_sync_wait=0; REPLACE INTO relais.arriving "
            . "(node, turn) VALUES ('$node', $sign$turn); SELECT node, turn FROM relais.arriving"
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
        while ($said =~ /^(\S+)\t(-?\d+)$/mg) {
            my ($node, $number) = ($1, $2);
            next if $node eq own_name() || ($arrived{$node} // [0])->[0] == $number;
            $arrived{$node} = [$number, now()];
            $is_asked = 1 if $number < 0 && !has_job('convert');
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

# ---- Tables that are not InnoDB ----
# Each node sees a new one in its own files, and starts `tables auto`, which waits for the others.
my ($listed_at, $list, $convert_at, $pause_s) = (0, '', 0, 0);

sub convert_tables {
    my ($state, $ready_since) = @_;
    if (defined(my $status = end_of_job('convert'))) {
        $pause_s = $status == 0 ? 1 : $pause_s < 1800 ? 2 * $pause_s + 2 : $pause_s;
        ($listed_at, $convert_at, $is_asked) = (0, now() + $pause_s, 0);
    }
    return if $state ne 'ready' || has_job('convert');
    list_unconverted();
    return if !$is_asked && (!@unconverted || now() < $convert_at);
    $convert_at = now() + 3;
    start_job('convert', '/usr/local/lib/relais/tables', 'auto', $ready_since) if $is_asked || ready_elsewhere();
    return;
}

# Reads the folders only after a change. An installer that still makes or alters tables has its turn first.
sub list_unconverted {
    my $data = folder_of_this_start() // return;
    opendir my $top, $data or return;
    my @changed = grep { /^(?:\.|[^.]+)\z/ && -d "$data/$_" && (stat _)[9] >= $listed_at } readdir $top;
    return if !@changed && !@unconverted && $listed_at <= time;
    $listed_at = time - 1;
    @unconverted = eval { unconverted_tables($data) };
    my $present = join ' ', map { $_->{version} } @unconverted;
    ($list, $convert_at, $pause_s) = ($present, now() + 0.5, 0) if $present ne $list;
    return;
}
