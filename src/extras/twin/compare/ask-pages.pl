# Requests pages from this machine itself, as a visitor of the site would.
# They come as lines: number, URL, host name, port.
# $ARGV[0] is how many at a time. With 1 it pauses after each one for as long as that took,
# so that visitors have the machine for themselves half of the time, and ends after three minutes.
use POSIX ();
my $at_once = $ARGV[0];
my ($end, %left) = (time + 180);
while (<STDIN>) {
    chomp;
    my @page = split /\t/;
    if ($at_once == 1) {
        last if time > $end;
        select undef, undef, undef, page(@page);
        next;
    }
    if (keys %left >= $at_once) { my $id = wait; delete $left{$id} }
    my $child = fork;
    if (!$child) { page(@page); POSIX::_exit(0) }
    $left{$child} = 1;
}
1 while wait != -1;
# Returns how many seconds it took.
sub page {
    my ($number, $url, $name, $port) = @_;
    open my $from, '-|', 'curl', '--silent', '--insecure', '--globoff', '--path-as-is', '--max-time', 20,
        '--max-filesize', 50e6, '--user-agent', 'relais',
        '--resolve', "$name:$port:127.0.0.1", '--write-out', '\n%{time_total} %{http_code} %{redirect_url}', '--', $url
        or return 0;
    local $/;
    my $body = <$from> // '';
    my ($seconds, $status, $to) = $body =~ s/\n([\d.]+) (\d+) (\S*)\z// ? ($1, $2, $3) : (0, '', '');
    my ($title) = $body =~ m{<title[^>]*>\s*(.*?)\s*</title>}si;
    my $text = join "\t", 'answer', $number, $status, length $body,
        map { my $f = $_ // ''; $f =~ s/([^\x20-\x24\x26-\x7e])/sprintf '%%%02X', ord $1/ge; substr $f, 0, 600 } $title,
        $to;
    # A short line is written whole, whichever process writes next: pipe(7).
    syswrite STDOUT, "$text\n";
    return $seconds;
}
