# Ends the copy by rsync that earlier versions of relais set up.
# stop: no node copies from this one any more, nor this one from others. tidy: its key goes.
case $1 in
  stop)
    systemctl --quiet disable --now relais-sync.timer
    keys=/root/.ssh/authorized_keys2
    [ "$(readlink "$keys")" != /var/lib/relais/sync/authorized_keys ] || rm -f "$keys" || exit
    # A copy under way may come to its end: ended in the middle, it would leave its unfinished files behind.
    turn=0
    while [ "$(systemctl is-active relais-sync.service)" = activating ]; do
      turn=$((turn + 1))
      [ $turn -lt 600 ] || { systemctl stop relais-sync.service; exit; }
      sleep 1
    done ;;
  tidy) rm -rf /var/lib/relais/sync ;;
esac
