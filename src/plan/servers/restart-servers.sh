# Starts programs of one node in a new version, or has web servers read a new configuration. Prints a sentence about the
# error to stderr, and the last log lines of the program to stdout. Exit code 3: it changed nothing.
# $1 `others serve` or `interrupted`, $2 `forth`, `back` or `again`, then five parameters for each server:
# what to do, unit, attribute, resource, expectation.
# Above this text stand $agent (unit.sh), $expectations (where the unit agent finds what it is to expect) and the
# function last_words.
#
# Visitors are moved to other nodes first.
# The unit agent finds a mark file and reports the unit as healthy meanwhile, so Pacemaker does nothing.
meanwhile=$1 way=$2
shift 2
node=$(crm_node --name 2>/dev/null)
# Some programs need minutes before they answer. The other nodes serve visitors meanwhile.
# A program that exits has failed at once.
start_seconds=180

# ---- One server at a time ----
# Calls the function $1 for each server, with its five parameters as variables.
each() {
  do=$1
  shift
  while [ $# -gt 0 ]; do
    how=$1 unit=$2 ready=$3 resource=$4 expects=$5
    "$do"
    shift 5
  done
}
attribute() { attrd_updater --name "$ready" --query "$@" 2>/dev/null; }
is_ready() { attribute | grep -q 'value="1"'; }
is_leaving() { attribute | grep -q 'value="leaving"'; }
is_ready_elsewhere() { attribute --all | grep -v "host=\"$node\"" | grep -q 'value="1"'; }
is_active() { systemctl is-active --quiet "$unit"; }
within_half_a_minute() {
  turns=30
  until "$1"; do
    turns=$((turns - 1))
    [ $turns -gt 0 ] || return 1
    sleep 1
  done
}
failed() {
  echo "$unit $1" >&2
  # The newest log of a web server has the reason for an error page.
  log=
  ! is_front || log=$(ls -t "/var/log/${unit%.service}"/*error*.log 2>/dev/null | head -n 1)
  if [ -s "$log" ]; then
    echo "$log:"
    tail -n 3 "$log"
  else
    echo "journalctl -u $unit:"
    last_words "$unit"
  fi
  # Pacemaker must not notice anything before the old version is back. After that, it handles the rest.
  [ $way = forth ] || rm -f "${run_prefix}$ready"
  exit 1
}
ended() { failed "$(OCF_RESKEY_unit=$unit "$agent" how-ended)"; }

# ---- The steps ----
# Refuses to restart the last server that answers.
spare() {
  [ "$how" = restart ] && is_ready && ! within_half_a_minute is_ready_elsewhere || return 0
  echo "$unit does not answer on any other node, so it was not changed" >&2
  exit 3
}
# Writes what the unit agent is to expect of the new version.
expect_anew() {
  if [ -n "$expects" ]; then printf %s "$expects" >"$expectations$ready"; else rm -f "$expectations$ready"; fi
}
# A web server or proxy is not restarted.
is_front() { [ "$how" = reload ] || [ "$how" = await ]; }
# Notes the web servers that must answer afterwards.
note_sound() { ! is_front || { [ $way = forth ] && ! is_ready; } || sound="$sound $ready "; }
tell() { attrd_updater --name "$ready" --update "$1" --delay 0; }
marked=
keep_mark() {
  echo updating >"${run_prefix}$ready"
  marked="$marked ${run_prefix}$ready"
}
# A mark lasts two minutes, and one server may wait for the others.
renew_marks() { [ -z "$marked" ] || touch -c $marked; }
# Sends the visitors to other nodes, as after a failure.
lead_away() {
  keep_mark
  ! is_ready || had_visitors=yes
  tell 0
}
# `leaving` asks Pacemaker for a planned move: jobs may end first, and PostgreSQL's primary goes along.
# The program may fail already, if it has read its new files.
ask_for_move() {
  [ "$how" = restart ] && is_ready_elsewhere && can_primary_move || return 0
  keep_mark
  tell leaving
  had_visitors=yes
}
# Nothing can refuse a move once it has begun.
can_primary_move() {
  [ -e /usr/local/lib/relais/patroni.py ] || return 0
  database=/usr/local/lib/relais/database-postgresql
  [ -x $database ] || database=/usr/local/lib/relais/database
  $database before-move >&2
}
lead_away_first() { [ "$how" != restart ] || is_leaving || lead_away; }
# The web server of a node that has just restarted its program asks for no visitors for some seconds.
await_move() { ! is_leaving || { within_half_a_minute has_no_address; renew_marks; }; }
has_no_address() {
  # 105: no rule has this attribute.
  rules=$(cibadmin --query --xpath "//rsc_location[.//@attribute='$ready']" 2>/dev/null) || [ $? = 105 ] || return 1
  for address in $(echo "$rules" | sed -n 's/.* rsc="\([^"]*\)".*/\1/p' | sort -u); do
    holder=$(crm_resource --locate --quiet --resource "$address" 2>/dev/null) && [ "$holder" != "$node" ] || return 1
  done
}
# If the primary has not arrived, this draws the address back to it.
end_move() { [ "$how" != restart ] || lead_away; }
# A stack with `overlap: yes` replaces its containers itself. Fails where it needs a restart.
overlap() {
  stack=${unit#compose-} stack=${stack%.service}
  [ "$way" != again ] && [ "$unit" = "compose-$stack.service" ] || return
  [ -e "$run_stacks/.work-$stack/overlap" ] || return
  output=$(/usr/local/lib/relais/stack overlap "$stack")
  code=$?
  last=$(printf '%s\n' "$output" | tail -n 1)
  [ "$way $code" != 'forth 65' ] || failed "still serves with the old version. ${last%.}"
  echo "$stack: $last" >&2
  return $code
}
# Puts the new version in use.
take_over() {
  renew_marks
  ! overlap || return 0
  case $how in
    await) ;;
    reload)
      # Under load there may be no answer for a moment. That is no reason to move visitors.
      case $sound in *" $ready "*) keep_mark ;; esac
      ! is_active || systemctl reload "$unit" || failed 'could not read its configuration'
      # The health check ends, and the next monitor starts one that expects the new pages. Old workers need a moment.
      [ -z "$expects" ] || { rm -f "${run_prefix}$ready.seen"; sleep 1; } ;;
    start)
      # Pacemaker has stopped trying there. It starts the unit when its failures are cleared.
      crm_resource --cleanup --resource "$resource" --node "$node" >/dev/null 2>&1
      timeout 60 crm_resource --wait
      # If there is no new failure, the unit must not run here, because the resource is disabled.
      is_active ||
        crm_failcount --query --resource "$resource" --node "$node" 2>/dev/null | grep -q 'value=0' ||
        ended ;;
    *)
      # Only a unit with `once: yes` behind a site has such a line. Its visitors wait for the restart.
      ! grep -qsF " $unit $ready " /etc/relais/once/* || /usr/local/lib/relais/once pause "$unit"
      timeout 100 systemctl restart "$unit" || ended ;;
  esac
}
# Checks the unit like the cluster does.
answer() {
  case $how in
    unmanaged) return 0 ;;
    start) is_active || return 0 ;;
    # Ignores units that did not answer before, because they may have another problem.
    reload | await) case $sound in *" $ready "*) ;; *) return 0 ;; esac ;;
  esac
  for each in pages expected listens; do
    value=$(crm_resource --resource "$resource" --get-parameter "$each" 2>/dev/null) || value=
    export "OCF_RESKEY_$each=$value"
  done
  export OCF_RESKEY_unit="$unit" OCF_RESKEY_ready="$ready"
  asked=$OCF_RESKEY_pages$OCF_RESKEY_listens
  [ "$way" = back ] || [ -z "$expects" ] || asked=$(printf %s "$expects" | sed -n '2p;4p')
  began=$(date +%s) told=0
  while found=$("$agent" look) && [ "$found" != well ]; do
    is_active || ended
    after=$(($(date +%s) - began))
    # An application that the web server runs itself, as with Passenger, is silent while it starts.
    case $found in
      silent) found='does not answer' starts=90 ;;
      *) found='does not answer as expected' starts=0 ;;
    esac
    if [ $after -ge $((told + 5)) ]; then
      told=$after
      echo "still waiting after $after s: $unit runs, but $found" >&2
      [ "$how" = start ] || touch "${run_prefix}$ready"
      renew_marks
    fi
    if ! is_front; then
      [ $after -lt $start_seconds ] || failed "runs, but $found within $start_seconds s: $asked"
    elif [ $after -lt $patience ] || [ $after -lt $starts ]; then
      # Moves its visitors at once.
      lead_away
    else
      # A proxy whose programs do not answer on any node may have another problem.
      [ $way = forth ] && { [ "$how" = reload ] || is_ready_elsewhere; } && failed "$found after this change: $asked"
      rm -f "${run_prefix}$ready"
      return 0
    fi
    sleep 0.3
  done
  well="$well $ready "
}
# Lets visitors return to the servers that answer.
welcome() {
  case $well in *" $ready "*) ;; *) return 0 ;; esac
  # The health check ends, or it would count the errors of the last seconds. The next monitor starts a new one.
  [ "$how" != restart ] || rm -f "${run_prefix}$ready.seen"
  echo well >"${run_prefix}$ready"
  tell 1
}

# ---- Their order ----
[ "$meanwhile" = interrupted ] || each spare "$@"
if [ $way = forth ]; then
  systemctl daemon-reload
  each expect_anew "$@"
fi
sound='' had_visitors='' patience=15
# mod_proxy without retry=0 does not use a restarted program for a minute.
case "$way $* " in forth*' restart '* | forth*' start '*) patience=70 ;; esac
each note_sound "$@"
[ "$meanwhile" = interrupted ] || each ask_for_move "$@"
each lead_away_first "$@"
each await_move "$@"
[ "$meanwhile$had_visitors" != 'others serveyes' ] || timeout 80 crm_resource --wait
each end_move "$@"
had_visitors=
each take_over "$@"
well=
each answer "$@"
# If the reason for a move disappears, Pacemaker stops it half-way, and no node has the address until the next start.
[ -z "$had_visitors" ] || timeout 60 crm_resource --wait
each welcome "$@"
