# Stands above each program that looks at a server. An answer is a list of rows, with tabs between their fields.
use strict;
use warnings;
# Missing programs and unreadable files are normal here.
open STDERR, '>', '/dev/null';
# Visitors come first. nice(1) counts only within a login, and autogroup between them: sched(7).
setpriority 0, 0, 19;
if (open my $group, '>', '/proc/self/autogroup') { print $group 19 }

# Bytes other than plain ASCII are written as %XX, so that no name can end a field or a row.
sub row {
    print join("\t",
        map { my $field = $_ // ''; $field =~ s/([^\x20-\x24\x26-\x7e])/sprintf '%%%02X', ord $1/ge; $field } @_),
        "\n";
}

# Returns the beginning of a normal file. Reading a pipe would never end.
sub text_of {
    my ($path, $most) = (@_, 1 << 20);
    return '' unless -f $path;
    open my $file, '<', $path or return '';
    my $text = '';
    read $file, $text, $most;
    return $text;
}

# Returns the lines that a program prints within ten seconds.
sub lines_of {
    open my $from, '-|', 'timeout', '-k', '1', '10', @_ or return;
    chomp(my @lines = <$from>);
    return @lines;
}

# Returns the files below a folder that packages brought, each with its package.
sub packaged_in {
    my ($folder) = @_;
    my %package;
    for (lines_of('grep', '-r', '--include=*.list', "^$folder/", '/var/lib/dpkg/info')) {
        $package{$2} = $1 if m{^/var/lib/dpkg/info/([^:]+)(?::\w+)?\.list:(/.*)$};
    }
    return \%package;
}
