# On an arbiter that has survived its nodes. It may serve other clusters, too. $2 the cluster's name.
#   ask            prints the addresses of the cluster's nodes that are connected
#   aside FOLDER   moves what it knows of the old database's group there, once. An apply then begins a new group
set -eu
cluster=$2

connected() {
  systemctl is-active --quiet corosync-qnetd.service || return 0
  listed=$(corosync-qnetd-tool -l)
  echo "$listed" | awk -v head="Cluster \"$cluster\":" '
    /^Cluster / { is_own = $0 == head }
    is_own && /Client address:/ { sub(/^::ffff:/, "", $3); sub(/:[0-9]+$/, "", $3); print $3 }'
}

if [ "$1" = ask ]; then
  connected
  exit
fi
kept=$3
[ ! -e "$kept/whole" ] || exit 0
nodes=$(connected)
[ -z "$nodes" ] || { echo "An old node is connected: $nodes" >&2; exit 1; }
install -d -m 700 "${kept%/*}" "$kept"
for unit in "relais-garbd-$cluster.service" "relais-etcd-$cluster.service"; do
  [ -e "/etc/systemd/system/$unit" ] || continue
  systemctl --quiet disable "$unit"
  systemctl kill --signal=KILL "$unit" 2>/dev/null || :
  systemctl stop "$unit"
  systemctl reset-failed "$unit" 2>/dev/null || :
  mv "/etc/systemd/system/$unit" "$kept/"
done
for path in "/etc/relais/database/$cluster" "/etc/relais/database/$cluster"+* "/var/lib/relais-garbd/$cluster" \
  "/var/lib/private/relais-garbd/$cluster" "/var/lib/relais-etcd/$cluster"; do
  [ -e "$path" ] || [ -L "$path" ] || continue
  mkdir -p "$kept${path%/*}"
  mv -T --backup=numbered "$path" "$kept$path"
done
systemctl daemon-reload
sync -f /etc "$kept"
touch "$kept/whole"
sync "$kept/whole" "$kept"
