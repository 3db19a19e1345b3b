#!/bin/sh
# Made by relais: a systemd unit that is healthy when its pages answer, OCF resource agent (ocf:relais:unit).
#
# A start succeeds when the unit runs.
# /usr/local/lib/relais/health checks every second whether it answers, and sets the node attribute $ready.
# Visitors go to a node where this is 1. If it is 1 nowhere, they stay.
# A problem behind a server (a program, a database) never stops the server.
# Pacemaker restarts a unit that has ended, or that was healthy and now hangs.
# The actions are in /usr/local/lib/relais/python/current/relais/websites/health/agent.py.
unit=$OCF_RESKEY_unit ready=$OCF_RESKEY_ready
health=/usr/local/lib/relais/health
# Contains the last result of health: time, result, time of the first such result, and the pages that it checks.
# Times are in seconds since the boot.
result_file=${HA_RSCTMP:-/run}/relais-$ready.seen

# During an apply, this file has the parameters for a new version.
# It applies while the cluster still has the parameters in its first line.
expectations=/var/lib/relais/expect-$ready
if [ -e "$expectations" ]; then
  { read -r until; read -r pages; read -r expected; read -r listens; } <"$expectations"
  if [ "$until" = "$OCF_RESKEY_pages|$OCF_RESKEY_expected|$OCF_RESKEY_listens" ]; then
    export OCF_RESKEY_pages="$pages" OCF_RESKEY_expected="$expected" OCF_RESKEY_listens="$listens"
  else
    rm -f "$expectations"
  fi
fi

# ---- The usual monitor, without Python ----
# Succeeds if health runs and checks these pages, the unit runs, and the last result is no reason for a restart.
needs_nothing() {
  { read -r at result _ checked <"$result_file"; } 2>/dev/null || return 1
  read -r now _ </proc/uptime
  [ $((${now%.*} - at)) -le 10 ] || return 1
  [ "$checked" = "$OCF_RESKEY_pages|$OCF_RESKEY_expected|$OCF_RESKEY_listens|${OCF_RESKEY_timeout:-3}|2" ] || return 1
  [ "$result" != well ] || [ -z "$OCF_RESKEY_pages$OCF_RESKEY_listens" ] || return 0
  case $result:$unit in
    # systemd keeps this link for journald until the unit has ended; without it, systemd is asked.
    well:compose-*) [ ! -L "/run/systemd/units/invocation:$unit" ] || return 0 ;;
    errors:apache2.service | errors:haproxy.service | errors:nginx.service) ;;
    errors:* | silent:*) return 1 ;;
  esac
  case $(systemctl show --property=ActiveState,NeedDaemonReload "$unit" 2>/dev/null) in
    *NeedDaemonReload=yes*) false ;;
    *ActiveState=active*) ;;
    *) false ;;
  esac
}

# ---- All other actions ----
# health adds 70 to its result. With another code it could not run, as during an upgrade of Python. Then systemd alone
# decides: a failed monitor would stop a healthy server, and a failed stop would cost the node its power.
run() {
  "$health" agent "$1"
  code=$?
  case $code in 70 | 71 | 77) exit $((code - 70)) ;; esac
  case $1 in
    start) systemctl start "$unit" || exit 1 ;;
    probe | monitor) ! has_ended || exit 7 ;;
    stop)
      rm -f "$result_file"
      [ -z "$unit" ] || stop_within 40 || { systemctl kill --signal=KILL "$unit"; stop_within 10; } ||
        has_ended || exit 1
      [ -z "$ready" ] || attrd_updater --name "$ready" --update 0 --delay 0 ;;
  esac
  exit 0
}
has_ended() { case $(systemctl is-active "$unit") in inactive | failed) ;; *) false ;; esac }
stop_within() { timeout "$1" systemctl stop --job-mode=ignore-dependencies "$unit"; }

# ---- The action that Pacemaker or an apply asks for ----
case $1 in
  monitor) if [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]; then run probe; else needs_nothing || run monitor; fi ;;
  # reload-agent: the pages have changed. The unit itself continues.
  start | stop | reload-agent) run "$1" ;;
  # An apply calls these after a restart.
  look) exec "$health" look ;;
  how-ended) run "$1" ;;
  validate-all) ;;
  meta-data) cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="unit" version="1.0">
<version>1.1</version>
<longdesc lang="en">
  A systemd unit that is healthy when its pages answer. Where one does not, a node attribute says so within seconds,
  by which visitors can be led elsewhere. A unit that has ended, or that hangs, is started again.
</longdesc>
<shortdesc lang="en">systemd unit that answers</shortdesc>
<parameters>
<parameter name="unit" unique="1" required="1">
  <longdesc lang="en">Name of the unit.</longdesc>
  <shortdesc lang="en">unit</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="pages" reloadable="1">
  <longdesc lang="en">URLs, asked of this node itself by way of 127.0.0.1, whatever host they name.</longdesc>
  <shortdesc lang="en">URLs</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="expected" reloadable="1">
  <longdesc lang="en">
    Pages that have to be more than free of an error, between semicolons: the HTTP status or any, the URL,
    and words that stand on it.
  </longdesc>
  <shortdesc lang="en">expected pages</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="listens" reloadable="1">
  <longdesc lang="en">Where it has no pages: ports on which it listens when it is healthy, such as 53/udp.</longdesc>
  <shortdesc lang="en">ports</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="ready" unique="1" required="1">
  <longdesc lang="en">Node attribute that is 1 where the pages answer, and 0 where they do not.</longdesc>
  <shortdesc lang="en">node attribute</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="timeout" reloadable="1">
  <longdesc lang="en">Seconds that an answer may take.</longdesc>
  <shortdesc lang="en">seconds for an answer</shortdesc>
  <content type="integer" default="3"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="40s"/>
<action name="stop" timeout="60s"/>
<action name="monitor" timeout="20s" interval="5s"/>
<action name="reload-agent" timeout="20s"/>
<action name="validate-all" timeout="5s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
  ;;
  *) exit 3 ;;
esac
