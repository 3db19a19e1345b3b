# ==== sizes ====
# Writes the settings, and has the servers use them. The functions of present.pl and log-in.pl precede it.
use strict;
use warnings;
use IO::Handle ();

my $status_socket = '/run/php/relais-status.sock';
my $notice = 'Made by relais, without the values that you set in another file. Edit it only after relais leave.';
my $finish_seconds = 10;

# ---- The files ----
sub write_all {
    my %sizes = text_of(stored_file()) =~ /^(\S+) (\S+)$/mg;
    # A machine that was made smaller has Debian's sizes until the next apply.
    delete @sizes{qw(workers database connections buffers)} if memory_mb() < 0.7 * ($sizes{memory} // 0);
    my $version = php_version() // '';
    my $former = unlink map { pool_file($_) } grep { $_ ne $version } php_versions();
    # php-fpm ends at a reload while another version listens there.
    unlink in_root($status_socket) if $former;
    write_pool($version, %sizes ? pool_text($version, $sizes{workers}) : '') if $version;
    write_file(mariadb_file(), mariadb_text(%sizes)) if -d in_root('/etc/mysql/conf.d');
    write_postgresql($sizes{buffers});
    return;
}

# The server reads it at its next start.
sub write_postgresql {
    my ($buffers_mb) = @_;
    my $folder = (postgresql_folder() // return) . '/conf.d';
    my $text = $buffers_mb && !defined own_postgresql() ? "# $notice\nshared_buffers = ${buffers_mb}MB\n" : '';
    # The folder's owner could have put a link there.
    local $> = (stat $folder)[4] // return;
    write_file("$folder/relais-sizes.conf", $text);
    return;
}

sub write_pool {
    my ($version, $text) = @_;
    return if !write_file(pool_file($version), $text) || accepts_settings($version);
    print STDERR "php-fpm$version -t fails, so it gets no settings of relais.\n";
    unlink pool_file($version);
    return;
}

# An apply brings the drop-ins for Debian's versions. Another version gets a copy.
sub copy_drop_in {
    my ($version) = @_;
    my $text = text_of(php_drop_in('8.4')) or return;
    mkdir php_drop_in($version) =~ s{/[^/]+$}{}r, 0755;
    write_file(php_drop_in($version), $text =~ s/before-php \K\S+/$version/r);
    return;
}

sub accepts_settings { return system(in_root("/usr/sbin/php-fpm$_[0]") . ' -t >/dev/null 2>&1') == 0 }

sub pool_text {
    my ($version, $workers) = @_;
    my $settings = php_settings($version);
    my $pool = $settings->{www} // return '';
    # PHP 7 does not know pm.status_listen.
    my %lines = $version < 8 ? () : ('pm.status_listen' => $status_socket, 'pm.status_path' => '/relais-status');
    delete @lines{ keys %$pool };
    if ($workers && !defined own_workers($pool)) {
        $lines{'pm.max_children'} = $workers;
        my @spare = qw(pm.start_servers pm.min_spare_servers pm.max_spare_servers);
        # With Debian's three idle workers, each burst of visitors waits until further ones have started.
        @lines{@spare} = map { int($workers / $_) } 4, 4, 2
            if $workers >= 8 && join(' ', map { $pool->{$_} // '' } 'pm', @spare) eq 'dynamic 2 1 3';
    }
    # Without it, a reload ends the requests that run.
    my $global =
        $settings->{global}{process_control_timeout} ? '' : "[global]\nprocess_control_timeout = ${finish_seconds}s\n";
    return join '', "; $notice\n$global\[www]\n", map { "$_ = $lines{$_}\n" } sort keys %lines;
}

sub mariadb_text {
    my %sizes = @_;
    return '' if !$sizes{database};
    my %lines = (innodb_buffer_pool_size => "$sizes{database}M", max_connections => $sizes{connections});
    my %own = own_mariadb();
    delete @lines{ keys %own };
    return join '', "# $notice\n[mysqld]\n", map { "$_=$lines{$_}\n" } sort keys %lines;
}

# Returns whether the file has changed. An empty text deletes it.
sub write_file {
    my ($path, $text) = @_;
    return unlink $path if $text eq '';
    return 0 if text_of($path) eq $text;
    my $new = $path =~ s{[^/]*$}{.relais-sizes.$$}r;
    open my $file, '>', $new or die "$new: $!\n";
    print {$file} $text;
    $file->flush && $file->sync && close($file) && chmod(0644, $new) && rename($new, $path) or die "$path: $!\n";
    open my $folder, '<', $path =~ s{[^/]*$}{.}r or die "$path: $!\n";
    $folder->sync;
    return 1;
}

# ---- php-fpm ----
# A master without process_control_timeout kills its workers at a reload. So it is paused until they have finished
# their requests. New requests wait in the queue of its socket.
sub reload_php {
    my ($version) = @_;
    my $master = master_of($version) // return;
    return if !accepts_settings($version);
    my $settings = php_settings($version);
    await_short_requests($settings);
    # It continues the master when its input ends, also if this program is killed.
    open my $guard, '|-', qw(setsid sh -c), 'read -r _; kill -USR2 "$0"; kill -CONT "$0"', $master or die "sh: $!\n";
    kill 'STOP', $master;
    await(1, sub { state_of($master) eq 'T' });
    my @workers = workers_of($master);
    end_workers($settings, @workers);
    await($finish_seconds, sub { !grep { state_of($_) !~ /^Z?$/ } @workers });
    close $guard;
    my %is_old = map { $_ => 1 } @workers;
    # A pool with pm = ondemand has no workers without visitors.
    await(@workers ? 5 : 1, sub { grep { !$is_old{$_} } workers_of($master) });
    return;
}

# The master starts a new one for each.
sub renew_workers {
    my ($version) = @_;
    my $master = master_of($version) // return;
    end_workers(php_settings($version), workers_of($master));
    return;
}

# A site with a user has its own php-fpm.
sub renew_site_workers {
    for my $pool (map { m{/([\w.-]+)\.conf$} } glob in_root('/etc/site-php/*.conf')) {
        my ($master) = qx(systemctl show --property=MainPID --value site-php-$pool.service) =~ /^([1-9]\d*)/ or next;
        end_workers({ site => { listen => "/run/site-php/$pool.sock" } }, workers_of($master));
    }
    return;
}

sub master_of { return (qx(systemctl show --property=MainPID --value php$_[0]-fpm.service) =~ /^([1-9]\d*)/)[0] }

# After SIGQUIT, a worker closes a connection before the web server has sent all of its request, and the visitor gets
# an error. So each gets the signal between two requests.
sub end_workers {
    my ($settings, @left) = @_;
    my $ends = sub {
        my ($worker) = @_;
        kill 'STOP', $worker;
        await(1, sub { state_of($worker) =~ /^[TZ]?$/ });
        my %is_request = map { $_ => 1 } requests($settings);
        my $is_busy = grep { (readlink($_) // '') =~ /^socket:\[(\d+)/ && $is_request{$1} } glob "/proc/$worker/fd/*";
        kill 'QUIT', $worker if !$is_busy;
        kill 'CONT', $worker;
        return !$is_busy;
    };
    await(2, sub { !(@left = grep { !$ends->($_) } @left) });
    kill 'QUIT', @left;
    return;
}

# Returns the inodes of their sockets. proc_net(5): the state 03 is "connected", and the inode 0 is not accepted yet.
sub requests {
    my ($settings) = @_;
    my %is_pool = map { ($_->{listen} // '') => 1 } values %$settings;
    return map { / 03 +([1-9]\d*) (\S+)$/ && $is_pool{$2} ? $1 : () } split /\n/, text_of('/proc/net/unix');
}

# All visitors would wait for a long request, so the reload waits for a moment without one.
sub await_short_requests {
    my ($settings) = @_;
    for (1 .. 60) {
        my %before = map { $_ => 1 } requests($settings) or return;
        select undef, undef, undef, 1;
        return if !grep { $before{$_} } requests($settings);
    }
    return;
}

sub state_of { return (text_of("/proc/$_[0]/stat") =~ /.*\) (\S)/s)[0] // '' }

sub workers_of {
    my ($master) = @_;
    return grep { text_of("/proc/$_/stat") =~ /.*\) \S (\d+)/s && $1 == $master } map { /(\d+)/ } glob '/proc/[0-9]*';
}

sub await {
    my ($seconds, $is_done) = @_;
    for (1 .. $seconds * 50) { return if $is_done->(); select undef, undef, undef, 0.02 }
    return;
}

# ---- MariaDB ----
# Sizes only grow here: a buffer pool that shrinks can hold up all statements. The next start has the exact ones.
sub grow_mariadb {
    return if system(qw(systemctl is-active --quiet mariadb.service)) != 0;
    my %lines = text_of(mariadb_file()) =~ /^(\w+)=(\w+)$/mg;
    for my $name (sort keys %lines) {
        my $value = $lines{$name} =~ s/^(\d+)M$/$1 * 1024 * 1024/er;
        my $is_smaller = sub { (run_sql("SELECT \@\@GLOBAL.$name < $value"))[1] eq "1\n" };
        run_sql("SET GLOBAL $name = $value", 60) if $is_smaller->();
        # Some releases can't grow beyond the size of their start: innodb_buffer_pool_size_max.
        print "MariaDB gets $name=$lines{$name} at its next start.\n" if $is_smaller->();
    }
    return;
}

# ---- The commands ----
my ($verb, @words) = @ARGV;
$verb //= '';
if ($verb eq 'write') { write_all() }
elsif ($verb eq 'before-php') {
    write_all();
    # php-fpm does not start while an older version listens there.
    unlink in_root($status_socket) if ($words[0] // '') eq (php_version() // 'none');
}
elsif ($verb eq 'set') {
    write_file(unfinished_file(), "\n");
    -d in_root('/var/lib/relais') or mkdir in_root('/var/lib/relais'), 0700;
    write_file(stored_file(), join '', map { "$_\n" } @words);
    write_all();
    copy_drop_in($_) for grep { defined } php_version();
    system(qw(systemctl daemon-reload)) == 0 or die "systemctl daemon-reload has failed.\n";
    # First the connections that further workers need.
    grow_mariadb();
    reload_php($_) for grep { defined } php_version();
    unlink unfinished_file();
}
elsif ($verb eq 'new-workers') { renew_workers($_) for grep { defined } php_version(); renew_site_workers() }
else { print STDERR "sizes set|write|before-php|new-workers\n"; exit 64 }
