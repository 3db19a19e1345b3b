# Exchanges this machine's own address for another one, while visitors and open connections go on:
# the former one stays beside it, free to move to another machine. After a boot it is the same.
# Unless this is confirmed within two minutes, the machine undoes it.
#   look | try | exchange | confirm | undo    $2 the address with its prefix, $3 the new one.
#   restore                                   for the timer
# $exchange is this text, $keep that of address-at-boot.sh, and $boot_addresses that of boot-addresses.pl.
# The timer finds them in the folder.
folder=/var/lib/own-address
[ -n "$exchange" ] ||
  { exchange=$(cat "$folder/exchange") keep=$(cat "$folder/keep") boot_addresses=$(cat "$folder/boot-addresses"); }
what=$1 old=${2%/*} prefix=${2#*/} new=${3%/*}
timer=/etc/systemd/system/own-address-restore

case $what in undo | restore)
  read -r old prefix new nic <"$folder/addresses" 2>/dev/null || exit 4 ;;
esac
[ -n "$nic" ] || nic=$(ip -o -4 address show to "$old" | awk '{ print $2; exit }')
[ -n "$nic" ] || nic=$(ip -o -4 address show to "$new" | awk '{ print $2; exit }')
IFS=$(printf '\t') read -r _ program entry <<END_OF_LOOK
$(sh -c "$keep" keep look "$old/$prefix" "$nic")
END_OF_LOOK

# ---- Where the address is configured ----
# Prints the files in which people write the addresses of that interface.
# netplan makes those of systemd-networkd in /run.
files() {
  case $program in
    ifupdown) find /etc/network/interfaces /etc/network/interfaces.d -type f ! -name service-address 2>/dev/null ;;
    systemd-networkd)
      network=${entry%.d/*}
      if [ -e "$network" ]; then
        find "$network" "$network.d" -type f ! -name service-address.conf 2>/dev/null
      else
        find /etc/netplan -name '*.yaml' 2>/dev/null
      fi ;;
  esac
}
# Prints FILE:NUMBER:LINE for each line with the address $1, except comments.
lines_with() {
  files | tr '\n' '\0' | xargs -0 -r grep -HnE "^([^#]*[^#0-9.])?$(printf %s "$1" | sed 's/\./\\./g')([^0-9.]|\$)"
}
connection() { nmcli --get-values GENERAL.CON-UUID device show "$nic"; }
of_connection() { nmcli --escape no --get-values "$1" connection show "$(connection)"; }

look() {
  printf 'interface\t%s\t%s\t%s\n' "$nic" "$program" \
    "$(ip -o -4 address show to "$old" | grep -q ' dynamic ' && echo dynamic || echo static)"
  lines_with "$old" | sed 's/^\([^:]*\):[0-9]*:[[:space:]]*/line\t\1\t/'
  [ "$program" != NetworkManager ] || printf 'line\t%s\taddresses: %s\nmethod\t%s\n' \
    "$entry" "$(of_connection ipv4.addresses)" "$(of_connection ipv4.method)"
  files | tr '\n' '\0' | xargs -0 -r grep -ls 'cloud-init' | while read -r file; do
    grep -qrs '^network:.*disabled' /etc/cloud/cloud.cfg.d || printf 'generated\t%s\n' "$file"
  done
  if [ -e "$folder/armed" ]; then
    printf 'state\tunconfirmed\n'
  elif [ -s "$folder/addresses" ]; then
    printf 'state\texchanged\n'
  elif [ -e /etc/corosync/authkey ] || perl -e "$boot_addresses" | grep -q "^$old "; then
    printf 'state\tbeside\n'
  fi
}

# ---- Changing the address ----
# Writes $2 in place of $1 as the machine's own address.
configure() {
  if [ "$program" = NetworkManager ]; then
    addresses=$(of_connection ipv4.addresses)
    case "$addresses, " in
      *"$1/$prefix, "*)
        nmcli connection modify "$(connection)" ipv4.addresses \
          "$(printf '%s, ' "$addresses" | sed "s|$1/$prefix, |$2/$prefix, |; s/, \$//")" || return ;;
    esac
    return 0
  fi
  lines_with "$1" | while IFS=: read -r file number _; do
    sed -i --follow-symlinks "${number}s/$1/$2/" "$file" && sync "$file" || return
  done
}

