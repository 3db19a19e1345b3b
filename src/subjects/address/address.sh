#!/bin/sh
# Made by relais: addresses for visitors that move together, OCF resource agent (ocf:relais:address).
first=$OCF_RESKEY_ip/$OCF_RESKEY_cidr_netmask/$OCF_RESKEY_nic more=$OCF_RESKEY_more
tools=/usr/libexec/heartbeat; [ -d "$tools" ] || tools=/usr/lib/heartbeat
dropins=/run/systemd/network state=${HA_RSCTMP:-/run}
held_list=$state/relais-address-$OCF_RESOURCE_INSTANCE
# $moving exists while the address moves here live, $leaving while it moves away live.
moving=$state/relais-moving-$OCF_RESOURCE_INSTANCE leaving=$state/relais-leaving-$OCF_RESOURCE_INSTANCE
# Exists from the first moment of a live move to its end, for the hand-over and /usr/local/lib/relais/health.
sends=$state/relais-sends-$OCF_RESOURCE_INSTANCE
# Exists while the address is here before its parts. $marks lists the gates and marks of that move, on both nodes.
arriving=/run/relais-arriving-$OCF_RESKEY_ip marks=/run/relais-moves/$OCF_RESKEY_ip.marks
# Holds the interface of the visitors. /usr/local/lib/relais/health sends them to another node while it has no link.
interface_file=$state/relais-interface-$OCF_RESOURCE_INSTANCE
# While it exists, Apache and nginx end each connection with its next answer: see src/subjects/websites/.
closing=/run/relais-closing

# ---- The addresses of the resource ----
# $1 is address/prefix/interface, or address/prefix. The functions below use this address.
choose() {
  ip=${1%%/*} prefix=${1#*/}
  case $prefix in */*) nic=${prefix#*/} prefix=${prefix%%/*} ;; *) nic= ;; esac
  case $ip in
    # The node's own connections must not use this address, because they would break when it moves (RFC 6724, rule 3).
    *:*) family=-6 all=128 how='preferred_lft 0' tool=$tools/send_ua ;;
    *) family=-4 all=32 how='brd +' tool=$tools/send_arp ;;
  esac
  announcer=$state/relais-announcer-$ip.pid
}
# Names in nftables have no dots and no colons.
name_table() { table=relais_$(printf %s "$ip" | tr -c '[:alnum:]' _); }

# Runs a function for each address. Only a failure of the first one ends the agent.
# The next monitor tries the others again.
each() {
  for address in "$first" $more; do
    choose "$address"
    "$@" || { code=$?; [ "$address" != "$first" ] || exit "$code"; }
  done
}

# Sets nic to the interface that has the address now, and prefix to its own there:
# a machine that set it before the cluster may have another one. Fails if there is none.
held() {
  line=$(ip -o "$family" address show to "$ip/$all") && [ -n "$line" ] || return 1
  line=${line#*: }
  nic=${line%% *} line=${line#*/}
  prefix=${line%% *}
}

# Also tells whether this node has the address, but starts no program, because a monitor runs every two seconds.
# The kernel lists its own IPv4 addresses here.
is_local() {
  [ "$family" = -4 ] || return 1
  network=
  while read -r sign value rest; do
    [ "$network:$sign:$rest" != "$ip:/32:LOCAL" ] || return 0
    network=$value
  done </proc/net/fib_trie
  return 1
}

# Sets nic to the interface with the smallest network that contains the address.
find_nic() {
  [ -z "$nic" ] || return 0
  best=-1
  routes=$(ip -o "$family" route show match "$ip")
  while read -r network dev name rest; do
    case $network:$dev in */*:dev) ;; *) continue ;; esac
    [ "${network#*/}" -le "$best" ] || { best=${network#*/} nic=$name; }
  done <<END
$routes
END
  [ -n "$nic" ] || { echo "no interface of this node is in the network of $ip" >&2; return 1; }
}

# Nodes in two places have the address in a tunnel, without ARP. Their doors send visitors there: src/subjects/door/
in_tunnel() { [ "$OCF_RESKEY_nic" = relais0 ]; }
door() { ! in_tunnel || /usr/local/lib/relais/door "$@" >&2; }

# ---- Adding an address, and announcing it ----
# Whether an announcement is still running. A monitor can run right after a start.
announcing() {
  [ -s "$announcer" ] && { read -r pid <"$announcer" || [ -n "$pid" ]; } &&
    read -r name 2>/dev/null <"/proc/$pid/comm" && [ "$name" = "${tool##*/}" ]
}

