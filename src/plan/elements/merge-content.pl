# The second half of site-content.pl: live becomes the version $to, but for what others changed. Both are one program.

# The folder of live that this process is in: entered part by part, so that no link leads root elsewhere.
my $here;
sub enter {
    my ($folder, $make) = @_;
    return 1 if defined $here && $here eq $folder;
    undef $here;
    chdir $live or refuse(1, "$live: $!");
    for my $part (split m{/}, $folder) {
        my @seen = lstat $part;
        if (!@seen) {
            return 0 unless $make;
            my ($uid, $gid) = (stat '.')[4, 5];
            mkdir $part or return 0;
            @seen = lstat $part;
            return 0 unless @seen && S_ISDIR($seen[2]) && chdir $part;
            # The owner of the folder above may have replaced this one meanwhile.
            chown $uid, $gid, '.' if ($uid || $gid) && !names('.');
            next;
        }
        return 0 unless S_ISDIR($seen[2]) && chdir $part;
        my @now = stat '.';
        return 0 unless $now[0] == $seen[0] && $now[1] == $seen[1];
    }
    $here = $folder;
    return 1;
}

# ---- Reading the folders ----
# Files below a folder of relais's own.
sub files_in {
    my ($folder) = @_;
    my @files;
    my @todo = ('');
    while (defined(my $at = shift @todo)) {
        for my $name (names("$folder/$at")) {
            my $path = $at eq '' ? $name : "$at/$name";
            if (is_folder("$folder/$path")) { push @todo, $path }
            else { push @files, $path }
        }
    }
    return @files;
}

