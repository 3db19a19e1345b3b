# Opens the site of a program on this node, when the node has the program's folder.
# $1 that folder, $2 the folder that visitors get, $3 the file that opens the site.
set -eu
folder=$1 root=$2 mark=$3

# Files arrive in any order, so wait for the last mark, and then until none is on its way.
has_arrived() {
  [ -e "$folder/.relais-set-up" ] && [ -z "$(find "$folder" -name '.syncthing.*.tmp' -mmin -1 -print -quit)" ]
}
turn=0 quiet=0
while [ $quiet -lt 3 ]; do
  if has_arrived; then quiet=$((quiet + 1)); else quiet=0; fi
  turn=$((turn + 1))
  if [ $turn -gt 1200 ]; then
    echo "$folder has not arrived from the other nodes in 10 minutes. To see the reason: relais status" >&2
    exit 1
  fi
  sleep 0.5
done

# PHP reads .user.ini for this site alone.
[ -e "$root/.user.ini" ] || ln -sfn "$folder/php.ini" "$root/.user.ini"
install -D -m 644 /dev/null "$mark"
chmod 755 "${mark%/*}"
sync "$mark" "${mark%/*}"
