#!/bin/sh
# Made by relais: while an address moves, statements wait for the rows that another node has acknowledged.
# Galera acknowledges a row when all nodes have received it, and they apply it later. See docs/decisions/mariadb.md
#
#   await-rows arrive ADDRESS   the address agent, before this node takes the address
#   await-rows leave ADDRESS    the address agent, before a live move: this node still answers open connections
#   await-rows end              relais-database.service: when the move is over, and this node has applied everything
#
# While $note exists, wsrep_sync_wait is on. It has the agent's process, and is dated to the earliest end.
note=${run_database}.awaits
# 1: SELECT and BEGIN, 2: UPDATE and DELETE, 4: INSERT and REPLACE.
statements=7
catch_up='SET wsrep_sync_wait = 1, wsrep_dirty_reads = OFF; BEGIN'

# $1 is the limit in seconds. It logs in as clients/mariadb.py does first.
sql() {
  timeout --foreground -s KILL "$1" setpriv --reuid=mysql --regid=mysql --clear-groups \
    mariadb --no-defaults --user=mysql --skip-ssl -NBe "$2"
}

lock() { exec 9>"$note.lock" && flock -w 3 9; }

# Both nodes answer during a live move, and the old one finishes its requests for 10 s more.
extend() { touch -c -d '+12 seconds' "$note"; }

is_moving() {
  read -r agent kind <"$note"
  if [ "$kind" = live ] && { [ -d "/proc/$agent" ] || find /run -maxdepth 1 -mmin -5 \
    \( -name 'relais-sends-*' -o -name 'relais-moving-*' \) | grep -q .; }; then
    extend
  fi
  [ -n "$(find "$note" -newermt now)" ]
}

# The setting reaches new connections only. Prints the others that programs have.
begin() {
  lock
  # Pacemaker sets this variable for both actions of a live move. The end of another move stays.
  if [ -n "$OCF_RESKEY_CRM_meta_migrate_source" ]; then echo "$PPID live" >"$note" && extend
  elif [ ! -e "$note" ]; then echo "$PPID start" >"$note"
  elif ! is_moving; then touch "$note"; fi
  sql 3 "SET GLOBAL wsrep_sync_wait = @@global.wsrep_sync_wait | $statements; SET wsrep_sync_wait = 0;
    SELECT id FROM information_schema.processlist WHERE user NOT IN ('system user', 'event_scheduler', 'mysql')"
}

# The address waits because of these connections. Pacemaker gives it 20 s, so after 10 s they are closed instead.
await_for() {
  [ $# -gt 0 ] || return 0
  sql 10 "$catch_up"
  case $? in 124 | 137) ;; *) return 0 ;; esac
  logger -t relais "MariaDB still applies rows of another node: $# open connections are closed"
  # 1094: that one has ended meanwhile.
  sql 3 "EXECUTE IMMEDIATE 'BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 DO 0; $(printf 'KILL %s; ' "$@") END'"
}

end() {
  ! is_moving || return 0
  dated=$(stat -c %y "$note")
  until sql 60 "$catch_up" 2>/dev/null; do [ -e "$note" ] || return 0; sleep 1; done
  lock && [ "$(stat -c %y "$note")" = "$dated" ] || return 0
  own=$(my_print_defaults --mysqld galera | sed -n 's/^--\(loose.\)\?wsrep.sync.wait=\([0-9]*\)$/\2/p' | tail -n 1)
  sql 3 "SET GLOBAL wsrep_sync_wait = ${own:-0}" && rm "$note"
}

[ "$1" = end ] || grep -qsF "\"$2\"" /etc/relais/database/mariadb.json || exit 0
# shellcheck disable=SC2046
case $1 in
  arrive) await_for $(begin) ;;
  leave) begin >/dev/null ;;
  end) end ;;
  *) exit 64 ;;
esac