sub same_bytes {
    my ($one, $other) = @_;
    sysopen my $a, $one, O_RDONLY | O_NOFOLLOW | O_NONBLOCK or return 0;
    sysopen my $b, $other, O_RDONLY | O_NOFOLLOW | O_NONBLOCK or return 0;
    return 0 unless -f $a && -f $b && -s $a == -s $b;
    while (1) {
        my $read = sysread $a, my $left, 1 << 18;
        sysread $b, my $right, 1 << 18;
        return 0 if !defined $read || $left ne ($right // '');
        return 1 if $read == 0;
    }
}

# ---- Deciding for each file ----
sub merge {
    my ($to, $how) = @_;
    my ($complete, @begun) = lines_of($from);
    # An empty disk in its place is no program that deletes.
    my $is_whole = defined $complete && grep { lstat "$live/$_" } names("$brought/$complete");
    my @names = grep { $_ ne '-' } $complete // '-', @begun;
    write_lines($from, $is_whole ? $complete : '-', grep({ $_ ne $to && (!$is_whole || $_ ne $complete) } @names), $to);
    my $base = $is_whole ? "$brought/$complete" : undef;
    my @known = grep { is_folder($_) } map { "$brought/$_" } @names;
    my $wanted = "$brought/$to";
    my (@work, %folder);
    for my $path (sort { by_folder($a, $b) } files_in($wanted)) {
        my $job = judge($path, $base, \@known, $wanted, $how);
        push @work, $job if $job;
    }
    push @work, gone($wanted, @known);
    carry_out($wanted, @work);
    write_lines($from, $to);
}

sub parts { my ($path) = @_; return $path =~ m{^(?:(.*)/)?([^/]+)\z}s }
sub by_folder {
    my ($x, $y) = @_;
    my ($a) = parts($x);
    my ($b) = parts($y);
    return ($a // '') cmp($b // '') || $x cmp $y;
}

# Nothing where the file of live stays as it is.
sub judge {
    my ($path, $base, $known, $wanted, $how) = @_;
    my ($folder, $name) = parts($path);
    my $unchanged = defined $base && ($base eq $wanted || same_bytes("$base/$path", "$wanted/$path"));
    if (!enter($folder // '')) {
        # Others deleted the whole folder, or have something else at its place. This process is in the one above.
        return if $unchanged && !($how eq '' && roots_own('.'));
        return { path => $path, does => 'bring' };
    }
    my @seen = lstat $name;
    my $by_hand = $how eq '' && roots_own('.') && (!@seen || roots_own($name));
    return $unchanged && !$by_hand ? undef : { path => $path, does => 'bring' } if !@seen;
    my @was = $unchanged ? lstat "$base/$path" : ();
    return if @was && $was[7] == $seen[7] && $was[9] == $seen[9];
    return if same_bytes($name, "$wanted/$path");
    my $job = { path => $path, does => 'bring', seen => \@seen };
    return $job if grep { same_bytes($name, "$_/$path") } @$known;
    return if $unchanged && !$by_hand;
    if (!$by_hand && (!S_ISREG($seen[2]) || $seen[9] >= (lstat "$wanted/$path")[9])) {
        print "stays $path\n";
        return;
    }
    return if S_ISDIR($seen[2]);
    return { %$job, keeps => 1 };
}

# Nobody but root can have written there.
sub roots_own { my @seen = lstat $_[0]; return $seen[4] == 0 && ($seen[2] & 022) == 0 }

# Files that relais brought, and that the new version has no more.
sub gone {
    my ($wanted, @known) = @_;
    my %found;
    my %unknown = map { $_ => 1 } lines_of("$wanted.unknown");
    for my $version (@known) {
        for my $path (files_in($version)) {
            next if $found{$path} || $unknown{$path} || lstat "$wanted/$path";
            my ($folder, $name) = parts($path);
            next unless enter($folder // '') && same_bytes($name, "$version/$path");
            $found{$path} = { path => $path, does => 'delete', seen => [lstat $name] };
        }
    }
    return map { $found{$_} } sort { by_folder($a, $b) } keys %found;
}

# ---- Changing live ----
sub carry_out {
    my ($wanted, @work) = @_;
    return unless @work;
    make($stage);
    chmod 0700, $stage;
    my @bring = grep { $_->{does} eq 'bring' } @work;
    copy("$wanted/$bring[$_]{path}", $bring[$_]{staged} = "$stage/$_") for 0 .. $#bring;
    # Renamed before its bytes are on the disk, a file may be empty after a loss of power.
    run('sync', '-f', $stage) if @bring;
    for my $job (@work) {
        my ($folder, $name) = parts($job->{path});
        if (!enter($folder // '', $job->{does} eq 'bring')) {
            print "stays $job->{path}\n";
            next;
        }
        my @now = lstat $name;
        # Written to since it was looked at: it is somebody else's by now.
        next if stamp(@{ $job->{seen} // [] }) ne stamp(@now);
        if ($job->{does} eq 'delete') { drop($wanted, $folder // '', $name) }
        else { bring($job, $folder, $name, @now) }
    }
}

sub stamp {
    return join ' ', map { $_ // '-' } @_[1, 7, 9, 10];
}

sub bring {
    my ($job, $folder, $name, @now) = @_;
    my $staged = $job->{staged};
    my ($uid, $gid) = @now ? @now[4, 5] : (stat '.')[4, 5];
    chown $uid, $gid, $staged if $uid || $gid;
    # PHP's cache knows a file by its time.
    my $time = (lstat $staged)[9];
    utime $time + 1, $time + 1, $staged if @now && $now[9] == $time;
    $has_replaced_php = 1 if @now && $name =~ /\.(?:php|phtml|inc)\z/;
    if ($job->{keeps}) {
        aside_folder($folder // '');
        my $copy = "$kept/$job->{path}";
        link $name, $copy or refuse(1, "$copy: $!");
        print "kept $copy\n";
    }
    return if rename $staged, $name;
    $!{EXDEV} or refuse(1, "$job->{path}: $!");
    # Another disk is mounted there.
    my $beside = ".$name.relais-new";
    unlink $beside;
    copy($staged, $beside);
    chown $uid, $gid, $beside if $uid || $gid;
    run('sync', '--', $beside);
    move($beside, $name);
}

sub copy {
    my ($one, $other) = @_;
    open my $in, '<:raw', $one or refuse(1, "$one: $!");
    my @seen = stat $in;
    sysopen my $out, $other, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, $seen[2] & 0777 or refuse(1, "$other: $!");
    while (my $read = sysread $in, my $bytes, 1 << 18) {
        (syswrite($out, $bytes) // -1) == $read or refuse(1, "$other: $!");
    }
    utime $seen[9], $seen[9], $out;
    close $out or refuse(1, "$other: $!");
}

# With the folders above it that relais brought and nobody uses.
sub drop {
    my ($wanted, $folder, $name) = @_;
    unlink $name;
    while ($folder ne '' && !is_folder("$wanted/$folder")) {
        my ($above, $last) = parts($folder);
        last unless enter($above // '') && rmdir $last;
        $folder = $above // '';
    }
}

sub aside_folder {
    my ($folder) = @_;
    my $at = $kept;
    make("$site/kept", $at);
    make($at .= "/$_") for split m{/}, $folder;
}
