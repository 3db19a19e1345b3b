# Prints the settings of the sites' users, and what the node lacks of them. It runs on a bare machine, too.
# The parameters are `account USER`, `pool NAME`, `closed FOLDER` and `written FOLDER USER`.
if (open my $file, '<', '/etc/relais/site-users.json') { print "settings $_" while <$file> }
elsif ($! != 2) { die "site-users.json: $!\n" }
print "fault the last change was not finished\n" if !-e '/var/lib/relais/site-users/finished';
for (@ARGV) {
    my ($kind, $name, $user) = split / /;
    print "fault the account $name is missing\n" if $kind eq 'account' && !getpwnam $name;
    print "fault $name is open to all\n" if $kind eq 'closed' && -d $name && (stat _)[2] & 7;
    print "fault $name is not $user\'s\n" if $kind eq 'written' && -d $name && (stat _)[4] != (getpwnam($user) // -1);
    next if $kind ne 'pool';
    my @files = ("/etc/site-php/$name.conf", "/var/lib/php/sessions/site-$name",
        map { "/etc/systemd/system/$_" } "site-php-$name.service", "sockets.target.wants/site-php-$name.socket");
    print "fault $_ is missing\n" for grep { !-e } @files;
    open my $sockets, '<', '/proc/net/unix' or die "/proc/net/unix: $!\n";
    print "fault site-php-$name.socket is stopped\n" if !grep { m{ /run/site-php/\Q$name\E\.sock$} } <$sockets>;
}
