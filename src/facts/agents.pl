# Prints the metadata of agents, one line for each, by its number: told DIGEST HEX, known DIGEST,
# absent NAMES, or silent.
# Parameters: pairs of CLASS:PROVIDER:TYPE (or CLASS:TYPE) and the digests that relais knows, separated by commas.
#
# Agents run eight at a time, as root, without input, for 5 s at most, as Pacemaker itself asks them.
# A digest is the agent's own and that of the library of its class: the digests of all its files, by exclusive or.
# One process computes all of them.
use strict;
my (%digest, %library, @run);
my $root = "/usr/lib/ocf";
my $sum = sub {
    my @files = grep { -f $_ } @_;
    return unless @files && open(my $out, "-|", "sha256sum", "--", @files);
    while (<$out>) { $digest{ shift @files } = $1 if /^\\?([0-9a-f]{64})/ }
    close $out;
};
my $names = sub {
    map { s{^.*/}{}r } grep { -f && -x _ } @_;
};
my (@agents, @files);
while (@ARGV) {
    my ($agent, $known) = splice(@ARGV, 0, 2);
    my ($class, @rest) = split /:/, $agent;
    my $path = $class eq "ocf" ? "$root/resource.d/$rest[0]/$rest[1]" : "/usr/sbin/$rest[0]";
    push @agents, { class => $class, provider => $rest[0], type => $rest[-1], path => $path, known => $known };
}
my %shared =
    map { $_->{class} => [glob($_->{class} eq "ocf" ? "$root/lib/heartbeat/*" : "/usr/share/fence/*.py")] } @agents;
$sum->((map { $_->{path} } @agents), map { @$_ } values %shared);
for my $class (keys %shared) {
    my $all = "\0" x 32;
    $all ^= pack("H*", $_) for grep { defined } map { $digest{$_} } @{ $shared{$class} };
    $library{$class} = unpack("H*", $all);
}
my %others;
for my $n (0 .. $#agents) {
    my $a = $agents[$n];
    my $own = -x $a->{path} ? $digest{ $a->{path} } : undef;
    if (!$own) {
        $others{ $a->{class} } //= join ",", $a->{class} eq "ocf"
            ? map {
                my ($p) = m{([^/]+)/*$};
                my @t = $names->(glob("$_/*"));
                map { "$p:$_" } @t
            } grep { -d } glob("$root/resource.d/*")
            : $names->(glob("/usr/sbin/fence_*"));
        print "$n absent $others{$a->{class}}\n";
        next;
    }
    my $digest = "$own-$library{$a->{class}}";
    if (grep { $_ eq $digest } split /,/, $a->{known}) {
        print "$n known $digest\n";
        next;
    }
    push @run, [$n, $a, $digest];
}
while (my @some = splice(@run, 0, 8)) {
    for (@some) {
        my $a = $_->[1];
        local @ENV{qw(
            OCF_ROOT OCF_RA_VERSION_MAJOR OCF_RA_VERSION_MINOR
            OCF_RESOURCE_PROVIDER OCF_RESOURCE_TYPE OCF_RESOURCE_INSTANCE
        )} = ($root, 1, 1, $a->{provider}, $a->{type}, $a->{type}) if $a->{class} eq "ocf";
        my @words = $a->{class} eq "ocf" ? ("meta-data") : ("-o", "metadata");
        open($_->[3], "-|", "timeout", "-k", "1", "5", "sh", "-c", "exec \"\$@\" 2>/dev/null </dev/null",
            "sh", $a->{path}, @words);
    }
    for (@some) {
        my ($n, undef, $digest, $from) = @$_;
        my $text = "";
        if ($from) { 1 while length $text <= 262144 && read($from, $text, 65536, length $text); close $from }
        print $text eq "" || length $text > 262144 ? "$n silent\n" : "$n told $digest " . unpack("H*", $text) . "\n";
    }
}
