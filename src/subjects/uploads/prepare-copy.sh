# Makes what Syncthing needs before it starts: the user's key and folders.
# $1 the user, then pairs of what to do and a folder:
#   make     it is there, and the user's
#   aside    what is there is moved out of the way first
#   index    it comes from a backup. Syncthing's index is deleted, so that no file counts as deleted,
#            and the files are compared with those of the other nodes before any is sent
#   refill   both of make and index
user=$1 state=/var/lib/relais-files
shift
group=$(id -gn -- "$user") ||
  { echo "There is no user $user here. Make one: adduser --system --group $user" >&2; exit 1; }
as_user() { (cd / && runuser -u "$user" -- env HOME="$state/$user" STNOUPGRADE=1 STNODEFAULTFOLDER=1 "$@"); }
own() {
  [ -d "$1" ] || { mkdir -p -- "${1%/*}" && mkdir -- "$1"; } || exit
  chown -h -- "$user:$group" "$1" || exit
}
forget() {
  systemctl stop "relais-files@$user.service"
  # shellcheck disable=SC2016
  as_user sh -c 'echo "$1" >>"$0/restored-folders" && sync "$0/restored-folders" "$0" &&
    rm -rf "$0"/index-* "$0/markers.json" && sync "$0"' "$state/$user" "$1" || exit
}
install -d -m 755 "$state" && install -d -m 700 -o "$user" -g "$group" "$state/$user" || exit

while [ $# -gt 0 ]; do
  case $1 in
    make) own "$2" ;;
    index) forget "$2" ;;
    refill) forget "$2"; own "$2" ;;
    aside)
      kept=$2.before-relais
      [ ! -e "$kept" ] || kept=$kept.$(date +%Y-%m-%dT%H-%M-%S)
      mv -T -- "$2" "$kept" || exit
      own "$2"
      sync -- "${2%/*}/" || exit ;;
  esac
  shift 2
done

[ ! -s "$state/$user/cert.pem" ] || exit 0
as_user syncthing generate --home="$state/$user" >/dev/null || exit
sync -- "$state/$user"/*.pem "$state/$user" "$state"
