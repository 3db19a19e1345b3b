# Made by relais: upgrades this machine to the next release of Debian. See docs/updates.md
#
#   begin      stops the cluster here, keeps it from starting, and installs relais-release.service
#   packages   that service: runs apt. It starts again at a boot, until apt has finished
#   follow     starts that service, and prints its output
#   join       the cluster may start again
#   end        removes what was only needed for the upgrade, and prints the new versions of changed configuration files
#
# Above this text are the versions, such as $debian and $new_debian, $engines, $role (node or arbiter),
# $held (units that must not run half upgraded), and the functions of own-settings.sh and carry-over.sh.
home=/var/lib/relais/release
next=/var/cache/relais-release
log=${run_release}.log
unit=relais-release.service
cluster='corosync.service corosync-qdevice.service pacemaker.service'
export DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none APT_LISTBUGS_FRONTEND=none NEEDRESTART_MODE=l
export LC_ALL=C.UTF-8 UCF_FORCE_CONFFOLD=1
umask 022

set_phase() {
  echo "$new_debian $*" >"$home/phase.new" && sync "$home/phase.new" && mv "$home/phase.new" "$home/phase" &&
    sync "$home"
}
apt() {
  apt-get -q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef \
    -o Dpkg::Options::=--force-confold "$@"
}
configure() { dpkg --force-confdef --force-confold --configure -a; }
units_that_are() { systemctl list-unit-files --no-legend --type=service --state="$1" | cut -d ' ' -f 1 | sort; }

# ---- begin ----
# A start of such a unit is skipped, and counts as done: so the scripts of its package succeed. systemd.unit(5)
hold() {
  file=$home/$1
  shift
  for each; do
    mkdir -p "/etc/systemd/system/$each.d"
    printf '# Made by relais upgrade --release.\n[Unit]\nConditionPathExists=!%s\n[Service]\nTimeoutStopSec=1h\n' \
      "$file" >"/etc/systemd/system/$each.d/zz-relais-release.conf"
  done
}

# $1: the text of this program
begin() {
  set -e
  ! systemctl --quiet is-active "$unit" && ! grep -qsv ' packages$' "$home/phase" || return 0
  mkdir -p "$home"
  if [ ! -e "$home/phase" ]; then
    [ -s "$next/changes" ] && [ -e "$next/words" ] || { echo 'The packages were not downloaded.' >&2; exit 1; }
    rm -rf "$home/next" "$home/switched"
    cp -a "$next/etc/apt" "$home/next"
    cp "$next/words" "$home/words"
    sed -n 's/^removed //p' "$next/changes" | sort >"$home/removed"
    apt-mark showmanual | sort >"$home/manual"
    units_that_are disabled >"$home/disabled"
  fi
  printf '%s\n' "$1" >"$home/program.new"
  sync "$home/program.new"
  mv "$home/program.new" "$home/program"
  # shellcheck disable=SC2086 # lists of units
  { hold hold-services $held; [ "$role" != node ] || hold hold-cluster $cluster; }
  # An sshd whose files were replaced may refuse logins until it is restarted.
  cat >"/etc/systemd/system/$unit" <<END
# Made by relais upgrade --release.
[Unit]
Description=Upgrades this machine to Debian $new_debian
After=network-online.target
Wants=network-online.target

[Service]
Type=exec
ExecStart=/bin/sh $home/program packages
ExecStopPost=-/bin/sh -c 'sshd -t && systemctl --no-block try-restart ssh.service'
StandardOutput=append:$log
StandardError=inherit

[Install]
WantedBy=multi-user.target
END
  systemctl daemon-reload
  systemctl --quiet enable "$unit"
  sync -f "$home"
  set_phase packages
  stop_services
}

stop_services() {
  : >"$home/hold-services"
  : >"$home/hold-cluster"
  sync -f "$home"
  [ "$role" = node ] || return 0
  for each in pacemaker.service corosync-qdevice.service corosync.service $held; do
    case $(systemctl is-active "$each") in
      inactive | failed) ;;
      *) systemctl stop "$each" || return ;;
    esac
  done
}

