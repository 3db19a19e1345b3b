#!/bin/sh
# Made by relais: addresses that the provider of rented servers sends to one of them,
# OCF resource agent (ocf:relais:provider-address).
#
# Every node accepts visitors of these addresses at any time (relais-accept-IP.service), so a move has no gap:
# only the provider's route changes.
# The node that has them also has them on an interface, for all who look there.
# It begins with address-functions.sh.
addresses="$OCF_RESKEY_ip $more"
provider=/usr/local/lib/relais/provider
# The provider sent the address to another server when it was asked last.
elsewhere=$state/relais-elsewhere-$OCF_RESOURCE_INSTANCE
asked=$state/relais-asked-$OCF_RESOURCE_INSTANCE
# Pacemaker's memory of who got the address last. It lasts while that node is a member.
last_holder=relais-route-$OCF_RESOURCE_INSTANCE

# ---- The address on this machine ----
# Sets nic to the interface of the best route to the address.
find_nic() {
  nic=$OCF_RESKEY_nic
  [ -z "$nic" ] || return 0
  nic=$(ip -o "$family" route show match "$ip" table main | awk '{
    split($1, part, "/"); bits = $1 == "default" ? 0 : part[2] == "" ? 128 : part[2]
    for (i = 2; i < NF; i++) if ($i == "dev" && bits >= best) { best = bits; found = $(i + 1) }
  } END { print found }')
  [ -n "$nic" ] || { echo "ocf-exit-reason:this node has no route for $ip"; return 1; } >&2
}

show() {
  find_nic || return
  [ "$ip" != "$OCF_RESKEY_ip" ] || echo "$nic" >"$interface_file"
  # Nobody is to leave from it: what began there would break when it moves (RFC 6724, rule 3).
  case $family in -6) set -- nodad preferred_lft 0 ;; *) set -- ;; esac
  held || ip "$family" address add "$ip/$all" dev "$nic" "$@"
}
interfaces() { ip -o "$family" address show to "$ip/$all" | awk '{ print $2 }'; }
hide() { for nic in $(interfaces); do ip "$family" address delete "$ip/$all" dev "$nic" || ! held || exit 1; done; }
# Others see by its lifetime that the address is leaving. $1 seconds or forever.
set_lifetime() {
  case $family:$1 in -4:forever) preferred=forever ;; *) preferred=0 ;; esac
  for nic in $(interfaces); do
    ip "$family" address change "$ip/$all" dev "$nic" valid_lft "$1" preferred_lft "$preferred"
  done
}

# Prints the seconds that are left of this action, but for its end; $1 at most.
limit() {
  seconds=$((began + ${OCF_RESKEY_CRM_meta_timeout:-60000} / 1000 - 5 - $(date +%s)))
  [ "$seconds" -le "$1" ] || seconds=$1
  echo "$seconds"
}

was_last() { attrd_updater --query --name "$last_holder" 2>/dev/null | grep -q 'value="1"'; }
remember() {
  here=$(crm_node --name)
  attrd_updater --name "$last_holder" --update 1 --private
  crm_node --list | while read -r _ node _; do
    [ "$node" = "$here" ] || attrd_updater --name "$last_holder" --delete --node "$node" --private
  done
} >/dev/null 2>&1 </dev/null

# ---- The address at the provider ----
# Sets code and output where it fails. $1 seconds at most.
route_here() { output=$(LIMIT=$(limit "$1") "$provider" take "$ip" 2>&1); code=$?; return "$code"; }

take() {
  began=${began:-$(date +%s)}
  echo "$more" >"$held_list"
  # The node that got it last still gets its visitors. So no silence of the provider may keep it from serving.
  if was_last; then most=10; else most=600; fi
  for address in $addresses; do
    choose_ip "$address"
    if ! route_here "$most"; then
      if [ "$code" = 75 ] && [ "$most" = 10 ]; then echo "$ip: $output; this node got it last" >&2
      else
        echo "ocf-exit-reason:$output" >&2
        # One beside the first: its visitors alone go without, and the next monitor tries again.
        [ "$ip" = "$OCF_RESKEY_ip" ] || continue
        return 1
      fi
    fi
    show || return
  done
  rm -f "$elsewhere"
  remember &
}

