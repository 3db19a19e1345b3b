#!/usr/bin/perl
# Made by relais: keeps backups on the arbiter. sshd runs it for the key of a cluster's nodes, as the user relais-store.
#
#   store CLUSTER DAYS     both from authorized_keys. A node asks for one of these, with REPOSITORY all or log:
#
#   add REPOSITORY         speaks to restic, which may read and add, but neither change nor delete
#   read REPOSITORY        the same without adding, also where the disk is full
#   forget REPOSITORY      reads the password and the ids of snapshots that the node finds needless. It forgets those
#                          that are older than DAYS by the clock here, or that a later one of the same hour replaces
#   prune REPOSITORY       the same, and frees their room
#   room                   prints as JSON the bytes that are free and used, and the time
#
# A node in wrong hands can add nonsense, but can't delete or change what was sent before the present hour.
use strict;
use warnings;
use Digest::SHA ();
use Fcntl qw(:flock);
use File::Find ();
use File::Path ();
use JSON::PP ();
use POSIX ();

my ($cluster, $keep_days) = @ARGV;
my ($command, $name, @more) = split ' ', $ENV{SSH_ORIGINAL_COMMAND} // '';
my $home = ($ENV{RELAIS_ROOT} // '') . "/var/lib/relais-store/clusters/$cluster";
# Never taken from the disk: the arbiter's votes need it.
my $spare = $ENV{RELAIS_SPARE} // 1 << 30;
my %commands = (add => \&add, read => \&read_only, forget => \&forget, prune => \&prune, room => \&room);
$commands{ $command // '' } && !@more && ($command eq 'room' || ($name // '') =~ /\A(?:all|log)\z/)
    or die "Usage: add|read|forget|prune all|log, or room\n";
umask 0077;
File::Path::make_path("$home/sessions");
my $repository = "$home/" . ($name // '');
my @serve = (qw(rclone --config /dev/null serve restic --stdio --append-only --b2-hard-delete), $repository);
exit $commands{$command}->();

# ---- Adding and reading ----
sub add {
    refuse_full();
    my $session = begin_session();
    local $SIG{$_} = 'IGNORE' for qw(HUP PIPE);
    my $server = fork // die "fork: $!\n";
    exec @serve or POSIX::_exit(127) if !$server;
    my $is_full;
    local $SIG{CHLD} = sub { };
    until (waitpid($server, POSIX::WNOHANG()) == $server) {
        next if sleep(2) < 2 || free_bytes() >= $spare / 2;
        $is_full = kill 'KILL', $server;
    }
    refuse_full() if $is_full;
    end_session($session) if !$is_full;
    return 0;
}

# The file stays if the session does not end in order. The lock keeps repair() away while it lasts.
sub begin_session {
    repair();
    open my $shared, '>>', "$home/$name.lock" or die "$home: $!\n";
    flock $shared, LOCK_SH;
    my $file = "$home/sessions/$name.$$." . time;
    open my $mark, '>', $file or die "$file: $!\n";
    system 'sync', "$home/sessions";
    return { file => $file, lock => $shared };
}

# rclone does not wait for the disk. The time of NAME.synced says until when no power cut can take anything.
sub end_session {
    my ($session) = @_;
    my $began = time;
    return if system('sync', '--file-system', $home) != 0;
    utime $began, $began, $session->{file};
    rename $session->{file}, "$home/$name.synced";
    return;
}

sub read_only {
    repair();
    exec 'prlimit', '--fsize=0', @serve or die "prlimit: $!\n";
}

sub free_bytes { return 0 + (qx(df -B1 --output=avail -- '$home') =~ /(\d+)\s*$/)[0] }

sub refuse_full {
    my $free = free_bytes();
    die sprintf "The store is full: its disk has %.1f GB free, and 1 GB stays free for the arbiter.\n", $free / 1e9
        if $free < $spare;
    return;
}

sub room {
    my ($used) = qx(du -sB1 -- '$home' 2>/dev/null) =~ /^(\d+)/;
    print JSON::PP::encode_json({ free => free_bytes(), used => 0 + $used, now => time }), "\n";
    return 0;
}

# ---- After a power cut ----
# A file that was written only in part would make the repository unreadable. Its name is the digest of its content.
# Lists and snapshots from the same seconds on may name what is lost, so they go, too. The nodes send it again.
sub repair {
    open my $lock, '>>', "$home/$name.lock" or return;
    flock $lock, LOCK_EX | LOCK_NB or return;
    my @sessions = glob "$home/sessions/$name.*" or return;
    my ($since) = sort { $a <=> $b } map { (stat)[9] } @sessions;
    my %written;
    my $wanted = sub { $written{$_} = (stat _)[9] if m{/[0-9a-f]{64}\z} && -f && (stat _)[9] >= $since };
    File::Find::find({ wanted => $wanted, no_chdir => 1 }, $repository) if -d $repository;
    my @damaged = grep { Digest::SHA->new(256)->addfile($_)->hexdigest ne substr $_, -64 } keys %written;
    my ($lost_at) = sort { $a <=> $b } map { $written{$_} } grep { m{/(?:data/..|index)/\w+\z} } @damaged;
    # A node that dies while it sends leaves half a file, too. Later files that were synced are whole.
    my $synced_at = (stat "$home/$name.synced")[9] // 0;
    $lost_at = $synced_at if defined $lost_at && $lost_at < $synced_at && $synced_at <= time;
    my @after = grep { defined $lost_at && $written{$_} >= $lost_at && m{/(?:index|snapshots)/\w+\z} } keys %written;
    push @damaged, half_made();
    # No session is left, so their locks are nobody's. That of a clean-up would stop all backups for half an hour.
    unlink glob "$repository/locks/*";
    my $aside = "$home/damaged/$name-" . time;
    File::Path::make_path($aside) if @damaged;
    rename $_, "$aside/" . (s{^\Q$repository\E/}{}r =~ tr{/}{-}r) for @damaged, @after;
    unlink @sessions if system('sync', '--file-system', $home) == 0;
    return;
}

# A repository that was cut off while restic made it has no backups, and could neither be opened nor made again.
sub half_made {
    my @files = grep { -e } "$repository/config", glob "$repository/keys/*";
    my @backups = glob "$repository/{snapshots,index,data/*}/*";
    my $whole = grep { -s } @files;
    return @backups || $whole >= 2 && -s "$repository/config" ? () : @files;
}

# ---- Cleaning up ----
sub forget {
    my $session = begin_session();
    forget_wished();
    end_session($session);
    return 0;
}

sub forget_wished {
    chomp(($ENV{RESTIC_PASSWORD}, my @wished) = <STDIN>);
    restic('unlock');
    my %stays = map { $_ => 1 } staying();
    my @ids = grep { /\A[0-9a-f]{64}\z/ && -e "$repository/snapshots/$_" && !$stays{$_} } @wished;
    restic('forget', splice @ids, 0, 500) while @ids;
    return;
}

sub prune {
    my $session = begin_session();
    forget_wished();
    # Where the disk is nearly full, it only deletes, and copies nothing.
    restic('prune', free_bytes() < 2 * $spare ? qw(--max-repack-size 0) : ());
    end_session($session);
    return 0;
}

# A snapshot says when it was made, but its sender may lie. So the time of its file counts.
sub staying {
    my (%last, @stays);
    my %arrived = map { substr($_, -64) => (stat)[9] } glob "$repository/snapshots/*";
    my $all = JSON::PP::decode_json(restic(qw(snapshots --json))) // [];
    for my $snapshot (sort { $arrived{ $a->{id} } <=> $arrived{ $b->{id} } } grep { $arrived{ $_->{id} } } @$all) {
        my ($id, $at) = ($snapshot->{id}, $arrived{ $snapshot->{id} });
        my $of = join ',', sort grep { /^(?:kind|node|base)=/ } @{ $snapshot->{tags} // [] };
        next if $at < time - $keep_days * 86400;
        push @stays, $id if $at > time - 3600 || $of =~ /kind=base/;
        $last{ int($at / 3600) . " $of" } = $id;
    }
    return @stays, values %last;
}

sub restic {
    my @words = @_;
    open my $out, '-|', 'nice', 'restic', '--repo', $repository, '--no-cache', '--quiet', @words or die "restic: $!\n";
    my $printed = do { local $/; <$out> };
    close $out or exit 1;
    return $printed;
}
