# Undoes an apply on this node, without ssh or the controller. The node stores this program in the folder of the apply,
# and its timer starts it again after a reboot or a kill: then it continues.
#
#   rollback timer      does nothing if the apply was confirmed
#   rollback now WHY    runs at once; WHY is a JSON string
#
# The same folder has `put-back` (restore.sh) and `carried`: the ids of earlier applies that were not confirmed
# either, oldest first.
# Above this text stand $id, $timer, $lock, $history, $cib, $sbd_unit, $sbd_settings, $maintenance_id,
# $without_status, the functions forget_keys, restart_servers and save_to_disk, and a comment for each program that the
# apply restarts.
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8
export PATH LC_ALL
umask 022
tab=$(printf '\t')
cd "$history" || exit 1
work=$(mktemp -d /run/relais.XXXXXX) || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 143' HUP INT TERM
failed=
fail() { echo "relais: $*" >&2; failed="$failed $*;"; }

# The last steps, after the outcome was recorded. If the program is started again, it only repeats these.
tidy_up() {
  grep -qs '"failed"' "$id/outcome.json" || ( forget_keys )
  systemctl stop --no-block "$timer.timer" 2>/dev/null
  rm -f "/etc/systemd/system/$timer.service" "/etc/systemd/system/$timer.timer" \
    "/etc/systemd/system/timers.target.wants/$timer.timer"
}
end_if_over() {
  ! grep -qs '"rolled back"' "$id/outcome.json" || { tidy_up; exit 0; }
}

# ---- 1. Only one process does the rollback ----
# The process that renames the file armed does the rollback. A confirmed apply has deleted it.
# A file fired without an outcome is an interrupted rollback.
gone_on=
if [ "$1" = timer ]; then
  by=timer
  why="\"it was not confirmed within $(cat "$id/armed" 2>/dev/null) s\""
  if ! mv "$id/armed" "$id/fired" 2>/dev/null; then
    end_if_over
    [ -e "$id/fired" ] || exit 0
    gone_on=yes
  fi
  # The running process holds this lock until it ends.
  exec 8<"$id/fired"
  flock 8
  end_if_over
  [ -z "$gone_on" ] || [ ! -s "$id/why" ] || { read -r by; read -r why; } <"$id/why"
  # shellcheck disable=SC2174 # /run is there
  mkdir -p -m 0700 "${lock%/*}"
  exec 9>>"$lock"
  if ! flock -n 9; then
    # If the lock belongs to this apply, it may hang without a connection, so do not wait. Wait for any other holder:
    # it ends when it finds this rollback, and the kernel releases the lock of a dead process.
    grep -q "$id" "$lock" || flock 9
  fi
  if flock -n 9; then
    printf '%s %s\n{"who":"the timer of %s","from":"%s","doing":"rollback","file":"","id":"%s"}\n' \
      $$ "$(date +%s)" "$timer" "$(uname -n)" "$id" >"$lock"
  fi
else
  by=apply why=${2:-'"by hand"'}
  mv "$id/armed" "$id/fired" 2>/dev/null || [ -e "$id/fired" ] || : >"$id/fired"
  # The timer stays, so that it can continue if this process is killed.
  exec 8<"$id/fired"
  flock -n 8 || { flock 8; end_if_over; }
fi
[ -n "$gone_on" ] || printf '%s\n' "$by" "$why" >"$id/why"
# After a reboot, there is no reason to wait.
sed -i 's/^OnActiveSec=.*/OnActiveSec=5/' "/etc/systemd/system/$timer.timer" 2>/dev/null
sync -f "$id/fired"
echo "relais: undoing the apply $id: $why"

# ---- 2. The list of saved things: the oldest copy of each ----
chain="$(cat "$id/carried" 2>/dev/null) $id"
for each in $chain; do sed "s/^/$each$tab/" "$each/snapshot/manifest"; done 2>/dev/null |
  awk -F "$tab" '!seen[$2, $5]++' >"$work/entries"
put_back() { sh "$id/put-back" "$@" <"$work/entries" 2>"$work/output" || fail "$(tr '\n' ' ' <"$work/output")"; }
is_active() { systemctl is-active --quiet "$1"; }

# ---- 3. Stopping the cluster, if Corosync needs a restart ----
# If the apply had to restart Corosync, the old configuration needs a restart too. Services keep running meanwhile.
down='' restart='' watchdogs=''
conf=/etc/corosync/corosync.conf key=/etc/corosync/authkey
if grep -q "${tab}unit${tab}down${tab}.*${tab}corosync.service" "$work/entries"; then
  down=yes
  for file in $conf $key "$sbd_settings"; do
    kept=$(awk -F "$tab" -v name="$file" \
      '$2 == "path" && $4 == "kept" && $5 == name { print $1 "/snapshot/root" name }' "$work/entries")
    [ ! -e "$kept" ] || cmp -s "$kept" "$file" || restart=yes
  done
  # Compares whether sbd is enabled now with the state before the apply.
  sbd=$(awk -F "$tab" -v name="$sbd_unit" '$2 == "unit" && $5 == name { print $4 }' "$work/entries")
  case $sbd,$(systemctl is-enabled "$sbd_unit" 2>/dev/null) in
    ,* | enabled,*,enabled) ;;
    enabled,*) restart=yes ;;
    *,enabled) restart=yes watchdogs=go ;;
  esac
