# Sets aside what people had on this machine in the places of a copy. Stands above unpack.sh,
# which sets $folder and $packaged, and calls `hold` before the archive, and `keep_replaced` after it.
# tar(1) replaces a file by a new one, so hard links hold the former ones meanwhile.
tab=$(printf '\t')

# Files in $1 that no package and no copy has brought.
own_files() {
  cat "$folder/folders" "$folder/replaced" 2>/dev/null >"$copied"
  find -H "$1" \( -type f -o -type l \) ! -path '*
*' | sort | comm -23 - "$packaged" | awk 'FILENAME == ARGV[1] { copied[$0]; next }
    { for (path = $0; path != ""; sub("/[^/]*$", "", path)) if (path in copied) next; print }' "$copied" -
}

# Links them into a new folder beside $1, or in it where that is the top of a file system.
hold() {
  own_files "$1" >"$own"
  [ -s "$own" ] || return 0
  root=$1 beside=${1%/*}/
  [ -d "$1" ] || root=${1%/*}
  [ "$(stat -L -c %d "$1")" = "$(stat -L -c %d "$beside")" ] || beside=$1/
  free=$beside${1##*/}.kept-$(date +%F-%H%M%S) kept=$free count=1
  while [ -e "$kept" ]; do
    count=$((count + 1))
    kept=$free-$count
  done
  printf '%s\t%s\t%s\n' "$1" "$root" "$kept" >>"$folder/held.new" && mkdir -m 700 "$kept" || return
  cut -c "$((${#root} + 2))-" "$own" | tr '\n' '\0' >"$copied"
  # Another file system may begin in it.
  (cd "$root/" && { xargs -0 cp --no-dereference --parents --link --target-directory="$kept" <"$copied" 2>/dev/null ||
    xargs -0 cp --archive --parents --no-clobber --target-directory="$kept" <"$copied"; })
}

# $1 and the others are the paths of the archive.
# A copy that was cut off has replaced some files already: what it held stays.
hold_all() {
  own=$(mktemp) copied=$(mktemp) || return
  # Nothing is replaced before all is held, so an unfinished folder has nothing that is not in its place.
  [ ! -e "$folder/held.new" ] || cut -f 3 "$folder/held.new" | tr '\n' '\0' | xargs -0 -r rm -rf --
  [ ! -e "$folder/held" ] || cp "$folder/held" "$folder/held.done"
  : >"$folder/held.new"
  for path; do
    case $path in /etc/*) continue ;; esac
    [ ! -e "$path" ] || cut -f 1 "$folder/held.done" 2>/dev/null | grep -qxF -- "$path" || hold "$path" || return
  done
  cat "$folder/held.new" >>"$folder/held" && rm -f "$folder/held.new" "$folder/held.done" "$own" "$copied"
}

# Prints those of the held files that are still in their place, or the same there.
unchanged='root=$1 kept=$2
shift 2
for file; do
  now=$root${file#"$kept"}
  if [ -L "$file" ]; then
    [ -L "$now" ] && [ "$(readlink "$now")" = "$(readlink "$file")" ]
  else
    [ "$file" -ef "$now" ] || cmp -s "$file" "$now"
  fi && printf "%s\n" "$file"
done
:'

# Prints the folders with files that the copy has replaced. `relais status` names them, and undo.sh brings them back.
keep_replaced() {
  while IFS=$tab read -r path root kept; do
    [ -d "$kept" ] || continue
    find "$kept" \( -type f -o -type l \) -exec sh -c "$unchanged" sh "$root" "$kept" {} + |
      tr '\n' '\0' | xargs -0 -r rm -f --
    find "$kept" -depth -type d -empty -delete
    [ -d "$kept" ] || continue
    find "$kept" \( -type f -o -type l \) | cut -c "$((${#kept} + 1))-" | while read -r file; do
      printf '%s\n' "$root$file"
    done >>"$folder/replaced"
    printf '%s\t%s\n' "$root" "$kept" >>"$folder/set-aside"
    mkdir -p /var/lib/relais && printf '%s\n' "$kept" >>/var/lib/relais/set-aside
    printf 'replaced %s\n' "$kept"
  done <"$folder/held"
  rm -f "$folder/held"
}
