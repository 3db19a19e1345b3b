# Changes the rules of relais in chains of nftables, and its lines in /etc/nftables.conf.
# $1 `check` or `do`, $2 and $3 the marks of its lines in that file, $4 these lines ('' for none, '-' to leave the file
# unchanged), $5 the new rules, then the chains, `FAMILY TABLE CHAIN`, from which the old rules of relais are removed.
# Nothing is loaded or replaced before nft has checked all of it. Above this text stands the function without_marked.
set -eu
act=$1 begin=$2 end=$3 block=$4 rules=$5
shift 5
work=$(mktemp -d ${run_firewall}.XXXXXX)
new=
trap 'rm -rf "$work" ${new:+"$new"}' EXIT
trap 'exit 143' HUP INT TERM

# Looks up the numbers of the rules here: a reload of the firewall since the plan has changed them.
for chain in "$@"; do
  nft -a list chain $chain | sed -n "s|^.* comment \"relais\" # handle \([0-9]*\)\$|delete rule $chain handle \1|p"
done >"$work/batch"
printf '%s\n' "$rules" >>"$work/batch"
nft -c -f "$work/batch" || { echo 'relais: nft refuses the rules; nothing was changed' >&2; exit 1; }

if [ "$block" != - ]; then
  conf=$(readlink -f /etc/nftables.conf)
  rm -f "$conf".relais.??????
  new=$(mktemp "$conf.relais.XXXXXX")
  without_marked "$begin" "$end" "$conf" >"$new"
  [ -z "$block" ] || printf '%s\n' "$begin" "$block" "$end" >>"$new"
  (cd / && nft -c -f "$new") ||
    { echo "relais: nft refuses $conf with relais's lines; nothing was changed" >&2; exit 1; }
  chmod --reference="$conf" "$new"
  chown --reference="$conf" "$new"
  sync "$new"
fi

[ "$act" = 'do' ] || exit 0
nft -f "$work/batch"
[ -z "$new" ] || { mv -f "$new" "$conf"; new=; }
