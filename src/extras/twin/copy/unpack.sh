# Puts the archive on stdin in place. $1 is the service address, the others are the paths of the archive.
# It leaves alone what this machine has written itself since the last copy, and folders that are copied all the time.
# Prints such files.
# Files from before the copies are set aside where it replaces them: replaced.sh, which stands above this.
# Prints `replaced` and their folder.
folder=/var/lib/before-copy
address=$1
shift
[ -z "$(ip -o address show to "$address")" ] ||
  { echo "visitors are served here at this moment ($address)" >&2; exit 3; }
stays=$(mktemp) changed=$(mktemp) packaged=$(mktemp) || exit
trap 'rm -f "$stays" "$changed" "$packaged"' EXIT

# A folder may just have been deleted, which -ignore_readdir_race does not excuse.
list_changed() {
  errors=$(LC_ALL=C find "$1" -xdev -type f -cnewer "$since" 2>&1 >>"$changed") ||
    { [ -n "$errors" ] && ! printf '%s\n' "$errors" | grep -v ': No such file or directory$' >&2; }
}

# Earlier versions had no mark at the end of a copy. Their list of folders is as old.
since=$folder/copied
[ -e "$since" ] || [ ! -e /var/lib/pacemaker/cib/cib.xml ] || since=$folder/folders
if [ -e "$since" ]; then
  for path; do
    case $path in
      # The copy itself, and an apply, change these.
      /etc/*) ;;
      *) [ ! -e "$path" ] || list_changed "$path" || exit ;;
    esac
  done
  sort -u /var/lib/dpkg/info/*.list >"$packaged"
  # A file that stayed at an earlier copy is older than its mark.
  [ ! -e "$folder/own" ] || while read -r path; do
    [ ! -e "$path" ] || printf '%s\n' "$path"
  done <"$folder/own" >>"$changed"
  sort -u "$changed" | comm -23 - "$packaged" >"$stays"
  cp "$stays" "$folder/own.new" && sync "$folder/own.new" && mv "$folder/own.new" "$folder/own" || exit
fi
# Folders that are copied all the time, or are on a volume, stay anyway.
replicated() {
  for file in /etc/relais/files/*.xml; do
    [ ! -e "$file" ] || sed -n 's|^ *<folder id="\(/[^"]*\)".*|\1|p' "$file" || return
  done
  for file in /var/lib/relais-volumes/*/folders; do [ ! -e "$file" ] || cat "$file" || return; done
}
replicated >"$packaged" || exit
awk 'FILENAME == ARGV[1] { folders[$0 "/"]; next }
  { for (folder in folders) if (index($0, folder) == 1) next; print }' "$packaged" "$stays"
# SQLite has changes in files beside the database: they belong together.
sed -i -E 's/^\/?(.*)$/\1/; s/^(.*)-(wal|shm|journal)$/\1/; s/^.*$/&\n&-wal\n&-shm\n&-journal/' "$stays"
replicated | sed 's/^\///' >>"$stays"

# A link changes the time by which the files above were found.
sort -u /var/lib/dpkg/info/*.list >"$packaged"
hold_all "$@" ||
  { echo "files that this machine has in the same places can't be set aside, so nothing was copied" >&2; exit 1; }

# Files and folders that were not here before are noted beside what remember.sh kept, which has /etc.
list() { while read -r path; do find "$path" -xdev; done <"$folder/filled" | sort; }
# A copy that was cut off is not what was here before.
if [ ! -e "$folder/present" ]; then
  : >"$folder/filled"
  for path; do
    case $path in
      /etc/*) ;;
      *)
        if [ -e "$path" ]; then
          printf '%s\n' "$path" >>"$folder/filled"
        else
          printf '%s\n' "$path" >>"$folder/folders"
        fi ;;
    esac
  done
  list >"$folder/present.new" && sync -f "$folder" && mv "$folder/present.new" "$folder/present" || exit
fi
tar --extract --directory=/ --preserve-permissions --no-overwrite-dir \
  --acls --xattrs --xattrs-include='user.*' --xattrs-include=security.capability \
  --keep-directory-symlink --anchored --no-wildcards --exclude-from="$stays" || exit
list | comm -13 "$folder/present" - >>"$folder/folders"
# The copy is on the disks before the links to the replaced files go. One path stands for each file system.
stat -L -c '%d %n' -- "$folder" "$@" 2>/dev/null | sort -u -k 1,1 | cut -d ' ' -f 2- | xargs -d '\n' sync -f || exit
rm -f "$folder/present" "$folder/filled"
keep_replaced