# Asks the provider every three minutes.
# An answer that does not come, or an error, says nothing about who has the address: it stays.
check_route() {
  [ -e "$elsewhere" ] || [ -z "$(find "$asked" -mmin -3 2>/dev/null)" ] || return 0
  : >"$asked"
  for address in $addresses; do choose_ip "$address"; check_holder; done
}
check_holder() {
  holder=$(LIMIT=5 "$provider" holder "$ip" 2>/dev/null) || return 0
  if [ "$holder" = "$(crm_node --name)" ]; then rm -f "$elsewhere"; return 0; fi
  # A node that was frozen finds it elsewhere before it knows that it is no longer the holder.
  # So the next monitor decides.
  if [ ! -e "$elsewhere" ]; then : >"$elsewhere"; return 0; fi
  echo "$ip: the provider sends it to $holder, so this node takes it back" >&2
  # If this fails, the next attempt comes in three minutes: the provider limits the number of requests.
  rm -f "$elsewhere"
  take
  return 0
}

# ---- The action that Pacemaker asks for ----
case $1 in
  start | migrate_from)
    began=$(date +%s)
    begin_arrival "$1"
    rm -f "$leaving" "$sends"
    take || exit
    hand_over arrived ;;
  # The address stays on this node until the next one has it.
  migrate_to)
    choose_ip "$OCF_RESKEY_ip"
    begin_departure
    hand_over leave-live || exit 1
    : >"$leaving"
    for address in $addresses; do choose_ip "$address"; set_lifetime 900; done ;;
  # The provider is not asked: a stop must work without it.
  stop)
    hand_over leave
    for address in $addresses $(cat "$held_list" 2>/dev/null); do choose_ip "$address"; hide; done
    rm -f "$leaving" "$sends" "$held_list" "$elsewhere"
    hand_over left ;;
  monitor)
    choose_ip "$OCF_RESKEY_ip"
    if [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]; then
      end_old_move
      # The ids of servers and addresses are remembered from here on, which makes a takeover faster.
      (LIMIT=30 "$provider" servers; LIMIT=30 "$provider" holder "$ip") </dev/null >/dev/null 2>&1 &
      held || exit 7
      exit 0
    fi
    held || exit 7
    if [ -e "$leaving" ]; then
      for address in $addresses; do choose_ip "$address"; set_lifetime forever; done
      rm -f "$leaving" "$sends"
    fi
    [ -e "$interface_file" ] || { find_nic && echo "$nic" >"$interface_file"; }
    check_route ;;
  # Others beside the first: those that stay are left as they are.
  reload-agent)
    for address in $(list_dropped); do choose_ip "$address"; hide; done
    take ;;
  # For relais-lease.service. The next monitor reports it to Pacemaker, and does not take the route back.
  give-way) for address in $addresses; do choose_ip "$address"; hide; done ;;
  validate-all) ;;
  meta-data) cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="provider-address" version="1.0">
<version>1.1</version>
<longdesc lang="en">
  IPv4 and IPv6 addresses for visitors of rented servers, which move together by the provider's interface.
</longdesc>
<shortdesc lang="en">addresses for visitors of rented servers</shortdesc>
<parameters>
$(describe_ip)
$(describe_nic)
<parameter name="more" reloadable="1">
  <longdesc lang="en">Further addresses, between blanks.</longdesc>
  <shortdesc lang="en">further addresses</shortdesc>
  <content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="120s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" timeout="60s" interval="5s"/>
<action name="migrate_to" timeout="20s"/>
<action name="migrate_from" timeout="120s"/>
<action name="reload-agent" timeout="60s"/>
<action name="validate-all" timeout="5s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
END
  ;;
  *) exit 3 ;;
esac
