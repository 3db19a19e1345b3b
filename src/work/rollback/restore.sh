# Restores on a node what applies saved before they replaced it. $@ are the phases, in order.
# `relais rollback` and the node's own timer run the same text, so it needs only what every node has.
# It continues after an error, prints it, and exits with 1 at the end.
# Above this text stand kept-entries.sh, $sbd_unit, $database_conf, and the functions site_content
# (site_content/commands.py) and servers_reread.
failed=0
fail() { echo "relais: $*" >&2; failed=1; }

# $1 kind; runs the function $2 for each entry of that kind.
each() {
  [ -n "$entries" ] || return 0
  while IFS="$tab" read -r id kind wave state name; do
    [ "$kind" != "$1" ] || "$2"
  done <<END
$entries
END
}

is_active() { systemctl is-active --quiet -- "$1"; }

# ---- Files and folders ----
# Whether $1 is a link to a version of a site's content, or of the package, that no longer exists.
gone() {
  [ -L "$1" ] && case $(readlink -- "$1") in /*) false ;; *) [ ! -e "${name%/*}/$(readlink -- "$1")" ] ;; esac
}

# $2 the link of a site. A first apply may have ended before it installed Python. Then it has brought no site.
content() { { [ ! -e "${2%/*}" ] && [ ! -L "${2%/*}" ]; } || site_content "$@"; }

path_back() {
  kept=$id/snapshot/root$name
  if [ "$state" = absent ]; then
    if [ -d "$name" ] && ! [ -L "$name" ]; then
      fail "$name is a folder now, and stays"
    else
      rm -f -- "$name" || failed=1
    fi
    return
  fi
  ! same "$kept" "$name" || return 0
  # The history has no old keys of confirmed applies, so the current key stays.
  case $name in */authkey | */authkey.relais-next) [ -e "$kept" ] || return 0 ;; esac
  case $name in
    /srv/relais/* | "$package")
      if gone "$kept"; then fail "the content of ${name%/*} from then is not there any more"; return; fi ;;
  esac
  mkdir -p -- "${name%/*}"
  if ! cp -a -- "$kept" "$name.relais-back"; then
    fail "$name can't be put back"; rm -f -- "$name.relais-back"; return
  fi
  [ -L "$kept" ] || sync -- "$name.relais-back"
  if ! mv -fT -- "$name.relais-back" "$name" 2>/dev/null; then
    # A file that is a mount point can't be replaced, only overwritten.
    cat <"$kept" >"$name" || fail "$name can't be put back"
    rm -f -- "$name.relais-back"
  fi
  case $name in /srv/relais/*/current) content back "$name" || fail "the files of ${name%/*} can't be put back" ;; esac
}

# Programs need their modules and their settings. So what an apply has deleted of these returns first,
# and what it has added goes last.
package=/usr/local/lib/relais/python/current
first_back() { case $name in /usr/local/lib/relais/* | /etc/relais/*) [ -e "$name" ] || path_back ;; esac; }
is_added() { case $name,$state in "$package,absent" | /etc/relais/*,absent) ;; *) false ;; esac; }
usual_back() { is_added || path_back; }
last_back() { ! is_added || path_back; }

folder_back() {
  kept=$id/snapshot/root$name
  case $name in /var/lib/pacemaker/*)
    # Pacemaker writes there while it runs. Its configuration is restored by its own commands.
    ! is_active pacemaker.service || return 0 ;;
  esac
  if [ "$state" = absent ]; then
    # Pacemaker can't create its own folder, so only the content is deleted.
    case $name in
      */..*) fail "$name is no folder that relais makes, and stays" ;;
      /var/lib/pacemaker/?*) find "$name" -mindepth 1 -delete ;;
      /srv/relais/?*) content away "$name/current" || failed=1 ;;
      /etc/firewalld/?*) rm -rf -- "$name" ;;
      *) fail "$name is no folder that relais makes, and stays" ;;
    esac
    return
  fi
  ! diff -rq -- "$kept" "$name" >/dev/null 2>&1 || return 0
  if [ -d "$kept/brought" ]; then
    # If others write there, the backup has only the files of relais, and theirs stay.
    mkdir -p -- "$name" && cp -a -- "$kept/." "$name/" && content back "$name/current" || fail "$name can't be put back"
    return
  fi
  rm -rf -- "$name.relais-back" "$name.relais-gone"
  cp -a -- "$kept" "$name.relais-back" && sync -f -- "$name.relais-back" || { fail "$name can't be put back"; return; }
  [ ! -e "$name" ] || mv -T -- "$name" "$name.relais-gone"
  mv -T -- "$name.relais-back" "$name"
  rm -rf -- "$name.relais-gone"
  # The copy is newer than its mark, which would mean that it was changed.
  # So the mark is renewed, unless the version was changed before.
  for mark in "$name"/versions/*.complete; do
    version=${mark%.complete}
    [ -d "$version" ] && [ -z "$(find "$version" -newer "$mark" -print -quit)" ] && touch -c -- "$mark"
  done
}

new_folder_back() {
  [ "$state" = absent ] || return 0
  case $name in
    */..*) ;;
    /srv/relais/?*) content away "$name/current" || failed=1; rmdir /srv/relais 2>/dev/null ;;
  esac
  return 0
}

