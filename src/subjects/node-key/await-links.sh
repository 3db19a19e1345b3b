# Waits until this node's copier of PHP's sessions has read the key and reaches all others,
# and its Valkey either accepts writes or gets all of them.
sessions=/run/relais-sessions/state valkey=/usr/local/lib/relais/valkey
is_linked() {
  if systemctl --quiet is-active relais-sessions.service; then
    cmp -s $sessions.pem /etc/relais/node-key/node.pem && ! grep -q '"why": "[^"]' $sessions || return
  fi
  ! systemctl --quiet is-active relais-valkey.service || $valkey state | grep -Eq '"role": "writes"|"copied": true'
}
turn=0
until is_linked; do
  turn=$((turn + 1))
  [ $turn -lt 240 ] || { echo "The copies of sessions or Valkey do not continue. See: relais status" >&2; exit 1; }
  sleep 0.5
done
