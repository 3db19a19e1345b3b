# For checks.ts: prints two lines for the node, then some for each volume. $1 is the folder of the volumes.
# The volume of a service has its folders after its name: "web:bound /var/www/uploads".
# "used" has the bytes and the number of files that a new volume gets.
home=$1; shift
[ -d "$home" ] && disk=$home || disk=/var/lib
modprobe --dry-run --quiet drbd 2>/dev/null && echo drbd
echo "free $(df -B1 --output=avail "$disk" | tail -n 1)"
for each in "$home"/*; do
  name=${each##*/}
  [ -s "$each/folders" ] || continue
  if mountpoint -q "/srv/volumes/$name"; then echo "serves $name"; else echo "copies $name"; fi
  echo "peer $name $(sed -n 's/^  "peer": "\(.*\)",$/\1/p' "/etc/relais/volumes/$name.json" 2>/dev/null)"
done
total() {
  unit=$1; shift
  for one; do [ ! -d "$one" ] || grep -qsxF "$one" "$home/$name/folders" || du -s "$unit" "$one"; done |
    awk '{ sum += $1 } END { printf "%.0f", sum }'
}
# shellcheck disable=SC2086
for each; do
  case $each in *:bound\ *)
    name=${each%%:*}
    [ ! -e "$home/$name/data.img" ] || echo "image $name $(stat -c %s "$home/$name/data.img")"
    echo "used $name $(total -B1 ${each#* }) $(total --inodes ${each#* })"
    [ ! -s "$home/$name/folders" ] || echo "volume $name"
    for one in ${each#* }; do
      if grep -qsxF "$one" "$home/$name/folders"; then echo "bound $one"
      elif [ "$(stat -c %u "$one" 2>/dev/null)" = 0 ] &&
        [ -n "$(find "$one" -mindepth 1 ! -name lost+found -print -quit)" ]
      then echo "root $one"; fi
    done
    continue ;;
  esac
  name=${each%:*} folder=/srv/volumes/${each%:*}
  if grep -qs '"isInUse": true' "$home/$name/copy.json"; then echo "volume $name"; continue
  elif [ -e "$folder/.stfolder" ]; then echo "copied $name"
  elif [ -n "$(ls -A "$folder" 2>/dev/null)" ]; then echo "files $name"
  fi
  [ "$each" = "$name:mirrored" ] || continue
  [ ! -e "$home/$name/data.img" ] || echo "image $name $(stat -c %s "$home/$name/data.img")"
  [ ! -d "$folder" ] || echo "used $name $(du -sB1 "$folder" | cut -f 1) $(du -s --inodes "$folder" | cut -f 1)"
done
echo end
