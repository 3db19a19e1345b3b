# shellcheck shell=sh disable=SC2154,SC1090
# Sends notices about the cluster: a sentence with the next command to type.
# Pacemaker calls it as an alert agent (Pacemaker Explained, "Alerts"): on every remaining node for nodes and fencing,
# on one node for a resource. Timers call it for events without an alert.
# Above this text stand $targets, $waiting, $downtimes, and the function certificates,
# which prints the certificates that visitors get.
# The file $targets assigns $cluster, $count, and $kind_N and $target_N from 1. Its owner is Pacemaker's user,
# so only the parts that send read it, and the timers of root do not.

arbiter_state() {
  output=$(corosync-qdevice-tool -s 2>/dev/null)
  case $output in *State:*) ;; *) return ;; esac
  # shellcheck disable=SC2086 # its first word
  set -- ${output##*State:}
  case $1 in Connected) echo here ;; ?*) echo lost ;; esac
}
# A timer calls this every 15 seconds. It ends early if the arbiter is still there.
[ "$1" != arbiter ] || [ ! -e "$run_arbiter_here" ] || [ "$(arbiter_state)" != here ] || exit 0

[ -r "$targets" ] || { echo "$targets can't be read." >&2; exit 0; }
here=$(uname -n)

# ---- The state of the cluster ----
# All nodes get the same event. Only the first member in the list sends the notice, without $1: crm_node(8).
is_ours() {
  [ "$(crm_node --partition 2>/dev/null | tr ' ' '\n' | grep . | grep -vxF "${1:-.}" | sort | head -n 1)" = "$here" ]
}
# A Pacemaker that has just started sees all nodes as new.
# Its age is that of the parent process: proc(5), in hundredths of a second since the boot.
has_just_started() { [ $(($(cut -d . -f 1 /proc/uptime) - $(cut -d ' ' -f 22 "/proc/$PPID/stat") / 100)) -lt 30 ]; }
plain() { printf '%s' "$1" | tr -cd '[:alnum:] ._:,;()/@=-' | cut -c 1-300; }

# The notice about a lost node includes its consequences. So these get no notice of their own within half a minute.
lost=/run/crm/relais-lost
follows() { [ -n "$(find $lost -mmin -0.5 2>/dev/null)" ]; }
# Prints "lan-slave serves web now." when nothing runs on the lost node $1 any more.
takeover() {
  for _ in $(seq 25); do
    sleep 1
    holders=$(for ip in $(crm_resource --list-raw 2>/dev/null | grep -e '-ip$'); do
      node=$(crm_resource --locate --resource "$ip" 2>/dev/null |
        sed -n 's/.* is running on: *\([^ ]*\).*/\1/p' | grep -vxF "$1" | head -n 1)
      echo "${node:-Nobody} ${ip%-ip}"
    done)
    case $holders in *Nobody*) ;; *) break ;; esac
  done
  echo "$holders" | awk 'NF == 2 { of[$1] = of[$1] (of[$1] ? ", " : "") $2 }
    END { for (node in of) if (node != "Nobody") printf " %s serves %s now.", node, of[node]
      if ("Nobody" in of) printf " %s %s down.", of["Nobody"], of["Nobody"] ~ /,/ ? "are" : "is" }'
}

# ---- Sending a message only once ----
# Prints the last notice, "TIME WHAT". All nodes share it as an attribute, so that it is sent once: attrd_updater(8).
known() {
  attrd_updater --query --all --name "$1" 2>/dev/null | sed -n 's/.* value="\([^"]*\)".*/\1/p' | sort -n | tail -n 1
}
remember() { attrd_updater --name "$1" --update "$2" --private 2>/dev/null; }
# Without this memory, a notice would be sent again by each timer. So none is sent.
check_memory() {
  probe=$(date +%s)
  remember relais-memory "$probe"
  sleep 1
  [ "$(known relais-memory)" = "$probe" ] || { echo "The cluster keeps no attributes, so no message is sent."; exit 1; }
}
tell() { echo "$1"; runuser -u hacluster -- "$0" tell "$1"; }
# $1 the name of the memory, $2 its value, $3 the notice.
# The value is stored after the notice was sent, or saved to be sent later.
tell_once() { check_memory; tell "$3" && remember "$1" "$2"; }

