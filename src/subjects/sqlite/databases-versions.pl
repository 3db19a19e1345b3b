# A part of the program `databases`, after databases.pl: which version of a database is the better one, and whether a
# snapshot or a live file is what it was before a power cut.

# ---- Versions ----
# A version has, for each node, the number of its last snapshot. A machine that went back to an older state of its disk
# would use numbers again. So after each boot its numbers jump ahead, and `gaps` has what it left out, for each node:
# [last number before, first number after, 1 if it had not learned from another node yet].

sub version_text {
    my ($version) = @_;
    return join ',', map { "$_=$version->{$_}" } sort keys %$version;
}

sub highest { return (sort { $b <=> $a } map { $_ // 0 } @_)[0] }
sub gaps_of { my ($one, $of) = @_; return @{ ($one->{gaps} // {})->{$of} // [] } }

# Whether a number of a node is one that this version has left out.
sub is_in_gap {
    my ($one, $of, $number) = @_;
    return scalar grep { $_->[0] < $number && $number < $_->[1] } gaps_of($one, $of);
}

# Whether the first version includes everything of the other one. Both are snapshots, or notes of a live file.
sub covers {
    my ($one, $other) = @_;
    my $numbers = $other->{version};
    return !grep { ($one->{version}{$_} // 0) < $numbers->{$_} || is_in_gap($one, $_, $numbers->{$_}) } keys %$numbers;
}

# Counts the snapshots that only the first version includes.
sub count_own_changes {
    my ($one, $other) = @_;
    my $count = 0;
    for my $of (keys %{ $one->{version} }) {
        my ($last, $theirs) = ($one->{version}{$of}, $other->{version}{$of} // 0);
        my $common = $last < $theirs ? $last : $theirs;
        for (gaps_of($one, $of), gaps_of($other, $of)) { $common = $_->[0] if $_->[0] < $common && $common < $_->[1] }
        $count += $last - $common;
        $count -= $_->[1] - $_->[0] - 1 for grep { $_->[0] >= $common } gaps_of($one, $of);
    }
    return $count;
}

sub lead { my ($one, $other) = @_; return count_own_changes($one, $other) - count_own_changes($other, $one) }

# Whether the other version has snapshots of a node that the node itself has forgotten.
sub went_back {
    my ($one, $other, $writer) = @_;
    my ($own, $theirs) = (highest($one->{count}, $one->{version}{$writer}), $other->{version}{$writer} // 0);
    return $theirs > $own || is_in_gap($one, $writer, $theirs);
}

# If each of two versions has changes that the other lacks, that of the serving node counts, unless it has lost
# something. But a node that has served for long on its own is not set back: the other one's rows are kept instead.
sub must_yield {
    my ($one, $other, $writer) = @_;
    return 0 if covers($one, $other) || !%{ $other->{version} };
    return lead($one, $other) <= 1000 if went_back($one, $other, $writer);
    my $theirs = $other->{version}{$writer} // 0;
    my $began_blind = grep { $_->[0] == $theirs && $_->[2] } gaps_of($one, $writer);
    return $began_blind && lead($one, $other) <= 0;
}

# Gives the notes of a live file the number of its next snapshot. @used: numbers in the names of snapshots.
sub count_on {
    my ($entry, @used) = @_;
    my $last = highest($entry->{count}, $entry->{version}{$node});
    my $next = $last + 1;
    if (($entry->{counted_in} // '') ne boot() || highest(@used, 0) > $last) {
        # A node takes fewer than ten snapshots a second.
        $next = highest($last, @used, int(10 * time)) + 2 + int rand 1000;
        my @gaps = (gaps_of($entry, $node), [0 + $last, $next, has_learned() ? 0 : 1]);
        shift @gaps while @gaps > 50;
        $entry->{gaps} = { %{ $entry->{gaps} // {} }, $node => \@gaps };
        $entry->{counted_in} = boot();
    }
    $entry->{version}{$node} = $entry->{count} = $next;
    return;
}

sub boot { return (slurp('/proc/sys/kernel/random/boot_id') // '') =~ s/\n//r }

# Whether Syncthing has compared the snapshots with another node's since the boot, as in `files caught-up`.
sub has_learned { return -e syncthing_socket() && !-e "$state/behind" }
sub syncthing_socket { return "/run/relais-files/$user/api.sock" }

# ---- Snapshots ----
my (%abouts, %digests);

sub about_of { my ($file) = @_; return $file =~ s{(?:~[^/]+)?\.(?:db|gone|part)\z}{.about}r }

# Returns the gaps and the digest of a snapshot; nothing until they have arrived. Earlier versions of relais had none.
sub read_about {
    my ($file) = @_;
    my $about = about_of($file);
    return {} if $about !~ /,v2\.about\z/;
    %abouts = () if keys %abouts > 500;
    return $abouts{$about} ||= eval { $json->decode(slurp($about)) };
}

# Returns what a file's name and its `.about` say; nothing if it is not a snapshot, or has not arrived as a whole.
sub read_snapshot {
    my ($file) = @_;
    my ($folder, $text, $base, $kind) = $file =~ m{^(.*)/([^/~]+)(?:~([^/]+))?\.(db|gone|part)$} or return;
    my @content = $kind eq 'part' ? ("$folder/$base.db", $file) : ($file, '');
    return if !-e $content[0] || grep { $_ ne '' && !read_about($_) } @content;
    return {
        file => $file,
        content => \@content,
        version => { map { /^(.+)=(\d+)$/ ? ($1, 0 + $2) : () } split /,/, $text },
        gaps => read_about($file)->{gaps} // {},
        gone => $kind eq 'gone',
        at => (stat $file)[9] // 0
    };
}

sub digest_of {
    my ($file) = @_;
    open my $in, '<:raw', $file or return '';
    return eval { Digest::SHA->new(1)->addfile($in)->hexdigest } // '';
}

# Whether the files of a snapshot have the content that they were made with.
sub is_sound {
    my ($snapshot) = @_;
    return 1 if $snapshot->{gone};
    my ($base, $part) = @{ $snapshot->{content} };
    return 0 if !is_database($base) || (-s $base // 1) % 512 || $part ne '' && (-s $part // 0) < 8;
    %digests = () if keys %digests > 500;
    for my $file (grep { $_ ne '' } $base, $part) {
        my $wanted = (read_about($file) // return 0)->{digest} // next;
        my $digest = \$digests{ join ' ', $file, (stat $file)[1, 7, 9] };
        warn "$file is damaged, and is not used\n" if !defined $$digest && ($$digest = digest_of($file)) ne $wanted;
        return 0 if $$digest ne $wanted;
    }
    return 1;
}

# Finds the best snapshot of a database that this node has not made, or has forgotten. No clock decides.
sub newest {
    my ($path) = @_;
    my $entry = $known->{$path} // { version => {} };
    my $best;
    for my $folder (names($snapshots)) {
        my $writer = File::Basename::basename($folder);
        for my $one (map { read_snapshot($_) } names("$folder/" . key($path))) {
            next if $writer eq $node && !went_back($entry, $one, $node);
            $one->{writer} = $writer;
            $best = $one if (!$best || is_better($one, $best)) && (covers($entry, $one) || is_sound($one));
        }
    }
    return $best;
}

sub is_better {
    my ($one, $other) = @_;
    return 1 if covers($one, $other);
    return 0 if covers($other, $one) || must_yield($one, $other, $one->{writer});
    return must_yield($other, $one, $other->{writer}) || lead($one, $other) > 0;
}

# ---- The last versions that the live file had ----
# They show what a node has written since the last snapshot that another node got. They are hard links.
sub history_folder { my ($path) = @_; return "$state/history/" . key($path) }

# The latest first.
sub history {
    my ($path) = @_;
    my @all = map { read_snapshot($_) } names(history_folder($path));
    for my $one (@all) { $one->{order} += $_ for values %{ $one->{version} } }
    my @sorted = sort { $b->{order} <=> $a->{order} } @all;
    return @sorted;
}

sub files_of { my ($snapshot) = @_; return map { ($_, about_of($_)) } grep { $_ ne '' } @{ $snapshot->{content} } }

# Keeps a hundred, or 100 MB of parts, and an earlier whole database only for a minute.
sub remember {
    my ($path, $snapshot) = @_;
    my $folder = history_folder($path);
    sync_path("$state/history") if mkdir $folder;
    link $_, "$folder/" . File::Basename::basename($_) for files_of($snapshot);
    my ($latest, @older) = history($path) or return;
    my ($count, $bytes, %is_needed) = (0, 0, map { $_ => 1 } files_of($latest));
    for my $one (@older) {
        my ($base, $part) = @{ $one->{content} };
        $bytes += -s $part || 0;
        last if ++$count >= 100 || $bytes > 100e6;
        next if $base ne $latest->{content}[0] && $one->{at} < time - 60;
        $is_needed{$_} = 1 for files_of($one);
    }
    unlink grep { !$is_needed{$_} } names($folder);
    sync_path($folder);
    return;
}

# ---- After a boot ----
# Changes with a boot, and with the disk of a database.
sub start_of { my ($path) = @_; return boot() . ' ' . ((stat(marker_of($path) // ''))[1] // '') }

# When the database or its log was last written, from the result of look().
sub written_at { my ($seen) = @_; return highest(map { /:(.+)/ ? $1 : 0 } (split / /, $seen)[0, 1]) }

sub is_unchecked { my ($path) = @_; return $known->{$path} && ($known->{$path}{checked} // '') ne start_of($path) }

# A live file is synced before its snapshot counts, so it is never older than that. If it is older, missing or damaged
# all the same, it gets the content of the snapshot: otherwise the other nodes would get the loss as a change.
sub repair {
    my ($path) = @_;
    my $entry = $known->{$path} or return;
    my $why = %{ $entry->{version} } && !$entry->{gone} && what_is_wrong($path, $entry);
    my @files = map { names("$_/" . key($path)) } "$state/history", names($snapshots);
    my @all = $why ? map { read_snapshot($_) } @files : ();
    my ($same) = grep { !$_->{gone} && covers($_, $entry) && covers($entry, $_) && is_sound($_) } @all;
    if ($same) {
        warn "$path $why: it gets the content of its last snapshot\n";
        if (-s $path && !$entry->{placing}) {
            save($path, $why eq 'is damaged' ? new_name("$kept/replaced.", $path) : outdated_name($path));
        }
        replace_content($path, $entry, $same, look($path)) or die "$path: not replaced: $@\n";
        delete $entry->{placing};
        note_seen($entry, look($path));
    }
    # The next snapshot must not build on a damaged one.
    my @own = map { read_snapshot($_) } names("$snapshots/$node/" . key($path));
    @$entry{qw(seen needs_whole)} = ('', 1) if grep { !is_sound($_) } @own;
    $entry->{checked} = start_of($path);
    return;
}

sub what_is_wrong {
    my ($path, $entry) = @_;
    return 'is missing' if is_absent($path);
    return 'was half replaced' if $entry->{placing};
    return '' if look($path) eq $entry->{seen};
    return 'is empty' if -z $path;
    # Without a note, this is the first run of this program after an update: visitors may be writing.
    return '' if !$entry->{checked};
    return 'is older than its last snapshot' if written_at(look($path)) < ($entry->{written} // 0) - 0.001;
    return (run(30, 'copy-database', 'check', $path) // '') eq "damaged\n" ? 'is damaged' : '';
}

# Visitors come before this node has heard from another one. If its data turn out to be old, only what is written from
# here on is new.
sub copy_at_boot {
    my ($path) = @_;
    return if has_learned() || !-s $path || -e boot_copy($path);
    my $draft = "$state/drafts/" . key($path);
    unlink $draft;
    rename $draft, boot_copy($path) if defined run(20, 'copy-database', 'keep', $path, $draft);
    sync_path("$state/at-boot");
    return;
}

sub boot_copy { my ($path) = @_; return "$state/at-boot/" . key($path) }
