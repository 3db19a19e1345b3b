#!/bin/sh
# The first process of a lab host's second kernel. Its root is the host's. Its variables are from daemon.py.
# shellcheck disable=SC2154
set -e
programs=${0%/*}
# Without /usr/local/sbin, whose programs forward to this kernel.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin DM_DISABLE_UDEV=1

mount -n -t proc proc /proc
mount -n -t sysfs sysfs /sys
mount -n -t tmpfs tmpfs /run
mkdir -p /run/lock /run/lib /dev/mapper
echo "$host_name" >/proc/sys/kernel/hostname
echo "$first_port $last_port" >/proc/sys/net/ipv4/ip_local_port_range
echo >/proc/sys/kernel/hotplug
# The network driver takes its buffers in bursts, and receives nothing ever again if it finds no free page.
echo 65536 >/proc/sys/vm/min_free_kbytes

# vec0 leads to the host's daemon, and vec1 to the other nodes. It would lose its route with its last address.
# Each segment costs a round trip through the daemon, and DRBD would send one for each page.
ip -batch - <<END
link set lo up
address add $guest_ip/30 dev vec0
link set vec0 up
address add 192.0.0.4/32 dev vec1
link set vec1 arp off up
route add default dev vec1 mtu lock 16000 advmss 15960
END

ln -s /usr/lib/uml/modules /run/lib/modules
modprobe --dirname /run --all loop dm-snapshot
modprobe --dirname /run drbd "usermode_helper=$programs/handler"
# DRBD's messages go to the host's journal.
echo 7 >/proc/sys/kernel/printk

# Not by exec: the first process must collect the orphans.
"$programs/guest"