# The names of this machine lead to $2 instead of $1, because another machine may have that.
# Its sites keep their address.
name_self() {
  host=$(uname -n)
  awk -v from="$1" -v to="$2" -v host="${host%%.*}" '
    $1 == from {
      own = 1
      for (i = 2; i <= NF && $i !~ /^#/; i++) if ($i != host && index($i, host ".") != 1) own = 0
      if (own) sub(/^[^ \t]+/, to)
    }
    { print }' /etc/hosts >"$folder/hosts" && { cmp -s "$folder/hosts" /etc/hosts || cat "$folder/hosts" >/etc/hosts; }
  rm -f "$folder/hosts"
}

# $1 becomes the machine's own address, and $2 one beside it. The interface has both at every moment, so that open
# connections stay: one program, because the kernel may remove the other addresses of a network with the first one.
exchange() {
  ip -force -batch - 2>/dev/null <<END_OF_BATCH
address replace $2/32 dev $nic
address delete $2/$prefix dev $nic
address replace $1/$prefix brd + dev $nic
address delete $1/32 dev $nic
END_OF_BATCH
  # Connections of this machine begin at its own address, also where a route names the other one.
  ip -4 route show table all | grep " src $2\( \|\$\)" | grep -v ' table local ' |
    sed "s/ src $2/ src $1/; s/ linkdown//" | while read -r route; do
    # shellcheck disable=SC2086 # words of ip(8)
    ip route replace $route
  done
  [ -n "$(ip -o -4 address show dev "$nic" to "$1/$prefix")" ] && [ -n "$(ip -o -4 address show dev "$nic" to "$2")" ]
}

# The program that configures the network reads what it finds at the next boot, too.
tell() {
  case $program in
    systemd-networkd) [ -e "${entry%.d/*}" ] || netplan generate; networkctl reload ;;
    NetworkManager) nmcli device reapply "$nic" >/dev/null ;;
  esac
}

# ---- The timer that restores the former address ----
# Without this timer, nothing is changed.
arm() {
  mkdir -p "$folder" &&
    printf '%s\n' "$exchange" >"$folder/exchange" &&
    printf '%s\n' "$keep" >"$folder/keep" &&
    printf '%s\n' "$boot_addresses" >"$folder/boot-addresses" &&
    echo "$old $prefix $new $nic" >"$folder/addresses" &&
    printf '%s\n' '[Unit]' 'Description=Gives this machine its former address back' \
      '[Service]' Type=oneshot "ExecStart=/bin/sh $folder/exchange restore" >"$timer.service" &&
    printf '%s\n' '[Unit]' 'Description=Waits for the new address to be confirmed' \
      '[Timer]' OnActiveSec=120 AccuracySec=1s '[Install]' WantedBy=timers.target >"$timer.timer" &&
    : >"$folder/armed" &&
    sync -f "$folder/armed" &&
    systemctl daemon-reload &&
    systemctl --quiet enable --now "${timer##*/}.timer" &&
    sync -f /etc
}
disarm() {
  systemctl --quiet disable "${timer##*/}.timer" 2>/dev/null
  rm -f "$timer.service" "$timer.timer"
  # After a power cut, the timer would be back.
  sync -f /etc /var/lib
  systemctl stop --no-block "${timer##*/}.timer" 2>/dev/null
  systemctl daemon-reload
}

back() {
  perl -e "$boot_addresses" -- "$old"
  configure "$new" "$old" && name_self "$new" "$old" && exchange "$old" "$new"
  code=$?
  tell
  # Somebody may be logged in by it, such as relais itself.
  if [ -n "$(ss -Htn state established src "$new")" ]; then
    ip address replace "$new/32" dev "$nic" valid_lft 30 preferred_lft 0
  else
    ip address delete "$new/32" dev "$nic" 2>/dev/null
  fi
  return $code
}

# ---- The commands ----
case $what in
  look) look ;;
  # It does no harm beside the present one.
  try) [ -n "$(ip -o -4 address show to "$new")" ] || ip address add "$new/$prefix" brd + dev "$nic" ;;
  forget) [ -e "$folder/addresses" ] || ip address delete "$new/$prefix" dev "$nic" ;;
  exchange)
    arm || exit
    configure "$old" "$new" && name_self "$old" "$new" && exchange "$new" "$old" &&
      sh -c "$keep" keep keep "$old/$prefix" "$nic" && tell && exchange "$new" "$old" ;;
  confirm)
    mv "$folder/armed" "$folder/confirmed" 2>/dev/null || [ -e "$folder/confirmed" ] ||
      { echo 'the machine has already taken its former address back' >&2; exit 1; }
    disarm ;;
  restore)
    mv "$folder/armed" "$folder/restoring" 2>/dev/null || [ -e "$folder/restoring" ] || exit 0
    back && rm -rf "$folder"
    disarm ;;
  undo)
    [ ! -e /etc/corosync/authkey ] ||
      { echo 'it is a member of a cluster: end that first, by relais leave' >&2; exit 3; }
    [ -n "$(ip -o -4 address show to "$old")" ] || { echo "another machine has $old now" >&2; exit 3; }
    back && rm -rf "$folder" ;;
esac
