# Prints the newest entries of this node's journal and of some log files. It changes nothing.
#
#   read-logs MOST SINCE CURSOR MATCH... -- [FILE POSITION]...
#
# MOST entries at most of the journal and of each file, none older than SINCE (seconds since 1970). A MATCH is one of
# journalctl(1). CURSOR and POSITION are '', or from an earlier answer: then only what came later is printed.
#
# Rows of the answer, with tabs between their fields:
#   entry MICROSECONDS SOURCE TEXT    TEXT may have tabs, and has \r between its lines
#   position FILE POSITION            FILE is '' for the journal
#   unread SOURCE WHY
use strict;
use warnings;
use Fcntl qw(O_NOFOLLOW O_NONBLOCK O_RDONLY);
use POSIX ();

my ($most, $since, $cursor, @rest) = @ARGV;
my @matches;
while ((my $match = shift @rest) ne '--') { push @matches, $match }
my %positions = @rest;

my $most_text_bytes = 4000;
my $most_file_bytes = 4 << 20;
my %months = do { my $number = 0; map { $_ => $number++ } qw(Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec) };

read_journal() if @matches;
read_file($_, $positions{$_}) for sort keys %positions;

sub print_entry {
    my ($microseconds, $source, $text) = @_;
    $text = substr($text, 0, $most_text_bytes) . ' ...' if length $text > $most_text_bytes;
    printf "entry\t%.0f\t%s\t%s\n", $microseconds, substr($source, 0, 80) =~ s/\s/ /gr, $text =~ s/\r//gr =~ tr/\n/\r/r;
}

# The format: https://systemd.io/JOURNAL_EXPORT_FORMATS/
sub read_journal {
    # Backwards from the end: with --since or a cursor, --lines alone would give the oldest ones.
    my @command = (qw(journalctl --quiet --output=export --reverse), "--lines=$most",
        '--output-fields=MESSAGE,SYSLOG_IDENTIFIER,_COMM', $since ? "--since=\@$since" : ());
    open my $journal, '-|', @command, map { $_ ? ('+', $matches[$_]) : $matches[$_] } 0 .. $#matches
        or return print "unread\tthe journal\t$!\n";
    my (@entries, %fields, $is_known);
    while (my $line = <$journal>) {
        chomp $line;
        if ($line eq '') {
            last if $is_known = $fields{__CURSOR} eq $cursor;
            unshift @entries, {%fields};
            %fields = ();
        }
        elsif ($line =~ /\A(\w+)=(.*)\z/s) { $fields{$1} = substr $2, 0, $most_text_bytes + 1 }
        else {
            read $journal, my $length, 8;
            read $journal, my $value, unpack('V', $length) + 1;
            $fields{$line} = substr $value =~ s/\n+\z//r, 0, $most_text_bytes + 1;
        }
    }
    close $journal or $is_known or print "unread\tthe journal\tjournalctl ended with status ", $? >> 8, "\n";
    print_entry($_->{__REALTIME_TIMESTAMP}, $_->{SYSLOG_IDENTIFIER} // $_->{_COMM} // '-', $_->{MESSAGE} // '')
        for @entries;
    print "position\t\t$entries[-1]{__CURSOR}\n" if @entries;
}

# logrotate has moved the lines of yesterday to FILE.1. A position is INODE:OFFSET.
sub read_file {
    my ($path, $position) = @_;
    my ($inode, $offset) = split /:/, $position;
    my (@entries, $end);
    for my $each ("$path.1", $path) {
        # The web server may write into this folder, so a link could point to a file that only root may read.
        my $file;
        if (!sysopen $file, $each, O_RDONLY | O_NOFOLLOW | O_NONBLOCK) {
            print "unread\t$each\t$!\n" if !$!{ENOENT};
            next;
        }
        next if !-f $file;
        my ($own, $size) = (stat _)[1, 7];
        next if $inode && $own != $inode && $each ne $path;
        my $from = $inode && $own == $inode && $offset <= $size ? $offset : 0;
        my $is_cut = $size - $from > $most_file_bytes;
        $from = $size - $most_file_bytes if $is_cut;
        sysseek $file, $from, 0;
        sysread $file, my $text, $size - $from;
        # The last line may still be written.
        $text = substr $text, 0, rindex($text, "\n") + 1;
        $end = "$own:" . ($from + length $text);
        my @lines = split /\n/, $text;
        shift @lines if $is_cut;
        push @entries, entries_of(@lines);
    }
    splice @entries, 0, -$most if @entries > $most;
    print_entry($_->[0], $path =~ s{.*/}{}r, $_->[1]) for grep { $_->[0] >= $since * 1e6 } @entries;
    print "position\t$path\t$end\n" if defined $end;
}

# The newest entries of these lines. A line without a time belongs to the one before it.
sub entries_of {
    my (@entries, @more);
    while (@entries < $most && defined(my $line = pop)) {
        my ($microseconds, $text) = read_time($line);
        if (!defined $text) { unshift @more, $line; next }
        unshift @entries, [$microseconds, join "\n", $text, splice @more];
    }
    return @entries;
}

# Apache, nginx and PHP-FPM write the local time. Returns it, and the rest of the line.
sub read_time {
    local $_ = $_[0];
    my $time = qr/(?<h>\d\d):(?<m>\d\d):(?<s>\d\d)(?<fraction>\.\d+)?/;
    /\A\[\w{3} (?<name>\w{3}) +(?<day>\d+) $time (?<year>\d{4})\] (?<text>.*)/s
        or m{\A(?<year>\d{4})/(?<month>\d\d)/(?<day>\d\d) $time (?<text>.*)}s
        or /\A\[(?<day>\d\d)-(?<name>\w{3})-(?<year>\d{4}) $time\] (?<text>.*)/s
        or return;
    my $month = defined $+{month} ? $+{month} - 1 : $months{ $+{name} } // return;
    my $seconds = POSIX::mktime(@+{qw(s m h day)}, $month, $+{year} - 1900) // return;
    return (($seconds + ($+{fraction} // 0)) * 1e6, $+{text});
}
