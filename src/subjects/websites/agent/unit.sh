#!/bin/sh
# Made by relais: a systemd unit that is healthy when its pages answer, OCF resource agent (ocf:relais:unit).
#
# A start succeeds when the unit runs.
# /usr/local/lib/relais/health checks every second whether it answers, and sets the node attribute $ready.
# Visitors go to a node where this is 1. If it is 1 nowhere, they stay.
# A problem behind a server (a program, a database) never stops the server.
# Pacemaker restarts a unit that has ended, or that was healthy and now hangs.
unit=$OCF_RESKEY_unit ready=$OCF_RESKEY_ready
health=/usr/local/lib/relais/health
# Contains starting (not healthy since its last start), well, away (its visitors were sent away),
# or updating (an apply restarts it).
state_file=${HA_RSCTMP:-/run}/relais-$ready
# Contains the last result of health: time, result, time of the first such result, and the pages that it checks.
# Times are in seconds since the boot.
seen_file=$state_file.seen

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

# ---- The state of the unit ----
seconds() { read -r now rest </proc/uptime; now=${now%.*}; }
set_ready() { attrd_updater --name "$ready" --update "$1" --delay 0; }
look() { "$health" look; }
watch() { if [ -x "$health" ]; then setsid "$health" watch </dev/null >/dev/null 2>&1 & fi; }

# Sets found and since. Fails if health does not run, or checks other pages.
# The 2 is missing in old versions of health, which do not end after an update.
watched() {
  { read -r at found since asks <"$seen_file"; } 2>/dev/null || return 1
  seconds
  [ $((now - at)) -le 10 ] &&
    [ "$asks" = "$OCF_RESKEY_pages|$OCF_RESKEY_expected|$OCF_RESKEY_listens|${OCF_RESKEY_timeout:-3}|2" ]
}

# Sets active to the state of the unit.
# While systemd itself restarts (daemon-reexec, an upgrade), it does not answer, so it is asked again.
ask_systemd() {
  for turn in 1 2 3 4 5 6 7 8 9 10; do
    active=$(systemctl show --property=ActiveState --property=NeedDaemonReload "$unit" 2>/dev/null)
    # A file of the unit sets its order at a shutdown, so systemd must read it.
    case $active in *NeedDaemonReload=yes*) systemctl daemon-reload ;; esac
    case $active in *ActiveState=?*) active=${active#*ActiveState=}; active=${active%%[!a-z]*}; return ;; esac
    sleep 1
  done
  active=unknown
}
is_running() {
  ask_systemd
  case $active in active | activating | reloading | refreshing | unknown) ;; *) false ;; esac
}

# Prints how the unit ended. systemd.exec(5), "Process Exit Codes", has the codes of systemd.
# Pacemaker keeps 128 characters.
how_ended() {
  status=$(systemctl show --property=ExecMainStatus --value "$unit")
  case $status in
    203) echo 'did not start: the program of its ExecStart= is not there, or can not be run' ;;
    0 | '') echo 'does not run: it ended, or was stopped because it did not answer' ;;
    *) echo "ended at once, with status $status" ;;
  esac
}

# ---- The actions ----
start() {
  echo starting >"$state_file"
  # Tries a second time at once, because Pacemaker would wait for a minute.
  come_up ||
    { sleep 1; systemctl reset-failed "$unit" 2>/dev/null; come_up; } ||
    { echo "ocf-exit-reason:$unit $(how_ended)" >&2; exit 1; }
  watch
}
# Most servers answer at once, and get visitors with the start. Others get them as soon as they answer.
come_up() {
  is_running || systemctl start "$unit" || is_running || return 1
  seconds
  until=$((now + 5))
  while [ "$now" -lt "$until" ]; do
    case $(look) in
      well) set_ready 1 && echo well >"$state_file"; return 0 ;;
      errors | unavailable) break ;;
    esac
    is_running || return 1
    sleep 0.1
    seconds
  done
  set_ready 0
}

