# Compares a node with what applies saved there.
# For each entry that differs it prints `=<TAB>NUMBER<TAB>add|change|remove|gone|another`, counted from 0,
# and then the differing lines after a `|`. `another`: the unit runs now and ran before, but for another cluster.
# Above this text stands kept-entries.sh, and what makes the temporary folder $work.
number=-1
told() { printf '=\t%s\t%s\n' "$number" "$1"; }
lines() { diff -u -- "$1" "$2" 2>/dev/null | tail -n +3 | head -n 60 | sed 's/^/|/'; }
is_there() { [ -e "$1" ] || [ -L "$1" ]; }
# Only shows the content of files that all users may read.
is_public() { [ -f "$1" ] && [ -n "$(find "$1" -prune -perm -004)" ]; }
secret() { cmp -s -- "$1" "$2" || echo '|content *** → ***'; }

# ---- A function for each kind of entry ----
look_path() {
  kept=$id/snapshot/root$name
  if [ "$state" = absent ]; then ! is_there "$name" || told remove; return; fi
  ! same "$kept" "$name" || return 0
  if [ -L "$kept" ]; then
    to=$(readlink -- "$kept")
    case $to in /*) ;; *) case $name in /srv/relais/*) [ -e "${name%/*}/$to" ] || { told gone; return; } ;; esac ;; esac
  fi
  if is_there "$name"; then told change; else told add; fi
  if [ -L "$kept" ] || [ -L "$name" ]; then
    [ ! -L "$name" ] || echo "|--> $(readlink -- "$name")"
    [ ! -L "$kept" ] || echo "|+-> $(readlink -- "$kept")"
    return
  fi
  # The differences of relais's own records are not shown.
  case $name in
    /var/lib/relais/*) ;;
    *)
      if is_public "$name" && is_public "$kept"; then
        lines "$name" "$kept"
      elif [ -f "$name" ]; then
        secret "$name" "$kept"
      fi ;;
  esac
  [ ! -e "$name" ] || {
    stat -c 'mode %a, owner %U:%G' -- "$name" >"$work/now"
    stat -c 'mode %a, owner %U:%G' -- "$kept" >"$work/kept"
    cmp -s "$work/now" "$work/kept" || { sed 's/^/|-/' "$work/now"; sed 's/^/|+/' "$work/kept"; }
  }
}

# Files that others write into the folder of a site have no backup and stay.
# The copy by rsync of earlier versions writes its notes as soon as its timer is back.
written_by_others() {
  case $name in
    /srv/relais/*) echo '-x live -x live.from -x kept' ;;
    /var/lib/relais/sync) echo '--exclude=known_hosts* --exclude=trouble* --exclude=_*' ;;
  esac
}
is_made() { case $1 in /srv/relais/*) is_there "$1/current" ;; *) [ -e "$1" ] ;; esac; }

look_folder() {
  kept=$id/snapshot/root$name
  # shellcheck disable=SC2046 # written_by_others prints options
  if [ "$state" = absent ]; then [ -z "$(ls -A -- "$name" 2>/dev/null)" ] || told remove
  elif ! diff -rq $(written_by_others) -- "$kept" "$name" >/dev/null 2>&1; then told change; fi
}

look_unit() {
  enabled=$(systemctl is-enabled -- "$name" 2>/dev/null)
  active=$(systemctl is-active -- "$name" 2>/dev/null)
  word() { case $1 in enabled | masked) printf '%s' "$1" ;; *) printf disabled ;; esac; }
  runs() {
    ! is_timed_run "$name" "$1" || set -- inactive
    case $1 in active | activating | reloading) printf running ;; *) printf stopped ;; esac
  }
  now="$(word "$enabled"), $(runs "$active")"
  kept="$(word "${state%,*}"), $(runs "${state#*,}")"
  if of_another "$name" && [ "$(runs "$active") $(runs "${state#*,}")" = 'running running' ]; then
    told another
    printf '|-%s, for the cluster %s\n|+%s, for the cluster %s\n' "$now" \
      "$(cluster_in "$corosync_conf")" "$kept" "$(cluster_in "$kept_conf")"
  elif [ "$now" != "$kept" ]; then
    told change
    printf '|-%s\n|+%s\n' "$now" "$kept"
  fi
}

look_rules() {
  : >"$work/lines"
  for kept in "$id"/snapshot/firewall/nft.*; do
    [ -f "$kept" ] || continue
    family=${kept##*/nft.}
    table=${family#*.}
    ! is_of_moment "$table" || continue
    nft -s list table "${family%%.*}" "$table" 2>/dev/null | without_containers >"$work/now"
    without_containers <"$kept" >"$work/kept"
    lines "$work/now" "$work/kept" >>"$work/lines"
  done
  for tool in iptables-nft ip6tables-nft iptables-legacy ip6tables-legacy; do
    [ -s "$id/snapshot/firewall/$tool" ] || continue
    "$tool-save" 2>/dev/null | without_containers >"$work/now"
    without_containers <"$id/snapshot/firewall/$tool" >"$work/kept"
    lines "$work/now" "$work/kept" >>"$work/lines"
  done
  [ ! -s "$work/lines" ] || { told change; cat "$work/lines"; }
}

# ---- All entries ----
[ -z "$entries" ] || while IFS="$tab" read -r id kind wave state name; do
  number=$((number + 1))
  case $kind in
    path) look_path ;;
    folder) look_folder ;;
    new-folder) if [ "$state" = absent ] && is_made "$name"; then told remove; fi ;;
    unit) look_unit ;;
    firewall) look_rules ;;
  esac
done <<END
$entries
END
:
