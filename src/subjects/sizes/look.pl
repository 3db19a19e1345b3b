# Prints what a plan needs for the sizes. The functions of present.pl precede it.
use strict;
use warnings;

print 'memory ', memory_mb(), "\n";
print 'processors ', qx(env -u OMP_NUM_THREADS nproc);
print "stored $_\n" for split /\n/, text_of(stored_file());
print "unfinished\n" if -e unfinished_file();
if (my $version = php_version()) {
    print "php $version\n";
    print "unfinished\n" if !-e php_drop_in($version);
    my $pool = php_settings($version)->{www};
    print $pool ? "pool\n" : "no-pool\n";
    print "own pm.max_children $_\n" for grep { defined } own_workers($pool // {});
}
print "own shared_buffers $_\n" for grep { defined } own_postgresql();
my %own = own_mariadb();
print "own $_ $own{$_}\n" for sort keys %own;
