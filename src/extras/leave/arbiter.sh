# Takes one cluster off its arbiter, which may serve others. $1 the cluster's name. Packages stay.
cluster=$1
for unit in "relais-garbd-$cluster.service" "relais-etcd-$cluster.service" "relais-current-$cluster.service"; do
  [ -e "/etc/systemd/system/$unit" ] || continue
  systemctl --quiet disable "$unit"
  systemctl kill --signal=KILL "$unit" 2>/dev/null
  systemctl stop "$unit"
  rm -f "/etc/systemd/system/$unit"
done
rm -rf "/etc/relais/database/$cluster" "/etc/relais/database/$cluster"+* "/var/lib/relais-garbd/$cluster" \
  "/var/lib/private/relais-garbd/$cluster" "/var/lib/relais-etcd/$cluster" \
  "/etc/relais/current/$cluster" "/var/lib/relais-current/$cluster" \
  "/etc/corosync/qnetd/nssdb/cluster-$cluster.crt" \
  "/etc/relais/ports/cluster-$cluster.nft" "/var/lib/relais-ports/cluster-$cluster"
if [ -e /etc/systemd/system/relais-ports.service ] && ! ls /etc/relais/ports/*.nft >/dev/null 2>&1; then
  systemctl --quiet disable --now relais-ports.service
  rm -rf /etc/systemd/system/relais-ports.service /var/lib/relais-ports
fi
systemctl daemon-reload

# A daemon without any other cluster ends, too.
others=$(corosync-qnetd-tool -l 2>/dev/null | sed -n 's/^Cluster "\(.*\)":$/\1/p' | grep -vxF -- "$cluster")
if [ -z "$others" ] && [ "$(systemctl is-enabled corosync-qnetd.service 2>/dev/null)" = enabled ]; then
  systemctl --quiet disable corosync-qnetd.service
  systemctl stop corosync-qnetd.service
  rm -f /etc/systemd/system/corosync-qnetd.service.d/10-relais.conf
  rmdir /etc/systemd/system/corosync-qnetd.service.d 2>/dev/null
  systemctl daemon-reload
fi
# A node of another cluster, or an arbiter of one, needs its programs. A restore needs that of the store.
if ! ls /etc/systemd/system/relais-* >/dev/null 2>&1 && [ ! -e /var/lib/relais/applied.json ]; then
  rm -rf /etc/relais /var/lib/relais
  find /usr/local/lib/relais -mindepth 1 ! -name store -delete 2>/dev/null
  [ -e /var/lib/relais-store ] || rm -rf /usr/local/lib/relais
fi
rmdir /var/lib/relais-garbd /var/lib/private/relais-garbd /var/lib/relais-etcd 2>/dev/null
rmdir /var/lib/relais-current "$run_current" 2>/dev/null
exit 0