# ---- Units and addresses ----
# sbd starts and stops with Corosync. systemd refuses to start it alone.
by_itself() { [ "$name" = "$sbd_unit" ]; }
stopping() {
  ! by_itself || return 0
  case $state in *,active | *,activating | *,reloading) of_another "$name" || return 0 ;; esac
  ! is_active "$name" || units="$units $name"
}
starting() {
  ! by_itself || return 0
  # It may have run on after an earlier apply had removed its file. Nothing can start it again.
  [ "$(systemctl show --property=LoadState --value -- "$name" 2>/dev/null)" != not-found ] || return 0
  ! is_timed_run "$name" "${state#*,}" || return 0
  case $state in *,active | *,activating | *,reloading) is_active "$name" || units="$units $name" ;; esac
}

# Without a cluster, this node has again what it had set itself: see subjects/address/boot-address.ts.
# Pacemaker has removed it at its stop.
own_addresses_back() {
  own=/var/lib/relais/own-addresses
  [ -s "$own" ] && ! is_active pacemaker.service &&
    ! systemctl --quiet is-enabled pacemaker.service 2>/dev/null || return 0
  while read -r address nic; do
    ip address replace "$address" dev "$nic" || fail "$address can't be put back"
  done <"$own"
  rm -f "$own"
}

enabling() {
  now=$(systemctl is-enabled -- "$name" 2>/dev/null)
  case ${state%,*},$now in
    enabled,enabled | enabled,alias | masked,masked) ;;
    enabled,*) systemctl --quiet enable -- "$name" || failed=1 ;;
    masked,*) systemctl --quiet mask -- "$name" || failed=1 ;;
    disabled,enabled | not-found,enabled) systemctl --quiet disable -- "$name" || failed=1 ;;
  esac
  # It has stopped already. Its mark would keep the jobs from running.
  case $name,${state%,*} in
    relais-current.service,not-found) rm -f "$run_behind/files"; nft delete table inet relais_behind 2>/dev/null ;;
  esac
}

# ---- The firewall ----
# Prints the saved rules of iptables in $1, but with the containers' lines of the present ones, which are on stdin.
with_containers() {
  awk -v own="$of_containers" '
    /^[*]/ { table = $0 }
    !is_saved { if ($0 ~ own) present[table] = present[table] $0 "\n"; next }
    /^(-A|COMMIT)/ { printf "%s", present[table]; present[table] = "" }
    $0 !~ own' - is_saved=1 "$1"
}

