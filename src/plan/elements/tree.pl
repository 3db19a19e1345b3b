# Prints the name of the version that a site or program serves here if nothing must be done.
# See site_content/site.py for the folder, and `look` in src/command/command.ts for how this text runs.
# Parameters: the link, the owner and HOW of site_content/commands.py.
# If others write into the folder, their changes are allowed, but a change that only root can have made
# counts as manual.
# Exit code 3: no link, 4: no complete version, 5: changed by hand, 6: the version is correct,
# but the folder has the wrong owner.
my ($link, $owner, $how) = @ARGV;
my $target = readlink $link // return $code = 3;
my $site = $link =~ s{/[^/]*$}{}r;
my $name = $target =~ s{^.*/}{}r;
if (!-l "$site/$target") {
    return $code = 4 unless -f "$site/$target.complete";
    open my $changed, "-|", "find", "$site/$target", "-cnewer", "$site/$target.complete", "-print", "-quit"
        or return $code = 5;
    return $code = 5 if defined <$changed>;
    $code = 6 if $owner ne "";
    print $name;
    return;
}
my ($live, $brought) = ("$site/live", "$site/brought/$name");
open my $from, "<", "$site/live.from" or return $code = 4;
my @from = <$from>;
return $code = 4 if @from != 1 || $from[0] ne "$name\n" || !-d $brought;
my $uid = (lstat $live)[4] // return $code = 4;
my $is_roots = sub { my @seen = lstat $_[0]; return @seen && $seen[4] == 0 && !($seen[2] & 022) };
my ($there, @folders) = (0, "");
while (defined(my $folder = shift @folders)) {
    opendir my $all, "$brought$folder" or return $code = 5;
    for my $each (grep { !/^\.\.?$/ } readdir $all) {
        my $path = "$folder/$each";
        my @now = lstat "$live$path";
        $there = 1 if @now;
        my @was = lstat "$brought$path";
        if (-d _) { push @folders, $path if $how eq ""; next }
        next if $how ne "" || @now && $now[7] == $was[7] && ($now[9] == $was[9] || $now[9] == $was[9] + 1);
        return $code = 5 if $is_roots->("$live$folder") && (!@now || $is_roots->("$live$path"));
    }
}
return $code = 5 unless $there;
$code = 6 if $owner ne "" && $uid != (getpwnam $owner // -1);
print $name;
