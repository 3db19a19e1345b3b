#!/bin/sh
# Made by relais: a program without a port, OCF resource agent (ocf:relais:worker).
#
# Pacemaker only says on which node it runs. systemd starts it again when it ends, and Pacemaker never hears of a
# failure: so no worker can move visitors, or keep the cluster busy. `relais status` reads the failures from files.
#
#   ended UNIT TITLE   the unit's ExecStopPost=
#   excuse, prove      an apply, before and after it brings a new version
#   rest ADDRESS       before PostgreSQL moves first: ends the workers at that address
unit=${OCF_RESKEY_unit:-$2} title=${OCF_RESKEY_title:-$3}
address=$OCF_RESKEY_address ready=$OCF_RESKEY_ready
state=$run_workers
# Exists while the worker belongs here, and has the version that was started. Without it, the unit does not start.
here=$state/$unit.here
# The parameters `address` and `ready`, while the worker belongs here.
follows=$state/$unit.follows
# The number of failures in a row, and how the last one ended. It is deleted after a minute without one.
failed=$state/$unit.failed
# Exists since the notice of a failure, until ten minutes after the last one.
told=$state/$unit.told
# A private node attribute: the time at which an apply found the worker failing.
excuse=relais-failing-$OCF_RESOURCE_INSTANCE