# Whether the node $1 is away for planned work, or a service moves because of it.
# The admin who does this needs no notice.
is_planned() {
  downtime=$(known "$downtimes")
  [ "${downtime%% *}" -gt "$(date +%s)" ] 2>/dev/null && [ "${1:-${downtime#* }}" = "${downtime#* }" ]
}

# ---- The arbiter and certificates ----
# $1 is the address of the arbiter.
watch_arbiter() {
  now=$(arbiter_state)
  last=$(known relais-arbiter)
  told=${last#* }
  if [ -z "$now" ] || [ "$now" = "${told:-here}" ]; then
    [ -z "$last" ] || remember relais-arbiter "$last"
    [ "$now" != here ] || : >"$run_arbiter_here"
    exit 0
  fi
  rm -f "$run_arbiter_here"
  is_ours || exit 0
  # Its daemon may only be restarting.
  sleep 5
  [ "$(arbiter_state)" = "$now" ] || exit 0
  case $now in
    lost)
      tell_once relais-arbiter "$(date +%s) $now" "The arbiter $1 is lost. \
The services continue, but would stop if a node is lost, too. To see what to do, run: relais status" ;;
    here) tell_once relais-arbiter "$(date +%s) $now" "The arbiter $1 is back." ;;
  esac
}

# A certificate should be renewed before the last quarter of its lifetime.
# There is one notice before its end, and then one a month.
watch_certificates() {
  waited=
  certificates | while read -r line; do
    case $line in
      '== '*) site=${line#== } ;;
      notBefore=*) from=$(date -d "${line#*=}" +%s) ;;
      notAfter=*)
        until=$(date -d "${line#*=}" +%s)
        now=$(date +%s)
        [ $(((until - now) * 4)) -lt $((until - from)) ] || continue
        is_ours || [ -n "$waited" ] || { sleep 30; waited=yes; }
        last=$(known "relais-certificate-$site")
        if [ "${last:-0}" -gt "$now" ]; then remember "relais-certificate-$site" "$last"; continue; fi
        if [ "$until" -gt "$now" ]; then
          tell_once "relais-certificate-$site" "$until" "The certificate of $site ends in \
$(((until - now) / 86400)) days, and was not renewed. To see what to do, run: relais status"
        else
          tell_once "relais-certificate-$site" $((now + 2592000)) \
            "The certificate of $site has ended: browsers refuse the site. To see what to do, run: relais status"
        fi ;;
    esac
  done
}

# ---- Sending ----
# The target is a secret, so curl reads it from stdin, not from an argument that others could see.
# Only an answer with 2xx counts as sent, not a redirect or a login page.
post() {
  status=$(printf 'url = "%s"\n' "$target" |
    curl --silent --show-error --max-time 8 --retry 3 --retry-all-errors --retry-max-time 10 \
    --write-out '%{http_code}' --output /dev/null --config - "$@") || return
  case $status in 2??) ;; *) echo "It answers HTTP $status." >&2; return 1 ;; esac
}
# $1 the number of a target. Teams shows only cards: learn.microsoft.com, "Create an Incoming Webhook".
send() {
  eval "kind=\$kind_$(($1)) target=\$target_$(($1))"
  case $kind in
    mail)
      printf 'To: %s\nSubject: [%s] %s\n\n%s\n' "$target" "$cluster" "${words%%. *}" "$words" | /usr/sbin/sendmail -t ;;
    ntfy) post --header "Title: $cluster" --data "$words" ;;
    slack | mattermost) post --header 'Content-Type: application/json' --data "{\"text\": \"$cluster: $words\"}" ;;
    teams) post --header 'Content-Type: application/json' --data '{"type": "message", "attachments": [
      {"contentType": "application/vnd.microsoft.card.adaptive", "content":
      {"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2",
        "body": [
          {"type": "TextBlock", "weight": "bolder", "text": "'"$cluster"'"},
          {"type": "TextBlock", "wrap": true, "text": "'"$words"'"}]}}]}' ;;
    webhook)
      post --header 'Content-Type: application/json' \
        --data "{\"cluster\": \"$cluster\", \"node\": \"$here\", \"text\": \"$words\"}" ;;
    command) "$target" "$cluster" "$words" </dev/null ;;
  esac && echo "$kind: sent" || { echo "$kind: $here could not send it" >&2; return 1; }
}