# $1 the number of announcements, $2 the pause between them in milliseconds.
announce() {
  ! in_tunnel || return 0
  if [ "$family" = -4 ]; then
    "$tool" -i "$2" -r "$1" -p "$announcer" "$nic" "$ip" auto not_used not_used >/dev/null 2>&1 </dev/null &
  else
    "$tool" -i "$2" -c "$1" "$ip" "$prefix" "$nic" >/dev/null 2>&1 </dev/null &
    echo $! >"$announcer"
  fi
}

# When systemd-networkd restarts, it deletes addresses of others, unless the file of the interface prevents it
# (systemd.network(5)).
networkd_keeps() {
  systemctl is-active --quiet systemd-networkd.service || return 0
  file=$(networkctl --no-pager status "$nic" | sed -n 's/^ *Network File: *//p')
  case $file in *.network) ! grep -q '^ *KeepConfiguration *=' "$file" || return 0 ;; *) return 0 ;; esac
  mkdir -p "$dropins/${file##*/}.d"
  printf '[Network]\nKeepConfiguration=static\n' >"$dropins/${file##*/}.d/relais-$ip.conf"
}

# After a lost carrier, the systemd-networkd of Debian 12 adds the node's own address behind this one. The node's
# connections then come from this one, which the firewalls and databases of the other machines do not let in.
stay_secondary() {
  [ "$family" = -4 ] && [ -e /run/systemd/netif/state ] && [ ! -e "$leaving" ] && held || return 0
  case $line in 32\ * | *\ secondary\ *) return 0 ;; esac
  # Two service addresses would change places for ever.
  ip -o -4 address show dev "$nic" to "$ip/$prefix" secondary | sed -n "s|.* inet \(.*\)/$prefix .*|_addr: \1\$|p" |
    grep -qsf - /etc/corosync/corosync.conf || return 0
  # Without this, the kernel deletes all addresses of a network with its first one.
  promote=/proc/sys/net/ipv4/conf/$nic/promote_secondaries
  grep -qs 1 "$promote" || { echo 1 >"$promote"; } 2>/dev/null || return 0
  # The node has the address at every moment.
  ip -force -batch - <<END
address replace $ip/32 dev $nic
address delete $ip/$prefix dev $nic
address add $ip/$prefix $how dev $nic
address delete $ip/32 dev $nic
END
}

# $1 is a further option of ip(8) for IPv6. IPv4 is announced at once, and does not wait for IPv6.
add() {
  find_nic || return
  [ "$family" = -6 ] || set --
  said=$(ip "$family" address "${verb:-add}" "$ip/$prefix" $how dev "$nic" $1 2>&1) || held ||
    { echo "$said" >&2; return 1; }
  [ "$family" = -6 ] || announce 5 200
  networkd_keeps >/dev/null 2>&1 </dev/null &
}

# Waits until the search for duplicates of an IPv6 address has ended (RFC 4862, 5.4). Before that, it must not be used.
settle() {
  [ "$family" = -6 ] || return 0
  while case $(ip -o -6 address show to "$ip/128") in
    *dadfailed*) leave; echo "$ip is held by another host" >&2; return 1 ;;
    *tentative*) ;;
    *) false ;;
  esac; do sleep 0.05; done
  held && announce 5 200
}

# ---- A live move: visitors and their connections ----
# Passes the packets of existing connections on to the old node until it releases the address.
# This node does not know them, and would reset them.
lead_on() {
  ! in_tunnel || return 0
  name_table
  find_nic && ip neighbour replace "$ip" dev "$nic" use || return 0
  for wait in 1 2 3 4 5 6 7 8 9 10; do
    case $(ip neighbour show "$ip" dev "$nic") in *lladdr*) break ;; esac
    sleep 0.02
  done
  former=$(ip neighbour show "$ip" dev "$nic" | sed -n 's/.*lladdr \([^ ]*\).*/\1/p')
  [ -n "$former" ] && read -r own <"/sys/class/net/$nic/address" || return 0
  case $family in -4) l3=ip type=ipv4_addr ;; *) l3=ip6 type=ipv6_addr ;; esac
  nft -f - <<END
