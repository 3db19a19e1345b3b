# Database servers, and the size of each database.
my $size = 'SELECT s.schema_name, COALESCE(SUM(t.data_length + t.index_length), 0) FROM information_schema.schemata s
  LEFT JOIN information_schema.tables t ON t.table_schema = s.schema_name
  WHERE s.schema_name NOT IN ("mysql", "information_schema", "performance_schema", "sys") GROUP BY s.schema_name';
my $unsafe = <<'SQL';
SELECT CONCAT(t.table_schema, '.', t.table_name), IF(t.engine = 'InnoDB', 'no primary key', t.engine)
FROM information_schema.tables t
LEFT JOIN (SELECT DISTINCT table_schema, table_name FROM information_schema.columns WHERE column_key = 'PRI') k
  ON k.table_schema = t.table_schema AND k.table_name = t.table_name
WHERE t.table_type = 'BASE TABLE' AND (t.engine <> 'InnoDB' OR k.table_name IS NULL)
  AND t.table_schema NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'relais')
  AND t.engine NOT IN ('MRG_MyISAM', 'FEDERATED', 'BLACKHOLE') AND t.table_comment NOT LIKE '%relais: local%'
ORDER BY 1
SQL
if (-x '/usr/sbin/mariadbd' || -x '/usr/sbin/mysqld') {
    my ($client) = grep { -x "/usr/bin/$_" } qw(mariadb mysql);
    # Debian's own account gets in where somebody gave root a password.
    my @own =
        (qw(setpriv --reuid=mysql --regid=mysql --clear-groups), $client // 'mariadb', qw(--no-defaults --user=mysql));
    my ($version, @login);
    for my $words (\@own, [$client // 'mariadb']) {
        ($version) = map { /^([\d.]+)/ } lines_of(@$words, '-N', '-B', '-e', 'SELECT VERSION()');
        @login = @$words;
        last if defined $version;
    }
    row('server', -x '/usr/sbin/mariadbd' ? 'mariadb' : 'mysql', $version, defined $version ? 'answers' : 'silent');
    if (defined $version) {
        for (lines_of(@login, '-N', '-B', '-e', $size)) { row('database', $version, split /\t/) }
        for (lines_of(@login, '-N', '-B', '-e', $unsafe)) { row('table', split /\t/) }
    }
}
for (lines_of('pg_lsclusters', '-h')) {
    my ($version, $cluster, $port, $state) = split;
    my $is_online = $state =~ /^online/;
    row('server', 'postgresql', "$version/$cluster", $is_online ? 'answers' : 'silent');
    next unless $is_online;
    my $sizes = "SELECT datname, pg_database_size(datname) FROM pg_database "
        . "WHERE NOT datistemplate AND datname <> 'postgres' ORDER BY 1";
    for (lines_of('runuser', '-u', 'postgres', '--', 'psql', '-XAt', '-F', "\t", '-p', $port, '-c', $sizes)) {
        row('database', "$version/$cluster", split /\t/);
    }
}
my %others = (
    redis => 'redis-server',
    valkey => 'valkey-server',
    mongodb => 'mongod',
    memcached => 'memcached',
    rabbitmq => 'rabbitmq-server',
    elasticsearch => 'elasticsearch',
    opensearch => 'opensearch',
    influxdb => 'influxdb',
    clickhouse => 'clickhouse-server',
    openldap => 'slapd',
    couchdb => 'couchdb'
);
my @there = grep {
    my $unit = $others{$_};
    grep { -e "$_/$unit.service" } qw(/etc/systemd/system /usr/lib/systemd/system /run/systemd/generator.late)
} sort keys %others;
if (@there) {
    my @state = lines_of('systemctl', 'is-active', map { "$others{$_}.service" } @there);
    row('server', $there[$_], '', $state[$_] eq 'active' ? 'answers' : 'silent') for 0 .. $#there;
}
