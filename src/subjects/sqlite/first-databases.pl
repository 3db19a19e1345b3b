# Prints the SQLite databases in folders that are not copied yet: `database SHA SIZE CHANGED PATH`,
# with the path in hexadecimal digits; at the end `all`.
# A file that can't be read may be a database, so there is no `all` then. 2: it was deleted meanwhile.
# Debian's perl-base has neither File::Find nor Digest::SHA.
my @folders = grep { -d && !-l && !-e "$_/.stfolder" } @ARGV;
while (defined(my $folder = shift @folders)) {
    opendir my $in, $folder or $! == 2 ? next : die "$folder: $!\n";
    for my $path (map { "$folder/$_" } sort grep { !/^\.\.?\z/ } readdir $in) {
        my ($size, $changed) = (lstat $path)[7, 9];
        push @folders, $path if -d _;
        next if !-f _;
        open my $file, '<:raw', $path or $! == 2 ? next : die "$path: $!\n";
        read $file, my $head, 16;
        next if ($head // '') ne "SQLite format 3\0";
        # The file is its standard input, so that no name has a meaning.
        open my $sum, '-|', 'sh', '-c', 'sha256sum <"$0"', $path or next;
        my ($sha) = split / /, <$sum> // '';
        print join(' ', 'database', $sha, $size, $changed, unpack 'H*', $path), "\n" if $sha;
    }
}
print "all\n";
