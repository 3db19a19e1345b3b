# The last part of the program `databases`, which begins with databases.pl: finds the databases, and watches them.

# ---- Which databases there are ----
# The names that the file leaves out by `except:`, as one pattern for each folder.
sub read_exceptions {
    my %parts;
    for (split /\n/, slurp("$etc/files/except") // '') {
        my ($folder, $pattern) = /^([^\t]+)\t(.+)$/ or next;
        my $start = $pattern =~ s{^/}{} ? '' : '(?:.*/)?';
        my %meaning = ('**' => '.*', '*' => '[^/]*', '?' => '[^/]');
        $pattern =~ s{(\*\*|\*|\?)|([^*?]+)}{defined $1 ? $meaning{$1} : quotemeta $2}ge;
        push @{ $parts{$folder} }, "$start$pattern(?:/.*)?";
    }
    return { map { my $all = join '|', @{ $parts{$_} }; $_ => qr{^\Q$_\E/(?:$all)\z}s } keys %parts };
}

# Returns what the folders have, by path: `database`; `other` for a file or folder that only has the name of one.
sub find_databases {
    my (@folders) = @_;
    my %found;
    my $exceptions = read_exceptions();
    for my $folder (@folders) {
        my $except = $exceptions->{$folder};
        File::Find::find(
            {
                no_chdir => 1,
                wanted => sub {
                    return
                           if -l $_
                        || /(?:-wal|-shm|-journal|\.relais-new)\z/
                        || m{/\.st(?:folder|versions)(?:/|\z)|/\.syncthing\.};
                    if ($except && $_ =~ $except) { $File::Find::prune = 1; return }
                    my $is_named = /\.$usual\z/i;
                    if (-d _) { $found{$_} = 'other' if $is_named }
                    elsif (!-f _) { return }
                    elsif (is_database($_)) { $found{$_} = 'database' }
                    elsif ($is_named && -s _) { $found{$_} = 'other' }
                }
            },
            $folder
        );
        # One that was deleted is still looked after.
        $found{$_} //= 'database' for grep { index($_, "$folder/") == 0 && !($except && $_ =~ $except) } keys %$known;
    }
    return \%found;
}

# A line each. In a name with a line break, that is written as in a URL, and the word ends with %.
sub list_text {
    my ($found) = @_;
    return join '',
        map { /\n/ ? "$found->{$_}% " . s/([%\n])/sprintf '%%%02X', ord $1/ger . "\n" : "$found->{$_} $_\n" }
        sort keys %$found;
}

sub read_list {
    my ($text) = @_;
    my %found;
    for (split /\n/, $text // '') {
        my ($what, $is_escaped, $path) = /^(\w+)(%?) (.+)$/ or next;
        $path =~ s/%([0-9A-F]{2})/chr hex $1/ge if $is_escaped;
        $found{$path} = $what;
    }
    return %found;
}

# Returns what any node has found, even if it is not here.
sub known_anywhere {
    my (@folders) = @_;
    my %paths;
    for my $list (map { "$_/list" } names($snapshots)) {
        my %found = read_list(slurp($list));
        for (keys %found) { $paths{$_} = $found{$_} if !$paths{$_} || $found{$_} eq 'database' }
    }
    return { map { $_ => $paths{$_} } within([keys %paths], @folders) };
}

# A path as a pattern of Syncthing (docs: Ignoring Files; lib/ignore/ignore.go).
# A line cannot have a line break, nor a blank at its end.
sub pattern_of {
    my ($path, $folder, $ending) = @_;
    my $name = substr($path, length $folder) . $ending;
    return $name =~ s/([\\*?\[\]{}])/\\$1/gr =~ s/[\x00-\x1f]|\s\z/?/gr;
}

