# Installs Debian packages. $@ are their names; "a|b c" is a if this release has it, else b and c.
# No name of a variable may be in braces, because systemd-run(1) would insert its own variables there.
# Above this text stand $marker, a file that is there while an installation runs, and $quiet,
# the units that must not start before they are configured.
masked=
cleanup() {
  [ -z "$masked" ] || { systemctl unmask --runtime --quiet $masked; systemctl disable --quiet $masked 2>/dev/null; }
}
trap cleanup EXIT
mkdir -p /var/lib/relais
for unit in $quiet; do
  systemctl cat "$unit" >/dev/null 2>&1 || masked="$masked $unit"
done
# --quiet still prints a line for each unit that does not exist yet.
[ -z "$masked" ] || systemctl mask --runtime --quiet $masked 2>/dev/null
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l LC_ALL=C.UTF-8
apt="apt-get -q -y -o DPkg::Lock::Timeout=120 -o Dpkg::Use-Pty=0"
keep_settings="-o Dpkg::Options::=--force-confold"
if [ -e "$marker" ]; then
  echo "An earlier installation was cut off: dpkg --configure -a"
  # After a power cut, some packages are unpacked in part, and others lack those that they depend on.
  dpkg --configure -a || $apt install --fix-broken --no-remove --no-install-recommends $keep_settings || exit
fi
fresh=
[ -n "$(find /var/lib/apt/lists -maxdepth 1 -name '*_Packages*' -mmin -720 2>/dev/null | head -n 1)" ] || {
  $apt update || exit
  fresh=yes
}
wanted=
for name; do
  first=$(echo "$name" | cut -d "|" -f 1) others=$(echo "$name" | cut -s -d "|" -f 2)
  [ -z "$others" ] || apt-cache show "$first" >/dev/null 2>&1 || first=$others
  wanted="$wanted $first"
done
set -- $wanted
: > "$marker"
sync "$marker" "$(dirname "$marker")"
install() { $apt install --no-install-recommends $keep_settings "$@"; }
install "$@" || { [ -z "$fresh" ] && $apt update && install "$@"; } ||
  { code=$?; dpkg --audit | grep -q . || rm -f "$marker"; exit $code; }
# dpkg syncs what it unpacks. The scripts of packages do not sync the keys and settings that they make.
sync -f /etc /var/lib || exit
rm -f "$marker"
