# Installs Debian packages. $@ are their names; "a|b c" is a if this release has it, else b and c.
# No name of a variable may be in braces, because systemd-run(1) would insert its own variables there.
# Above this text stand $marker, a file that is there while an installation runs; $quiet, the units that must not
# start before they are configured; $databases, their units; $empty_databases, the text of empty-databases.sh;
# and $apart, which is "yes" if the scripts of the packages must not reach the data of this machine.
masked=
tools=/var/lib/relais/apt-tools
cleanup() {
  rm -rf "$tools"
  [ -z "$masked" ] || { systemctl unmask --runtime --quiet $masked; systemctl disable --quiet $masked 2>/dev/null; }
}
trap cleanup EXIT
mkdir -p "$tools"
for unit in $quiet; do
  systemctl cat "$unit" >/dev/null 2>&1 || masked="$masked $unit"
done
# --quiet still prints a line for each unit that does not exist yet.
[ -z "$masked" ] || systemctl mask --runtime --quiet $masked 2>/dev/null

# ---- What the scripts of packages find ----
# apt may have to upgrade a database server that runs. That goes on until relais restarts it, while visitors wait.
for unit in $databases; do ! systemctl --quiet is-active "$unit" || echo "$unit"; done >"$tools/running"
cat >"$tools/systemctl" <<'END'
#!/bin/sh
case " $* " in *' stop '* | *restart' '*)
  for unit; do :; done
  /bin/systemctl show --value --property=Id "$unit" | grep -qxFf "$(dirname "$0")/running" && exit ;;
esac
exec /bin/systemctl "$@"
END
chmod +x "$tools/systemctl" || exit
! grep -qs yes "$marker" || apart=yes
has_server() { [ -x /usr/sbin/mariadbd ] || ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1; }
run_scripts() {
  [ -n "$apart" ] && has_server || { "$@"; return; }
  # There is no network in there.
  [ "$1" = dpkg ] || "$@" --download-only || return
  unshare --net --mount --propagation slave sh -c "$empty_databases" relais "$@"
}

# ---- The installation ----
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l LC_ALL=C.UTF-8
apt="apt-get -q -y -o DPkg::Lock::Timeout=120 -o Dpkg::Use-Pty=0"
apt="$apt -o DPkg::Path=$tools:/usr/sbin:/usr/bin:/sbin:/bin"
keep_settings="-o Dpkg::Options::=--force-confold"
if [ -e "$marker" ]; then
  echo "An earlier installation was cut off: dpkg --configure -a"
  # After a power cut, some packages are unpacked in part, and others lack those that they depend on.
  run_scripts dpkg --configure -a ||
    run_scripts $apt install --fix-broken --no-remove --no-install-recommends $keep_settings || exit
fi
fresh=
# The plan has named the upgrades by these lists, unless they are older. Their files have the times of the mirror.
ls /var/lib/apt/lists/*_Packages* >/dev/null 2>&1 && [ -n "$(find /var/lib/apt/lists -maxdepth 0 -mmin -720)" ] || {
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
echo "$apart" >"$marker"
sync "$marker" "$(dirname "$marker")"
install() {
  add="$apt install --no-install-recommends $keep_settings"
  servers=
  [ -z "$apart" ] ||
    servers=$($add --simulate "$@" | sed -nE 's/^Inst (mariadb-server|postgresql-[0-9]+) .*/\1/p')
  [ -z "$servers" ] || $add --mark-auto $servers || return
  run_scripts $add "$@"
}
install "$@" || { [ -z "$fresh" ] && $apt update && install "$@"; } ||
  { code=$?; dpkg --audit | grep -q . || rm -f "$marker"; exit $code; }
# dpkg syncs what it unpacks. The scripts of packages do not sync the keys and settings that they make.
sync -f /etc /var/lib || exit
rm -f "$marker"
