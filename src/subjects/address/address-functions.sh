# The functions that the agents ocf:relais:address and ocf:relais:provider-address share.
# A rollback keeps a new agent, and not the Python package. So setting and removing an address needs nothing of that.
more=$OCF_RESKEY_more state=${HA_RSCTMP:-/run}
# Has the further addresses from the start to the stop.
held_list=$state/relais-address-$OCF_RESOURCE_INSTANCE
# Exists from the first moment of a live move to its end, for the hand-over and /usr/local/lib/relais/health.
sends=$state/relais-sends-$OCF_RESOURCE_INSTANCE
# Exists while the address moves away live, once the next node may begin.
leaving=$state/relais-leaving-$OCF_RESOURCE_INSTANCE
# Holds the interface of the visitors. /usr/local/lib/relais/health sends them to another node while it has no link.
interface_file=$state/relais-interface-$OCF_RESOURCE_INSTANCE

# ---- Whether the address is here ----
# The other functions use this address.
choose_ip() { ip=$1; case $ip in *:*) family=-6 all=128 ;; *) family=-4 all=32 ;; esac; }

# Sets nic to the interface that has the address now, and prefix to its own there:
# a machine that set it before the cluster may have another one. Fails if there is none.
held() {
  line=$(ip -o "$family" address show to "$ip/$all") && [ -n "$line" ] || return 1
  line=${line#*: }
  nic=${line%% *} line=${line#*/}
  prefix=${line%% *}
}

# Also tells whether this node has the address, but starts no program, because a monitor runs every two seconds.
# The kernel lists its own IPv4 addresses here, but also those of a provider, which every node accepts.
is_local() {
  [ "$family" = -4 ] || return 1
  network=
  while read -r sign value rest; do
    [ "$network:$sign:$rest" != "$ip:/32:LOCAL" ] || return 0
    network=$value
  done </proc/net/fib_trie
  return 1
}

# Prints the further addresses that the resource had at its start or its last reload, and no longer has.
list_dropped() {
  # shellcheck disable=SC2013 # Words are meant.
  for address in $(cat "$held_list" 2>/dev/null); do
    case " $more " in *" $address "*) ;; *) echo "$address" ;; esac
  done
}

# ---- The parts that move with the address: /usr/local/lib/relais/python/current/relais/hand_over/order.py ----
move=/usr/local/lib/relais/move
has_parts() { [ -e "/etc/relais/moves/$OCF_RESKEY_ip.json" ] && [ -x $move ]; }

# Only the actions of a live move may fail. The others get a second attempt.
hand_over() {
  has_parts || return 0
  case $1 in *-live) $move "$1" ;; *) $move "$1" || $move "$1" || true ;; esac
}

# Reads of MariaDB wait for the rows that another node has acknowledged.
await_rows() {
  [ ! -x /usr/local/lib/relais/await-rows ] || /usr/local/lib/relais/await-rows "$1" "$OCF_RESKEY_ip" >&2 || true
}

# $1 is the action: start or migrate_from.
begin_arrival() {
  await_rows arrive
  if [ "$1" = start ]; then hand_over arrive; else hand_over arrive-live || exit 1; fi
}

begin_departure() {
  held || exit 1
  : >"$sends"
  await_rows leave
}

# `relais move` has left its constraint if all nodes lost their power meanwhile.
end_old_move() {
  grep -qs "id=\"relais-moves-$OCF_RESOURCE_INSTANCE\"" /var/lib/pacemaker/cib/cib.xml || return 0
  timeout 5 cibadmin --delete --scope constraints --xml-text "<rsc_location id='relais-moves-$OCF_RESOURCE_INSTANCE'/>"
}

# ---- Metadata ----
describe_ip() {
  cat <<END
<parameter name="ip" unique="1" required="1">
  <longdesc lang="en">The address.</longdesc>
  <shortdesc lang="en">address</shortdesc>
  <content type="string"/>
</parameter>
END
}

describe_nic() {
  cat <<END
<parameter name="nic">
  <longdesc lang="en">The interface; found from the routes where it is left out.</longdesc>
  <shortdesc lang="en">interface</shortdesc>
  <content type="string"/>
</parameter>
END
}
