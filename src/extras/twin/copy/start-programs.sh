# Made by relais twin: starts the programs that came with the copy once this machine is in the cluster and has all
# files. Earlier they would begin with new, empty ones.
list=/usr/local/lib/relais/start-programs.units folders=/etc/relais/files/folders.json
has_all() {
  [ -e /var/lib/pacemaker/cib/cib.xml ] || return
  [ -e $folders ] || return 0
  /usr/local/lib/relais/files state | python3 -c 'import json, sys
state = json.load(sys.stdin)
sys.exit(any(each["missing"] for each in state["folders"])
    or any(each["kind"] in ("stopped", "unconnected", "held") for each in state["troubles"]))' || return
  services=$(python3 -c 'import json, sys; print(*{each["service"] for each in json.load(sys.stdin)})' <$folders) ||
    return
  for service in $services; do
    [ "$(crm_attribute --quiet --query --lifetime reboot --name "files-complete-$service" 2>/dev/null)" = 1 ] || return
  done
}
# For a moment after the first connection, nothing seems to be missing.
seen=0
until [ $seen = 3 ]; do
  if has_all; then seen=$((seen + 1)); else seen=0; fi
  sleep 5
done
# shellcheck disable=SC2046
set -- $(cat "$list")
systemctl --quiet enable -- "$@"
systemctl start --no-block -- "$@"
# One that ends because its database is not here yet is started again.
calm=0 turn=0
while [ $calm -lt 12 ] && [ $turn -lt 720 ]; do
  calm=$((calm + 1)) turn=$((turn + 1))
  sleep 5
  for unit; do
    ! systemctl is-failed --quiet "$unit" ||
      { calm=0; systemctl reset-failed "$unit"; systemctl start --no-block "$unit"; }
  done
done
systemctl --quiet disable relais-programs.service
rm -f /etc/systemd/system/relais-programs.service "$list" "$0"
systemctl daemon-reload