rules_back() {
  for kept in "$id"/snapshot/firewall/nft.*; do
    [ -f "$kept" ] || continue
    family=${kept##*/nft.}
    table=${family#*.}
    family=${family%%.*}
    ! is_of_moment "$table" || continue
    now=$(nft -s list table "$family" "$table" 2>/dev/null | without_containers)
    [ "$now" != "$(without_containers <"$kept")" ] || continue
    # One transaction, so that the rules are active all the time.
    { echo "table $family $table"; echo "delete table $family $table"; cat "$kept"; } | nft -f - ||
      fail "nft does not take back the table $family $table"
  done
  for tool in iptables-nft ip6tables-nft iptables-legacy ip6tables-legacy; do
    kept=$id/snapshot/firewall/$tool
    [ -s "$kept" ] || continue
    [ "$("$tool-save" 2>/dev/null | without_containers)" != "$(without_containers <"$kept")" ] || continue
    "$tool-save" 2>/dev/null | with_containers "$kept" | "$tool-restore" ||
      fail "$tool-restore does not take back its rules"
  done
  if is_active firewalld.service; then
    firewall-cmd --quiet --reload || fail 'firewalld does not read its zones anew'
  fi
}

# ---- Servers that read their configuration again ----
has() { printf '%s\n' "$entries" | grep -q "^[^$tab]*$tab$1$tab.*$tab$2"; }

# $1 the name of a server for people, $2 the folder of its configuration, $3 its unit, $4 the command that tests it.
rereads() {
  has path "$2/" || return 0
  is_active "$3" || return 0
  if output=$(eval "$4" 2>&1); then
    systemctl reload "$3" || fail "$1 does not read its configuration anew"
  else
    fail "$1 does not take its configuration: $output"
  fi
}

php_rereads() {
  for fpm in /usr/sbin/php-fpm[0-9]*; do
    rereads PHP "/etc/php/${fpm##*php-fpm}" "php${fpm##*php-fpm}-fpm.service" "$fpm -t"
  done
}

# A quorum device reads its settings only when it starts.
device_restarts() {
  has "unit$tab"device corosync-qdevice.service || return 0
  ! is_active corosync-qdevice.service || systemctl restart corosync-qdevice.service ||
    fail 'corosync-qdevice does not start anew'
}

corosync_rereads() {
  has path /etc/corosync/corosync.conf || return 0
  # The second call applies the timers of the new token: see corosync-reload.ts.
  ! is_active corosync.service || corosync-cfgtool -R >/dev/null 2>&1 ||
    corosync-cfgtool -R >/dev/null || fail 'Corosync does not read its configuration anew'
}

# ---- The users of sites: see subjects/site-users ----
users=/usr/local/lib/relais/site-users users_file=/etc/relais/site-users.json

# Runs before and after the files are restored, which may remove the program, or bring it.
users_back() {
  [ "$name" = "$users_file" ] && [ -x "$users" ] || return 0
  kept=$id/snapshot/root$name
  [ "$state" != absent ] || kept=/dev/null
  "$users" set <"$kept" >&2 || fail 'the sites do not get their former users'
}

# The program stops the copies of folders that get another owner.
users_switch() {
  has path "$users_file" || return 0
  [ ! -e "$users_file" ] || "$users" switch >&2 || fail 'the sites do not get their former users'
  for file in /etc/relais/files/*.xml; do
    [ ! -e "$file" ] || systemctl start "relais-files@$(basename "$file" .xml).service" || failed=1
  done
}

# ---- The phases ----
for phase; do
  case $phase in
    stop)
      units=
      each unit stopping
      # systemd stops Pacemaker before Corosync, because Pacemaker depends on it.
      [ -z "$units" ] || systemctl stop $units || fail "could not stop$units" ;;
    files)
      member=
      [ ! -e "$database_conf" ] || member=yes
      each path users_back
      each path first_back
      each path usual_back
      each path last_back
      each folder folder_back
      each new-folder new_folder_back
      each path users_back
      ! has path /etc/systemd/ || systemctl daemon-reload
      # Without that file, MariaDB belongs to no group. After a restart it continues alone, with all its data.
      if [ -n "$member" ] && [ ! -e "$database_conf" ] && is_active mariadb.service; then
        systemctl restart mariadb.service || fail 'MariaDB does not start without the other nodes'
      fi ;;
    firewall) each firewall rules_back ;;
    enable) each unit enabling ;;
    start)
      units=
      each unit starting
      [ -z "$units" ] || systemctl start $units || fail "could not start$units"
      own_addresses_back ;;
    servers)
      servers_reread
      php_rereads
      users_switch ;;
    corosync)
      corosync_rereads
      device_restarts ;;
    *) fail "no such phase: $phase" ;;
  esac
done
exit "$failed"
