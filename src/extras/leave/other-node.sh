# The services of the cluster end on a node that is not kept. $@: their units. Their data stay.
for unit; do
  [ -n "$(systemctl list-unit-files --no-legend "$unit")" ] || continue
  rm -f "/etc/systemd/system/$unit.d"/relais*.conf
done
systemctl daemon-reload
for unit in /etc/systemd/system/relais-database*.service; do
  systemctl --quiet disable --now "${unit##*/}" 2>/dev/null
done
for unit; do
  [ -n "$(systemctl list-unit-files --no-legend "$unit")" ] || continue
  systemctl --quiet disable "$unit"
  timeout 60 systemctl stop "$unit" || systemctl kill --signal=KILL "$unit"
done
exit 0
