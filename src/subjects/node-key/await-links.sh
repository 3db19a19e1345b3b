# Waits until this node sends PHP's sessions to all others, and its Valkey either accepts writes or gets all of them.
sessions=/run/relais-sessions/state valkey=/usr/local/lib/relais/valkey
is_linked() {
  if systemctl --quiet is-active relais-sessions.service; then
    [ -s $sessions ] && ! grep -q '"why": "[^"]' $sessions || return
  fi
  ! systemctl --quiet is-active relais-valkey.service || $valkey state | grep -Eq '"role": "writes"|"copied": true'
}
# The state of the sessions may be two seconds old.
sleep 2.5
turn=0
until is_linked; do
  turn=$((turn + 1))
  [ $turn -lt 240 ] || { echo "The copies of sessions or Valkey do not continue. See: relais status" >&2; exit 1; }
  sleep 0.5
done
