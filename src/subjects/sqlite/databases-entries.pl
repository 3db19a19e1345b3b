# A part of the program `databases`, after databases.pl: adds what only a database in `kept` has to the live one.
#
# The node that has the kept database offers its changes, and the node with the visitors enters them if that needs no
# judgement: see enter-rows. Otherwise the rows are listed for the admin. In each node's folder of snapshots:
#   offers/ID          a line about the database, and a line with the changes
#   answers/ID         begun; refused; or entered, with the version that has them
#   settled/ID         the rows are in the live database. So an older state of a disk does not offer them again
#   entries/NAME.sql   the rows for the admin
my (%look_again_at, %is_compared, %offered_at);
my $line_json = JSON::PP->new->canonical;

sub shared { my ($kind, $id) = @_; return grep { -e } map { "$_/$kind/$id" } names($snapshots) }

sub share {
    my ($kind, $id, $text) = @_;
    my $folder = "$snapshots/$node/$kind";
    sync_path("$snapshots/$node") if mkdir $folder;
    # Syncthing must not find the draft.
    spew("$state/drafts/$kind-$id", $text);
    rename "$state/drafts/$kind-$id", "$folder/$id" or die "$folder: $!\n";
    sync_path($folder);
    return;
}

# Whether compare_kept() has to look at a database that was just set aside, or for an answer.
sub has_new_kept { return grep { !$is_compared{$_} && is_database($_) } names($kept) }
sub has_offers { return scalar(() = names("$snapshots/$node/offers")) }

# Finds out what only the databases in `kept` have. The rows go to a file next to them, as SQL, and to all nodes,
# because they are entered where the visitors are. `relais status` names that file with the command, which deletes it.
# A database of which the live one has everything is not needed.
sub compare_kept {
    my ($is_first) = @_;
    my $list_kept = sub { [grep { is_database($_) } names($kept), names("$kept/without-address")] };
    return if !@{ $list_kept->() };
    # Another process may be setting one aside, and has not replaced its live file yet.
    my $files = locked($list_kept);
    my %paths = map { key($_) => $_ } keys %$known;
    for my $file (@$files) {
        my $path = $paths{ $file =~ m{/[^/.]+\.([^/]+)\z} ? $1 : '' };
        $is_compared{$file} = 1 if !defined $path;
        my $version = whole_version($path // next) // next;
        next if $is_compared{$file}++ && $is_first;
        my $note = eval { $json->decode(slurp(note_of($file))) } // {};
        if ($note->{id} && shared('settled', $note->{id})) { settle($file, $note); next }
        my $list = list_of($file);
        next if is_absent($path) || -e $list || $note->{may_offer} && is_offered($file, $path, $note);
        my $is_entered = -e "$file.sql";
        my $mode = $is_entered || $note->{was_begun} ? 'entered' : 'all';
        my $rows = run(600, 'missing-rows', $mode, $file, $path, grep { -e } former_of($file));
        if (!defined $rows) { warn "$file: not compared with $path: $@\n"; next }
        # The result is worth nothing if another process has replaced the live file during the comparison.
        next if locked(sub { whole_version($path) // 'none' }) ne $version;
        if ($rows eq '') { settle($file, $note); next }
        if ($file =~ m{/without-address/}) {
            add_to("$kept/without-address/" . key($path) . '.sql', $rows) && discard($file);
            next;
        }
        # Entries that were entered on another node arrive here a moment later.
        next if $is_entered && now() < ($look_again_at{$file} //= now() + 60);
        delete $look_again_at{$file};
        spew("$file.sql", $rows);
        share('entries', File::Basename::basename($list), "-- $path\n$rows");
    }
    return;
}

# Offers the changes in a kept database, and follows the answer. Returns false if they have to be listed instead.
sub is_offered {
    my ($file, $path, $note) = @_;
    my ($id, $entry) = ($note->{id}, $known->{$path});
    my ($answer) = map { eval { $json->decode(slurp($_)) } } shared('answers', $id);
    my $result = $answer ? $answer->{result} : '';
    my $offer = "$snapshots/$node/offers/$id";
    if ($result eq 'entered' && covers($entry, $answer)) { settle($file, $note); return 1 }
    if (!$answer && !-e $offer) {
        my $changes = run(600, 'enter-rows', 'offer', $file, former_of($file));
        if (!defined $changes) { warn "$file is not entered automatically: $@\n"; $result = 'refused' }
        elsif ($changes eq '') { discard($file); return 1 }
        else { share('offers', $id, $line_json->encode({ path => $path, %$entry{qw(version gaps)} }) . "\n$changes") }
        send_now();
    }
    # An earlier version of relais does not answer.
    return 1 if $result ne 'refused' && now() < ($offered_at{$id} //= now()) + 120;
    %$note = (id => $id, was_begun => $result =~ /^(?:begun|entered)$/ ? 1 : 0);
    spew(note_of($file), $json->encode($note));
    unlink $offer;
    return 0;
}

# On the node with the visitors. An offer is tried once: after a power cut in the middle, its rows are compared.
sub enter_offers {
    my ($ip, @folders) = @_;
    for my $offer (map { names("$_/offers") } names($snapshots)) {
        my $id = File::Basename::basename($offer);
        my $is_open = sub { is_written_here($ip, @folders) && !shared('answers', $id) && !shared('settled', $id) };
        next if !$is_open->() || !has_learned();
        my $head = eval { $line_json->decode((split /\n/, slurp($offer))[0]) } or next;
        utf8::downgrade(my $path = $head->{path}, 1);
        next if !within([$path], @folders);
        locked(sub {
            my $entry = $known->{$path};
            return if !$is_open->() || !$entry || is_held($path) || is_unchecked($path) || !covers($entry, $head);
            share('answers', $id, $json->encode({ result => 'begun' }));
            my $done = run(60, 'enter-rows', 'enter', $offer, $path);
            if (!defined $done) {
                my ($code, $why) = ($? >> 8, $@);
                return unlink "$snapshots/$node/answers/$id" if $code == 3;
                warn "$path: the entries of another node are not entered automatically: $why\n";
                share('answers', $id, $json->encode({ result => 'refused', why => $why })) if $code == 1;
                return 1;
            }
            warn map { "$path: from a node that had failed: $_\n" } split /\n/, $done if $done =~ /\S/;
            take($path);
            return if $entry->{failing};
            share('answers', $id, $json->encode({ result => 'entered', done => $done, %$entry{qw(version gaps)} }));
            return 1;
        }) && send_now();
    }
    return;
}

sub settle {
    my ($file, $note) = @_;
    my $id = $note->{id};
    if ($id) {
        share('settled', $id, '') if !shared('settled', $id);
        unlink "$snapshots/$node/offers/$id";
    }
    discard($file);
    return;
}

# Returns the version of a live file. It has none while it is being replaced: then it may still have the rows that
# were set aside, and lose them a moment later.
sub whole_version {
    my ($path) = @_;
    my $entry = $known->{$path};
    return $entry->{placing} ? undef : version_text($entry->{version});
}

sub add_to {
    my ($file, $text) = @_;
    open my $out, '>>:raw', $file or return 0;
    print {$out} $text or return 0;
    return $out->flush && $out->sync && close($out) && sync_path(File::Basename::dirname($file));
}
