# Puts the content of a site, or of a program, in place on a node, and keeps what others write there. Runs as root.
#
#   place LINK DIGEST OWNER HOW   a new version, as a tar on stdin; OWNER may write there ('' for nobody but root);
#                                 HOW is 'program' where a unit is started from the folder
#   back LINK                     the link was put back to an earlier version: its files return
#   away LINK                     nobody wants the content any more: what others wrote stays
#   keep LINK                     relais leaves: the content stays in live, and the link leads there
#
# The folder of a site, such as /srv/relais/shop.test:
#
#   current           -> versions/DIGEST: what the web server and the unit are given
#   versions/DIGEST   a folder where relais alone writes; a link to ../live where others write, too.
#                     By the name in its .htversion Apache gives PHP this path, and not current:
#                     PHP remembers for minutes where a link led
#   live              what others write into. It stays at its place for good: running programs, SQLite and Syncthing
#                     keep their paths, and an apply replaces single files in it
#   brought/DIGEST    what relais brought, unchanged: a file of live that differs from it was changed by somebody else;
#                     DIGEST.unknown names files that were changed before there was such a copy
#   live.from         the version that live is, by its name. While it becomes another one, more lines: first the last
#                     complete one (- where there is none), then each whose files may be there already
#   kept/TIME         files that gave way to others of the same name
#
# A file is replaced or deleted only where it still has the bytes that relais brought. All is complete beside its place
# before it is renamed, so that a run may end anywhere; the next one goes on from there.
use strict;
use warnings;
use Fcntl qw(:mode O_RDONLY O_WRONLY O_CREAT O_EXCL O_NOFOLLOW O_NONBLOCK);
use POSIX ();

