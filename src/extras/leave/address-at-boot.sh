# Has this machine set one of its addresses at every boot, by the program that configures its network.
# An address that is in force stays as it is.
# $1 look: prints the interface, that program and the file, between tabs. keep: writes the address there.
# $2 ADDRESS/PREFIX, $3 its interface or ''.
what=$1 ip=${2%/*} prefix=${2#*/} nic=$3
case $ip in *:*) version=6 ;; *) version=4 ;; esac

# The interface that has it, else the one that is named, else the one in the smallest network around it.
holder=$(ip -o "-$version" address show to "$ip" | awk '{ print $2; exit }')
nic=${holder:-$nic}
[ -n "$nic" ] || nic=$(ip -o "-$version" route show match "$ip" |
  awk '$1 ~ "/" && $2 == "dev" { split($1, part, "/"); if (part[2] + 0 > best) { best = part[2] + 0; name = $3 } }
    END { print name }')
[ -n "$nic" ] || { echo "no interface of this machine is in the network of $ip" >&2; exit 1; }

# Beside an address of the same network it is one more.
# If it came first at a boot, this machine would reach others by it, and the kernel would remove the second one with it.
[ $version = 6 ] || [ -z "$(ip -o -4 address show dev "$nic" to "$ip/$prefix" |
  awk -v own="$ip/" 'index($4, own) != 1 && $4 !~ /\/32$/ && !/ secondary /')" ] || prefix=32

# ---- The program that sets up the interface at boot ----
of_networkmanager() {
  systemctl is-active --quiet NetworkManager.service || return
  case $(nmcli --get-values GENERAL.STATE device show "$nic" 2>/dev/null) in
    100*externally* | '') return 1 ;;
    100*) ;;
    *) return 1 ;;
  esac
  connection=$(nmcli --get-values GENERAL.CON-UUID device show "$nic") && [ -n "$connection" ] || return
  # A connection that leaves this family alone accepts no address.
  case $(nmcli --get-values "ipv$version.method" connection show "$connection") in
    auto | dhcp | manual) ;;
    *) return 1 ;;
  esac
}
# netplan writes such files, too.
of_networkd() {
  systemctl is-active --quiet systemd-networkd.service || return
  network=$(networkctl --no-pager status "$nic" 2>/dev/null | sed -n 's/^ *Network File: *//p')
  case $network in *.network) ;; *) return 1 ;; esac
}
of_ifupdown() {
  grep -qsE "^[[:space:]]*iface[[:space:]]+${nic}[[:space:]]" /etc/network/interfaces /etc/network/interfaces.d/*
}

if of_networkmanager; then
  program=NetworkManager file="its connection $(nmcli --get-values connection.id connection show "$connection")"
elif of_networkd; then
  program=systemd-networkd file=/etc/systemd/network/${network##*/}.d/service-address.conf
elif of_ifupdown; then
  program=ifupdown file=/etc/network/interfaces
  ! grep -qsE '^[[:space:]]*source(-directory)?[[:space:]]+(/etc/network/)?interfaces\.d' $file ||
    file=/etc/network/interfaces.d/service-address
else
  program='a unit of its own' file=/etc/systemd/system/service-address.service
fi

if [ "$what" = look ]; then
  printf '%s\t%s\t%s\n' "$nic" "$program" "$file"
  exit
fi

# ---- Adding the address to its configuration ----
# $1 the line by which the address is known to be there, $2 the head of a new file; the lines come on stdin.
add_lines() {
  ! grep -qsxF -- "$1" "$file" || return 0
  mkdir -p "${file%/*}"
  { if [ -e "$file" ]; then cat "$file"; elif [ -n "$2" ]; then printf '%s\n' "$2"; fi; cat; } >"$file.new" || return
  chmod 644 "$file.new"
  sync "$file.new"
  mv -f "$file.new" "$file" && sync "${file%/*}"
}
head='# The address of the web site.'
case $program in
  NetworkManager)
    case ", $(nmcli --escape no --get-values "ipv$version.addresses" connection show "$connection")," in
      *", $ip/$prefix,"*) ;;
      *) nmcli connection modify "$connection" "+ipv$version.addresses" "$ip/$prefix" ;;
    esac ;;
  systemd-networkd) printf 'Address=%s\n' "$ip/$prefix" | add_lines "Address=$ip/$prefix" "$head
[Network]" ;;
  # `static` would switch off the interface's own addresses by IPv6 autoconfiguration: interfaces(5).
  ifupdown)
    case $version in
      4) method='inet static' line="    address $ip/$prefix" ;;
      *) method='inet6 manual' line="    up ip address replace $ip/$prefix dev $nic" ;;
    esac
    printf '\niface %s %s\n%s\n' "$nic" "$method" "$line" | add_lines "$line" "$head" ;;
  *)
    set -- "ExecStart=/sbin/ip address replace $ip/$prefix dev $nic"
    printf '%s\n' "$1" | add_lines "$1" "$head
[Unit]
Description=Address of the web site
After=network.target
StartLimitIntervalSec=0

[Install]
WantedBy=multi-user.target

[Service]
Type=oneshot
RemainAfterExit=yes
Restart=on-failure
RestartSec=1" && systemctl daemon-reload && systemctl --quiet enable "${file##*/}" ;;
esac
