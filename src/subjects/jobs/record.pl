# The record of a service's jobs: one line, which all nodes share as an attribute of Pacemaker (attrd_updater(8)),
# and which is on the disk of each.
#
#   TURN SEQ JOB:BEGUN:NODE:STATE:ENDED:BEFORE …
#
# TURN    grows whenever the jobs begin to run on a node. A node with a lower one has lost the service, and may not
#         know it yet
# SEQ     counts the changes
# BEGUN   when the job last began, in seconds since 1970, and on which NODE
# STATE   running; ok; cut, if a failure or a move ended it; otherwise how it failed: the exit status, or the name of
#         a signal
# BEFORE  the state of the run before this one
use strict;
use warnings;
use Fcntl qw(LOCK_EX LOCK_NB);
use IO::Handle;
use POSIX ();

# Above this text stand $list, $records and $state: see jobs.ts.
our ($list, $records, $state);

my @fields = qw(begun node state ended before);

sub text_of { open my $file, '<', $_[0] or return ''; local $/; return scalar(<$file>) // '' }

# The new text is there as a whole, or not at all, also after a power cut.
sub write_text {
    my ($path, $text) = @_;
    open my $file, '>', "$path.new$$" or die "$path: $!\n";
    print {$file} $text;
    $file->flush && $file->sync && close $file && rename "$path.new$$", $path or die "$path: $!\n";
}

sub read_record {
    my ($turn, $seq, @jobs) = split ' ', $_[0];
    my %record = (turn => $turn // 0, seq => $seq // 0, jobs => {});
    for (@jobs) {
        my ($job, @values) = split /:/;
        @{ $record{jobs}{$job} }{@fields} = @values;
    }
    return \%record;
}

sub record_text {
    my ($record) = @_;
    my $jobs = $record->{jobs};
    return join ' ', @$record{qw(turn seq)}, map { join ':', $_, @{ $jobs->{$_} }{@fields} } sort keys %$jobs;
}

sub is_newer { my ($one, $other) = @_; return ($one->{turn} <=> $other->{turn} || $one->{seq} <=> $other->{seq}) > 0 }

# The values of a private node attribute, by the names of their nodes.
sub values_of {
    open my $answer, '-|', qw(sh -c), 'exec attrd_updater --query --all --name "$0" 2>/dev/null', $_[0] or return {};
    return { map { /host="([^"]+)" value="([^"]+)"/ } <$answer> };
}

sub set_value { system qw(attrd_updater --private --name), $_[0], '--update', $_[1], '--node', $_[2] }

# Each node has a value of its own. That of a lost node is forgotten, so the others have a copy.
sub shared_records {
    my $texts = values_of("relais-jobs-$_[0]");
    return { map { $_ => read_record($texts->{$_}) } keys %$texts };
}

sub own_record { return read_record(text_of("$records/$_[0]")) }

# The newest record, with later runs from the others. A node that went back to a snapshot may have served alone: then
# each record has runs that the other one lacks.
sub merged {
    my ($newest, @older) = sort { is_newer($b, $a) - is_newer($a, $b) } @_;
    my %jobs = %{ $newest->{jobs} };
    # Within a turn, the newest one is right: it may have withdrawn a run.
    for my $runs (map { $_->{jobs} } grep { $_->{turn} != $newest->{turn} } @older) {
        for my $job (keys %$runs) {
            my $begun = $runs->{$job}{begun};
            # A run in the future is from a wrong clock, and would hide all real ones.
            $jobs{$job} = $runs->{$job} if $begun <= time + 60 && (!$jobs{$job} || $begun > $jobs{$job}{begun});
        }
    }
    return { %$newest, jobs => \%jobs };
}

# Adds what the other nodes know to the record on this disk, and returns that.
sub learn_record {
    my ($service, @shared) = @_;
    my $lock = lock_record($service);
    my $own = own_record($service);
    my $latest = merged($own, @shared);
    keep_record($service, $latest) if record_text($latest) ne record_text($own);
    return $latest;
}

# Changes the record on this node, which is the newest one while the jobs run here, and sends it to the others. Returns
# it, or undef if the function refuses.
sub change_record {
    my ($service, $change) = @_;
    my $lock = lock_record($service);
    my $record = own_record($service);
    $change->($record) or return undef;
    $record->{seq}++;
    keep_record($service, $record);
    # A node that was frozen must not overwrite the record of the node that has taken over.
    my $is_replaced = grep { $_ > $record->{turn} } values %{ values_of("relais-turn-$service") };
    share_record($service, $record, other_nodes()) if !$is_replaced;
    return $record;
}

# Until the result is dropped. So no older record is sent after a newer one.
sub lock_record {
    open my $lock, '>', "$state/$_[0].lock" or die "$state/$_[0].lock: $!\n";
    flock $lock, LOCK_EX;
    return $lock;
}

sub keep_record {
    my ($service, $record) = @_;
    sync_folder("$records/..") if mkdir $records;
    write_text("$records/$service", record_text($record));
    sync_folder($records);
}

sub sync_folder { my $folder; open($folder, '<', $_[0]) && $folder->sync or die "$_[0]: $!\n" }

sub share_record {
    my ($service, $record, @nodes) = @_;
    set_value("relais-jobs-$service", record_text($record), $_) for @nodes;
}

sub node_name { return (POSIX::uname())[1] }

sub rows {
    my ($kind) = @_;
    return map { my ($first, @row) = split /\t/; $first eq $kind ? \@row : () } split /\n/, text_of($list);
}

sub other_nodes { my $own = node_name(); return grep { $_ ne $own } map { $_->[0] } rows('node') }
