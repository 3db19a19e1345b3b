# Runs a command with empty database servers in the places of this machine's. Scripts of packages create tables and
# set passwords there, and fail without a server. The real data come by replication, or from a backup.
# With $engines, only these servers are replaced.
# It needs its own namespaces for mounts and network. No name of a variable may be in braces: install-packages.sh
folder=$(mktemp -d /var/tmp/empty-databases.XXXXXX) || exit
servers=
trap '[ -z "$servers" ] || kill $servers; wait; rm -rf "$folder"' EXIT
chmod 755 "$folder" && ip link set lo up || exit

# $1 is the server's user, and $2 the folder of its socket.
prepare() {
  install -d -m 700 -o "$1" "$folder/$1" && mkdir -p "$2" && mount -t tmpfs -o "uid=$(id -u "$1")" empty "$2"
}
# The parameters are a command that succeeds when the server answers.
await() {
  for _ in $(seq 600); do
    "$@" >/dev/null 2>&1 && return
    sleep 0.2
  done
  return 1
}
is_wanted() { [ -z "$engines" ] || echo "$engines" | grep -qw "$1"; }
fail() {
  tail -n 5 "$folder/log"
  echo "An empty $1 for the scripts of the packages did not start."
  exit 1
}

if is_wanted mariadb && [ -x /usr/sbin/mariadbd ] && getent passwd mysql >/dev/null; then
  options="--no-defaults --user=mysql --datadir=$folder/mysql --innodb-log-file-size=8M --innodb-buffer-pool-size=32M"
  prepare mysql /run/mysqld && mariadb-install-db $options --skip-test-db >"$folder/log" 2>&1 || fail MariaDB
  mariadbd $options --socket=/run/mysqld/mysqld.sock --character-set-server=utf8mb4 \
    --innodb-flush-log-at-trx-commit=0 >"$folder/log" 2>&1 &
  servers="$servers $!"
  await mariadb-admin --no-defaults --socket=/run/mysqld/mysqld.sock ping || fail MariaDB
fi

program=$(find /usr/lib/postgresql -name postgres -path '*/bin/*' 2>/dev/null | sort -V | tail -n 1)
if is_wanted postgresql && [ -n "$program" ] && getent passwd postgres >/dev/null; then
  as="setpriv --reuid=postgres --regid=postgres --init-groups"
  prepare postgres /run/postgresql && $as "$(dirname "$program")/initdb" --no-sync --locale=C.UTF-8 \
    --auth=trust "$folder/postgres" >"$folder/log" 2>&1 || fail PostgreSQL
  $as "$program" -D "$folder/postgres" -k /run/postgresql -p 5432 -F >"$folder/log" 2>&1 &
  servers="$servers $!"
  await "$(dirname "$program")/pg_isready" --host=/run/postgresql || fail PostgreSQL
fi

"$@"