table netdev $table
delete table netdev $table
table netdev $table {
  set begun_here { type $type . inet_service; size 65535; flags dynamic,timeout; timeout 1m; }
  set led_on { type $type; flags timeout; elements = { $ip timeout 30s } }
  chain visitors {
    type filter hook ingress device "$nic" priority -500;
    $l3 daddr != $ip accept
    tcp flags & (syn | ack) == syn update @begun_here { $l3 saddr . tcp sport } accept
    $l3 saddr . tcp sport @begun_here accept
    $l3 daddr @led_on meta l4proto tcp ether saddr set $own ether daddr set $former fwd to "$nic"
  }
}
END
}

# The address comes before its parts. Only the web server has gates, so connections to other ports wait.
admit() {
  : >"$arriving"
  choose "$first"
  name_table
  nft -f - <<END || exit 1
table inet $table {
  set gated { type inet_service; elements = { 80, 443 }; }
  chain visitors {
    type filter hook prerouting priority -400;
    $(each print_hold)
  }
}
END
  each lead_on
  each add_early
}
print_hold() {
  case $family in -4) l3=ip ;; *) l3=ip6 ;; esac
  echo "$l3 daddr $ip tcp dport != @gated tcp flags & (syn | ack) == syn drop"
}
# The lifetime shows relais that the service is not here yet.
add_early() { how="${how%preferred_lft 0} valid_lft 600 preferred_lft 0"; add nodad && settle; }

remove_gates() {
  [ ! -e "$marks" ] || { xargs -r -d '\n' rm -f <"$marks"; rm -f "$marks"; }
  [ -e "$arriving" ] || return 0
  choose "$first"
  name_table
  nft delete table inet "$table"
  rm -f "$arriving"
}

give_up() {
  # The lifetime shows relais that this node is releasing the address.
  # It also removes the address if this agent is killed.
  # shellcheck disable=SC2046
  held && ip "$family" address change "$ip/$prefix" dev "$nic" valid_lft 20 preferred_lft 0 $(route_stays)
  hush
}

# Stops all announcements of the address by this node (ARP, RFC 826; neighbour discovery, RFC 4861).
hush() {
  name_table
  quiet_announcer
  case $family in
    -4) nft "table arp $table {
      chain in { type filter hook input priority 0; arp daddr ip $ip drop; }
      chain out { type filter hook output priority 0; arp saddr ip $ip drop; }
    }" ;;
    *) nft "table ip6 $table {
      chain out {
        type filter hook output priority 0;
        ip6 saddr $ip icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } drop;
      }
    }" ;;
  esac
}
# With IPv6, the route to the network would get that lifetime, too, although the node's own address needs it.
route_stays() {
  [ "$family" = -4 ] || [ "$(ip -o -6 address show dev "$nic" to "$ip/$prefix" | wc -l)" -lt 2 ] || echo noprefixroute
}
forget_rules() { name_table; for kind in netdev arp ip6; do nft delete table "$kind" "$table"; done 2>/dev/null; true; }
quiet_announcer() {
  [ ! -s "$announcer" ] || { read -r pid <"$announcer"; kill "$pid" 2>/dev/null; rm -f "$announcer"; }
}

# Has the web servers end their connections between two requests.
# Otherwise a visitor's next request on an open connection would be cut off.
end_connections() {
  # An empty one is that of /usr/local/lib/relais/while-visitors-wait.
  [ ! -s "$closing" ] || return 0
  echo leaves >"$closing"
  ! systemctl is-active --quiet haproxy.service || systemctl reload --no-block haproxy.service
  # A reload ends HTTP/2, too. But it closes idle connections at once, where a request may just be on its way.
  # So nginx first gets the 5 seconds for which Apache keeps them.
  systemctl is-active --quiet nginx.service || return 0
  setsid sh -c 'sleep 5; [ ! -e "$1" ] || systemctl reload --no-block nginx.service' sh "$closing" </dev/null 9>&- &
}

# Prints a line while a connection to the address is in use: there are unsent or unread bytes,
# or there were some in the last seconds. A request may be at work, or the next one may come.
# Servers close a connection that nobody uses for 5 seconds.
at_work() {
  case $family in -4) from=$ip ;; *) from="[$ip]" ;; esac
  ss -HtnOi state syn-recv state established state close-wait state fin-wait-1 state last-ack src "$from" | awk '{
    sent = read = 0 # ss leaves a zero out
    for (i = 6; i <= NF; i++) {
      split($i, part, ":"); if (part[1] == "lastsnd") sent = part[2]; if (part[1] == "lastrcv") read = part[2]
    }
    if ($2 + $3 > 0 || sent < 6000 || read < 6000) { print; exit }
  }'
}