# The workers of a stack with its own address end while its visitors are still served.
stop_workers() {
  name=${unit#compose-}
  name=${name%.service}
  [ "$found" = well ] && [ "$unit" = "compose-$name.service" ] && [ -d "/run/relais-stacks/$name" ] || return 0
  [ "$(timeout 2 crm_node --quorum 2>/dev/null)" = 1 ] || return 0
  # --foreground: podman itself must finish its stop.
  timeout --foreground 12 /usr/local/lib/relais/stack stop-workers "$name"
  seconds
}

# Kills a program that does not end in time, because a failed stop would cost the node its power.
# Ignores systemd's order: the unit would wait for pacemaker.service, which waits for this agent.
stop() {
  patience=40
  ! watched || [ "$found" != silent ] || patience=10
  rm -f "$seen_file"
  seconds
  until=$((now + patience))
  stop_workers
  while [ "$now" -lt "$until" ]; do
    timeout $((until - now)) systemctl stop --job-mode=ignore-dependencies "$unit" && return
    ask_systemd
    case $active in inactive | failed) return ;; esac
    sleep 0.5
    seconds
  done
  systemctl kill --signal=KILL "$unit"
  timeout 10 systemctl stop --job-mode=ignore-dependencies "$unit"
}

# Reports whether the unit runs, not whether it answers.
# Sets the attribute, because a restarted Pacemaker has forgotten it. Where only the controller was restarted,
# the CIB alone has lost it, and gets a value that has not changed only by a refresh.
probe() {
  is_running || exit 7
  if [ "$(look)" = well ]; then
    # If this fails, health sets it.
    if set_ready 1; then echo well >"$state_file"; else rm -f "$state_file"; fi
    attrd_updater --refresh || :
  elif [ ! -e "$state_file" ]; then
    echo starting >"$state_file"
    set_ready 0
  fi
}

# Exits with 7 if the unit does not run, and with 1 if it stays bad: Pacemaker then restarts it.
monitor() {
  if ! watched; then
    watch
    found=
  elif [ "$found" = well ] && { [ -n "$OCF_RESKEY_pages$OCF_RESKEY_listens" ] || is_running_stack; }; then
    return
  fi
  state=$(cat "$state_file" 2>/dev/null)
  [ "$state" != updating ] || [ -z "$(find "$state_file" -mmin -2)" ] || return 0
  is_running || { set_ready 0; exit 7; }
  # Waits until the visitors have left, and until a problem on all nodes has shown on each of them.
  case $state:$found in
    away:silent) patience=3 ;;
    away:errors) ! makes_no_pages || return 0; patience=10 ;;
    *) return 0 ;;
  esac
  [ $((now - since)) -ge $patience ] || return 0
  # Without a better node, the unit continues. If it hangs, it is restarted after half a minute.
  serves_elsewhere || { [ "$found" = silent ] && [ $((now - since)) -ge 30 ]; } || return 0
  echo "ocf-exit-reason:$unit: still $found after $((now - since)) s" >&2
  exit 1
}
# Starts no program. systemd keeps this link for journald until the unit has ended; without it, systemd is asked.
is_running_stack() { case $unit in compose-*) [ -L "/run/systemd/units/invocation:$unit" ] ;; *) false ;; esac }
# Errors of a web server come from a program behind it, so a restart does not help.
makes_no_pages() { case $unit in apache2.service | haproxy.service | nginx.service) ;; *) false ;; esac }
serves_elsewhere() {
  attrd_updater --name "$ready" --query --all 2>/dev/null | grep -v "host=\"$(crm_node --name)\"" | grep -q 'value="1"'
}

# ---- The action that Pacemaker or an apply asks for ----
case $1 in
  start) start ;;
  # Resets the attribute, so that the address returns only after the next start, not together with it.
  # The parameters may be missing if the resource was deleted while it ran.
  stop)
    [ -z "$unit" ] || stop || exit 1
    [ -z "$ready" ] || set_ready 0
    exit 0 ;;
  monitor) if [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]; then probe; else monitor; fi ;;
  # An apply calls these after a restart.
  look) look ;;
  how-ended) how_ended ;;
  # The pages have changed. The unit itself continues.
  reload-agent) watch ;;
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
