# The beginning of restore.sh and of compare-with-backup.sh. Runs in the folder of the history,
# and reads what applies saved on this node: on stdin a line for each thing, `ID<TAB>KIND<TAB>WAVE<TAB>STATE<TAB>NAME`.
# That is a line of a manifest after the id of its apply.
tab=$(printf '\t')
entries=$(cat)

# Sets $another if the saved corosync.conf names another cluster than the current one.
# Its units ran then as they do now, but usually for the cluster that Debian's package sets up.
corosync_conf=/etc/corosync/corosync.conf
cluster_in() { sed -n 's/^[[:blank:]]*cluster_name[[:blank:]]*:[[:blank:]]*//p' "$1" | head -n 1; }
kept_conf=$(printf '%s\n' "$entries" |
  awk -F "$tab" -v name="$corosync_conf" \
    '$2 == "path" && $4 == "kept" && $5 == name { print $1 "/snapshot/root" name }')
another=
if [ -f "$kept_conf" ] && [ -f "$corosync_conf" ] &&
  [ "$(cluster_in "$kept_conf")" != "$(cluster_in "$corosync_conf")" ]; then
  another=yes
fi
# $1 a unit.
of_another() { case $another$1 in yescorosync.service | yespacemaker.service) ;; *) false ;; esac; }

# Compares a link by its target, and a file by its bytes, mode and owner.
same() {
  if [ -L "$1" ] || [ -L "$2" ]; then
    [ -L "$1" ] && [ -L "$2" ] && [ "$(readlink -- "$1")" = "$(readlink -- "$2")" ]
  else
    [ -f "$1" ] && [ -f "$2" ] &&
      [ "$(stat -c '%a %u %g' -- "$1")" = "$(stat -c '%a %u %g' -- "$2")" ] && cmp -s -- "$1" "$2"
  fi
}

# Removes the packet counters from the output of iptables-save or nft.
plain() { sed 's/\[[0-9]*:[0-9]*\]/[0:0]/'; }
# $1 a table of nftables. These depend on what runs on the node now, so the saved ones would be wrong after a move.
is_of_moment() {
  case $1 in
    netavark | relais_stack_* | relais_once_* | relais_hold_* | relais_lease | relais_valkey) ;;
    *) false ;;
  esac
}
# The same for single lines: those of podman, and those that stacks add for their networks.
of_containers='NETAVARK|comment "relais stack"|^-A FORWARD -[io] podman[0-9]+ (-m conntrack [^ ]+ [^ ]+ )?-j ACCEPT'
without_containers() { grep -vE "^#|$of_containers" | plain; }
# A service that its timer starts is `activating` during each run. That is no state to go back to.
is_timed_run() { [ "$2" = activating ] && systemctl is-enabled --quiet -- "${1%.service}.timer" 2>/dev/null; }
