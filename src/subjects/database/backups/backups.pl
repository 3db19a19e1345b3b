#!/usr/bin/perl
# Made by relais: backups of the database on this node.
#
#   backups nightly   for the timer, on every node: each makes tonight's backup, one after the other,
#                     those without visitors first
#   backups now       makes one here
#   backups passed NAME STACK
#                     NAME was made before a new version of STACK, which has passed its trial. Only two of these stay
#   backups state     prints as JSON what is there, and what failed last
#   backups role      prints standby, serving, or why none can be made here
#
# A backup is a folder with the data and about.json.
# It gets its name only after everything was written, read again and is on the disk.
# Others may keep their files in the same folder: only one whose about.json has its name is ever deleted.
# The clock may be wrong after a boot, by years: it never decides alone what is deleted,
# and a backup with a date in the future counts as an old one.
# /etc/relais/backups has the settings. The program "backup-database" beside this one knows the database server.
# Restoring: relais backup restore
# A second database has a copy of this program, such as backups-postgresql. All its names have that ending.
use strict;
use warnings;
use Fcntl ();
use File::Path ();
use IO::Handle;
use JSON::PP ();
use POSIX ();
use Sys::Hostname ();

my $json = JSON::PP->new->canonical;
my %settings = (engine => 'mariadb', keep => 14, at => '04:30', folder => '/var/backups/relais');
my ($suffix) = ($0 =~ /(-(?:mariadb|postgresql))\z/, '');
my $settings_file = "/etc/relais/backups$suffix";
if (open my $in, '<', $settings_file) {
    while (<$in>) { $settings{$1} = $2 if /^(engine|keep|at|folder|single) (.+)$/ }
}
my $folder = $settings{folder};
my $engine = $ENV{RELAIS_BACKUP_DATABASE} // "/usr/local/lib/relais/backup-database$suffix";
my $node = Sys::Hostname::hostname();
$node =~ s/[^\w.-]//g;

# The others begin at once, a node with visitors after the first of them, or if none of them did.
my $wait_for_others_s = 300;
# The node that has the turn renews it. If it does not, another node may take it. The node itself need not wait.
my ($renew_every_s, $turn_ends_s) = (10, 45);
# The lock of the folder, while this process has the turn.
my $lock;
# systemd.timer(5), Persistent=: the time of this file says when the timer last started a backup.
my $timer_stamp = "/var/lib/systemd/timers/stamp-relais-backup$suffix.timer";
# Never taken from the disk: a full one stops the database.
my $spare = 1 << 30;
# A clock is set back by less than that in daily use.
my $clock_slack_s = 3600;
my $most_of_stack = 2;
my $backup_name = qr/^\d{4}-\d\d-\d\d-\d{4}(?:-\d\d)?\z/;
# Where a failure is noted; the second place is for a disk that is full or gone.
my @failure_files = ("$folder/.failure", "/run/relais-backup-failure$suffix");

# Sends a message when no backup was good for that long. The night to winter time has 25 hours.
my $due = '/usr/local/lib/relais/due';
my $patience_s = 27 * 3600;

