# Prints what relais leave has to know of a machine, a line each: `traces`, where something of relais's is there;
# `cluster`, where Pacemaker runs; `leaving NODE`, where the cluster was about to end;
# `alone`, where that node serves by itself; `has IP` for each of the addresses "$@" that it holds.
for path in /var/lib/relais /usr/local/lib/relais/* /etc/relais; do
  # The store keeps the backups.
  [ ! -e "$path" ] || [ "$path" = /usr/local/lib/relais/store ] || { echo traces; break; }
done
# Without an answer of systemd, a running cluster would count as ended.
state=$(systemctl is-active pacemaker.service)
[ -n "$state" ] || { echo 'systemd does not answer' >&2; exit 1; }
case $state in active | activating | reloading | deactivating) echo cluster ;; esac
[ ! -s /var/lib/relais/leaving ] || echo "leaving $(cat /var/lib/relais/leaving)"
[ ! -e /var/lib/relais/alone ] || echo alone
for ip; do [ -z "$(ip -o address show to "$ip")" ] || echo "has $ip"; done
exit 0
