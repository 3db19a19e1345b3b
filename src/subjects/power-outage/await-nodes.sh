#!/bin/sh
# Made by relais: after a power outage of all machines, the first one waits here for those that boot more slowly,
# for two minutes at most.
# Pacemaker switches off a node that it has not seen since its own start (pacemaker-controld(7), startup-fencing):
# one that boots would begin again.
longest=120

# Since systemd began: a container has the uptime of its machine.
began=$(systemctl show --property=UserspaceTimestampMonotonic --value)
seconds_since_boot() { read -r now rest </proc/uptime; echo $((${now%.*} - began / 1000000)); }

is_whole() {
  map=$(corosync-cmapctl 2>/dev/null) || return 1
  nodes=$(printf '%s\n' "$map" | grep -c '^nodelist\.node\.[0-9]*\.nodeid')
  [ "$(printf '%s\n' "$map" | grep -c '^runtime\.members\..*\.status .* = joined')" -ge "$nodes" ]
}
# Another node has decided already.
is_led() { corosync-cpgtool 2>/dev/null | grep -q '^crmd'; }

until [ "$(seconds_since_boot)" -ge "$longest" ] || is_whole || is_led; do sleep 1; done
exit 0
