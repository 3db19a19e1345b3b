# Prints what Pacemaker knows as XML. Parameters: `cib`, the active CIB, and `view`, what crm_mon prints.
# Each part begins with its name and exit code. NUL separates them, because XML cannot contain it.
# Above this text stands $on_disk, the file of the CIB.
#
# The CIB comes from the running cluster, or from the disk if the cluster is stopped.
# Pacemaker itself is asked whether it runs, because systemctl would take as long as reading the CIB.
#
# crm_mon validates a CIB against all schemas from the CIB's own to the newest, which takes 60 of its 70 ms.
# Pacemaker has already done this, so crm_mon first gets a copy with validation switched off. This is not possible for a
# CIB from before 2.0, and perhaps with a later crm_mon: then crm_mon reads the CIB of the cluster itself. It also does
# so for a lost node that is not off, because only the running Pacemaker knows whether it tried to switch the node off.
my %want = map { $_ => 1 } @ARGV;
open STDERR, ">", "/dev/null";
$SIG{PIPE} = "IGNORE";
local $/;
my $from = sub { open my $out, "-|", @_ or return (127, ""); my $text = <$out>; close $out; ($? >> 8 || $?, $text) };
my ($code, $cib) = $from->("cibadmin", "--query");
my @parts;
if ($want{cib}) {
    my @own = ($code, $cib);
    if ($code) {
        # 3: it is stopped; 4: there is no such unit; 127: there is no systemctl.
        # Any other code leaves open whether it runs.
        my ($state) = $from->("systemctl", "is-active", "--quiet", "pacemaker.service");
        @own = $state =~ /^([34]|127)$/ ? (0, "") : (1, "");
        if (!$own[0] && -f "$on_disk.sig") {
            my $is_open = open my $file, "<", $on_disk;
            @own = $is_open ? (0, <$file>) : (1, "");
        }
    }
    push @parts, "cib $own[0]\n$own[1]";
}
if ($want{view}) {
    my @mon = ("crm_mon", "--one-shot", "--inactive", "--output-as=xml");
    my $view = "";
    if (!$code && $cib =~ s/\A([^\n]*) validate-with="pacemaker-[34][.][0-9]*"/$1 validate-with="none"/) {
        pipe my $end, my $way;
        my $pid = open my $out, "-|";
        if (!$pid) { close $way; open STDIN, "<&", $end; $ENV{CIB_file} = "/dev/stdin"; exec @mon; exit 127 }
        close $end;
        print $way $cib;
        close $way;
        $view = <$out>;
        close $out or $view = "";
        $view = "" if $view =~ / unclean="true"/;
    }
    ($code, $view) = $from->(@mon, "--fence-history=2") if !$code && $view eq "";
    push @parts, "view $code\n$view";
}
print join "\0", @parts;
