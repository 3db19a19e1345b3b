# Removes the packages that only a cluster needs, with their settings.
# Daemons of an arbiter stay where other clusters use them.
set -- corosync corosync-qdevice pacemaker pacemaker-cli-utils \
  pacemaker-resource-agents resource-agents cluster-glue sbd patroni galera-arbitrator-4
[ "$(systemctl is-enabled corosync-qnetd.service 2>/dev/null)" = enabled ] || set -- "$@" corosync-qnetd
[ -e /var/lib/relais-etcd ] || set -- "$@" etcd-server
for name; do
  shift
  # shellcheck disable=SC2016
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$name" 2>/dev/null)" != installed ] || set -- "$@" "$name"
done
[ $# = 0 ] || DEBIAN_FRONTEND=noninteractive apt-get -q -y purge "$@"
