# Loads the names of time zones into the MariaDB of this node, unless it has some. Galera does not replicate them.
# The note is there while it loads, so that a part never counts as all.
note=/var/lib/relais/time-zones-loading
sql() { setpriv --reuid=mysql --regid=mysql --clear-groups mariadb --no-defaults --user=mysql -NB mysql "$@"; }

set -e
[ -e /usr/share/zoneinfo/UTC ] || exit 0
# A server that waits for other nodes gets them with a later apply.
sql -e "SHOW STATUS LIKE 'wsrep_ready'" | grep -q ON || exit 0
count=$(sql -e 'SELECT COUNT(*) FROM time_zone_name')
if [ "$count" = 0 ] || [ -e $note ]; then
  mkdir -p "${note%/*}"
  : >$note
  sync "${note%/*}"
  statements=$(mariadb-tzinfo-to-sql --skip-write-binlog /usr/share/zoneinfo 2>/dev/null)
  printf '%s\n' "$statements" | sql
fi
# A plan looks at the size of the file.
sql -e 'FLUSH LOCAL TABLES time_zone, time_zone_name'
[ ! -e $note ] || { rm $note && sync "${note%/*}"; }
