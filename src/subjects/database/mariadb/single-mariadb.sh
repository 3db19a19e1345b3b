# MariaDB becomes a plain server with all its data, without Galera. It has to start again once.
#   prepare   while visitors are served: takes the settings of the group away,
#             and writes to the disk what the stop would have to write
#   restart   while they wait
#   tidy      what only Galera needs goes
# $2 is the unit that looks after it in the cluster.
data=/var/lib/mysql note=/var/lib/relais/single-mariadb
galera=/etc/mysql/mariadb.conf.d/70-relais.cnf drop_in=/etc/systemd/system/mariadb.service.d/relais.conf
# The server's own folder, where links lead.
own=$(my_print_defaults --mysqld galera 2>/dev/null | sed -n 's/^--datadir=//p' | tail -n 1)
data=$(readlink -f "${own:-$data}")
ask() { timeout 5 mariadb --no-defaults -NBe "$1" 2>/dev/null | awk '{ print $NF }'; }

case $1 in
  prepare)
    [ -e $galera ] || [ -e $drop_in ] || [ -e $note ] || exit 0
    mkdir -p "${note%/*}" && : >$note || exit
    systemctl --quiet disable --now "$2" 2>/dev/null
    rm -f $galera $drop_in
    systemctl daemon-reload && systemctl --quiet enable mariadb.service || exit
    ask 'SET GLOBAL innodb_max_dirty_pages_pct = 0'
    turn=0
    while [ "$(ask "SHOW STATUS LIKE 'Innodb_buffer_pool_pages_dirty'")" -gt 100 ] 2>/dev/null && [ $turn -lt 30 ]; do
      turn=$((turn + 1))
      sleep 1
    done ;;
  restart)
    [ -e $note ] || exit 0
    systemctl restart mariadb.service || { journalctl --quiet --unit=mariadb --output=cat --lines=12 >&2; exit 1; } ;;
  tidy)
    [ -e $note ] || exit 0
    rm -f $data/grastate.dat $data/gvwstate.dat $data/galera.cache
    # Hard links to the data, made at its last start. Data of another time are somebody's.
    if [ "$(stat -c %i $data.relais-before/ibdata1 2>/dev/null)" = "$(stat -c %i $data/ibdata1)" ]; then
      rm -rf $data.relais-before
    fi
    [ ! -e $data.relais-before ] || mv $data.relais-before "$data.kept-$(date +%Y-%m-%d-%H%M)"
    # The nodes agreed there whose turn it was to make a backup, and wrote rows to see whether entries arrive.
    [ "$(ask "SELECT COUNT(*) FROM information_schema.tables
      WHERE table_schema = 'relais'
      AND table_name NOT IN ('arriving', 'backup_turn', 'events', 'exchange', 'given_numbers')")" \
      != 0 ] || ask 'DROP DATABASE IF EXISTS relais'
    rm -f $note ;;
esac
exit 0
