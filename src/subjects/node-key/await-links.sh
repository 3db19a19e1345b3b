# Waits until this node's copier of PHP's sessions has read the key and reaches all others,
# and each Valkey either accepts writes or gets all of them.
sessions=$run_sessions/state valkey=/usr/local/lib/relais/valkey
is_linked() {
  if systemctl --quiet is-active relais-sessions.service; then
    cmp -s $sessions.pem /etc/relais/node-key/node.pem && ! grep -q '"why": "[^"]' $sessions || return
  fi
  linked='"role": "writes"|"copied": true'
  for file in /etc/relais/valkeys/*.json; do
    [ ! -e "$file" ] || $valkey of "$(basename "$file" .json)" state | grep -Eq "$linked" || return
  done
  ! systemctl --quiet is-active relais-valkey.service || $valkey state | grep -Eq "$linked"
}
turn=0
until is_linked; do
  turn=$((turn + 1))
  [ $turn -lt 240 ] || { echo "The copies of sessions or Valkey do not continue. See: relais status" >&2; exit 1; }
  sleep 0.5
done