fi
hold() {
  timeout 40 crm_resource --wait --timeout 30
  timeout 20 crm_attribute --quiet --type crm_config --set-name cib-bootstrap-options --attr-id "$maintenance_id" \
    --name maintenance-mode --update true && timeout 20 crm_resource --wait --timeout 10
}
# Pacemaker does not start without sbd while its configuration uses watchdogs.
# The other changes of the CIB are undone below.
property() { timeout 20 crm_attribute --quiet --type crm_config --name "$@"; }
if [ -n "$watchdogs" ] && property stonith-watchdog-timeout --query >/dev/null 2>&1; then
  property stonith-enabled --update false
  property stonith-watchdog-timeout --update 0
fi
if [ -n "$restart" ] && is_active pacemaker.service; then
  hold
  timeout 120 systemctl stop pacemaker.service
fi
[ -z "$restart" ] || timeout 60 systemctl stop corosync.service

# ---- 4. Files, firewall and units ----
# Prints what shows whether the files were replaced that programs read only at their start.
read_at_start() {
  awk -F "$tab" '$3 == "restart" { print $5; print $5 "/current" }' "$work/entries" |
    xargs -d '\n' -r stat -c '%i %z %n' -- 2>/dev/null
}
# Changes with each start of a unit.
run_of() { ! is_active "$1" || systemctl show --property=InvocationID --value "$1"; }
for each in $chain; do sed -n 's/^# restarts: //p' "$each/rollback"; done 2>/dev/null | sort -u -k 1,1 >"$work/programs"
if [ -s "$work/programs" ] && [ ! -e "$id/read-at-start" ]; then
  read_at_start >"$id/read-at-start"
  sync "$id/read-at-start"
fi
put_back stop
put_back files
while read -r unit _; do echo "$unit $(run_of "$unit")"; done <"$work/programs" >"$work/runs"
put_back firewall
put_back enable
# The daemon of a quorum device only starts after Corosync has read its configuration.
[ -n "$restart" ] || put_back corosync
put_back start

# ---- 5. Maintenance mode, then the servers ----
# Ends maintenance mode.
# If nodes were stopped, waits until all of them are back, because a missing node may still run services.
# This is also necessary without a restart here, because the apply may only have started maintenance mode.
missing=$(sed -n 's/.*"missing":\[\([^]]*\)\].*/\1/p' "$id/about.json" 2>/dev/null | head -n 1)
whole() {
  crm_mon --one-shot --output-as=xml 2>/dev/null | awk -v missing="$missing" '
    /<current_dc .*with_quorum="true"/ { quorum = 1 }
    /<node .*(online="false"|pending="true")/ {
      match($0, /name="[^"]*"/); if (!index(missing, substr($0, RSTART + 5, RLENGTH - 5))) absent = 1
    }
    END { exit !(quorum && !absent) }'
}
in_force() { cibadmin --query --xpath "//nvpair[@id='$maintenance_id']" >/dev/null 2>&1; }
# Pacemaker may not answer directly after its start.
held() { in_force || grep -qs "id=\"$maintenance_id\"" "$cib"; }
let_go() {
  timeout 20 crm_attribute --quiet --type crm_config --set-name cib-bootstrap-options --attr-id "$maintenance_id" \
    --name maintenance-mode --delete 2>/dev/null
  ! in_force || fail 'maintenance mode stays on'
}
if [ -n "$restart" ] || { [ -n "$down" ] && held; }; then
  turn=0
  until whole; do
    turn=$((turn + 1))
    [ $turn -le 120 ] || { fail 'not all nodes are back, so maintenance mode stays on'; break; }
    sleep 0.5
  done
  [ $turn -gt 120 ] || { timeout 70 crm_resource --wait --timeout 60 2>/dev/null; let_go; }
elif in_force; then
  let_go
fi
put_back servers

