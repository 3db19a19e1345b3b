# Users and groups with their numbers. The answer has no passwords.
my %locked = text_of('/etc/shadow') =~ /^([^:]+):([!*])/mg;
while (my ($name, undef, $id, $group, undef, undef, $comment, $home, $shell) = getpwent) {
    my $login =
          -s "$home/.ssh/authorized_keys" ? 'key'
        : $shell =~ m{/(nologin|false|sync)$} || $locked{$name} ? 'none'
        : 'password';
    my $mode = sprintf '%04o', ((stat $home)[2] // 0) & 0777;
    row('user', $name, $id, $group, $home, $shell, $login, $mode, $comment);
}
while (my ($name, undef, $id, $members) = getgrent) { row('group', $name, $id, $members) }
