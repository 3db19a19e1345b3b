# Takes relais and its cluster off a node, after remove-named.sh.
# $1 kept: visitors are still served here; other: nothing of the cluster's services runs here any more.
# The other parameters are folders that were copied between the nodes.
# Packages stay, and everything that people and programs wrote.
role=$1
shift

# The configuration of Corosync as its package has it, and nothing by which this node could find the others,
# or an older cluster.
[ ! -e /etc/corosync/corosync.conf.before-relais ] ||
  mv -f /etc/corosync/corosync.conf.before-relais /etc/corosync/corosync.conf
rm -rf /etc/corosync/authkey /etc/corosync/authkey.* /etc/corosync/corosync.conf.left \
  /etc/corosync/qdevice/net/nssdb /var/lib/pacemaker/cib/* /var/lib/pacemaker/pengine/*

rm -f /etc/apt/apt.conf.d/52relais /etc/needrestart/conf.d/relais.conf \
  /etc/mysql/mariadb.conf.d/70-relais.cnf /etc/patroni/config.yml \
  /etc/tmpfiles.d/relais-current.conf /var/lib/prometheus/node-exporter/relais.prom
# MariaDB's log for the off-site backups. Nothing would ever delete it, once the server no longer writes it.
settings=$(my_print_defaults --mysqld 2>/dev/null)
data=$(echo "$settings" | sed -n 's/^--datadir=//p' | tail -n 1)
{ echo "$settings"; for pid in $(pidof mariadbd); do readlink "/proc/$pid/fd/"*; done; } | grep -q relais-log ||
  rm -f "${data:-/var/lib/mysql}"/relais-log.*
for agent in /usr/sbin/fence_ipmi /usr/sbin/fence_shelly; do
  ! grep -qs 'Made by relais' "$agent" || rm -f "$agent"
done
for server in apache2 nginx haproxy; do rm -rf "/etc/$server/relais" /var/log/$server/relais-visitors.log*; done
[ "$role" = kept ] || [ "$(readlink /etc/nginx/sites-enabled/default)" != /dev/null ] ||
  rm -f /etc/nginx/sites-enabled/default

for folder; do
  rm -rf "$folder/.stfolder"
  ! grep -qs '^// Written by relais' "$folder/.stignore" || rm -f "$folder/.stignore"
done
# Deleted files of the last weeks, and databases that gave way to newer ones, are somebody's.
for state in /var/lib/relais-files/*; do
  [ -d "$state" ] || continue
  find "$state" -mindepth 1 -maxdepth 1 ! -name versions ! -name kept ! -name restored -exec rm -rf {} +
  find "$state" -depth -type d -empty -delete
done
rmdir --ignore-fail-on-non-empty /var/lib/relais-files 2>/dev/null

rm -rf /etc/relais /usr/local/lib/relais /var/lib/relais-due /usr/lib/ocf/resource.d/relais \
  /run/systemd/network/*.d/relais-*
for path in "$run_prefix"*; do
  name=${path#/run/}
  # The socket of an admin's own unit stays. Containers that run have their settings from relais-stacks.
  [ -e "/etc/systemd/system/${name%%.*}.service" ] || [ "$role:$name" = kept:relais-stacks ] || rm -rf "$path"
done
rm -rf /var/lib/relais-offsite /var/lib/relais-offsite-sqlite /var/lib/relais-wal /var/cache/relais-offsite \
  /var/lib/relais-images /var/lib/relais-images.new /var/lib/relais-docker /var/lib/relais-docker-work
# A stack may get its visitors by a table, which it deletes when it stops. Its isolation stays, too.
nft list tables 2>/dev/null | awk -v role="$role" '
  $3 ~ /^relais_/ && (role != "kept" || $3 !~ /^relais_stack_(.*_overlap|.*_ports|_.*)$/) { print "delete", $0 }' |
  nft -f - 2>/dev/null
rm -rf /var/lib/pacemaker/relais-alerts /var/lib/relais-ports /var/lib/relais-migrations /var/cache/relais-migrate
rmdir /srv/relais 2>/dev/null
# Without it, `relais twin --undo` would take this machine for a copy that nobody needs.
[ "$role" != kept ] || [ ! -d /var/lib/before-copy ] || : >/var/lib/before-copy/serves
systemctl daemon-reload
systemctl reset-failed 'relais-*' 'corosync*' pacemaker.service sbd.service 2>/dev/null
# The record and the history come last: as long as they are there, relais leave knows that it is not through.
rm -rf /var/lib/relais