# ---- 6. The CIB ----
# Undoes the apply's changes of the CIB, on the node that made them. Later changes of other objects stay.
# A patch that the cluster accepts is no proof: it may have been made for another state.
# So the live CIB is compared with the saved ones, before and after.
is_live() {
  cibadmin --query 2>/dev/null >"$work/now.xml" || return 1
  awk "$without_status" "$work/now.xml" >"$work/live.xml"
  ! crm_diff --no-version --original "$work/live.xml" --new "$1" | grep -q 'path="/cib/configuration'
}
undo() {
  crm_diff --no-version --original "$1" --new "$work/before.xml" >"$work/undo.xml"
  [ ! -s "$work/undo.xml" ] || timeout 60 cibadmin --patch --sync-call --xml-file "$work/undo.xml" 2>"$work/output"
}
# Only where nobody has changed anything since: this replaces everything.
replace_all() {
  sed -n '/<configuration>/,/<\/configuration>/p' "$work/before.xml" >"$work/configuration.xml"
  timeout 60 cibadmin --replace --sync-call --scope configuration --xml-file "$work/configuration.xml" 2>"$work/output"
}
undo_cib() {
  gzip -dc "$1/cib-after.xml.gz" >"$work/after.xml"
  : >"$work/between.xml"
  # If the power failed during a commit, its new CIB is saved but may not be active.
  # Then the one before it is active, or none.
  [ ! -s "$1/cib-between.xml.gz" ] || gzip -dc "$1/cib-between.xml.gz" >"$work/between.xml"
  for state in before after between; do
    [ -s "$work/$state.xml" ] && is_live "$work/$state.xml" || continue
    [ $state = before ] || undo "$work/$state.xml" || :
    is_live "$work/before.xml" || { ! is_live "$work/$state.xml" || replace_all; is_live "$work/before.xml"; }
    return
  done
  # Others have changed something since, which stays.
  undo "$work/after.xml"
}
reversed=
for each in $chain; do reversed="$each $reversed"; done
# After a reboot, the cluster may need some time.
turn=0
while [ -n "$gone_on" ] && [ $turn -lt 90 ] &&
  systemctl --quiet is-enabled pacemaker.service && ! cibadmin --query >/dev/null 2>&1; do
  turn=$((turn + 1))
  sleep 1
done
for each in $reversed; do
  [ ! -e "$each/cib-undone" ] || continue
  [ -s "$each/cib-after.xml.gz" ] && [ -s "$each/cib-before.xml.gz" ] && is_active pacemaker.service || continue
  gzip -dc "$each/cib-before.xml.gz" >"$work/before.xml"
  : >"$work/output"
  undo_cib "$each" || fail "the CIB could not be restored: $(tr '\n' ' ' <"$work/output")"
  # A server of before may have been started while the one of the apply still had its port.
  # Pacemaker tries it again after a cleanup.
  timeout 70 crm_resource --wait --timeout 60 2>/dev/null
  timeout 20 crm_resource --cleanup >/dev/null 2>&1
  # A cleanup notes its time in the CIB.
  grep -q last-lrm-refresh "$work/before.xml" || property last-lrm-refresh --delete 2>/dev/null
  timeout 70 crm_resource --wait --timeout 60 2>/dev/null
  : >"$each/cib-undone"
done

# ---- 7. Programs that still run the version of the apply ----
# All nodes do this at the same time, so each waits until the program answers on another one.
restart_back() {
  turn=0
  while :; do
    restart_servers "$meanwhile" back restart "$unit" "$ready" "$resource" '' >/dev/null 2>"$work/output"
    case $? in
      0) return ;;
      3) turn=$((turn + 1)) ;;
      *) fail "$(tail -n 1 "$work/output")"; return ;;
    esac
    [ $turn -lt 90 ] && [ "$(attrd_updater --name "$ready" --query --all | grep -c host=)" -gt 1 ] ||
      meanwhile=interrupted
    sleep 2
  done
}
if [ -s "$work/programs" ] && ! read_at_start | cmp -s - "$id/read-at-start" && is_active pacemaker.service; then
  # Two nodes that ask in the same moment would both begin.
  sleep $((2 * ($(crm_node --cluster-id) % 4)))
  timeout 70 crm_resource --wait --timeout 60 2>/dev/null
  while read -r unit ready resource meanwhile <&7; do
    run=$(run_of "$unit")
    [ -z "$run" ] || ! grep -qxF -- "$unit $run" "$work/runs" || restart_back
  done 7<"$work/programs"
fi

# ---- 8. The outcome ----
save_to_disk || fail "the restored files could not be written to the disk"
umask 077
failed=$(printf '%s' "$failed" | tr -d '"\\' | tr -c '[:print:]' ' ' | cut -c 1-800)
for each in $chain; do
  [ -d "$each" ] || continue
  printf '{"outcome":"rolled back","ended":"%s","by":"%s","why":%s%s}\n' "$(date -u +%FT%TZ)" "$by" "$why" \
    "${failed:+,\"failed\":\"$failed\"}" >"$each/outcome.new"
  sync "$each/outcome.new"
  mv "$each/outcome.new" "$each/outcome.json"
  sync "$each"
done
tidy_up
[ -z "$failed" ] || { echo "relais: some changes could not be undone:$failed" >&2; exit 1; }
echo "relais: the apply $id was undone"
