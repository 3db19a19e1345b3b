#!/usr/bin/perl
# Made by relais: stops the containers and programs behind the sites of an address before another node starts them.
#
#   hand-over-stacks leave     before a live move: new visitors wait, requests end, then the containers
#   hand-over-stacks rest      for hand-over, which lets visitors wait itself: only the containers
#   hand-over-stacks left      after the address has left, for any reason: waits until they have stopped
#   hand-over-stacks arrive    before the address comes to this node
#   hand-over-stacks arrived   after it has come by a live move
#   hand-over-stacks pause UNIT   before an apply restarts a unit with `once: yes`: its visitors wait
#
# The address agent has the address in OCF_RESKEY_ip. The program stack starts the containers when the address is here.
use strict;
use warnings;
use Time::HiRes qw(sleep time);

my $run  = '/run/relais-stacks';
my $verb = $ARGV[0] // '';
if ($verb eq 'pause') {
    pause_program($_) for grep { $_->{unit} eq $ARGV[1] } once_programs();
    exit;
}

my @ips  = map { m{^([^/]+)} ? $1 : () } $ENV{OCF_RESKEY_ip} // '', split ' ', $ENV{OCF_RESKEY_more} // '';
die "OCF_RESKEY_ip is not set\n" if !@ips;
my $mark = "$run/.leaving-$ips[0]";
my @programs = grep { $_->{ip} eq $ips[0] } once_programs();
if ($verb eq 'arrived') {
    start_programs($ENV{OCF_RESKEY_CRM_meta_on_node} // '', @programs);
    exit;
}

sub holder { return 'stacks' }

# A stack has its file there from before its first container starts until its last one is gone.
sub running { return map { s{.*/}{}r } glob "$run/.at/$ips[0]/*" }

sub is_anything_running { return scalar(() = running()) || grep { is_running($_) } @programs }

# Containers get 35 s at most to stop, as from systemd. The rest are killed, because none may run on two nodes.
sub rest {
    # The program that copies owners is not root, and looks for the folders of stacks there.
    mkdir $run, 0755;
    open my $out, '>', $mark or return;
    my $until = time + 35;
    stop_programs(grep { is_running($_) } @programs);
    sleep 0.05 while running() && time < $until;
    system 'timeout', 30, '/usr/local/lib/relais/stack', 'down', $_ for running();
    return;
}

if ($verb eq 'leave' && $ENV{OCF_RESKEY_CRM_meta_migrate_target}) {
    if (is_anything_running()) {
        end_connections(@ips);
        hold(@ips);
        finish_requests(@ips);
    }
    rest();
}
rest() if $verb eq 'rest' || $verb eq 'left' && is_anything_running();
await_program($_) for $verb eq 'arrive' ? @programs : ();
# Their Valkeys follow when nothing writes any more.
my $valkey = '/usr/local/lib/relais/valkey';
my $follows = $verb eq 'leave' ? $ENV{OCF_RESKEY_CRM_meta_migrate_target} : $verb ne 'rest';
system $valkey, 'stacks', $verb if $follows && -x $valkey && (() = glob '/etc/relais/valkeys/*.json');
release($ips[0]) if ($verb eq 'left' || $verb eq 'arrive') && unlink $mark;
