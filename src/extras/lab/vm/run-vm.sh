# The first process of a virtual machine's container: connects QEMU to the lab's cables, and ends with the machine.
# Parameters: memory in MB, cache mode, address with prefix, gateway, name servers with commas, a MAC for each cable.
# /vm has disk.img and the lab's ssh key, and gets the logs.
set -eu
memory=$1 cache=$2 address=${3%/*} prefix=${3#*/} gateway=$4 resolvers=$5
shift 5
cd /run
exec >>/vm/qemu.log 2>&1

# ---- Each cable is bridged to a network card: eth0 to ens3, eth1 to ens4 ----
cards='' count=0
for mac; do
  ip -batch - <<END
link add br$count address 02:00:00:00:00:01 type bridge mcast_snooping 0
tuntap add dev tap$count mode tap
link set dev eth$count master br$count
link set dev tap$count master br$count up
link set dev br$count up
END
  cards="$cards -netdev tap,id=eth$count,ifname=tap$count,script=no,downscript=no"
  cards="$cards -device virtio-net-pci,netdev=eth$count,mac=$mac,addr=$(printf %x $((count + 3))),romfile="
  count=$((count + 1))
done

# ---- A DHCP server that answers in the gateway's name, and that only this machine hears ----
nft -f - <<END
table bridge dhcp {
  chain from_guest {
    type filter hook prerouting priority -300
    iifname tap0 udp dport 67 meta pkttype set host ether daddr set 02:00:00:00:00:01
  }
  chain to_server { type filter hook input priority 0; iifname "eth*" drop; ether type arp drop; }
  chain to_lab { type filter hook output priority 0; oifname "eth*" drop; }
}
END
ip address add "$gateway/$prefix" dev br0
ip neighbour add "$address" lladdr "$1" dev br0
dnsmasq --conf-file=/dev/null --port=0 --user=root --log-facility=/vm/dhcp.log --leasefile-ro --dhcp-authoritative \
  --dhcp-broadcast --dhcp-range="$gateway,static" --dhcp-host="$1,$address,12h" --dhcp-option="6,$resolvers"

# ---- Commands for QEMU: a card has a carrier while its cable has one ----
follow_cables() {
  echo '{"execute": "qmp_capabilities"}'
  { echo; ip -oneline monitor link; } | while read -r _; do
    for cable in /sys/class/net/eth*; do
      up=false
      [ "$(cat "$cable/carrier")" != 1 ] || up=true
      printf '{"execute": "set_link", "arguments": {"name": "%s", "up": %s}}\n' "${cable##*/}" $up
    done
  done
}

# ---- Events of QEMU: while the guest has its serial port open, one ssh connection over it serves `lab run` ----
follow_events() {
  master=''
  while read -r event; do
    case $event in '{"return"'*) continue ;; esac
    echo "$event"
    case $event in *'"RESET"'*) rm -f /vm/frozen ;; *VSERPORT_CHANGE*) ;; *) continue ;; esac
    [ -z "$master" ] || { kill "$master"; wait "$master"; } || true
    master=''
    case $event in *'"open": true'*) ;; *) continue ;; esac
    ssh -MNq -F none -S /run/guest -i /vm/key -o BatchMode=yes -o StrictHostKeyChecking=no \
      -o UserKnownHostsFile=/dev/null -o 'ProxyCommand=socat - UNIX:/run/port' root@guest </dev/null &
    master=$!
  done
}

# ---- The disk has no boot loader, so its newest kernel is read from it ----
release=$(debugfs -c -R 'ls -p /boot' /vm/disk.img | sed -n 's|.*/vmlinuz-\([^/]*\)/.*|\1|p' | sort -V | tail -n 1)
printf 'dump /boot/%s-%s %s\n' vmlinuz "$release" kernel initrd.img "$release" initrd | debugfs -c -f - /vm/disk.img
options='root=/dev/vda ro console=ttyS0 quiet systemd.show_status=1'
processor='-accel kvm -cpu host'
if ! (: </dev/kvm) 2>/dev/null; then
  # Emulation is quickest without AVX, and with programs that stay at their addresses.
  processor='-accel tcg,tb-size=1024 -cpu Nehalem'
  options="$options mitigations=off norandmaps init_on_alloc=0 cryptomgr.notests tsc=reliable no_timer_check"
  options="$options systemd.default_device_timeout_sec=600"
fi

rm -f /vm/frozen
mkfifo commands events
follow_cables >commands &
follow_events <events &
# shellcheck disable=SC2086
qemu-system-x86_64 -nodefaults -display none -qmp stdio $processor -smp 2 -m "$memory" $cards \
  -kernel kernel -initrd initrd -append "$options" \
  -drive "file=/vm/disk.img,format=raw,if=none,id=disk,discard=unmap,cache=$cache" \
  -device virtio-blk-pci,drive=disk,addr=10 -device virtio-rng-pci,addr=11 \
  -device i6300esb,addr=12 -action watchdog=reset \
  -chardev file,id=console,path=/vm/console.log,append=on -serial chardev:console \
  -chardev socket,id=port,path=port,server=on,wait=off \
  -device virtio-serial,addr=13 -device virtserialport,id=lab-run,chardev=port,name=lab-run <commands >events