# $1 is a saved notice for one target, SECONDS-PROCESS-NUMBER.
# If it can't be sent, it is tried again twice a minute for a day.
deliver() {
  (
    flock --nonblock 9 || exit 0
    [ -s "$1" ] || { find "$1" -mmin +1 -delete 2>/dev/null; exit 0; }
    file=${1##*/} words=$(cat "$1")
    since=${file%%-*}
    late=$(($(date +%s) - since))
    [ $late -lt 60 ] || words="At $(date -d "@$since" +%H:%M): $words"
    if send "${file##*-}" || [ $late -gt 86400 ]; then rm -f "$1"; fi
  ) 9<"$1"
}

# ---- The text for an event ----
words=
case ${1:-$CRM_alert_kind} in
  say | tell) how=$1; shift; words=$(plain "$*") ;;
  waiting) . "$targets"; for file in "$waiting"/*; do [ ! -f "$file" ] || deliver "$file"; done; exit 0 ;;
  arbiter) watch_arbiter "$2"; exit 0 ;;
  certificates) watch_certificates; exit 0 ;;
  overdue)
    crm_node --partition | tr ' ' '\n' | grep -qxF "$2" ||
      tell "$2 did not come back after its planned reboot. Check its console, then run: relais status"
    exit 0 ;;
  node)
    case $CRM_alert_desc in
      lost)
        ! is_planned "$CRM_alert_node" || exit 0
        touch $lost 2>/dev/null
        is_ours || exit 0
        words="$CRM_alert_node is lost.$(takeover "$CRM_alert_node") For details, run: relais status"
        rm -f $lost ;;
      member)
        has_just_started || is_planned "$CRM_alert_node" ||
          { is_ours "$CRM_alert_node" && words="$CRM_alert_node is back."; } ;;
    esac ;;
  fencing)
    [ "$CRM_alert_rc" = 0 ] && follows && exit 0
    is_ours && words="$(plain "$CRM_alert_desc"). For details, run: relais status" ;;
  resource)
    rsc=${CRM_alert_rsc%%:*}
    case $CRM_alert_task:$CRM_alert_rc in
      start:0 | migrate_from:0)
        case $rsc in *-ip) follows || is_planned || words="${rsc%-ip} is served by $CRM_alert_node now." ;; esac ;;
      start:* | stop:* | promote:*)
        [ "$CRM_alert_rc" = "$CRM_alert_target_rc" ] ||
          words="$rsc could not $CRM_alert_task on $CRM_alert_node ($(plain "$CRM_alert_desc")). \
To see what to do, run: relais status" ;;
      monitor:*)
        [ "$CRM_alert_rc" = "$CRM_alert_target_rc" ] || [ "${CRM_alert_interval:-0}" = 0 ] ||
          words="$rsc failed on $CRM_alert_node ($(plain "$CRM_alert_desc")). \
The cluster is restarting it. To see why, run: relais status" ;;
    esac ;;
esac
[ -n "$words" ] || exit 0

# ---- Sending it to each target ----
. "$targets"
name="$waiting/$(date +%s)-$$"
save() { mkdir -p "$waiting" && for each in $(seq "$count"); do echo "$words" >"$name-$each" || return; done; }
if [ "$how" != say ] && save 2>/dev/null; then
  # They survive a power cut. A disk that hangs must not delay them.
  sync "$name"-* "$waiting" 2>/dev/null &
  for each in $(seq "$count"); do deliver "$name-$each" & done
  wait
  exit 0
fi
# For a test by an admin, who wants to see an error now, and where the disk is full.
rm -f "$name"-*
failed=0
for each in $(seq "$count"); do send "$each" || failed=1; done
exit $failed
