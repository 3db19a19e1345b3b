# Starts Syncthing for the user $1 with its new configuration, and waits until it has marked each of the other
# parameters, folders, as its own.
user=$1 unit=relais-files@$1.service socket=$run_files/$1/api.sock
shift
is_up() {
  [ -S "$socket" ] || return
  for folder; do [ -e "$folder/.stfolder" ] || return; done
}
systemctl --quiet enable "$unit" && systemctl restart "$unit" || exit
turn=0
until is_up "$@"; do
  # The examination of a large folder takes minutes.
  [ -e "${socket%/*}/examining" ] && [ "$(systemctl show --value --property=NRestarts "$unit")" = 0 ] ||
    turn=$((turn + 1))
  [ $turn -lt 300 ] || { journalctl --quiet --unit="$unit" --output=cat --lines=8 >&2; exit 1; }
  sleep 0.2
done
runuser -u "$user" -- /usr/local/lib/relais/files guard
