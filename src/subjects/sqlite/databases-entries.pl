# A part of the program `databases`, after databases.pl: names the rows that only a database in `kept` has.
#
# Nothing is merged. Each node's folder of snapshots has entries/NAME.sql, which the admin may enter.
my (%look_again_at, %is_compared);

# Whether compare_kept() has to look at a database that was just set aside.
sub has_new_kept { return grep { !$is_compared{$_} && is_database($_) } names($kept) }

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
        my $list = list_of($file);
        next if is_absent($path) || -e $list;
        my $is_entered = -e "$file.sql";
        my $mode = $is_entered ? 'entered' : 'all';
        my $rows = run(600, 'missing-rows', $mode, $file, $path, grep { -e } former_of($file));
        if (!defined $rows) { warn "$file: not compared with $path: $@\n"; next }
        # The result is worth nothing if another process has replaced the live file during the comparison.
        next if locked(sub { whole_version($path) // 'none' }) ne $version;
        if ($rows eq '') { discard($file); next }
        if ($file =~ m{/without-address/}) {
            add_to("$kept/without-address/" . key($path) . '.sql', $rows) && discard($file);
            next;
        }
        # Entries that were entered on another node arrive here a moment later.
        next if $is_entered && now() < ($look_again_at{$file} //= now() + 60);
        delete $look_again_at{$file};
        spew("$file.sql", $rows);
        share($list, "-- $path\n$rows");
    }
    return;
}

sub share {
    my ($list, $text) = @_;
    my ($folder, $draft) = (File::Basename::dirname($list), "$state/drafts/entries");
    sync_path("$snapshots/$node") if mkdir $folder;
    # Syncthing must not find the draft.
    spew($draft, $text);
    rename $draft, $list or die "$folder: $!\n";
    sync_path($folder);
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
