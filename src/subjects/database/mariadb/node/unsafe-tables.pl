# ==== unsafe-tables ====
# Finds tables whose rows Galera does not replicate safely. It reads their files, which is quick with thousands
# of tables, and waits for no lock. data-folder.pl stands before it, and for name_tables also log-in.pl.
use strict;
use warnings;

# Returns the engine of each, and its file without the ending: shop/old@002dstats.
sub unsafe_tables {
    my ($folder) = @_;
    my @found;
    for my $database (grep { !/[.#+]|^(?:mysql|sys|performance_schema|relais)$/ } names_in($folder)) {
        next if !-d "$folder/$database";
        my @files = names_in("$folder/$database");
        my %is_innodb = map { /^(.+)\.ibd$/ ? ($1 => 1) : () } @files;
        for my $table (grep { !$is_innodb{$_} } map { /^([\w@]+)\.frm$/ } @files) {
            my $engine = unsafe_engine("$folder/$database/$table.frm") // next;
            push @found, { file => "$database/$table", engine => $engine };
        }
    }
    return @found;
}

# Byte 3 of a definition is the number of its engine, or 20 for partitions, whose engine is in byte 61.
sub unsafe_engine {
    my ($path) = @_;
    my $file;
    if (!open $file, '<', $path) { return if $!{ENOENT}; die "$path can't be read: $!\n" }
    read $file, my $definition, 1 << 20;
    # A view is text. The admin's comment says that the rows of a table may stay on one node.
    return if $definition !~ /\A\xfe\x01.{60}/s || index($definition, 'relais: local') >= 0;
    my ($number, $of_partitions) = unpack 'x3 C x57 C', $definition;
    $number = $of_partitions if $number == 20;
    # InnoDB; and MERGE, FEDERATED and BLACKHOLE, which have no rows of their own.
    return if grep { $number == $_ } 12, 10, 18, 19;
    return { 6 => 'MEMORY', 9 => 'MyISAM', 17 => 'CSV', 42 => 'Aria' }->{$number} // 'another engine';
}

# The automatic conversion has left a line there for each table that it had to leave. It tries a changed one again.
sub left_tables_file { return '/run/relais-tables.left' }

# Returns those that it has not tried yet, each with the time of its definition, and its line for that file.
sub unconverted_tables {
    my ($folder) = @_;
    my %is_left = map { /(.+)/ ? ($1 => 1) : () } text_lines(left_tables_file());
    my @tables = unsafe_tables($folder);
    for my $table (@tables) {
        $table->{defined_at} = (stat "$folder/$table->{file}.frm")[9] // 0;
        $table->{version} = "$table->{file} $table->{defined_at}";
    }
    return grep { !$is_left{ $_->{version} } } @tables;
}

# Rows in MEMORY end with each restart of a single server, too.
sub has_lasting_rows { return $_[0]{engine} ne 'MEMORY' }

# Adds `name` to each: shop.old-stats. Only the server knows how it writes other letters than ASCII.
sub name_tables {
    my @tables = @_;
    $_->{name} = $_->{file} =~ tr{/}{.}r for @tables;
    my @encoded = grep { $_->{file} =~ /@/ } @tables or return @tables;
    my ($is_done, $output) =
        run_sql('SELECT ' . join(',', map { "CONCAT_WS('.', " . decoded_names($_->{file}) . ')' } @encoded), 1);
    my @names = $is_done ? split /[\t\n]/, $output : ();
    $encoded[$_]{name} = $names[$_] for 0 .. $#names;
    return @tables;
}

# SQL for the name of the database, and that of the table.
sub decoded_names {
    return join ', ', map { "CONVERT(_filename X'" . unpack('H*', $_) . "' USING utf8mb4)" } split m{/}, $_[0];
}

sub first_five { return @_ > 5 ? @_[0 .. 4] : @_ }

sub describe_tables {
    my $names = join ', ', map { "$_->{name} ($_->{engine})" } name_tables(first_five(@_));
    return @_ > 5 ? "$names and " . (@_ - 5) . ' more' : $names;
}

# The last comparison of the nodes has left a line there for each table that differs.
sub comparison_file { return '/var/lib/relais/tables-compared' }

sub differing_tables { return map { /(.+)/ } text_lines(comparison_file()) }
