# Looks after the pinned images of a node.
#   pull REFERENCE PIN             from its registry
#   find REFERENCE PIN             among the images that podman or Docker has here
#   running PIN NAME PROJECT SERVICE [REFERENCE]
#                                  from a container of Docker, if the stack NAME is new and names the same image
#   build PIN                      from an archive on standard input: see build.ts
#   forget NAME DEFINITION PIN…    removes the pins of NAME, except these and those that the running version uses
verb=$1
shift
case $verb in
  pull)
    case $1 in localhost/*) exit 1 ;; esac
    had=$(podman image exists "$1" && echo yes)
    podman pull --quiet "$1" >/dev/null && podman tag "$1" "$2" || exit
    # Then the image is deleted together with its pin.
    [ -n "$had" ] || podman untag "$2" "$1" 2>/dev/null || :
    ;;
  find)
    # Docker has no name for its own registry, and podman calls images without one localhost.
    short=${1#docker.io/} short=${short#library/} short=${short#localhost/}
    for name in "$1" "localhost/$short"; do
      ! podman image exists "$name" || exec podman tag "$name" "$2"
    done
    for name in "$1" "$short"; do
      id=$(docker image inspect --format '{{.Id}}' "$name" 2>/dev/null) || continue
      id=$(docker save "$id" | podman load --quiet | sed -n '$s/.* //p')
      podman tag "$id" "$2"
      exit
    done
    exit 1
    ;;
  running)
    [ ! -e "/etc/relais/stacks/$2.json" ] || exit
    label=label=com.docker.compose
    id=$(docker ps --all --quiet --filter "$label.project=$3" --filter "$label.service=$4" 2>/dev/null | head -n 1)
    [ -n "$id" ] && named=$(docker inspect --format '{{.Config.Image}}' "$id") || exit
    short() { printf %s "$1" | sed 's,^docker\.io/,,; s,^library/,,; s,:latest$,,'; }
    [ -z "$5" ] || [ "$(short "$named")" = "$(short "$5")" ] || exit
    id=$(docker inspect --format '{{.Image}}' "$id") || exit
    podman tag "$(docker save "$id" | podman load --quiet | sed -n '$s/.* //p')" "$1"
    ;;
  build)
    pin=$1 top=$(mktemp -d /var/tmp/relais-build.XXXXXX) || exit
    trap 'rm -rf "$top"' EXIT
    trap 'exit 1' HUP INT TERM
    cd "$top" && tar -xp --no-same-owner && : >ignored || exit
    # Docker takes a name without a registry from Docker Hub.
    grep -qs '^unqualified-search' /etc/containers/registries.conf ||
      echo 'unqualified-search-registries = ["docker.io"]' >registries.conf
    cat /etc/containers/registries.conf >>registries.conf 2>/dev/null
    # A machine that is a container itself allows less than podman asks for.
    files=$(awk '/^Max open files/ { print $5 }' /proc/self/limits)
    processes=$(awk '/^Max processes/ { print $4 == "unlimited" ? -1 : $4 }' /proc/self/limits)
    set -- --format=docker --layers=false --force-rm --ignorefile=ignored --file=Dockerfile --tag="$pin" \
      --pull="$(cat pull)" --target="$(cat target)" --ulimit="nofile=$files:$files" \
      --ulimit="nproc=$processes:$processes"
    for each in args/*; do [ ! -f "$each" ] || set -- "$@" --build-arg="${each#args/}=$(cat "$each")"; done
    export PODMAN_IGNORE_CGROUPSV1_WARNING=1
    CONTAINERS_REGISTRIES_CONF=$top/registries.conf nice podman --runtime=runc --events-backend=none build "$@" context
    ;;
  forget)
    name=$1 definition=$2
    shift 2
    # Without a new version, the previous one stays.
    [ -n "$(for pin; do grep -qF "\"$pin\"" "$definition" || echo new; done)" ] || exit 0
    podman images --format '{{.Repository}}:{{.Tag}}' | grep "^$name:" | while read -r pin; do
      case " $* " in *" $pin "*) continue ;; esac
      # 1: the file was read, and does not have it.
      grep -qF "\"$pin\"" "$definition"
      [ $? != 1 ] || podman rmi "$pin" >/dev/null
    done
    ;;
esac
