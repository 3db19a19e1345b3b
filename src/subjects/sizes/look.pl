# Prints what a plan needs for the sizes, on a bare machine, too: its memory, and the settings of the admin.
# The program `sizes` reads these in the same way: src/node/relais/sizes/.
# Its parameter is the file that exists while the servers may not have the stored sizes yet.
use strict;
use warnings;

sub in_root { return ($ENV{RELAIS_ROOT} // '') . $_[0] }
sub stored_file { return in_root('/var/lib/relais/sizes') }
sub pool_file { return in_root("/etc/php/$_[0]/fpm/pool.d/zz-relais.conf") }
sub php_drop_in { return in_root("/etc/systemd/system/php$_[0]-fpm.service.d/relais-sizes.conf") }
sub mariadb_file { return in_root('/etc/mysql/conf.d/relais-sizes.cnf') }

sub text_of {
    open my $file, '<', $_[0] or return '';
    local $/;
    return <$file> // '';
}

sub memory_mb { return int(((text_of(in_root('/proc/meminfo')) =~ /^MemTotal:\s*(\d+)/m)[0] // 0) / 1024) }

# Returns the versions of php-fpm that have settings here, the newest first.
sub php_versions {
    my @versions = map { m{/(\d+\.\d)/fpm$} } glob in_root('/etc/php/*/fpm');
    return reverse sort { $a <=> $b } @versions;
}

# Returns the version behind /run/php/php-fpm.sock. Only that one has the status socket.
# Unless the admin has chosen one, the link leads to the newest that runs, and so is wrong while that one starts.
sub php_version {
    my @installed = grep { -x in_root("/usr/sbin/php-fpm$_") } php_versions();
    my $link = readlink(in_root('/etc/alternatives/php-fpm.sock')) // '';
    my %is_linked = map { $_ => 1 } $link =~ /php([\d.]+)-fpm/;
    my $is_chosen = text_of(in_root('/var/lib/dpkg/alternatives/php-fpm.sock')) =~ /^manual/;
    my $enabled = in_root('/etc/systemd/system/multi-user.target.wants');
    return ((grep { $is_linked{$_} || (!$is_chosen && -l "$enabled/php$_-fpm.service") } @installed), @installed)[0];
}

# Returns the settings of php-fpm by section and name, without those of relais. The last one counts.
sub php_settings {
    my ($version) = @_;
    my (%settings, %is_read, $read);
    my $section = 'global';
    $read = sub {
        my ($path) = @_;
        return if $path eq pool_file($version) || $is_read{$path}++;
        for (split /\n/, text_of($path)) {
            if (/^\s*\[([^\]]+)\]/) { $section = lc $1; next }
            my ($name, $value) = /^\s*([\w.]+)\s*=\s*["']?([^;"']*?)\s*(?:[;"'].*)?$/ or next;
            if ($name ne 'include') { $settings{$section}{$name} = $value }
            else { $read->($_) for sort glob in_root($value =~ m{^/} ? $value : "/usr/$value") }
        }
    };
    $read->(in_root("/etc/php/$version/fpm/php-fpm.conf"));
    return \%settings;
}

# Returns the admin's number of workers in a pool; undefined for Debian's.
sub own_workers {
    my ($pool) = @_;
    my $workers = $pool->{'pm.max_children'} // return;
    return $workers eq '5' ? undef : $workers;
}

# Returns the folder with the settings of the server that Patroni runs.
sub postgresql_folder {
    my ($folder) = text_of(in_root('/etc/relais/database/patroni.env')) =~ /^PATRONI_POSTGRESQL_CONFIG_DIR=(.+)$/m;
    return defined $folder ? in_root($folder) : undef;
}

# Returns the admin's shared_buffers. pg_createcluster writes 128MB. Patroni's file and ALTER SYSTEM win anyway.
sub own_postgresql {
    my $folder = postgresql_folder() // return;
    my @files = grep { !m{/relais-sizes\.conf$} } glob "$folder/postgresql.base.conf $folder/conf.d/*.conf";
    my @values = map { text_of($_) =~ /^\s*shared_buffers\s*=?\s*'?([\w ]*\w)/mgi } @files, "$folder/postgresql.conf";
    return (grep { $_ ne '128MB' } @values)[-1];
}

# Returns the sizes that the admin has set for MariaDB, by their names. Debian sets none.
sub own_mariadb {
    my @options = qx(my_print_defaults --mysqld 2>/dev/null);
    my %ours = map { ("--$_\n" => 1) } text_of(mariadb_file()) =~ /^(\w+=.*)$/mg;
    my %own;
    for my $option (grep { !delete $ours{$_} } @options) {
        my ($name, $value) = $option =~ /^--(?:loose[-_])?([\w-]+)=(\S+)/ or next;
        $name =~ tr/-/_/;
        $own{$name} = $value if $name =~ /^(?:innodb_buffer_pool_size|max_connections)$/;
    }
    return %own;
}

# ---- The answer ----
print 'memory ', memory_mb(), "\n";
print 'processors ', qx(env -u OMP_NUM_THREADS nproc);
print "stored $_\n" for split /\n/, text_of(stored_file());
print "unfinished\n" if -e in_root($ARGV[0]);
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
