# Writes files and folders as a tar archive to stdout. They come as lines; one that begins with - is left out.
# Visitors come first: it reads only when nobody else wants the disk or the processors.
list=$(mktemp) without=$(mktemp) || exit
trap 'rm -f "$list" "$without"' EXIT
while read -r path; do
  case $path in
    -/*) printf '%s\n' "${path#-/}" >>"$without" ;;
    /*) [ ! -e "$path" ] && [ ! -L "$path" ] || printf '%s\n' "${path#/}" >>"$list" ;;
  esac
done
# tar refuses to make an empty archive. This is one.
[ -s "$list" ] || { head -c 10240 /dev/zero; exit 0; }
set -- ionice -c 3 nice -n 19 tar --create --directory=/ --sparse --one-file-system --acls --xattrs \
  --no-wildcards --anchored --exclude-from="$without" --verbatim-files-from \
  --warning=no-file-changed --warning=no-file-removed \
  --warning=no-file-ignored --ignore-failed-read --files-from="$list"
# nice(1) counts only within a login.
# The group beside those of the servers also keeps their files in the memory: systemd.resource-control(5).
in_group() { systemd-run --quiet --scope --collect -p CPUWeight=1 -p IOWeight=1 -p MemoryHigh=256M -- "$@"; }
if in_group true 2>/dev/null; then in_group "$@"; else "$@"; fi
code=$?
# 1: a file changed while it was read. The next copy has it whole.
[ $code -le 1 ]
