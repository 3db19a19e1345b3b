# Makes a line of a crontab a comment: FILE LINE JOB. cron notices a new file in its folders within a minute.
use strict;
use warnings;
use Cwd ();
use IO::Handle ();

my ($path, $wanted, $job) = @ARGV;
my $file = Cwd::abs_path($path) // $path;
my ($folder) = $file =~ m{^(.*)/};
sub words_of { return join ' ', split ' ', $_[0] }

open my $in, '<', $file or die "$file: $!\n";
my ($mode, $user, $group) = (stat $in)[2, 4, 5];
my @lines = map { words_of($_) eq words_of($wanted) ? "# Now the job $job in relais.yaml: $_" : $_ } <$in>;

# cron skips names that begin with a dot.
my $new = "$folder/.relais-new";
umask 077;
open my $out, '>', $new or die "$new: $!\n";
print $out @lines;
$out->flush && chown($user, $group, $out) && chmod($mode & 07777, $out) && $out->sync && close $out
    or die "$new: $!\n";
rename $new, $file or die "$file: $!\n";
open my $entries, '<', $folder or die "$folder: $!\n";
$entries->sync or die "$folder: $!\n";
