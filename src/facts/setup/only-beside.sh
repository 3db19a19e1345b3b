#!/bin/sh
# Made by relais twin.
# `only-beside ADDRESS` succeeds on the machine that has this address, so that a cron job runs once:
#   */5 * * * * root only-beside 192.0.2.10 || exit 0; /usr/local/bin/report
# During a planned move both machines have the address for a moment. The one that it leaves waits until that is over.
while [ -n "$(find /run -maxdepth 1 -name 'relais-sends-*' -mmin -1)" ]; do sleep 1; done
[ -z "$(ip -oneline address show to "$1")" ] || exit 0
# Without a cluster, the jobs run on the machine that was copied, and not on its copy or on a node that was removed.
# Pacemaker writes cib.last, which only root can see. cib.xml is there earlier, while the database is still copied.
# The link is there from the first start of the cluster, until somebody disables it.
for sign in /var/lib/pacemaker/cib/cib.last /etc/systemd/system/multi-user.target.wants/pacemaker.service \
  /etc/corosync/corosync.conf.left /var/lib/before-copy; do
  [ ! -e "$sign" ] || exit 1
done