# Prints a line for each completed live move. Pacemaker records it before it stops the address on the old node.
arrivals() {
  cibadmin --query \
    --xpath "//lrm_resource[@id='$OCF_RESOURCE_INSTANCE']/lrm_rsc_op[@operation='migrate_from'][@rc-code='0']" \
    2>/dev/null | sed -n 's/.* transition-key="\([^"]*\)".*/\1/p'
}
# Whether the old node still finishes its requests. If Pacemaker plans again, a monitor here does not wait for that.
is_finishing() {
  [ -n "$(find "$moving" -newermt '-15 seconds')" ] || return 1
  last="@operation='migrate_to' and not(@call-id < ../*[@interval=0]/@call-id)"
  timeout 1 cibadmin --query --xpath "//lrm_resource[@id='$OCF_RESOURCE_INSTANCE']/lrm_rsc_op[$last]" 2>/dev/null |
    grep -q migrate_to
}
end_moving() { each forget_rules; rm -f "$moving"; }
is_leaving() { [ -n "$(find "$leaving" -mmin -6 2>/dev/null)" ]; }
# Whether the other node has the address. A move can be cancelled, and then this node must not wait.
is_elsewhere() { arrivals | grep -qvxFf "$leaving"; }

# Silences this node as soon as the other one has the address.
# Pacemaker may stop it here much later, because it first waits for all running actions.
let_go() {
  until is_elsewhere; do sleep 0.5; is_leaving || return 0; done
  exec 9>"$leaving.lock"
  flock 9
  # If the mark is gone, a stop has already removed the address.
  [ ! -e "$leaving" ] || { each give_up; end_connections >/dev/null 2>&1; }
}
end_leaving() { (flock 9; rm -f "$leaving") 9>"$leaving.lock"; }

# ---- The actions ----
# Finishes open requests, for 10 s at most.
finish() {
  each give_up
  end_connections >/dev/null 2>&1
  until=$(($(date +%s) + 10))
  while [ -n "$(each at_work)" ] && [ "$(date +%s)" -lt "$until" ]; do sleep 0.1; done
}

take() {
  rm -f "$closing" "$sends"
  echo "$more" >"$held_list"
  choose "$first"
  find_nic || return
  echo "$nic" >"$interface_file"
  # This ends the lifetime.
  [ ! -e "$arriving" ] || verb=replace
  remove_gates
  each add "$1"
  each settle
  door open ${1:+live} || exit 1
}

# Containers make a node a router. It would report to visitors that the address is unreachable, and these would give up
# instead of trying again until the next node has it.
drop_late_packets() {
  [ "$family" = -4 ] && ! in_tunnel && held && grep -qs 1 "/proc/sys/net/ipv4/conf/$nic/forwarding" || return 0
  set -- to "$ip" iif "$nic" blackhole
  ip rule add "$@" || return 0
  setsid sh -c 'sleep 60; ip rule delete "$@"' sh "$@" </dev/null >/dev/null 2>&1 &
}

