# Makes this machine what it was before the first copy.
# $1 is a program that lets cron jobs and timers run as before, $2 the program set-aside.
# Data written here since the copy are set aside, never deleted. Prints where it lies.
folder=/var/lib/before-copy
refuse() { echo "$*" >&2; exit 3; }
[ ! -e /etc/corosync/authkey ] || refuse "it is a member of a cluster: take it out first, by relais leave"

# The machine that was copied has only conditions.
if [ ! -e "$folder/complete" ]; then
  [ -e /usr/local/bin/only-beside ] || [ -e /etc/systemd/system/certbot.service.d/relais.conf ] ||
    refuse "relais twin has copied nothing to it"
  sh -c "$1" relais kept
  systemctl disable --quiet --now relais-mail-certificate.path 2>/dev/null
  rm -f /etc/systemd/system/relais-mail-certificate.* /usr/local/lib/relais/mail-certificate
  rm -rf /etc/systemd/system/certbot.service.d/relais.conf \
    /etc/systemd/system/snap.certbot.renew.service.d/relais.conf /etc/apache2/relais /etc/nginx/relais
  rmdir --ignore-fail-on-non-empty /etc/systemd/system/*.service.d
  systemctl daemon-reload
  exit 0
fi

# Nobody else may have what is served here: the other machine may be gone.
[ ! -e "$folder/serves" ] || refuse "relais leave has kept this machine, and visitors are served here. \
If nobody needs that any more, type there: rm $folder/serves"
server=$(ss -Hltnp '( sport = :80 or sport = :443 )' | sed -n 's/.*users:(("\([^"]*\)".*/\1/p' | head -n 1)
[ -z "$server" ] ||
  refuse "$server serves web pages here. If nobody needs them any more, type there: systemctl disable --now $server"

# ---- Data that were written here since the copy ----
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l
now=$(mktemp) kept=$(mktemp) || exit
trap 'rm -f "$now" "$kept"' EXIT

# Earlier versions had no mark at the end of the first copy.
# All that came later may be somebody's, whatever another copy brought.
since=$folder/first-copied
[ -e "$since" ] || since=$folder/complete
is_changed() { find "$1" -xdev -type f -cnewer "$since" -print -quit | grep -q .; }
# Files that can't be moved stay in their place.
set_aside() { perl -e "$program" -- "$1" || echo "$1"; }
program=$2

# ---- Units and packages ----
# Units that came with the copy end before their files do.
for unit in /etc/systemd/system/*.service /etc/systemd/system/*.socket /etc/systemd/system/*.timer; do
  [ ! -f "$unit" ] || tar --list --gzip --file="$folder/etc.tar.gz" "${unit#/}" >/dev/null 2>&1 ||
    systemctl disable --quiet --now "${unit##*/}"
done
dpkg-query -W -f '${Package} ${db:Status-Status}\n' | sed -n 's/ installed$//p' | sort >"$now"
sort "$folder/packages" | comm -13 - "$now" >"$kept"
# Postfix goes on without its files.
xargs -r dpkg-query --listfiles <"$kept" |
  sed -n 's,^/usr/lib/systemd/system/\([^@]*\.\(service\|socket\|timer\)\)$,\1,p' | xargs -r systemctl stop 2>/dev/null

# A package may delete its data with itself, as that of PostgreSQL does.
xargs -r dpkg-query --listfiles <"$kept" |
  sed -n 's,^\(/var/lib/[^/]*\)\(/.*\)\?$,\1,p' | sort -u | while read -r data; do
  case ${data##*/} in apache2 | corosync | nginx | pacemaker | php | postfix) continue ;; esac
  # Packages that stay use it, too.
  dpkg-query --search "$data" | sed 's/: .*//; s/, /\n/g; s/:[a-z0-9]*$//' | sort -u | comm -23 - "$kept" | grep -q . &&
    continue
  [ ! -d "$data" ] || ! is_changed "$data" || set_aside "$data"
done

# One of them may be essential for Debian, such as e2fsprogs. An essential one that was here before stays.
essential=--allow-remove-essential
removed=$(xargs -r apt-get -s purge <"$kept" | sed -n 's/^\(Purg\|Remv\) \([^ ]*\) .*/\2/p' | sort)
! printf '%s\n' "$removed" | comm -13 "$kept" - | grep -q . || essential=
# shellcheck disable=SC2086
[ ! -s "$kept" ] || xargs apt-get -q -y -o DPkg::Lock::Timeout=120 $essential purge <"$kept" >&2 || exit

# ---- Files and folders ----
replaced=$folder/set-aside
[ -e "$replaced" ] || replaced=/dev/null
# Only what did not exist before the copy is deleted.
sort -u "$folder/folders" | while read -r path; do
  case $path in
    /*/*)
      [ ! -e "$path" ] && [ ! -L "$path" ] ||
        if is_changed "$path"; then set_aside "$path"; else rm -rf -- "$path"; fi ;;
  esac
done
# Files that the copy had replaced come back. Files written in their places since are set aside.
while IFS=$(printf '\t') read -r root held; do
  [ -d "$held" ] || continue
  find "$held" \( -type f -o -type l \) | while read -r file; do
    place=$root${file#"$held"}
    [ ! -e "$place" ] || ! is_changed "$place" || set_aside "$place"
    mkdir -p "${place%/*}" && mv -fT -- "$file" "$place" || echo "$file"
  done
  find "$held" -depth -type d -empty -delete
done <"$replaced"
# The service address that relais leave had set here: another machine may get it next.
cat /etc/systemd/system/service-address.service /etc/network/interfaces.d/service-address \
  /etc/systemd/network/*/service-address.conf 2>/dev/null |
  grep -oE '[0-9a-f.:]+[.:][0-9a-f]*/[0-9]+' | sort -u | while read -r address; do
  ip -o address show to "${address%/*}" | awk '{ print "address delete", $4, "dev", $2 }' | ip -batch -
done
tar --list --gzip --file="$folder/etc.tar.gz" | sed 's|^|/|; s|/$||' | sort >"$kept"
find /etc ! -type d | sort | comm -13 "$kept" - | tr '\n' '\0' | xargs -0 -r rm -f --
tar --extract --gzip --directory=/ --file="$folder/etc.tar.gz" --preserve-permissions --overwrite || exit
rm -f /usr/local/bin/only-beside /var/lib/relais/second-machine
sync -f /etc "$folder" || exit
rm -rf "$folder"
systemctl daemon-reload
