# ==== verbs ====
# The last part: what comes before it is there by now.
use strict;
use warnings;

my ($verb, @words) = @ARGV;
my %verbs = (
    watch => \&watch,
    state => sub {
        my $seen = state();
        print json({ %$seen, causes($seen->{state}), serving => serves() ? JSON::PP::true() : JSON::PP::false() });
    },
    keep => \&keep,
    leave => \&leave,
    stopped => sub {
        unlink run_file('.leaving'), run_file('.awaits');
        set_attribute(ready_attribute(), 0);
        note_stop();
    },
    kept => \&print_missing,
    sql => sub {
        my ($is_done, $said) = run_sql($_[0], 600);
        print { $is_done ? *STDOUT : *STDERR } $said;
        print {*STDERR} "Type this command as root.\n" if !$is_done && $> != 0;
        exit !$is_done;
    },
    'hand-over' => \&hand_over,
    convert => \&await_conversion,
    pause => sub { },
    resume => sub { },
    position => \&print_position,
    alone => \&alone,
    'copy-again' => \&copy_again,
    begin => \&begin,
    join => \&join_group,
    restart => \&start_again,
);
my $do = $verbs{ $verb // '' };
if (!$do) { print STDERR 'database ', join('|', sort keys %verbs), "\n"; exit 64 }
$do->(@words);
exit 0;
