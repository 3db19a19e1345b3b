# The database of a node that leaves the cluster for good. $1:
#   hand-over   another node has all data, and accepts writes from then on
#   end         nothing starts it here any more; its data stay
[ -x /usr/local/lib/relais/database ] || exit 0
patroni=/etc/patroni/config.yml environment=/etc/relais/database/patroni.env

case $1 in
  hand-over)
    # It refuses while rows of a MyISAM table may be here only. It asks Pacemaker about the other nodes.
    program=/usr/local/lib/relais/database-mariadb
    [ -x $program ] || program=/usr/local/lib/relais/database
    if [ -x /usr/local/lib/relais/tables ] && systemctl --quiet is-active pacemaker.service; then
      $program hand-over || { echo "Until that is solved, keep this node in relais.yaml." >&2; exit 1; }
    fi
    program=/usr/local/lib/relais/database-postgresql
    [ -x $program ] || program=/usr/local/lib/relais/database
    [ ! -e $patroni ] || ! systemctl --quiet is-active patroni.service || $program hand-over
    ;;
  end)
    # The program that looks after it first: it would start it again.
    for unit in /etc/systemd/system/relais-database*.service; do systemctl --quiet disable --now "${unit##*/}"; done
    for unit in patroni mariadb; do
      [ -n "$(systemctl list-unit-files --no-legend "$unit.service")" ] || continue
      systemctl --quiet disable "$unit.service"
      systemctl stop "$unit.service" || exit
    done
    [ -s $environment ] || exit 0
    # Patroni ends PostgreSQL, unless it was killed itself. 2: it does not run.
    configuration=$(sed -n 's/^PATRONI_POSTGRESQL_CONFIG_DIR=//p' $environment)
    name=${configuration##*/} version=${configuration%/*}
    pg_ctlcluster --skip-systemctl-redirect "${version##*/}" "$name" stop -m fast || [ $? = 2 ] || exit
    # Debian's own settings, by which somebody can look into the data later. start.conf has `manual`.
    [ ! -e "$configuration/postgresql.base.conf" ] ||
      mv -f "$configuration/postgresql.base.conf" "$configuration/postgresql.conf"
    ;;
esac
