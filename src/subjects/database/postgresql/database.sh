#!/bin/sh
# Made by relais: looks after PostgreSQL on this node. Its verbs: python/current/relais/postgresql/verbs.py beside it.
# Every status asks for the state: what was written last is enough while somebody watches.
state=$run_database/state.json
[ "$1" != state ] || [ -z "$(find "$state" -newermt '-15 seconds' 2>/dev/null)" ] || exec cat "$state"
# Visitors wait while this is asked, so neither Python nor Debian's wrapper of psql starts for it.
ask() {
  for psql in /usr/lib/postgresql/*/bin/psql psql; do [ ! -x "$psql" ] || break; done
  timeout 3 runuser -u postgres -- "$psql" -XAtq -c "$1" 2>/dev/null
}
# Before the address starts, a standby applies all that it has received. If that takes long, the address comes with a
# mark, which the watcher removes: see behind.py.
if [ "$1" = take ]; then
  mark=$run_behind/postgresql until=$(($(date +%s) + 10))
  data=$(sed -n 's/^PATRONI_POSTGRESQL_DATA_DIR=//p' /etc/relais/database/patroni.env)
  [ -e "$data/standby.signal" ] || [ -e $mark ] || exit 0
  while :; do
    case $(ask "SELECT CASE WHEN NOT pg_is_in_recovery() THEN 'primary'
      WHEN pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn() THEN 'replayed' ELSE 'replays' END") in
      primary) exec rm -f $mark ;;
      replayed) exit 0 ;;
      replays) [ -e $mark ] || [ "$(date +%s)" -ge $until ] || { sleep 0.05; continue; } ;;
      # Without a free connection, a primary is as current as before.
      *) [ -e "$data/standby.signal" ] || exit 0 ;;
    esac
    install -d "${mark%/*}" && exec touch $mark
    exit
  done
fi
# A connection that rests for longer, or is old, belongs to a program that keeps it. Health checks use that, too.
if [ "$1" = uses ]; then
  ask "SELECT pid FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND usename <> 'postgres'
    AND (state <> 'idle' OR state_change > now() - interval '2 s' AND backend_start > now() - interval '15 s')"
  exit 0
fi
# The manual has this name for MariaDB's verbs, too.
other=/usr/local/lib/relais/database-mariadb
if [ -x $other ] && { [ "$1" = sql ] || { [ "$1" = kept ] && [ -e "$2/ibdata1" ]; }; }; then exec $other "$@"; fi
exec /usr/local/lib/relais/patroni.py "$@"
