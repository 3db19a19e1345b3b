#!/bin/sh
# The first process of a node: mounts its disk on /srv, and runs the scripts that come to port 9000.
# The kernel's command line sets $node.
export PATH=/usr/sbin:/usr/bin DM_DISABLE_UDEV=1
mountpoint -q /proc || mount -t proc proc /proc
mountpoint -q /sys || mount -t sysfs sysfs /sys
for folder in /run /tmp /media /etc/drbd.d /var/lib; do mount -t tmpfs tmpfs $folder; done
mkdir -p /run/lock /run/uml/lib /var/lib/drbd
hostname "node${node:?}"

if [ -e /dev/ubdb ]; then
  disk=/dev/ubdb card=vec0
  ln -s /usr/lib/uml/modules /run/uml/lib/modules
  modprobe -d /run/uml -a loop dm-mod dm-snapshot drbd
else
  disk=/dev/vdb card=eth0
  modprobe -a virtio_net loop dm-mod dm-snapshot drbd
fi
ip link set lo up
ip address add "192.0.2.$node/24" dev $card
ip link set $card up

# The trials make this device fail or hang.
dmsetup create disk --table "0 $(blockdev --getsz $disk) linear $disk 0"
mount -o errors=remount-ro /dev/mapper/disk /srv
socat TCP-LISTEN:9000,fork,reuseaddr EXEC:sh,nofork &
wait
