# The actions of the agent ocf:relais:address that add, move and remove its addresses.
# They use the functions of address-functions.sh and of address.sh.
dropins=/run/systemd/network
# Exists while the address is here before its parts.
arriving=${run_prefix}arriving-$OCF_RESKEY_ip
# While it exists, Apache and nginx end each connection with its next answer: see src/subjects/websites/.
closing=$run_ingress_closing

# Names in nftables have no dots and no colons.
name_table() { table=relais_$(printf %s "$ip" | tr -c '[:alnum:]' _); }

# ---- Adding an address ----
# When systemd-networkd restarts, it deletes addresses of others, unless the file of the interface prevents it
# (systemd.network(5)).
networkd_keeps() {
  systemctl is-active --quiet systemd-networkd.service || return 0
  file=$(networkctl --no-pager status "$nic" | sed -n 's/^ *Network File: *//p')
  case $file in *.network) ! grep -q '^ *KeepConfiguration *=' "$file" || return 0 ;; *) return 0 ;; esac
  mkdir -p "$dropins/${file##*/}.d"
  printf '[Network]\nKeepConfiguration=static\n' >"$dropins/${file##*/}.d/relais-$ip.conf"
}

# $1 is a further option of ip(8) for IPv6. IPv4 is announced at once, and does not wait for IPv6.
add() {
  find_nic || return
  [ "$family" = -6 ] || set --
  output=$(ip "$family" address "${verb:-add}" "$ip/$prefix" $how dev "$nic" $1 2>&1) || held ||
    { echo "$output" >&2; return 1; }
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

# The address comes before its parts. Only the web server can pause requests, so connections to other ports wait.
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

end_pauses() {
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
  withdraw
}

# Stops all announcements of the address by this node (ARP, RFC 826; neighbour discovery, RFC 4861).
withdraw() {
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
end_moving() { each forget_rules; rm -f "$moving"; }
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
  end_pauses
  each add "$1"
  each settle
  ingress open ${1:+live} || exit 1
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

# $1 is the action that Pacemaker asks for.
act() {
  case $1 in
    start)
      begin_arrival "$1"
      take || exit
      hand_over arrived ;;
    # `nodad`: the old node still has the address, and the search for duplicates would find it.
    migrate_from)
      begin_arrival "$1"
      : >"$moving"
      [ -e "$arriving" ] || each lead_on
      take nodad || exit
      hand_over arrived ;;
    stop)
      # After a live move, all parts are released, and the other node has the address.
      arrived=
      if is_leaving && is_elsewhere; then arrived=yes; else hand_over leave; fi
      end_leaving
      ingress close
      [ -z "$arrived" ] || finish
      for address in $more "$first"; do choose "$address"; leave; done
      ingress left
      rm -f "$held_list" "$moving" "$closing" "$sends"
      hand_over left
      end_pauses ;;
    migrate_to)
      choose "$first"
      begin_departure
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
    hush) each withdraw ;;
    # The further addresses have changed. Addresses that stay are not touched.
    reload-agent)
      for address in $(list_dropped); do choose "$address"; leave; done
      echo "$more" >"$held_list"
      each renew ;;
    *) exit 3 ;;
  esac
}
