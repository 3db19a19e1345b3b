#!/usr/bin/perl
# Made by relais: looks after MariaDB on this node, one member of the group that has the data (Galera).
# See docs/databases.md
#
# For an admin:
#   database state              prints how MariaDB is here, as JSON, and what makes visitors wait
#   database sql TEXT           runs statements, whatever password MariaDB's root has
#   database kept FOLDER        prints as SQL the rows of data that were kept, and that the database does not have
#   database copy-again         sets the data of this node aside, and gets a full copy from another node
#
# For systemd:
#   database watch              looks every second, for as long as it runs. Keeps the node attribute database-ready,
#                               by which visitors find a node that takes writes
#   database keep               before MariaDB starts: a full copy of another node's data would delete what only this
#                               one has
#   database leave              before MariaDB stops: the service's address goes to a node that takes writes
#   database stopped            after it has stopped, or died
#
# For relais:
#   database begin              apply: makes a new group of the data that are here
#   database join [HISTORY...]  apply: has this node get a copy, and waits for it.
#                               Refuses where the node has data of another history than these
#   database restart            apply: with other settings, while visitors are on another node
#   database convert            apply: waits until the nodes have converted their tables to InnoDB
#   database hand-over [NODE]   planned work: waits until another node, or that one, has all data
#   database pause, resume      maintenance mode: nothing here needs it
#   database position           recover: prints how far the data of this node go
#   database alone              recover: continues with the data that are here, since the other nodes are lost for good
#
# It finds MariaDB
#   ready     it takes writes
#   refusing  it calls itself healthy, and refuses entries: "why" says the setting, or what it answered
#   closed    it answers, and does not let relais log in: nobody knows more, and nothing is done to it
#   full      it would take writes, but its disk is full
#   copying   it gets a full copy of another node's data
#   joining   it starts, or gets what it missed
#   waiting   it has no majority, and waits for the others: they may have newer data
#   damaged   it can't start with the data that it has
#   dropped   it left the group, since it could not write what the others wrote
#   silent    it runs, and does not answer
#   outside   it runs without the group: somebody took relais's configuration away
#   stopped
#
# The parts, in this order. Each begins with a line of ====, and is a file of that name in the source of relais.
#   database      files, notes and node attributes
#   data-folder   where the data are, and whose they are
#   log-in        how relais logs in
#   unsafe-tables which tables are not InnoDB
#   server        how MariaDB is: the words above
#   entries       whether entries arrive, and tables that need a conversion for that
#   causes        why visitors wait: locks, and statements of another node
#   upgrade       mariadb-upgrade: to its end, and next to statements of other nodes
#   events        events run only on the node with the address
#   join-group    when, and as who, MariaDB joins the others, without holding them up
#   own-data      data that only this node may have: keep
#   aria          repairing the last node after a power cut
#   resume        starting the group again when no node accepts writes
#   watch         watch, leave
#   apply         begin, join, restart, hand-over, position, alone, copy-again
#   missing       kept
#   verbs         from the command to its function

# ==== database ====
use strict;
use warnings;
use IO::Handle ();
use POSIX ();
use Sys::Syslog ();

# ---- Files ----
sub configuration { return '/etc/mysql/mariadb.conf.d/70-relais.cnf' }

# The endings: .json has what was seen last, and .leaving is there when MariaDB is about to stop.
sub run_file {
    my ($end) = @_;
    return "/run/relais-database$end";
}

sub first_line {
    my ($path) = @_;
    my ($line) = text_lines($path);
    chomp $line if defined $line;
    return $line;
}

# Readers see the old text or the new one, never a part, also after a power cut. In /run, a sync costs nothing.
sub write_file {
    my ($path, $text) = @_;
    open my $file, '>', "$path.new" or return;
    print $file $text;
    $file->flush && $file->sync && close $file or return;
    return rename("$path.new", $path) && sync_folder_of($path);
}

sub sync_folder_of {
    my ($path) = @_;
    open my $folder, '<', $path =~ s{[^/]*\z}{.}r or return;
    return $folder->sync;
}

sub json {
    my ($value) = @_;
    require JSON::PP;
    return JSON::PP->new->canonical->encode($value) . "\n";
}

# ---- This machine ----
# Writes a line to the journal: journalctl -t relais
sub note {
    my ($text) = @_;
    Sys::Syslog::openlog('relais', '', 'daemon');
    Sys::Syslog::syslog('notice', '%s', $text);
    return;
}

# Returns a property of MariaDB's systemd unit.
sub unit {
    my ($property) = @_;
    my $said = qx(systemctl show --property=$property --value mariadb.service 2>/dev/null);
    chomp $said;
    return $said;
}

# Returns the seconds since the boot, which do not jump when the clock is set.
sub now { return (split ' ', first_line('/proc/uptime'))[0] }

# Starts a command that runs beside this program, unless the one of that name still runs.
my %jobs;
sub start_job {
    my ($name, @command) = @_;
    $jobs{$name} ||= fork // return;
    return if $jobs{$name};
    exec @command or POSIX::_exit(127);
}

sub has_job { return !!$jobs{ $_[0] } }

# Returns its exit status once, when it has ended.
sub end_of_job {
    my ($name) = @_;
    return if !$jobs{$name} || waitpid($jobs{$name}, POSIX::WNOHANG()) == 0;
    delete $jobs{$name};
    return $?;
}

# Names the present start of MariaDB.
sub this_start { return readlink('/run/systemd/units/invocation:mariadb.service') // '' }

# Whether processes waited for a processor most of the last 10 seconds (kernel: accounting/psi).
sub is_busy {
    my $pressure = first_line('/proc/pressure/cpu') // '';
    return $pressure =~ /avg10=([\d.]+)/ && $1 > 60;
}

# ---- The cluster ----
# Returns the values of one kind. The file has lines `own NAME`, `node NAME` and `address IP`.
# Next to PostgreSQL, it may have `suffix TEXT` for the names of this engine, and `moves-along PROGRAM`.
sub listed {
    my ($kind) = @_;
    return map { /^\Q$kind\E (\S+)$/ } text_lines('/etc/relais/database/members');
}

sub own_name { return (listed('own'))[0] // '' }

sub ready_attribute { return join '', 'database', listed('suffix'), '-ready' }

# The programs of the nodes report their state to each other in node attributes.
sub set_attribute {
    my ($name, $value) = @_;
    return system("attrd_updater --name '$name' --update '$value' --delay 0 >/dev/null 2>&1") == 0;
}

# Returns the values of an attribute by the names of the nodes.
sub attributes {
    my ($name) = @_;
    return qx(attrd_updater --name $name --query --all 2>/dev/null) =~ /host="([^"]+)".* value="([^"]*)"/g;
}

# Returns the names of the other nodes that take writes.
sub ready_elsewhere {
    my %ready = attributes(ready_attribute());
    delete $ready{ own_name() };
    return grep { $ready{$_} eq '1' } sort keys %ready;
}

# Whether this node has the address of a service.
sub serves {
    for my $ip (listed('address')) {
        return 1 if qx(ip -oneline address show to $ip 2>/dev/null) ne '';
    }
    return 0;
}
