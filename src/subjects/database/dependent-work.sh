#!/bin/sh
# Made by relais: jobs and workers need the databases of their address, and the address waits for their end.
#
#   is-lost ADDRESS   succeeds if a database accepts no writes here. Then visitors must not wait for them
#   end ADDRESS...    before PostgreSQL moves first: they end while visitors are still served
#
# The caller of `end` locks `runPaths.workPaused`-ADDRESS. They start again after that, if the address has stayed.
# find_attributes names the node attributes that say whether the databases of an address are ready.
agents=/usr/lib/ocf/resource.d/relais stack=/usr/local/lib/relais/stack

is_lost() {
  find_attributes "$1"
  for attribute in $attributes; do
    case $(timeout 2 attrd_updater --query --name "$attribute" 2>/dev/null) in *'value="0"'*) return 0 ;; esac
  done
  return 1
}

# If a part fails or is late, the move of the address ends it.
end_at() {
  for agent in "$agents/jobs" "$agents/worker"; do
    [ ! -x "$agent" ] || timeout 37 "$agent" rest "$1" &
  done
  wait
  # After the jobs, which may run in these containers.
  for mark in "$run_stacks/.at/$1"/*; do
    [ -e "$mark" ] && ! is_lost "$1" || break
    # --foreground: podman itself must finish its stop.
    timeout --foreground 10 "$stack" stop-workers "${mark##*/}" &
  done
  wait
}

case $1 in
  is-lost) is_lost "$2" ;;
  end)
    shift
    for address; do end_at "$address" & done
    wait ;;
  *) exit 64 ;;
esac