leave() {
  quiet_announcer
  forget_rules
  drop_late_packets
  # Closes the remaining connections, so that their clients notice it at once.
  case $family in -4) ss -K src "$ip" ;; *) ss -K src "[$ip]" ;; esac >/dev/null 2>&1
  while held; do ip "$family" address delete "$ip/$prefix" dev "$nic" || ! held || exit 1; done
  for file in "$dropins"/*.d/relais-"$ip".conf; do [ ! -e "$file" ] || rm -f "$file"; done
}

monitor() {
  if [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]; then
    end_old_move
    choose "$first"
    ! find_nic 2>/dev/null || echo "$nic" >"$interface_file"
    for address in "$first" $more; do choose "$address"; ! held || { is_whole; exit; }; done
    exit 7
  fi
  [ ! -e "$marks" ] || is_leaving || is_whole || exit
  [ ! -e "$moving" ] || is_finishing || end_moving
  each renew
  # A move was cancelled.
  ! in_tunnel || [ ! -e /run/relais-door/closed ] || is_leaving || door open
}
# Pacemaker may have forgotten a move that was half done.
is_whole() { [ ! -e "$marks" ] || { echo "ocf-exit-reason:a move was not finished" >&2; return 1; }; }
renew() {
  if is_local || held; then
    [ "$address" != "$first" ] || [ -e "$interface_file" ] || { held && echo "$nic" >"$interface_file"; }
    has_link || return
    in_tunnel || stay_secondary
    # One process announces it for ten seconds, because a monitor runs every two.
    in_tunnel || announcing || { held && announce 5 2000; }
    return 0
  fi
  [ "$address" != "$first" ] || exit 7
  add && settle
}

# An address with a server moves live, because of the node attribute of that server, and stays if no node has a link.
# An address without a server moves after its first failure (migration-threshold 1), so it must fail here.
has_link() {
  [ "$address" = "$first" ] || return 0
  link= && read -r nic <"$interface_file"
  { read -r link <"/sys/class/net/$nic/carrier"; } 2>/dev/null
  [ "$link" != 1 ] || return 0
  [ "$(crm_resource --resource "$OCF_RESOURCE_INSTANCE" --meta --get-parameter migration-threshold 2>/dev/null)" \
    = 1 ] || return 0
  echo "ocf-exit-reason:$nic has no link" >&2
  return 1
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

# `relais move` has left its constraint if all nodes lost their power meanwhile.
end_old_move() {
  grep -qs "id=\"relais-moves-$OCF_RESOURCE_INSTANCE\"" /var/lib/pacemaker/cib/cib.xml || return 0
  timeout 5 cibadmin --delete --scope constraints --xml-text "<rsc_location id='relais-moves-$OCF_RESOURCE_INSTANCE'/>"
}

# ---- The action that Pacemaker asks for ----
case $1 in
  start)
    await_rows arrive
    hand_over arrive
    take || exit
    hand_over arrived ;;
  # `nodad`: the old node still has the address, and the search for duplicates would find it.
  migrate_from)
    await_rows arrive
    hand_over arrive-live || exit 1
    : >"$moving"
    [ -e "$arriving" ] || each lead_on
    take nodad || exit
    hand_over arrived ;;
  stop)
    # After a live move, all parts are released, and the other node has the address.
    arrived=
    if is_leaving && is_elsewhere; then arrived=yes; else hand_over leave; fi
    end_leaving
    door close
    [ -z "$arrived" ] || finish
    for address in $more "$first"; do choose "$address"; leave; done
    door left
    rm -f "$held_list" "$moving" "$closing" "$sends"
    hand_over left
    remove_gates ;;
  migrate_to)
    choose "$first"
    held || exit 1
    : >"$sends"
    await_rows leave
    [ ! -e "$moving" ] || end_moving
    hand_over leave-live || exit 1
    # An announcement after that of the next node would lead its new connections here, where they are reset.
    each quiet_announcer
    arrivals >"$leaving"
    setsid "$0" let-go </dev/null >/dev/null 2>&1 & ;;
  let-go) let_go ;;
  # For relais-lease.service. The next monitor reports it to Pacemaker.
  give-way) each leave ;;
  # Two steps of a hand-over.
  admit) admit ;;
  hush) each hush ;;
  monitor) monitor ;;
  # The further addresses have changed. Addresses that stay are not touched.
  reload-agent)
    for address in $(cat "$held_list" 2>/dev/null); do
      case " $more " in *" $address "*) ;; *) choose "$address"; leave ;; esac
    done
    echo "$more" >"$held_list"
    each renew ;;
  validate-all) ;;
  meta-data) cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="address" version="1.0">
<version>1.1</version>
<longdesc lang="en">IPv4 and IPv6 addresses for visitors, which move together.</longdesc>
<shortdesc lang="en">addresses for visitors</shortdesc>
<parameters>
<parameter name="ip" unique="1" required="1">
  <longdesc lang="en">The address.</longdesc>
  <shortdesc lang="en">address</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="cidr_netmask" required="1">
  <longdesc lang="en">Length of its network's prefix.</longdesc>
  <shortdesc lang="en">prefix length</shortdesc>
  <content type="integer"/>
</parameter>
<parameter name="nic">
  <longdesc lang="en">The interface; found from the routes where it is left out.</longdesc>
  <shortdesc lang="en">interface</shortdesc>
  <content type="string"/>
</parameter>
<parameter name="more" reloadable="1">
  <longdesc lang="en">
    Further addresses, between blanks: each with its prefix length, and its interface where that is not to be found from
    the routes, as 2001:db8::10/64/eth0.
  </longdesc>
  <shortdesc lang="en">further addresses</shortdesc>
  <content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="20s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="2s"/>
<action name="migrate_to" timeout="20s"/>
<action name="migrate_from" timeout="20s"/>
<action name="reload-agent" timeout="20s"/>
<action name="validate-all" timeout="5s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
  ;;
  *) exit 3 ;;
esac
