#!/bin/sh
# Made by relais: runs the jobs of a service on the node with its address, OCF resource agent (ocf:relais:jobs).
# The units of the jobs call it, too. Its commands: /usr/local/lib/relais/python/current/relais/jobs/commands.py
program=/usr/local/lib/relais/jobs marks=$run_jobs

meta_data() {
  cat <<'END'
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="jobs" version="1.0">
<version>1.1</version>
<longdesc lang="en">Runs the jobs of a service at their times on the node with its address.</longdesc>
<shortdesc lang="en">jobs of a service</shortdesc>
<parameters>
<parameter name="service" unique="1" required="1">
<longdesc lang="en">Name of the service in relais.yaml.</longdesc>
<shortdesc lang="en">service</shortdesc><content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="60s"/><action name="stop" timeout="90s"/>
<action name="monitor" timeout="60s" interval="10s"/>
<action name="validate-all" timeout="5s"/><action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
}

# The recurring monitor on the node with the jobs. All other cases are left to the program.
monitor_quickly() {
  case $1 in '' | *[!A-Za-z0-9_-]*) return ;; esac
  [ "${OCF_RESKEY_CRM_meta_interval:-0}" != 0 ] && [ ! -e "$marks/$1.waits" ] && [ -s "$marks/$1.turn" ] || return
  # Pacemaker must not wait for this, because on a busy machine it would take a slow answer for a failure.
  setsid -f "$program" catch-up "$1" </dev/null >/dev/null 2>&1
  exit 0
}

case ${1-} in
  meta-data) meta_data; exit 0 ;;
  validate-all) exit 0 ;;
  monitor) monitor_quickly "${2-${OCF_RESKEY_service-}}" ;;
esac
exec "$program" "$@"
