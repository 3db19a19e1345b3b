#!/bin/sh
# Made by relais: jobs and workers need the databases of their address, and the address waits for their end.
#
#   is-lost ADDRESS     succeeds if a database accepts no writes here. Then visitors must not wait for them
#   is-leaving ADDRESS  succeeds if MariaDB serves its last visitors. It stops within a minute
#   end ADDRESS...      before PostgreSQL moves first: they end while visitors are still served
#
# The caller of `end` locks /run/relais-work-rests-ADDRESS. They start again after that, if the address has stayed.
agents=/usr/lib/ocf/resource.d/relais stack=/usr/local/lib/relais/stack

# Whether the node attribute of a database at the address $1 is $2.
has_state() {
  while read -r user attribute; do
    [ "$user" = "$1" ] || continue
    case $(timeout 2 attrd_updater --query --name "$attribute" 2>/dev/null) in *"value=\"$2\""*) return 0 ;; esac
  done </etc/relais/dependent-work
  return 1
}

# If a part fails or is late, the move of the address ends it.
end_at() {
  for agent in "$agents/jobs" "$agents/worker"; do
    [ ! -x "$agent" ] || timeout 37 "$agent" rest "$1" &
  done
  wait
  # After the jobs, which may run in these containers.
  for mark in "/run/relais-stacks/.at/$1"/*; do
    [ -e "$mark" ] && ! has_state "$1" 0 || break
    # --foreground: podman itself must finish its stop.
    timeout --foreground 10 "$stack" stop-workers "${mark##*/}" &
  done
  wait
}

case $1 in
  is-lost) has_state "$2" 0 ;;
  is-leaving) has_state "$2" leaving ;;
  end)
    shift
    for address; do end_at "$address" & done
    wait ;;
  *) exit 64 ;;
esac
