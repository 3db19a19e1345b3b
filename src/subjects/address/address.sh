#!/bin/sh
# Made by relais: addresses for visitors that move together, OCF resource agent (ocf:relais:address).
# It has three parts: address-functions.sh, address-actions.sh, and last the monitor and the metadata.

first=$OCF_RESKEY_ip/$OCF_RESKEY_cidr_netmask/$OCF_RESKEY_nic
tools=/usr/libexec/heartbeat; [ -d "$tools" ] || tools=/usr/lib/heartbeat
# Exists while the address moves here live.
moving=$state/relais-moving-$OCF_RESOURCE_INSTANCE
# Lists the pauses and marks of a move in which the address comes before its parts, on both nodes.
marks=$run_moves/$OCF_RESKEY_ip.marks

# ---- The addresses of the resource ----
# $1 is address/prefix/interface, or address/prefix. The functions below use this address.
choose() {
  choose_ip "${1%%/*}"
  prefix=${1#*/}
  case $prefix in */*) nic=${prefix#*/} prefix=${prefix%%/*} ;; *) nic= ;; esac
  case $family in
    # The node's own connections must not use this address, because they would break when it moves (RFC 6724, rule 3).
    -6) how='preferred_lft 0' tool=$tools/send_ua ;;
    *) how='brd +' tool=$tools/send_arp ;;
  esac
  announcer=$state/relais-announcer-$ip.pid
}

# Runs a function for each address. Only a failure of the first one ends the agent.
# The next monitor tries the others again.
each() {
  for address in "$first" $more; do
    choose "$address"
    "$@" || { code=$?; [ "$address" != "$first" ] || exit "$code"; }
  done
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

# Nodes in two places have the address in a tunnel, without ARP. Their ingress sends visitors there: src/subjects/door/
in_tunnel() { [ "$OCF_RESKEY_nic" = relais0 ]; }
ingress() { ! in_tunnel || /usr/local/lib/relais/door "$@" >&2; }

# ---- Announcements ----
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

# ---- The monitor ----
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
  ! in_tunnel || [ ! -e "$run_ingress/closed" ] || is_leaving || ingress open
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

# Whether the old node still finishes its requests. If Pacemaker plans again, a monitor here does not wait for that.
is_finishing() {
  [ -n "$(find "$moving" -newermt '-15 seconds')" ] || return 1
  last="@operation='migrate_to' and not(@call-id < ../*[@interval=0]/@call-id)"
  timeout 1 cibadmin --query --xpath "//lrm_resource[@id='$OCF_RESOURCE_INSTANCE']/lrm_rsc_op[$last]" 2>/dev/null |
    grep -q migrate_to
}
is_leaving() { [ -n "$(find "$leaving" -mmin -6 2>/dev/null)" ]; }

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

# ---- The action that Pacemaker asks for ----
metadata() {
  cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="address" version="1.0">
<version>1.1</version>
<longdesc lang="en">IPv4 and IPv6 addresses for visitors, which move together.</longdesc>
<shortdesc lang="en">addresses for visitors</shortdesc>
<parameters>
$(describe_ip)
<parameter name="cidr_netmask" required="1">
  <longdesc lang="en">Length of its network's prefix.</longdesc>
  <shortdesc lang="en">prefix length</shortdesc>
  <content type="integer"/>
</parameter>
$(describe_nic)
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
}

case $1 in
  monitor) monitor ;;
  meta-data) metadata ;;
  validate-all) ;;
  *) act "$1" ;;
esac
