# Looks after the pinned images of a node.
#   pull REFERENCE PIN             from its registry
#   load                           from standard input
#   present DEFINITION SERVICE REFERENCE
#                                  prints "REFERENCE BUILT" of the present image, without BUILT if it is gone
#   find REFERENCE PIN OWN OTHER   among the images that podman or Docker has here. One that was made here must not be
#                                  built before OWN, any other not before OTHER. Ends with 3 if all are older
#   running PIN NAME PROJECT SERVICE [REFERENCE]
#                                  from a container of Docker, if the stack NAME is new and names the same image
#   build PIN                      from an archive on standard input: see build.ts
#   forget NAME DEFINITION PIN…    removes the pins of NAME, except these and those that the running version uses
#   sweep NAME…                    removes the pins of stacks that are neither among these, nor on this node
# Times are seconds since 1970. The exit code is 28 if the disk has no room.

# Kilobytes that stay free: a full disk stops the database.
spare=524288
has_room() {
  df --output=avail -k /var/lib/containers /var/tmp 2>/dev/null | awk -v spare=$spare 'NR > 1 && $1 < spare { exit 1 }'
}

# Runs podman, and ends it before it fills the disk. The size of an unpacked image is not known before.
with_room() {
  has_room || exit 28
  scratch=$(mktemp -d /var/tmp/relais-image.XXXXXX) || exit
  { TMPDIR=$scratch "$@" <&3 3<&- & } 3<&0
  work=$!
  while sleep 0.5 && kill -0 $work; do has_room || { : >"$scratch/full"; kill $work; }; done >/dev/null 2>&1 &
  wait $work
  code=$?
  [ ! -e "$scratch/full" ] || code=28
  rm -rf "$scratch"
  return $code
}

# $1 an image of Docker, $2 its pin.
take_from_docker() {
  loaded=$(docker save "$1" | with_room podman load --quiet) || return
  podman tag "${loaded##* }" "$2"
}

list_images() { podman images --all --format '{{.ID}} {{.Repository}}'; }
built_at() { podman image inspect --format '{{.Created.Unix}}' "$1" 2>/dev/null; }

# ---- The commands ----
verb=$1
shift
case $verb in
  pull)
    case $1 in localhost/*) exit 1 ;; esac
    had=$(podman image exists "$1" && echo yes)
    with_room podman pull --quiet "$1" >/dev/null && podman tag "$1" "$2" || exit
    # Then the image is deleted together with its pin.
    [ -n "$had" ] || podman untag "$2" "$1" 2>/dev/null || :
    ;;
  load) with_room podman load --quiet ;;
  present)
    [ -e "$1" ] || exit 0
    found=$(python3 -c 'import json, sys
for each in json.load(open(sys.argv[1]))["containers"]:
    if each["name"] == sys.argv[2] or each["reference"] == sys.argv[3]:
        print(each["reference"], each["pin"])' "$@") || exit
    [ -z "$found" ] || echo "$found" | while read -r reference pin; do echo "$reference $(built_at "$pin")"; done
    ;;
  find)
    # Docker has no name for its own registry, and podman calls images without one localhost.
    short=${1#docker.io/} short=${short#library/} short=${short#localhost/}
    missing=1
    for name in "$1" "localhost/$short"; do
      built=$(built_at "$name") || continue
      case $name in localhost/*) least=$3 ;; *) least=$4 ;; esac
      [ -n "$least" ] && [ "$built" -lt "$least" ] || exec podman tag "$name" "$2"
      missing=3
    done
    for name in "$1" "$short"; do
      found=$(docker image inspect --format '{{.Id}} {{len .RepoDigests}} {{.Created}}' "$name" 2>/dev/null) || continue
      case $found in *' 0 '*) least=$3 ;; *) least=$4 ;; esac
      if [ -z "$least" ] || [ "$(date -d "${found#* * }" +%s)" -ge "$least" ]; then
        take_from_docker "${found%% *}" "$2"
        exit
      fi
      missing=3
    done
    exit $missing
    ;;
  running)
    [ ! -e "/etc/relais/stacks/$2.json" ] || exit
    label=label=com.docker.compose
    id=$(docker ps --all --quiet --filter "$label.project=$3" --filter "$label.service=$4" 2>/dev/null | head -n 1)
    [ -n "$id" ] && named=$(docker inspect --format '{{.Config.Image}}' "$id") || exit
    short() { printf %s "$1" | sed 's,^docker\.io/,,; s,^library/,,; s,:latest$,,'; }
    [ -z "$5" ] || [ "$(short "$named")" = "$(short "$5")" ] || exit
    id=$(docker inspect --format '{{.Image}}' "$id") || exit
    take_from_docker "$id" "$1"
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
    export PODMAN_IGNORE_CGROUPSV1_WARNING=1 CONTAINERS_REGISTRIES_CONF="$top/registries.conf"
    list_images | awk '$2 != "<none>" && $2 !~ /^localhost\// { print $1, "<none>" }' >named
    with_room nice podman --runtime=runc --events-backend=none build "$@" context
    code=$?
    # A newer base image takes the name of the former one. Images that were built on that one keep its layers.
    list_images | grep -xFf named | while read -r id _; do podman rmi "$id" >/dev/null 2>&1; done
    exit $code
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
  sweep)
    podman images --format '{{.Repository}}:{{.Tag}}' | grep -E '^localhost/relais-[0-9a-f]{8}:[0-9a-f]{16}$' |
      while read -r pin; do
        case " $* " in *" ${pin%:*} "*) continue ;; esac
        # This folder has the stacks of a server that relais has left.
        ! grep -rqsF "\"$pin\"" /etc/site/stacks || continue
        grep -rqsF "\"${pin%:*}:" /etc/relais/stacks
        [ $? != 1 ] || podman rmi "$pin" >/dev/null
      done
    ;;
esac