umask 0077;
my %commands = (nightly => \&nightly, now => \&now, passed => \&passed, state => \&state, role => \&role);
my $command = $commands{ $ARGV[0] // '' } or die "Usage: backups nightly|now|passed|state|role\n";
exit $command->();

# ---- The commands ----
# systemd notes a start, and not an end. So the night counts as missed until its backup is made:
# after a power cut, the timer starts it again.
sub nightly {
    note_age('begin', $patience_s);
    set_timer_stamp(last_due() - 60);
    my $code = make_when_due();
    set_timer_stamp(time) if $code == 0;
    return $code;
}

sub set_timer_stamp { my ($at) = @_; flush($timer_stamp) if utime $at, $at, $timer_stamp; return }

sub make_when_due {
    # As long as the database waits for the other nodes, after a power failure for instance.
    # The clock may be set meanwhile.
    for (my $waited_s = 0; $waited_s < 6 * 3600; $waited_s += 10) {
        my $due = last_due();
        my $state = database_state();
        my $turn = has_all_data($state) ? turn() : undef;
        if ($turn) {
            return 0 if grep { $_->{isGood} && !$_->{isInFuture} && !$_->{stack} && $_->{at} >= $due } backups();
            my $may_begin = !$state->{serving} || $turn->{good_at} >= $due || $waited_s >= $wait_for_others_s;
            return make_in_turn() if $may_begin && !$turn->{is_taken} && take_turn();
        }
        sleep 10;
    }
    return fail('The database was not ready here for 6 hours.');
}

sub now {
    my $state = database_state();
    return refuse("The database is not ready here ($state->{state}).") if !has_all_data($state);
    my $turn = turn() or return refuse('The database does not answer.');
    return refuse(($turn->{node} || $node) . ' is making a backup.') if $turn->{is_taken} || !take_turn();
    return make_in_turn();
}

# The backup before a failed trial gets no such mark: it alone may have the tables from before a broken migration.
sub passed {
    my (undef, $name, $stack) = @ARGV;
    return refuse('Usage: backups passed NAME STACK') if !length $stack || $name !~ $backup_name || !is_own($name);
    take_lock() or return refuse('A backup is being made here.');
    write_file("$folder/$name/.stack", $stack);
    my @good = grep { $_->{isGood} && is_own($_->{name}) } backups();
    my @of_stack = grep { ($_->{stack} // '') eq $stack && $_->{name} ne $name } @good;
    splice @of_stack, 0, $most_of_stack - 1;
    # Point-in-time recovery begins at the oldest backup.
    File::Path::remove_tree("$folder/$_->{name}") for grep { $_ != $good[-1] } @of_stack;
    return 0;
}

# When tonight's was due, by this node's clock.
sub last_due {
    my ($hour, $minute) = $settings{at} =~ /^(\d+):(\d+)$/;
    my @now = localtime time;
    my $due = POSIX::mktime(0, $minute, $hour, @now[3, 4, 5], 0, 0, -1);
    return $due <= time ? $due : POSIX::mktime(0, $minute, $hour, $now[3] - 1, @now[4, 5], 0, 0, -1);
}

# ---- Whose turn it is ----
# A single server waits for nobody, and gets no table of relais.
sub database_state {
    return { state => defined sql('SELECT 1') ? 'ready' : 'stopped' } if $settings{single};
    my $answer = eval { JSON::PP::decode_json(scalar qx(/usr/local/lib/relais/database$suffix state)) } // {};
    return { state => 'absent', %$answer };
}

# Whether visitors' entries go to this node or to another one.
sub has_all_data { my ($database) = @_; return $database->{state} =~ /^(?:ready|standby)$/ }

# The database itself decides whose turn it is: of two nodes that change the row at once, one fails or finds it changed.
# These statements are the same for MariaDB and PostgreSQL.
sub sql {
    my ($text, $limit) = @_;
    open my $out, '-|', 'timeout', '-s', 'KILL', $limit // 30, $engine, 'sql', $text or return;
    my @lines = <$out>;
    return close $out ? join '', @lines : undef;
}

sub on_turn { return $settings{single} ? undef : sql(@_) }

sub turn {
    return { good_at => 0 } if $settings{single};
    my $isMade = sql("SELECT COUNT(*) FROM information_schema.columns "
            . "WHERE table_schema = 'relais' AND table_name = 'backup_turn' AND column_name = 'good_on'") // return;
    my $make = $isMade > 0 ? '' : <<'SQL';
CREATE SCHEMA IF NOT EXISTS relais;
CREATE TABLE IF NOT EXISTS relais.backup_turn
  (id INT PRIMARY KEY, node VARCHAR(255) NOT NULL, seen_at BIGINT NOT NULL, good_at BIGINT NOT NULL);
ALTER TABLE relais.backup_turn ADD COLUMN IF NOT EXISTS good_on VARCHAR(255) NOT NULL DEFAULT '';
INSERT INTO relais.backup_turn (id, node, seen_at, good_at)
  SELECT 1, '', 0, 0 FROM (SELECT 1 AS one) AS always WHERE NOT EXISTS (SELECT 1 FROM relais.backup_turn);
SQL
    my ($owner, $good_on, $seen_at, $good_at) = split /\t/,
        sql($make . 'SELECT node, good_on, seen_at, good_at FROM relais.backup_turn WHERE id = 1') // return;
    return {
        node => $owner,
        good_on => $good_on,
        is_taken => ($owner // '') ne '' && $owner ne $node && abs($seen_at - time) < $turn_ends_s,
        good_at => is_in_future($good_at // 0) ? 0 : $good_at // 0
    };
}

# With the lock, a turn in this node's name is that of a backup that was killed.
sub take_turn {
    # make() reports a folder that can't be used.
    return 0 if !(eval { take_lock() } // 1);
    return 1 if $settings{single};
    my $at = time;
    my $free = "(node IN ('', '$node') OR ABS(seen_at - $at) >= $turn_ends_s)";
    my $has = sql("UPDATE relais.backup_turn SET node = '$node', seen_at = $at WHERE id = 1 AND $free; "
            . "SELECT node, seen_at FROM relais.backup_turn WHERE id = 1");
    return 1 if ($has // '') eq "$node\t$at\n";
    undef $lock;
    return 0;
}

# `backups state` holds it for a moment, so one try is not enough.
sub take_lock {
    return 1 if $lock;
    make_folder();
    open my $file, '>', "$folder/.lock" or die "$folder/.lock: $!\n";
    for (1 .. 3) {
        if (flock $file, Fcntl::LOCK_EX | Fcntl::LOCK_NB) { $lock = $file; return 1 }
        select undef, undef, undef, 0.1;
    }
    return 0;
}

sub make_in_turn {
    my $made = eval { make() };
    my $why = $@;
    my $good = $made ? ", good_at = $made->{at}, good_on = '$node'" : '';
    on_turn("UPDATE relais.backup_turn SET node = ''$good WHERE id = 1 AND node = '$node'");
    return fail($why) if !$made;
    unlink @failure_files;
    note_age($patience_s + 2 * $made->{seconds});
    remove_old();
    print $json->encode($made), "\n";
    return 0;
}

# ---- Making a backup ----
# `relais status` reports it until a backup is good again.
sub fail {
    my ($why) = @_;
    chomp $why;
    # Late after a second: there is a message within a minute, and one for all failures until the next good one.
    note_age(1) if !grep { -e } @failure_files;
    my $note = $json->encode({ at => time, why => $why });
    eval { make_folder(); write_file($failure_files[0], $note); 1 } or eval { write_file($failure_files[1], $note) };
    return refuse($why);
}

sub note_age {
    my ($seconds, @begin) = reverse @_;
    system($due, @begin, "relais-backup$suffix.timer", $seconds,
        'The backup of the database',
        "See why: journalctl -u relais-backup$suffix -n 20"
    ) if -x $due;
    return;
}

sub refuse { my ($why) = @_; print STDERR "$why\n"; return 1 }

sub make_folder {
    File::Path::make_path($folder, { mode => 0700 });
    my ($mode, $owner) = (lstat $folder)[2, 4];
    die "$folder is not a folder of root.\n" if !-d _ || -l $folder || $owner != 0;
    return if !($mode & 077);
    # Each backup is closed to others by itself, so they may read the folder.
    if (!is_shared()) { chmod 0700, $folder }
    elsif ($mode & 022) {
        die "Others may write to $folder, and so replace backups. Write in relais.yaml: folder: $folder/relais\n";
    }
    return;
}

sub is_shared {
    opendir my $entries, $folder or die "$folder: $!\n";
    return scalar grep { !/$backup_name|^\.\.?\z|^\.(?:lock|log|failure|making-)|^lost\+found\z/ } readdir $entries;
}

sub make {
    take_lock() or die "A backup is being made here.\n";
    # Remains of a backup that a power failure cut off.
    File::Path::remove_tree(glob "$folder/.making-*");
    remove_old();
    my $at = time;
    my $name = POSIX::strftime('%Y-%m-%d-%H%M', localtime $at);
    $name .= '-' . POSIX::strftime('%S', localtime $at) if -e "$folder/$name";
    my $data_bytes = data_bytes();
    my @deleted = make_room($data_bytes);
    my $making = "$folder/.making-$name";
    mkdir $making or die "$making: $!\n";
    my $about = eval {
        copy($making, "$folder/.log");
        my $version = sql('SELECT VERSION()') // '';
        chomp $version;
        my %about = (
            engine => $settings{engine},
            name => $name,
            at => $at,
            seconds => time - $at,
            bytes => length_of($making),
            dataBytes => $data_bytes,
            version => $version
        );
        write_file("$making/about.json", $json->encode(\%about));
        flush($making);
        \%about;
    };
    my $why = $@;
    if ($about) { unlink "$folder/.log" }
    if (!$about || !rename $making, "$folder/$name") {
        $why ||= "$folder/$name: $!\n";
        File::Path::remove_tree($making);
        die $why;
    }
    flush($folder);
    return { %$about, @deleted ? (deleted => \@deleted) : () };
}

sub data_bytes {
    my ($bytes) = qx($engine size) =~ /^(\d+)/;
    return 0 + ($bytes // die "The database does not answer.\n");
}

# All that belongs to a backup, but for the note about it.
sub length_of {
    my ($path) = @_;
    my $bytes = 0;
    $bytes += -s $_ // 0 for grep { !m{/about\.json$} } glob "$path/*";
    return $bytes;
}

# Deletes the oldest backups if that makes enough room; else none. The last good one always stays.
# Those before new versions of stacks go first. Returns their names.
sub make_room {
    my ($data_bytes) = @_;
    my $needed = needed_bytes($data_bytes) + $spare;
    my $free = free_bytes();
    my @all = backups();
    my ($last) = grep { $_->{isGood} } @all;
    my @old = grep { !$last || $_->{name} ne $last->{name} } reverse grep { is_own($_->{name}) } @all;
    @old = ((grep { $_->{stack} } @old), grep { !$_->{stack} } @old);
    my @deleted;
    my $freed = 0;
    while ($free + $freed < $needed && @old) {
        push @deleted, shift @old;
        $freed += length_of("$folder/$deleted[-1]{name}");
    }
    die sprintf "%s has %s free, and a backup needs %s beside the %s that stay free for the database.\n", $folder,
        map { in_words($_) } $free, $needed - $spare, $spare
        if $free + $freed < $needed;
    for my $old (@deleted) {
        File::Path::remove_tree("$folder/$old->{name}");
        print STDERR "$old->{name} is deleted: $folder has no room for another backup beside it.\n";
    }
    return map { $_->{name} } @deleted;
}

# A database that was backed up here before takes about as much as then; else as much as its data.
sub needed_bytes {
    my ($data_bytes) = @_;
    my ($last) = grep { $_->{isGood} } backups();
    return $last && $last->{dataBytes} ? int(1.3 * $last->{bytes} * $data_bytes / $last->{dataBytes}) : $data_bytes;
}

sub free_bytes { my ($bytes) = qx(df -B1 --output=avail -- '$folder') =~ /(\d+)\s*$/; return 0 + ($bytes // 0) }

sub in_words {
    my ($bytes) = @_;
    return $bytes >= 1e9 ? sprintf '%.1f GB', $bytes / 1e9 : sprintf '%.0f MB', $bytes / 1e6;
}

# The turn is renewed meanwhile, and the copy ended before it fills the disk.
sub copy {
    my ($into, $log) = @_;
    my $copier = fork // die "fork: $!\n";
    if (!$copier) {
        setpgrp;
        exec $engine, 'copy', $into, $log or POSIX::_exit(127);
    }
    my $is_full = 0;
    my $renewed_at = time;
    # The copy ends with this process, which gives its turn back first.
    my $is_ended = 0;
    local @SIG{qw(HUP INT TERM)} = (sub { $is_ended = 1; kill 'TERM', -$copier }) x 3;
    while (waitpid($copier, POSIX::WNOHANG()) == 0) {
        if (!$is_full && free_bytes() < $spare / 2) { $is_full = 1; kill 'TERM', -$copier }
        if (time - $renewed_at >= $renew_every_s) {
            $renewed_at = time;
            on_turn("UPDATE relais.backup_turn SET seen_at = " . time . " WHERE id = 1 AND node = '$node'");
        }
        select undef, undef, undef, 0.5;
    }
    die "The backup was interrupted.\n" if $is_ended;
    return if $? == 0 && !$is_full;
    die "The disk of $folder was nearly full.\n" if $is_full;
    my ($said) = grep { /error|fail|denied|unknown/i } reverse read_lines($log);
    die 'The copy failed: ' . ($said // (read_lines($log))[-1] // 'it printed nothing') . "\n";
}

sub read_lines { my ($file) = @_; open my $in, '<', $file or return; my @lines = <$in>; chomp @lines; return @lines }

# ---- The backups that are here ----
# Newest first. One whose data is not as long as it was then is none.
# One with a date in the future comes last: nobody knows when it was made.
sub backups {
    my @found;
    opendir my $entries, $folder or return;
    for my $name (grep { /$backup_name/ && !-l "$folder/$_" && -d _ } readdir $entries) {
        my $about = about($name);
        my $bytes = length_of("$folder/$name");
        my $at = $about->{at} // (stat "$folder/$name")[9];
        push @found,
            {
                %$about,
                (map { (stack => $_) } read_lines("$folder/$name/.stack")),
                at => $at,
                name => $name,
                isGood => truth($bytes > 0 && $bytes == ($about->{bytes} // -1)),
                isInFuture => truth(is_in_future($at))
            };
    }
    return sort { $a->{isInFuture} <=> $b->{isInFuture} || $b->{at} <=> $a->{at} || $b->{name} cmp $a->{name} } @found;
}

sub about {
    my ($name) = @_;
    my $about = eval { JSON::PP::decode_json(join '', read_lines("$folder/$name/about.json")) };
    return ref $about eq 'HASH' ? $about : {};
}

sub is_own { my ($name) = @_; return (about($name)->{name} // '') eq $name }

sub is_in_future { my ($at) = @_; return $at > time + $clock_slack_s }

sub truth { my ($is_so) = @_; return $is_so ? JSON::PP::true : JSON::PP::false }

# There is one backup a night: as many good ones as `keep` has days stay whatever their age,
# so that a wrong clock deletes none of them.
sub remove_old {
    my @all = backups();
    my @good = grep { $_->{isGood} } @all or return;
    my @nightly = grep { !$_->{stack} } @good;
    my %stays = map { $_->{name} => 1 } $good[0], splice @nightly, 0, $settings{keep};
    for my $old (grep { !$stays{ $_->{name} } && $_->{at} < time - $settings{keep} * 86400 } @all) {
        File::Path::remove_tree("$folder/$old->{name}") if is_own($old->{name});
    }
    return;
}

# ---- Files, and the state ----
sub write_file {
    my ($file, $text) = @_;
    open my $out, '>', "$file.new" or die "$file: $!\n";
    print {$out} $text, "\n" or die "$file: $!\n";
    $out->flush && $out->sync && close $out && rename "$file.new", $file or die "$file: $!\n";
    return;
}

sub flush { my ($path) = @_; open my $in, '<', $path or return; $in->sync; return }

sub role {
    my $database = database_state();
    print $database->{state} ne 'ready' ? $database->{state} : $database->{serving} ? 'serving' : 'standby', "\n";
    return 0;
}

sub is_locked { open my $file, '<', "$folder/.lock" or return 0; return !flock $file, Fcntl::LOCK_SH | Fcntl::LOCK_NB }

sub state {
    my ($failure) = sort { $b->{at} <=> $a->{at} } map {
        eval { JSON::PP::decode_json($_) }
            // ()
    } map { read_lines($_) } @failure_files;
    # All nodes know who made the last one, also where that node is away.
    my ($last_at, $last_on) = split /\s/,
        on_turn("SELECT good_at, good_on FROM relais.backup_turn WHERE id = 1 AND good_on <> ''", 2) // '';
    my @all = backups();
    my ($last) = grep { $_->{isGood} } @all;
    my $free = -d $folder ? free_bytes() : undef;
    print $json->encode({
        last => $last_on && !is_in_future($last_at) ? { at => 0 + $last_at, node => $last_on } : undef,
        %settings,
        keep => 0 + $settings{keep},
        node => $node,
        setUpAt => (stat $settings_file)[9],
        freeBytes => $free,
        hasRoom => truth(!$last || !defined $free || $free > 1.3 * $last->{bytes} + $spare),
        backups => \@all,
        failure => $failure,
        isRunning => truth(is_locked()),
        isDue =>
            truth(qx(systemctl show --property=ActiveState relais-backup$suffix.service 2>/dev/null) =~ /=activating/),
    }),
        "\n";
    return 0;
}
