# Prepares the database of a single server for backups with its log. $1: mariadb or postgresql. $2: MariaDB's settings.
set -e
cd /

# ---- MariaDB: it restarts once, unless it has the log already. ----
ask_mariadb() { setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql -NBe "$1"; }
if [ "$1" = mariadb ]; then
  has_log=$(ask_mariadb "SELECT @@log_bin AND @@binlog_format = 'ROW'")
  [ "$has_log" = 0 ] || exit 0
  file=/etc/mysql/mariadb.conf.d/69-relais-log.cnf
  settings=$2
  # A replica may read the admin's own log by its name.
  [ "$(ask_mariadb "SELECT @@log_bin AND @@log_bin_basename NOT LIKE '%/relais-log'")" = 0 ] ||
    settings=$(printf '%s' "$2" | grep -v '^log_bin=')
  (umask 022 && printf '%s\n' "$settings" >"$file" && sync "$file" "${file%/*}")
  systemctl restart mariadb.service && exit
  rm -f "$file"
  systemctl restart mariadb.service
  echo 'MariaDB did not start with its log, and runs as before. See why: journalctl -u mariadb -n 30' >&2
  exit 1
fi

# ---- PostgreSQL: root may log in as on a node of a cluster. It needs no restart. ----
ask() { runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -c "$1"; }
access=$(ask 'SHOW hba_file') names=$(ask 'SHOW ident_file')
if [ "$(ask 'SHOW wal_level')" = minimal ] || [ "$(ask 'SHOW max_wal_senders')" -lt 3 ]; then
  echo 'PostgreSQL keeps too little log. Set wal_level = replica and max_wal_senders = 10, and restart it.' >&2
  exit 1
fi
[ -n "$(ask "SELECT 1 FROM pg_roles WHERE rolname = 'relais_replication'")" ] ||
  ask 'CREATE ROLE relais_replication REPLICATION LOGIN'
if ! grep -q '^relais-local ' "$names"; then
  printf 'relais-local %s %s\n' postgres postgres postgres relais_replication root postgres root relais_replication \
    >>"$names"
fi
if ! grep -q '# relais$' "$access"; then
  # The first line that fits decides, so these two come first. Others who log in as postgres must not lose that.
  way=$(ask "SELECT auth_method || coalesce(options::text, '') FROM pg_hba_file_rules
    WHERE type = 'local' AND user_name && '{postgres,all}' AND database && '{all}' ORDER BY line_number LIMIT 1")
  sed -i '1i local replication relais_replication peer map=relais-local # relais' "$access"
  [ "$way" != peer ] || sed -i '1i local all postgres peer map=relais-local # relais' "$access"
  sync -f "$access"
fi
# Otherwise each backup deletes log that has not been copied yet.
[ "$(ask "SELECT setting FROM pg_settings WHERE name = 'wal_keep_size'")" -ge 512 ] ||
  ask "ALTER SYSTEM SET wal_keep_size = '512MB'"
ask 'SELECT pg_reload_conf(), pg_sleep(1)' >/dev/null
mkdir -p /etc/relais/database
printf '[relais]\nhost=/run/postgresql\nuser=postgres\ndbname=postgres\n' >/etc/relais/database/pg_service.conf
psql -Xqw 'host=/run/postgresql user=postgres' -c '' ||
  { echo "Root has to log in as postgres. Make this the first line of $access:" \
    'local all postgres peer map=relais-local' >&2; exit 1; }
