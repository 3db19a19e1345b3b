#!/usr/bin/perl
# Made by relais: notes when work was last done that nobody would miss at once, such as backups, copies and renewals.
#
#   due NAME SECONDS WHAT REMEDY         done just now, and wanted again within SECONDS
#   due begin NAME SECONDS WHAT REMEDY   the same, but only if there is no note yet: type it before the work,
#                                        or when it is set up. Otherwise work that never succeeds is never late
#   due watch                            for the timer: sends a message when something becomes late,
#                                        and when it works again; see troubles.pl
#
# NAME    the systemd unit that does the work: relais-backup.timer. If it does several things, with a word for each
#         behind it: relais-files@www-data.service:shop.db (letters, digits, and _ . , % + -).
#         Once the unit is gone, or is neither enabled nor running, nobody wants the work any more.
# WHAT    begins a sentence: "The backup of the database" (… on lan-master is late.)
# REMEDY  for `relais status`: "See why: journalctl -u relais-backup -n 20. Then try it: relais backup now"
#
# Any user may call it.
# Notes of others than root are not trusted: WHAT is cut to plain words, and REMEDY is the unit's journal.
# The age is that of the running machine, so a clock that jumps makes nothing late,
# and after a boot there is time to catch up.
use strict;
use warnings;
use IO::Handle ();

# Above this text stand late-jobs.pl, troubles.pl, and where the notes are: $own of root, $others of other users.
our ($own, $others);
my $notify = $ENV{RELAIS_NOTIFY} // '/usr/local/lib/relais/notify';

sub refuse { print STDERR "due: $_[0]\n"; exit 1 }
sub text_of { open my $file, '<', $_[0] or return ''; local $/; return scalar(<$file>) // '' }

# The new text is there as a whole, or not at all. Work whose note is empty after a power cut would never be late.
sub write_text {
    my ($path, $text) = @_;
    open my $file, '>', "$path.new$$" or refuse("$path: $!");
    print {$file} $text;
    $file->flush && $file->sync && close $file and rename "$path.new$$", $path or refuse("$path: $!");
}

if (@ARGV == 1 && $ARGV[0] eq 'watch') { watch() }
else { note(@ARGV && $ARGV[0] eq 'begin' ? (1, @ARGV[1 .. $#ARGV]) : (0, @ARGV)) }
exit 0;

sub note {
    my ($only_first, $name, $seconds, @words) = @_;
    @words == 2 or refuse('Type: due NAME SECONDS WHAT REMEDY');
    $name =~ /\A[\w.@\\-]+\.(?:service|timer|path)(?::[\w.,%+-]+)?\z/ && length $name < 200
        or refuse("$name is not the name of a unit, such as relais-backup.timer");
    $seconds =~ /\A[1-9]\d{0,8}\z/ or refuse("$seconds is not a number of seconds");
    # Under `as-owner`, a user sees itself as root.
    my $uid = $> || $ENV{RELAIS_OWNER} || 0;
    my $file = $uid == 0 ? "$own/$name" : "$others/$uid.$name";
    return if $only_first && -s $file;
    if ($uid == 0) { mkdir $_ for $own =~ s{/[^/]+\z}{}r, $own }
    my ($boot, $uptime) = machine_time();
    s/\s+/ /g for @words;
    write_text($file, join '', map { "$_\n" } time, $boot, $uptime, $seconds, @words);
}

# Sends one message when something goes wrong on this node, and one when it is over.
# Both count once two looks in a row have found it so, unless a trouble is certain at once.
sub watch {
    # Each user may add notes here, and change only its own.
    mkdir $others, 0700 and chmod 01733, $others;
    return if !-x $notify;
    my %known = map { my ($key, $state, $end) = split /\t/; ($key => [$state, $end // '']) } split /\n/,
        text_of("$own-told");
    my %found = map { $_->[0] => $_ } troubles($own, $others);
    my %now;
    for my $key (keys %found) {
        my (undef, $message, $end, $is_certain) = @{ $found{$key} };
        my $state = $known{$key} ? $known{$key}[0] : $is_certain ? 'seen' : '';
        $now{$key} = [$state eq '' || $state eq 'seen' && !send_notice($message) ? 'seen' : 'told', $end];
    }
    for my $key (grep { !$found{$_} } keys %known) {
        my ($state, $end) = @{ $known{$key} };
        if ($found{'tables unknown'} && $key =~ /^tables /) { $now{$key} = $known{$key}; next }
        # A job that nobody wants any more does not work again.
        next if $state eq 'seen' || $end eq '' || $key =~ /\.(service|timer|path)(:|$)/ && !is_wanted($key);
        $now{$key} = ['over', $end] if $state eq 'told' || !send_notice($end);
    }
    my $text = join '', map { join("\t", $_, @{ $now{$_} }) . "\n" } sort keys %now;
    write_text("$own-told", $text) if $text ne text_of("$own-told");
}

# As Pacemaker's user, who alone may read where messages go.
sub send_notice { return system(($> == 0 ? qw(runuser -u hacluster --) : ()), $notify, 'tell', $_[0]) == 0 }
