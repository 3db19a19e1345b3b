# Creates the folder of an apply on a node, with a backup of what it will replace.
# The folder gets its final name only when it is complete.
# $1 the folder of the history, $2 the id, $3 to $5 the lengths of about.json, relais.yaml and plan.txt on stdin.
# The request follows them: a line `KIND<TAB>WAVE<TAB>NAME` for each thing to save. Prints nothing.

# Older applies are deleted, unless their rollback timer is still set.
most=20
set -eu
umask 077
mkdir -p "$1"
chmod 0700 "$1"
cd "$1"
rm -rf .new.*
new=.new.$2
mkdir "$new"
cd "$new"
head -c "$3" >about.json
head -c "$4" >relais.yaml
head -c "$5" >plan.txt
set +e

# Saves what the apply will replace. Fails if a backup could not be made.
# A line of the manifest is `KIND<TAB>WAVE<TAB>STATE<TAB>NAME`.
# STATE is `kept`, `absent` or `left`, or for a unit `ENABLED,ACTIVE`.
tab=$(printf '\t')
mkdir -p snapshot/root
note() { printf '%s\t%s\t%s\t%s\n' "$kind" "$wave" "$1" "$name" >>snapshot/manifest; }
keep() {
  if [ -e "$name" ] || [ -L "$name" ]; then
    # Uses tar, because cp --parents of coreutils 9.1 (Debian 12) cannot create the folders above.
    # Files that others write into a site's folder need no backup, because they always stay.
    case $name in
      /srv/relais/*) set -- --exclude="${name#/}/live" --exclude="${name#/}/live.from" --exclude="${name#/}/kept" ;;
      *) set -- ;;
    esac
    tar -C / -cf - "$@" -- "${name#/}" | tar -C snapshot/root -xpf - || exit 1
    [ -e "snapshot/root$name" ] || [ -L "snapshot/root$name" ] || exit 1
    note kept
  else
    note absent
  fi
}
rules() {
  mkdir snapshot/firewall
  command -v nft >/dev/null && nft list tables 2>/dev/null | while read -r _ family table; do
    nft -s list table "$family" "$table" >"snapshot/firewall/nft.$family.$table" 2>snapshot/firewall/output || continue
    # Tables of a firewall manager are restored by the manager. nft cannot restore rules of iptables.
    if grep -qsE 'managed by iptables|^[[:space:]]*flags .*owner|[[:space:]]xt (match|target)|# xt_' \
      "snapshot/firewall/nft.$family.$table" "snapshot/firewall/output" || [ "$table" = firewalld ] ||
      [ "$table" = relais_door ] || [ "$table" = relais_rehearsal ]; then
      rm "snapshot/firewall/nft.$family.$table"
    fi
  done
  rm -f snapshot/firewall/output
  for tool in iptables-nft ip6tables-nft iptables-legacy ip6tables-legacy; do
    command -v "$tool-save" >/dev/null || continue
    # A query of the old backend would create its tables.
    case $tool in
      iptables-legacy) [ -s /proc/net/ip_tables_names ] || continue ;;
      ip6tables-legacy) [ -s /proc/net/ip6_tables_names ] || continue ;;
    esac
    "$tool-save" 2>/dev/null | grep -v '^#' >"snapshot/firewall/$tool"
    [ -s "snapshot/firewall/$tool" ] || rm "snapshot/firewall/$tool"
  done
  note kept
}
: >snapshot/manifest
while IFS="$tab" read -r kind wave name; do
  case $kind in
    path | folder) keep ;;
    new-folder) if [ -e "$name" ]; then note left; else note absent; fi ;;
    unit)
      enabled=$(systemctl is-enabled -- "$name" 2>/dev/null)
      active=$(systemctl is-active -- "$name" 2>/dev/null)
      note "${enabled:-not-found},${active:-inactive}" ;;
    firewall) rules ;;
    *) echo "relais: no such kind of thing to keep: $kind" >&2; exit 64 ;;
  esac
done
# Always saves the CIB.
if systemctl is-active --quiet pacemaker.service; then
  cibadmin --query 2>/dev/null | gzip -c >snapshot/cib.xml.gz
fi

set -e
cd ..
sync -f "$new"
mv "$new" "$2"
sync .
for old in [0-9]*; do echo "$old"; done | sort | head -n "-$most" | while read -r old; do
  [ -e "$old/armed" ] || rm -rf "$old"
done