my ($what, $link, @rest) = @ARGV;
($link // '') =~ m{^(/[^/\0]+(?:/[^/\0]+)+)/current\z} && $link !~ m{/\.\.?/}
    or refuse(64, ($link // '') . ' is not the link of a site');
my $site = $1;
my ($live, $versions, $brought, $from, $stage) = map { "$site/$_" } qw(live versions brought live.from .stage);
my $kept = POSIX::strftime("$site/kept/%Y-%m-%dT%H-%M-%S", localtime);
umask 022;
my ($new, $has_replaced_php);
END {
    my $code = $?;
    remove(grep { defined } $new, $stage);
    $? = $code;
}
$SIG{$_} = sub { exit 143 }
    for qw(HUP INT TERM);

my %does = (place => \&place, back => \&back, away => \&away, keep => \&keep);
($does{$what} // refuse(64, "no such work: $what"))->(@rest);
# One syncfs(2) for all renames, however many files the site has.
run('sync', '-f', $site) if -d $site;
# Until PHP looks at a file again, visitors and the check of this version get the old one: opcache.revalidate_freq.
sleep 3 if $has_replaced_php && grep { -S } glob '/run/php/*.sock /run/site-php/*.sock';
exit 0;

# ---- Files, folders and links ----
sub refuse { my ($code, $why) = @_; print STDERR "relais: $why\n"; exit $code }
sub run { system(@_) == 0 or refuse(1, "$_[0] failed") }
sub remove {
    my @there = grep { -e || -l } @_;
    run('rm', '-rf', '--', @there) if @there;
}

sub make {
    for my $folder (@_) { mkdir $folder or $!{EEXIST} or refuse(1, "$folder: $!") }
}

sub move { my ($a, $b) = @_; rename $a, $b or refuse(1, "$a can't become $b: $!") }
# A folder that can't be read may have files of others, so nothing is deleted or replaced then.
sub is_gone { return $!{ENOENT} || $!{ENOTDIR} || refuse(1, "$_[0]: $!") }
sub names {
    my ($folder) = @_;
    opendir my $all, $folder or is_gone($folder) && return ();
    return sort grep { !/^\.\.?$/ } readdir $all;
}

sub is_folder { return -d $_[0] && !-l $_[0] }

# A text file is the old one or the new one.
sub write_lines {
    my ($path, @lines) = @_;
    open my $file, '>', "$path.new" or refuse(1, "$path.new: $!");
    print $file map { "$_\n" } @lines;
    close $file or refuse(1, "$path.new: $!");
    run('sync', "$path.new");
    move("$path.new", $path);
}

sub lines_of { open my $file, '<', $_[0] or is_gone($_[0]) && return (); chomp(my @lines = <$file>); return @lines }

sub point {
    my ($path, $to) = @_;
    return if (readlink $path // '') eq $to;
    unlink "$path.relais-new";
    symlink $to, "$path.relais-new" or refuse(1, "$path: $!");
    move("$path.relais-new", $path);
}

sub served { return (readlink $link // '') =~ m{^versions/([^/]+)\z} ? $1 : undef }

# ---- The command place ----
sub place {
    my ($digest, $owner, $how) = @_;
    remove(glob("$site/.new.*"), $stage);
    run('mkdir', '-p', $versions);
    $new = "$site/.new.$$";
    make($new);
    run('tar', '-x', '-C', $new, '--no-same-owner');
    chmod 0755, $new;
    my $served = served() // '';
    for my $name (grep { !/\.complete\z/ && is_folder("$versions/$_") } names($versions)) {
        remove("$versions/$name") unless -e "$versions/$name.complete" || $name eq $served;
    }
    if (is_folder($live) || $owner ne '' || $how ne '' || grep { others_wrote($_) } names($versions)) {
        keep_version("$brought/$digest");
        go_live($digest);
        give($owner) if $owner ne '';
        merge($digest, $how);
        point("$versions/$digest", '../live');
    }
    else {
        name_version($new, $digest);
        keep_version("$versions/$digest");
        # One that an earlier release brought.
        if (!-e "$versions/$digest/.htversion") {
            name_version("$versions/$digest", $digest);
            write_lines("$versions/$digest.complete");
        }
    }
    # Once the link is set, the plan is empty, so no later run would delete them.
    remove($new, $stage);
    point($link, "versions/$digest");
    tidy($digest, $served);
}

sub name_version {
    my ($folder, $name) = @_;
    open my $file, '>', "$folder/.htversion" or refuse(1, "$folder/.htversion: $!");
    print $file $name;
    close $file or refuse(1, "$folder/.htversion: $!");
}

# Complete under its name, or not marked as such.
sub keep_version {
    my ($folder) = @_;
    return if is_folder($folder) && -e "$folder.complete" && !-e "$folder.unknown";
    make($folder =~ s{/[^/]*\z}{}r);
    remove($folder);
    run('sync', '-f', $new);
    move($new, $folder);
    unlink "$folder.unknown";
    write_lines("$folder.complete");
}

# Anything in a version's folder that is younger than its mark.
sub others_wrote {
    my ($name) = @_;
    my $folder = "$versions/$name";
    return is_folder($folder) && -e "$folder.complete" && @{ younger($folder, '-print', '-quit') } > 0;
}

sub younger {
    my ($folder, @then) = @_;
    # Files that a program deletes meanwhile are no error.
    open my $found, '-|', 'find', $folder, '-ignore_readdir_race', '-cnewer', "$folder.complete", @then
        or refuse(1, "find: $!");
    local $/ = $then[-1] eq '-print0' ? "\0" : "\n";
    chomp(my @all = <$found>);
    close $found or refuse(1, "$folder can't be read");
    return \@all;
}

# The folder that is served becomes live as it is, in one go, with all that is open in it; its former path leads there.
sub go_live {
    my ($digest) = @_;
    my $served = served();
    rmdir $live;
    if (!is_folder($live)) {
        unlink $live;
        if (defined $served && is_folder("$versions/$served")) {
            split_off($served);
            write_lines($from, $served);
            symlink '../live', $live or refuse(1, "$live: $!");
            exchange("$versions/$served", $live);
        }
        else {
            remove("$live.new");
            run('cp', '-a', "$brought/$digest", "$live.new");
            run('sync', '-f', $site);
            write_lines($from, $digest);
            move("$live.new", $live);
        }
    }
    defined $served && is_folder("$versions/$served")
        and refuse(1, "$live is there, and $link leads elsewhere: move the one or the other away");
    # Only without renameat2(2), and cut off right there.
    point("$versions/$served", '../live') if defined $served && !-e "$versions/$served";
    unlink "$live/.htversion";
    retire($_) for grep { is_folder("$versions/$_") } names($versions);
}

# renameat2(2), RENAME_EXCHANGE: nobody finds either name missing.
sub exchange {
    my ($folder, $other) = @_;
    my %number = (
        x86_64 => 316,
        aarch64 => 276,
        riscv64 => 276,
        loongarch64 => 276,
        ppc64le => 357,
        s390x => 347,
        i686 => 353
    );
    my $number = $number{ (POSIX::uname())[4] };
    return if defined $number && syscall($number, -100, $folder, -100, $other, 2) == 0;
    unlink $other;
    move($folder, $other);
    symlink '../live', $folder or refuse(1, "$folder: $!");
}

# Copies what relais brought of the version that is served: what is younger than its mark is not known to be that.
sub split_off {
    my ($name) = @_;
    my ($version, $copy) = ("$versions/$name", "$brought/$name");
    return if -e "$copy.complete";
    make($brought);
    remove($copy, "$copy.new");
    make("$copy.new");
    open my $tar, '|-', 'sh', '-c', 'tar -c -C "$1" --no-recursion --null -T - | tar -x -C "$2"', 'sh', $version,
        "$copy.new"
        or refuse(1, "tar: $!");
    open my $old, '-|', 'find', $version, '-type', 'f', '!', '-cnewer', "$version.complete", '!', '-path',
        "$version/.htversion", '-printf', '%P\0'
        or refuse(1, "find: $!");
    local $/ = \65536;
    print $tar $_ while <$old>;
    close $tar or refuse(1, "$version can't be copied");
    run('sync', '-f', "$copy.new");
    note_unknown($name);
    move("$copy.new", $copy);
    write_lines("$copy.complete");
}

# Returns the paths, which stay noted where this is done again after the files were moved.
sub note_unknown {
    my ($name) = @_;
    my ($version, $note) = ("$versions/$name", "$brought/$name.unknown");
    my @paths = map { substr $_, 1 + length $version } @{ younger($version, '!', '-type', 'd', '-print0') };
    my %all = map { $_ => 1 } @paths, lines_of($note);
    write_lines($note, sort grep { !/\n/ } keys %all) if %all;
    return @paths;
}

# An earlier version that nobody is given any more. What others wrote there, and live lacks, returns.
sub retire {
    my ($name) = @_;
    my $version = "$versions/$name";
    return remove($version) unless -e "$version.complete";
    make($brought);
    unlink "$version/.htversion";
    for my $path (note_unknown($name)) {
        my ($folder, $file) = parts($path);
        link "$version/$path", $file if enter($folder // '', 'make') && !lstat $file;
        aside_folder($folder // '');
        move("$version/$path", "$kept/$path");
    }
    remove("$brought/$name");
    move($version, "$brought/$name");
    move("$version.complete", "$brought/$name.complete");
    point($version, '../live');
}

# What root had there belongs to whom the program runs as.
sub give {
    my ($owner) = @_;
    my $uid = getpwnam $owner // refuse(1, "there is no user $owner");
    run('chown', '-hR', '--from=0', "$owner:", $live) if (lstat $live)[4] != $uid;
}

# ---- The commands back, away and keep ----
sub back {
    my $name = served() // return;
    return if is_folder("$versions/$name");
    is_folder("$brought/$name") or refuse(1, "what $site had then is not there any more");
    go_live($name) unless is_folder($live);
    merge($name, 'program');
}

# What relais brought goes, and the folder with it where nothing else is in it.
sub away {
    return remove($site) unless is_folder($live) || grep { others_wrote($_) } names($versions);
    my $served = served();
    go_live($served) if defined $served;
    my @known = grep { is_folder($_) } map { "$brought/$_" } lines_of($from);
    carry_out("$site/.nothing", gone("$site/.nothing", @known));
    chdir '/';
    unlink $link, $from;
    remove($versions, $brought, $stage);
    rmdir $_ for $live, $site;
}

sub keep {
    my $served = served();
    if (defined $served && !is_folder($live)) {
        unlink $live;
        symlink '../live', $live or refuse(1, "$live: $!");
        exchange("$versions/$served", $live);
    }
    return if !is_folder($live);
    unlink "$live/.htversion";
    point($link, 'live');
    # PHP goes on for two minutes by the path that it has found before (realpath_cache_ttl),
    # so the link to live stays there.
    remove($brought, $stage, grep { !-l } map { "$versions/$_" } names($versions));
    unlink $from;
}

# ---- Removing old versions ----
# The two newest versions before this one stay, and the one that was served until now:
# a rollback may have brought it back from long ago.
sub tidy {
    my ($digest, $served) = @_;
    for my $folder ($versions, $brought) {
        my @all = map { s/\.complete\z//r } grep { /\.complete\z/ } names($folder);
        my %age = map { $_ => -M "$folder/$_.complete" } @all;
        my @old = grep { $_ ne $digest && $_ ne $served } sort { $age{$a} <=> $age{$b} || $a cmp $b } @all;
        my %from = map { $_ => 1 } lines_of($from);
        for my $name (splice @old, 2) {
            next if $from{$name} || $folder eq $versions && others_wrote($name);
            remove("$folder/$name", "$folder/$name.complete", "$folder/$name.unknown");
            unlink "$versions/$name" if -l "$versions/$name";
        }
    }
}
