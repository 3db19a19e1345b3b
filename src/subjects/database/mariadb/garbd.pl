#!/usr/bin/perl
# Made by relais: runs garbd, the arbiter's vote on a database, and starts it again where it would keep the nodes from going on.
#
#   garbd FOLDER NOTES UNIT PARAMETERS...   in FOLDER garbd notes who was in the last group; in NOTES stands with what it was started, by the UNIT's file
#   garbd leave NOTES                       before it stops: when all machines are shut down at once, it stays until the nodes are gone. Then all have noted the
#                                           same last group, and Galera goes on by itself when they are back. If both nodes stay, it leaves in order
#
# It ends, and systemd starts it again, when garbd
#   is alone      all nodes have left in order: as the last member it would bar them from coming back
#   lost all      it knows less than the nodes had written: when they are back, it would have them go back to that ("Reversing history"). Where they
#                 begin a new group, it forms hundreds of groups with itself, and keeps them from joining each other
#   waits long    with a node, while the other one may go on without them. Alone it waits for ever: each start gives it another identity, and Galera would
#                 wait for all of them
use strict;
use warnings;
use Digest::SHA;

if ($ARGV[0] eq 'leave') {
    my $turns = qx(systemctl is-system-running) =~ /^stopping/ ? 12 : 0;
    while ($turns-- > 0 && -e "$ARGV[1]/member") { select undef, undef, undef, 0.5 }
    exit if !-e "$ARGV[1]/member" || !$ENV{MAINPID} || !kill 'TERM', $ENV{MAINPID};
    for (1 .. 50) { last if !kill 0, $ENV{MAINPID}; select undef, undef, undef, 0.1 }
    exit;
}
my ($folder, $notes, $unit, @parameters) = @ARGV;
my $content_of = sub { open my $file, '<', $_[0] or return ''; local $/; <$file> };
if (open my $started, '>', "$notes/started") { print $started Digest::SHA::sha256_hex($content_of->($unit) . $content_of->($0)), "\n" }
my $garbd = open(my $log, '-|') // die "fork: $!\n";
if (!$garbd) {
    open STDERR, '>&', \*STDOUT or die "$!\n";
    exec '/usr/bin/garbd', @parameters or die "garbd: $!\n";
}
$| = 1;
my ($is_primary, $had_group, $members, $since, $text) = (0, 0, 0, time, '');
my $is_stopped;
$SIG{TERM} = sub { $is_stopped = 1 };
while (1) {
    stop() if $is_stopped;
    my $waiting = '';
    vec($waiting, fileno $log, 1) = 1;
    if (select($waiting, undef, undef, 1) > 0) {
        sysread($log, $text, 65536, length $text) or last;
        while ($text =~ s/^(.*)\n//) {
            my $line = $1;
            # Once a second for as long as a node is off.
            print "$line\n" if $line !~ /Failed to establish connection/;
            leave('its history was longer than that of the nodes') if $line =~ /Reversing history/;
            next if $line !~ /New COMPONENT: primary = (yes|no),.* memb_num = (\d+)/;
            ($is_primary, $members, $since) = ($1 eq 'yes', $2, time);
            leave('all nodes are lost') if $had_group && !$is_primary && $members == 1;
            # One that never was in a group that accepts writes knows nothing of it.
            $had_group ||= $is_primary && $members > 1;
            # An apply waits for that before it touches a node.
            if ($is_primary && $members > 1) { open my $note, '>', "$notes/member" } else { unlink "$notes/member" }
        }
    }
    if ($is_primary && $members == 1 && time - $since > 3) { unlink "$folder/gvwstate.dat"; leave('all nodes have left') }
    leave('no majority for long') if !$is_primary && $members > 1 && time - $since > 90;
}
exit 1;

# The nodes would wait for a garbd that was killed. If it is back before they have noticed, all lose the majority.
# A single node must not be left as a group of its own: it would accept writes without any other vote.
sub stop {
    unlink "$notes/member";
    if ($is_primary && $members > 2) { kill 'TERM', $garbd; print while <$log>; unlink "$folder/gvwstate.dat" }
    else { kill 'KILL', $garbd }
    exit;
}

sub leave {
    unlink "$notes/member";
    print "relais: garbd starts again: $_[0]\n";
    kill 'KILL', $garbd;
    exit 1;
}