seconds() { read -r now _ </proc/uptime; now=${now%.*}; }
is_older() { [ -n "$(find "$1" -mmin "+$2" 2>/dev/null)" ]; }
is_ending() { systemctl list-jobs --no-legend "$unit" | grep -Eq ' (stop|restart) '; }
# While systemd itself restarts, it gives no answer. That does not mean that the unit has ended.
has_ended() { case $(systemctl is-active "$unit") in inactive | failed) ;; *) false ;; esac }
# Whether PostgreSQL is about to move first: /usr/local/lib/relais/dependent-work
is_resting() { [ -e "${run_work_paused}-$address" ] && ! flock -sn "${run_work_paused}-$address" true; }
# Whether this node may lack data that visitors have stored.
is_behind() { set -- "$run_behind"/*; [ -e "$1" ]; }

# As Pacemaker's user, and apart from the worker, which must not wait for it.
send_notice() {
  notify=/usr/local/lib/relais/notify
  [ ! -x $notify ] || systemd-run --quiet --no-block --collect --uid=hacluster $notify tell "The worker $title $1"
}

# Failures -------------------------------------------------------------------------------------------------------------

note_failure() {
  count=0
  [ ! -e "$failed" ] || read -r count _ <"$failed"
  echo "$((count + 1)) $1" >"$failed"
  [ -e "$told" ] || send_notice "failed on $(uname -n) ($1). To see what to do, run: relais status"
  touch "$told"
}

# The result is in the environment: systemd.exec(5). A worker that is asked to end may end as it likes.
ended() {
  [ -e "$here" ] && [ "$SERVICE_RESULT" != success ] && ! is_ending || return 0
  note_failure "${EXIT_STATUS:-$SERVICE_RESULT}"
}

forget_failures() {
  [ -e "$told" ] || return 0
  ! is_older "$failed" 1 || rm -f "$failed"
  ! is_older "$told" 10 || { rm -f "$told"; send_notice 'works again.'; }
}

# Versions -------------------------------------------------------------------------------------------------------------

# A folder is a link to its version. Where a program writes into it, live.from names the version.
version() {
  set -- "/etc/systemd/system/$unit" "/etc/systemd/system/$unit.d/relais.conf"
  for path in $OCF_RESKEY_reads; do set -- "$@" "$path" "${path%/*}/live.from"; done
  stat --format '%N %y' "$@" 2>/dev/null
}

# Starts the version that is on the disk, unless it runs. So a worker follows a rollback, too.
renew() (
  flock 9
  [ -e "$follows" ] || echo "$address $ready" >"$follows"
  [ ! -e "$here" ] || ! is_resting || exit 0
  new=$(version)
  if [ -e "$here" ] && [ "$new" = "$(cat "$here")" ]; then
    # A unit of the admin's own may have no Restart=.
    has_ended || exit 0
    how=start
  else
    # A unit that ran before the cluster knew it keeps running.
    if [ -e "$here" ]; then how=restart; else how=start; fi
    rm -f "$failed"
    [ "$(systemctl show --property=NeedDaemonReload --value "$unit")" != yes ] || systemctl daemon-reload
    echo "$new" >"$here"
  fi
  # A later monitor starts it.
  [ "$how" = restart ] || ! is_behind || exit 0
  # Such a failure has no ExecStopPost=.
  systemctl --no-block "$how" "$unit" || note_failure refused
) 9>"$state/$unit.lock"

# Whether the worker fails on any node. Then the next version need not be better: it may be urgent for the site.
excuse() {
  count=0 since=0
  [ ! -e "$failed" ] || read -r count _ <"$failed"
  [ "$count" -lt 2 ] || since=$(date +%s)
  attrd_updater --private --name "$excuse" --update "$since" 2>/dev/null || true
}

is_excused() {
  for since in $(attrd_updater --query --all --name "$excuse" 2>/dev/null | sed -n 's/.*value="\([0-9]*\)"/\1/p'); do
    [ $(($(date +%s) - since)) -gt 1800 ] || return 0
  done
  return 1
}

# Fails if the new version does not run for five seconds.
prove() {
  timeout 120 crm_resource --wait >/dev/null 2>&1
  [ -e "$here" ] || return 0
  renew
  seconds
  until=$((now + 100))
  while is_ending && [ "$now" -lt "$until" ]; do sleep 0.5; seconds; done
  sleep 5
  [ -e "$failed" ] || return 0
  if is_excused; then echo "The worker $title fails, as it did before this apply."; return 0; fi
  journalctl --quiet --no-pager --output=cat --lines=15 --unit="$unit" >&2
  echo "The worker $title ends with an error." >&2
  return 1
}

# Pacemaker ------------------------------------------------------------------------------------------------------------

# Whether visitors get their pages from this node.
is_served() {
  [ "$(timeout 2 crm_node --quorum 2>/dev/null)" = 1 ] && [ -n "$(ip -o address show to "$address")" ] || return 1
  ! /usr/local/lib/relais/dependent-work is-lost "$address" 2>/dev/null || return 1
  [ -z "$ready" ] || attrd_updater --query --name "$ready" 2>/dev/null | grep -Eq 'value="(1|leaving)"'
}

stop() {
  (flock 9; rm -f "$here" "$follows" "$failed" "$told") 9>"$state/$unit.lock"
  end_unit
}

# They stay on this node, because the move may still be refused.
rest() {
  for follows in "$state"/*.follows; do
    [ -e "$follows" ] && read -r address ready <"$follows" && [ "$address" = "$1" ] || continue
    unit=$(basename "$follows" .follows)
    # No monitor runs in maintenance mode. After a move, the unit's condition prevents this start.
    systemd-run --quiet --no-block --collect flock -s "${run_work_paused}-$1" systemctl --no-block start "$unit"
    # A monitor may be starting it.
    { flock "$state/$unit.lock" true; end_unit; } &
  done
  wait
}

# The address leaves after this. The worker may finish its task first, but visitors must not wait for that.
end_unit() {
  # Without systemd's order: at a shutdown the unit would wait for Pacemaker, which waits for this agent.
  systemctl --no-block --job-mode=ignore-dependencies stop "$unit"
  seconds
  began=$now patience=30
  until has_ended; do
    # The move was interrupted, and the worker may have started again.
    [ ! -e "$here" ] || is_resting || return 0
    seconds
    [ -z "$address" ] || [ "$patience" = 2 ] || is_served || patience=2
    [ $((now - began)) -lt $patience ] || systemctl kill --signal=KILL "$unit"
    [ $((now - began)) -lt $((patience + 10)) ] || break
    sleep 0.2
  done
  systemctl reset-failed "$unit" 2>/dev/null
  return 0
}

meta_data() {
  parameter() {
    echo "<parameter name=\"$1\" $2><longdesc lang=\"en\">$3</longdesc>"
    echo "<shortdesc lang=\"en\">$1</shortdesc><content type=\"string\"/></parameter>"
  }
  cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="worker" version="1.0">
<version>1.1</version>
<longdesc lang="en">A systemd unit without a port. Its failures are no failures of this resource.</longdesc>
<shortdesc lang="en">worker of a service</shortdesc>
<parameters>
$(parameter unit 'unique="1" required="1"' 'Name of the unit.')
$(parameter title 'required="1"' 'Its name in notices.')
$(parameter reads '' 'Folders and files. The unit is restarted when one of them has a new version.')
$(parameter address '' 'The address that waits for its end.')
$(parameter ready '' 'Node attribute that is 1 where the pages at that address answer.')
</parameters>
<actions>
<action name="start" timeout="60s"/><action name="stop" timeout="90s"/>
<action name="monitor" timeout="60s" interval="10s"/>
<action name="validate-all" timeout="5s"/><action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
}

case $1 in
  meta-data) meta_data; exit ;;
  validate-all) exit 0 ;;
esac
[ -d $state ] || mkdir -p $state
case $1 in
  start) renew ;;
  stop) stop ;;
  monitor)
    if [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]; then
      # A unit that somebody else has started counts, so that Pacemaker ends it where it does not belong.
      [ -e "$here" ] || ! has_ended || exit 7
    else
      renew
      forget_failures
    fi ;;
  rest) rest "$2" ;;
  ended) ended ;;
  excuse) excuse ;;
  prove) prove || exit 1 ;;
  *) exit 3 ;;
esac
exit 0