# Writes Syncthing's .stignore. The first matching line applies.
sub write_ignores {
    my ($folder, $paths) = @_;
    my @own = within([sort keys %$paths], $folder);
    # With (?d), what is left out does not keep a folder that was deleted on another node.
    my @lines = map { /^\Q$folder\E\t(.+)/ ? "(?d)$1" : () } split /\n/, slurp("$etc/files/except") // '';
    # Files that wait for a comparison with another node's: see docs/decisions/copied-files.md.
    unshift @lines, "#include .stfolder/held" if -e "$folder/.stfolder/held";
    push @lines, '// Written by relais: SQLite databases are copied as snapshots, never as live files.';
    for my $path (grep { $paths->{$_} eq 'database' } @own) {
        push @lines, map { pattern_of($path, $folder, $_) } '', '-wal', '-shm', '-journal';
    }
    push @lines, map { '!' . pattern_of($_, $folder, '') } grep { $paths->{$_} eq 'other' } @own;
    for my $ending (qw(db db3 sqlite sqlite3)) {
        push @lines, map { "(?i)*.$ending$_" } '', '-wal', '-shm', '-journal';
    }
    my $text = join "\n", @lines, '*.relais-new', '';
    spew("$folder/.stignore", $text) if $text ne (slurp("$folder/.stignore") // '');
    return;
}

# Searches the folders, shares the list with the other nodes, and lets Syncthing ignore all databases that
# any node has found.
sub survey {
    my (@folders) = @_;
    $known = read_known();
    my $text = list_text(find_databases(@folders));
    mkdir $_ for $snapshots, "$snapshots/$node";
    # An empty list says that there are none, which no list would not.
    spew("$snapshots/$node/list", $text) if $text ne (slurp("$snapshots/$node/list") // 'none yet');
    my $paths = known_anywhere(@folders);
    write_ignores($_, $paths) for @folders;
    return databases_known(@folders);
}

sub databases_known {
    my $paths = known_anywhere(@_);
    return [sort grep { $paths->{$_} eq 'database' } keys %$paths];
}

# Returns the folders with Syncthing's marker. Without it, the disk may not be mounted.
sub mounted {
    return grep { -e "$_/.stfolder" } @_;
}

# The user of containers may have the number of another account. Under `as-owner`, it sees its files as root's.
sub is_own {
    my ($folder) = @_;
    my $of_stack = $folder =~ m{^/srv/volumes/([^/]{1,24})} ? 'compose-' . lc $1 : '';
    return $user eq $of_stack || !$ENV{RELAIS_OWNER} && -o $folder && !getpwnam $of_stack;
}

sub within {
    my ($paths, @folders) = @_;
    return grep {
        my $path = $_;
        grep { index($path, "$_/") == 0 } @folders
    } @$paths;
}

# ---- The watch ----
# Tells Syncthing about a new snapshot, which it would otherwise find a second later.
sub send_now {
    my $socket = IO::Socket::UNIX->new(Peer => syncthing_socket()) or return;
    print {$socket} "POST /rest/db/scan?folder=relais-databases&sub=$node HTTP/1.0\r\n"
        . "Host: localhost\r\nX-API-Key: relais\r\nContent-Length: 0\r\n\r\n";
    return scalar <$socket>;
}

# Whether this node alone has a database: from before its folder was copied,
# or because an admin restored it with `relais files restore`.
sub is_only_here {
    my ($path, $entry, $best) = @_;
    return 0 if is_absent($path) || $best && !$best->{gone};
    if ($entry && %{ $entry->{version} }) {
        my ($began, $ended) = (slurp("$state/restored") // 0, (stat "$state/restored")[9] // 0);
        my $changed = (stat $path)[10] // 0;
        return $entry->{gone} && $changed >= $began && $changed <= $ended + 1;
    }
    my @others = grep { defined } map { slurp("$_/list") } grep { $_ ne "$snapshots/$node" } names($snapshots);
    return @others && !grep { my %found = read_list($_); $found{$path} } @others;
}

# Returns what is to be done with a database now, if anything, as a function.
sub task_for {
    my ($path, $is_writer) = @_;
    return \&repair if is_unchecked($path);
    my ($entry, $best) = ($known->{$path}, newest($path));
    my $is_newer = is_news($best, $entry);
    if (!$is_writer) {
        return own_snapshot($path) || !-s $path ? undef : \&take_again if $is_newer && is_worse($best, $entry);
        return $is_newer ? \&place : is_only_here($path, $entry, $best) ? \&take : undef;
    }
    # The program here has none yet, and another node does.
    return \&place_while_serving if $is_newer && !$best->{gone} && is_absent($path);
    my $is_unchanged = $entry ? $entry->{seen} eq look($path) : is_absent($path);
    if ($is_newer && $entry && %{ $entry->{version} } && !$best->{gone}) {
        my $is_only_behind = covers($best, $entry) && !went_back($entry, $best, $node);
        return \&place_while_serving if $is_only_behind ? $is_unchanged : must_yield($entry, $best, $node);
    }
    return $is_unchanged ? undef : \&take;
}

sub place_while_serving {
    my ($path) = @_;
    place($path) or return 0;
    # A visitor may have written it again already.
    @{ $known->{$path} }{qw(seen served served_in)} = ('', 1, boot());
    return 1;
}

# The node with the visitors has lost what this one has.
sub take_again {
    my ($path) = @_;
    $known->{$path}{seen} = '';
    return take($path);
}

# The address may move while this process waits for the lock.
sub look_after {
    my ($ip, $path, @folders) = @_;
    my $find_task = sub { task_for($path, is_written_here($ip, @folders)) };
    $find_task->() && !is_held($path) or return;
    my $task;
    locked(sub { $task = !is_held($path) && $find_task->(); $task && $task->($path) })
        && $task != \&place
        && send_now();
    return 1;
}

# Returns the used processor time in seconds, with that of other programs.
sub work_done { my @times = times; return $times[0] + $times[1] + $times[2] + $times[3] }

# Unlike the time of day, this clock never jumps.
sub now { return clock_gettime(CLOCK_MONOTONIC) }

# Pauses so that a large database takes a tenth of a processor at most, and is read half of the time at most.
sub watch {
    my ($ip, @folders) = @_;
    my ($paths, $survey_at, $note_at, $confirm_at, $blind_at, %not_before) = ([], 0, 0, 0, now());
    my $program_at = (stat $0)[9];
    # Ends with its parent process, and after an update of this program.
    while (getppid != 1 && (stat $0)[9] == $program_at) {
        my $began = now();
        if ($began >= $survey_at) {
            $paths = survey(mounted(@folders));
            compare_kept();
            $survey_at = now() + 10 + 100 * (now() - $began);
        }
        # A database that was just set aside is named at once.
        compare_kept(1) if has_new_kept();
        # Another node would have sent better data by then.
        $blind_at = now() if !has_learned();
        unlink map { boot_copy($_) } @$paths if now() > $blind_at + 120;
        # Rows whose list was deleted are named again after a minute, unless they have arrived.
        if (now() >= $confirm_at && grep { -e "$_.sql" && !-e list_of($_) } names($kept)) {
            my $start = now();
            compare_kept();
            $confirm_at = now() + 15 + 10 * (now() - $start);
        }
        $known = read_known();
        for my $path (within($paths, mounted(@folders))) {
            next if now() < ($not_before{$path} // 0);
            my ($start, $worked) = (now(), work_done());
            look_after($ip, $path, @folders) or next;
            my $work = work_done() - $worked;
            # For a small database, most of the work is the start of Python.
            $not_before{$path} = now() + (-s $path && -s _ < 10e6 ? 0.3 : highest(10 * $work, now() - $start));
        }
        # Where this does not come round any more, `relais status` says so.
        # A database that fails has a finding of its own.
        if (now() >= $note_at) {
            run(
                10, 'due', "relais-files\@$user.service:databases",
                900,
                'The copying of SQLite databases',
                'See why: journalctl -u relais-hand-over -n 20'
            );
            $note_at = now() + 60;
        }
        # Without a database, nothing is due before the next search, or the next look at its settings.
        my $due_at = @$paths ? 0 : List::Util::min($survey_at, now() + 1);
        sleep highest(0.2, $due_at - now());
    }
    return;
}

# ---- Holding writes while the address moves ----
# The name of the mark that shows that nothing was written after a snapshot.
sub last_mark { my ($file) = @_; return $file =~ s/\.(?:db|gone|part)$/.last/r }
sub mark_last {
    my ($path) = @_;
    spew(last_mark($_), '') for grep { /\.(?:db|gone|part)$/ } names("$snapshots/$node/" . key($path));
    return;
}

# Requests that were under way may come to write after the last snapshot, as long as this node can still answer them.
sub hold_writes {
    my ($mark, @paths) = @_;
    release_writes($mark);
    my @there = grep { !is_absent($_) } @paths or return;
    spew($mark, join '', map { "$_\0" } @there);
    my $said = run(30, 'copy-database', 'hold', $mark, @there);
    warn $said // "programs may still write: $@\n" if !defined $said || $said ne '';
    return;
}

# Whether nobody can write a database now, because its address is just leaving this node.
# `left` still needs it as it is.
sub is_held {
    my ($path) = @_;
    for my $mark (grep { m{/writes-held-[^/.]+\z} } names($state)) {
        open my $in, '<:raw', $mark or next;
        next if flock $in, LOCK_EX | LOCK_NB;
        local $/ = "\0";
        return 1 if grep { $_ eq "$path\0" } <$in>;
    }
    return 0;
}

# The process that holds them has a lock on the mark until it ends.
sub release_writes {
    my ($mark) = @_;
    open my $in, '<', $mark or return;
    unlink $mark;
    my $end = now() + 5;
    sleep 0.02 while !flock($in, LOCK_EX | LOCK_NB) && now() < $end;
    return;
}

# ---- Notes for relais status ----
# Without that mark, the node failed, and later changes are only on its disk. `relais status` reports this.
sub note_behind {
    my ($path, $entry) = @_;
    delete $entry->{behind};
    my $last = newest($path) or return;
    return if $last->{writer} eq $node || -e last_mark($last->{file});
    $entry->{behind} = { node => $last->{writer}, at => int $last->{at} };
    # A snapshot of this node, even if nobody writes here, has the other one compare what it alone has.
    $entry->{seen} = '';
    return;
}

# Before the address arrives.
sub arrive {
    my ($path) = @_;
    repair($path) if is_unchecked($path) || is_absent($path);
    my $best = newest($path);
    place($path) if $best && !is_worse($best, $known->{$path});
    return;
}

# ---- The commands ----
my ($what, @folders) = @ARGV;
if ($what eq 'watch') { watch(@folders) }
elsif ($what eq 'ignore') {
    survey(grep { -d && is_own($_) } map { /^\S+ \S+ (.+)/ ? $1 : () } split /\n/, slurp("$etc/hand-over") // '');
}
elsif ($what eq 'compare') { compare_kept() }
elsif ($what eq 'first') {
    my $ip = shift @folders;
    # Nobody writes here while the address is away: nothing will be missing if this node fails.
    for my $path (@{ survey(mounted(@folders)) }) {
        locked(sub { repair($path) }) if is_unchecked($path);
        look_after($ip, $path, @folders);
        mark_last($path) if !is_here($ip);
    }
}
else {
    # Visitors wait during all of these except `take`, so there is no time to search the folders.
    my $mark = "$state/writes-held-" . Digest::SHA::sha256_hex("@folders");
    my $paths = $what eq 'take' ? survey(@folders = mounted(@folders)) : databases_known(@folders = mounted(@folders));
    release_writes($mark) if $what eq 'place';
    hold_writes($mark, @$paths) if $what eq 'last';
    locked(sub {
        for my $path (@$paths) {
            eval {
                my $is_changed = $what eq 'place' ? arrive($path) : take($path);
                my $entry = $known->{$path} or return;
                $entry->{served} = $what eq 'place' || $is_changed ? 1 : 0 if $what =~ /^(?:place|left)$/;
                mark_last($path) if $what eq 'last';
                return if $what ne 'place';
                $entry->{served_in} = boot();
                note_behind($path, $entry);
                copy_at_boot($path);
            };
            warn $@ if $@;
        }
    });
    release_writes($mark) if $what eq 'left';
}
