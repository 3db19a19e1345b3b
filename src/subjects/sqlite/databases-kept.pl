# A part of the program `databases`, after databases.pl.

# ---- Keeping what would be replaced ----
# Copies a live file with changes that no snapshot has, before it is replaced.
# Entries from a time when another node had the visitors are kept apart.
sub keep {
    my ($path, $entry, $best) = @_;
    my $went_back = %{ $entry->{version} } && went_back($entry, $best, $node);
    # All of it is from before later snapshots of this node, so rows that only it has were deleted since.
    if ($went_back && ($entry->{served_in} // '') ne boot() && !-e boot_copy($path) && covers($best, $entry)) {
        my $file = outdated_name($path);
        save($path, $file);
        return $file;
    }
    my $is_visitors = $entry->{served} || !%{ $entry->{version} };
    my $folder = $is_visitors ? $kept : "$kept/without-address";
    mkdir $_ for $folder, "$kept/before";
    sync_path($kept);
    my $file = new_name("$folder/", $path);
    keep_former($path, $entry, $best, former_of($file), $went_back);
    save($path, $file);
    return $file;
}

# Writes the last state that both nodes had: only what was written since is missing.
sub keep_former {
    my ($path, $entry, $best, $to, $went_back) = @_;
    my @own = covers($best, $entry) ? map { read_snapshot($_) } (own_snapshot($path))[-1] // () : ();
    my $common = List::Util::first { covers($best, $_) && !$_->{gone} && is_sound($_) } history($path), @own;
    my $from_boot = -e boot_copy($path) && ($went_back || !$common);
    my @content = $from_boot ? (boot_copy($path), '') : $common ? @{ $common->{content} } : return;
    warn "$path: $@\n" if !defined run(600, 'copy-database', 'place', @content, $to, '- - -');
    return;
}

sub former_of { my ($file) = @_; return "$kept/before/" . File::Basename::basename($file) }

# Where all nodes get the rows that only this copy has.
sub list_of { my ($file) = @_; return "$snapshots/$node/entries/" . File::Basename::basename($file) . '.sql' }

sub discard {
    my ($file) = @_;
    return unlink $file, "$file.sql", list_of($file), former_of($file);
}

sub new_name {
    my ($start, $path) = @_;
    return free_name($start . POSIX::strftime('%Y-%m-%dT%H-%M-%S', localtime), '.' . key($path));
}

# For a live file that is older than a snapshot. Nothing in it is missing on the site.
sub outdated_name {
    my ($path) = @_;
    sync_path($kept) if mkdir "$kept/outdated";
    return new_name("$kept/outdated/", $path);
}

sub free_name {
    my ($start, $end) = @_;
    my ($name, $count) = ("$start$end", 1);
    $name = "$start-" . ++$count . $end while !is_absent($name);
    return $name;
}

# A file that SQLite cannot read is copied as it is, with its log.
sub save {
    my ($path, $to) = @_;
    my $draft = "$state/drafts/" . key($path);
    unlink $draft;
    if (!defined run(600, 'copy-database', 'keep', $path, $draft) || !rename $draft, $to) {
        unlink $draft;
        for my $ending (grep { $_ eq '' || -s "$path$_" } '', '-wal', '-journal') {
            system('cp', '-p', '--', "$path$ending", "$to$ending") == 0 or die "$path: not copied to $to\n";
            sync_path("$to$ending");
        }
    }
    sync_path(File::Basename::dirname($to));
    return;
}
