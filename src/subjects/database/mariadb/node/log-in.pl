# ==== log-in ====
# How relais logs in to MariaDB on its own machine. It has to agree with src/node/relais/clients/mariadb.py.
use strict;
use warnings;
use IPC::Open3;

# Debian's own account mysql@localhost first, which full copies need as well: no password for root@localhost ends it.
# Then root, on a server that lacks that account.
# Newer clients would use TLS even on the Unix socket, which costs more than the question.
sub accounts {
    return (
        [qw(setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql --skip-ssl)],
        [qw(mariadb --no-defaults --user=root)],
    );
}

# The server's own words when it refused something, with their number; undefined for an error of the client,
# such as 2002: nobody listens.
sub refusal_in { my ($text) = @_; return $text =~ /^ERROR ((?!2\d{3} )\d{4,} \(\w+\).*)/m ? $1 : undef }

# Runs statements by the first account that gets in.
# Returns whether all of them were carried out, and the rows, or the error of the server.
sub run_sql {
    my ($text, $seconds) = @_;
    my ($is_done, $output) = (0, '');
    for my $account (accounts()) {
        my $pid = open3(my $in, my $out, undef, 'timeout', '-s', 'KILL', $seconds // 10,
            @$account, qw(--batch --skip-column-names --default-character-set=utf8mb4));
        { local $SIG{PIPE} = 'IGNORE'; print $in $text; close $in }
        $output = join '', <$out>;
        waitpid $pid, 0;
        $is_done = $? == 0;
        last if !is_locked_out($output);
    }
    return ($is_done, $output);
}

# 1045 and 1698: a wrong account; 1524: its way to log in is switched off; 4151: it is locked; 1862 and 1820:
# its password has expired.
sub is_locked_out { my ($text) = @_; return (refusal_in($text // '') // '') =~ /^(?:1045|1698|1524|4151|1862|1820) / }