# ---- packages ----
packages() {
  grep -qs ' packages$' "$home/phase" || exit 0
  stop_services || exit
  [ -z "$(dpkg --audit)$(ls /var/lib/dpkg/updates)" ] || configure
  if [ ! -e "$home/switched" ]; then
    # The release notes begin with the newest packages of the old release.
    [ -d "$home/sources-before" ] || { apt update && apt --fix-broken --with-new-pkgs upgrade; } || exit
    (set -e; save_settings; switch_sources)
    [ -e "$home/switched" ] || { echo 'The settings of this machine could not be saved.' >&2; exit 1; }
  fi
  # The downloaded packages suffice where the mirror does not answer.
  apt update
  # A second run completes what an interruption left.
  upgrade || { configure; upgrade; } || exit
  grep -q "^VERSION_ID=\"$new_debian\"" /etc/os-release || { echo "This is not Debian $new_debian." >&2; exit 1; }
  (set -e; restore_settings; disable_again; rm "$home/hold-services"; sync -f "$home"
    set_phase boot "$(cat /proc/sys/kernel/random/boot_id)")
}

switch_sources() {
  if [ ! -d "$home/sources-before" ]; then
    rm -rf "$home/sources-new"
    mkdir -m 700 "$home/sources-new"
    for each in /etc/apt/sources.list /etc/apt/sources.list.d; do
      [ ! -e "$each" ] || cp -a "$each" "$home/sources-new"
    done
    sync -f "$home"
    mv "$home/sources-new" "$home/sources-before"
  fi
  for each in "$home"/next/sources.list "$home"/next/sources.list.d/*; do
    [ ! -f "$each" ] || cat "$each" >"/etc/apt${each#"$home"/next}"
  done
  [ ! -d "$next/lists" ] || cp -a "$next/lists/." /var/lib/apt/lists/
  sync -f /etc/apt
  : >"$home/switched"
  sync "$home"
}

# shellcheck disable=SC2046 # a list of names
upgrade() {
  apt --print-uris --fix-broken full-upgrade $(cat "$home/words") >${run_release}.printed ||
    { tail -n 12 ${run_release}.printed; apt --fix-broken --no-remove install; return 1; }
  # The mirror may have changed since the admin saw the list.
  more=$(changed_packages <${run_release}.printed | sed -n 's/^removed //p' | sort | comm -23 - "$home/removed" |
    comm -12 - "$home/manual" | grep -v '^lib' | tr '\n' ' ')
  [ -z "$more" ] || { echo "apt would remove more than announced. If that is right: apt-get remove $more"; exit 1; }
  apt --fix-broken full-upgrade $(cat "$home/words")
}

# Packages enable their units again, but the cluster starts these.
disable_again() {
  units_that_are enabled | comm -12 - "$home/disabled" | xargs -r systemctl --quiet disable
}

# ---- The other commands ----
follow() {
  grep -q ' packages$' "$home/phase" || return 0
  systemctl --quiet is-active "$unit" || : >"$log"
  systemctl start "$unit" || return
  pid=$(systemctl show --property=MainPID --value "$unit")
  [ "${pid:-0}" = 0 ] || tail -n +1 -f --pid="$pid" "$log" 2>/dev/null
  grep -q ' packages$' "$home/phase" || return 0
  # Later errors follow from the first one.
  {
    grep -m 1 'No space' "$log"
    grep -m 1 -A 1 '^dpkg: error' "$log"
    grep '^E:' "$log" | tail -n 2
    tail -n 3 "$log"
  } | awk '!seen[$0]++' >&2
  return 1
}

join() {
  set_phase join && rm -f "$home/hold-cluster" || return
  for each in $cluster; do
    ! systemctl --quiet is-enabled "$each" 2>/dev/null || systemctl start "$each" || return
  done
}

end() {
  set -e
  systemctl --quiet disable "$unit" 2>/dev/null || :
  rm -f "/etc/systemd/system/$unit" /etc/systemd/system/*.d/zz-relais-release.conf "$no_main_cluster"
  rmdir /etc/systemd/system/*.service.d 2>/dev/null || :
  systemctl daemon-reload
  rm -rf "$next"
  cd "$home"
  find /etc \( -name '*.dpkg-dist' -o -name '*.ucf-dist' \) -cnewer words 2>/dev/null | sort
  rm -rf hold-* next switched words removed manual disabled pages-* program php phase
}

verb=$1
shift
case $verb in
  begin | packages | follow | join | end) "$verb" "$@" ;;
  *) exit 64 ;;
esac
