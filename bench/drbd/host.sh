# The first process of the rig's container, whose only network is the bridge eth0. /rig has the scripts, and gets the
# sockets and console logs; /roots has a root for each kind of kernel. With parameters, it boots or cuts a node.
set -eu

start() {
  ip address add 192.0.2.254/24 dev eth0
  ip link set eth0 up
  # Disks and memory: the rig writes nothing to this machine's disk.
  mount -t tmpfs -o size=12G rig /dev/shm
  for root in /roots/uml-*; do
    mount --rbind /dev "$root/dev"
    mount -t proc proc "$root/proc"
    mount --bind /rig "$root/mnt"
  done
  for node in 1 2 3; do
    ip tuntap add "tap$node" mode tap
    ip link set "tap$node" master eth0 up
    socat "UNIX-LISTEN:/rig/$node.socket,fork" "TCP:192.0.2.$node:9000,connect-timeout=20" 2>/dev/null &
  done
  socat UNIX-LISTEN:/rig/host.socket,fork EXEC:sh,nofork &
  wait
}

# Parameters: node, size in MB.
new_disk() {
  rm -f "/dev/shm/$1.img"
  mkfs.ext4 -q -b 4096 -T default -E lazy_itable_init=0 "/dev/shm/$1.img" "$2M" >/dev/null
}

# Parameters: node, kernel, memory in MB.
boot() {
  node=$1 kernel=$2 memory=$3 mac=02:00:00:00:00:0$1
  options="ro init=/mnt/guest.sh node=$node"
  if [ "$kernel" = qemu-13 ]; then
    if [ ! -e /dev/shm/root.img ]; then
      mkfs.ext4 -q -O ^has_journal -d /roots/qemu-13 /dev/shm/root.img 2G
      debugfs -w -R 'write /rig/guest.sh /mnt/guest.sh' /dev/shm/root.img
    fi
    set -- qemu-system-x86_64 -nodefaults -display none -accel tcg -cpu Nehalem -smp 2 -m "$memory" -serial stdio \
      -kernel /roots/qemu-13/boot/vmlinuz-* -initrd /roots/qemu-13/boot/initrd.img-* \
      -append "$options root=/dev/vda console=ttyS0 mitigations=off cryptomgr.notests tsc=reliable no_timer_check" \
      -drive file=/dev/shm/root.img,format=raw,if=virtio,readonly=on \
      -drive "file=/dev/shm/$node.img,format=raw,if=virtio,cache=unsafe" \
      -netdev "tap,id=net,ifname=tap$node,script=no,downscript=no" -device "virtio-net-pci,netdev=net,mac=$mac,romfile="
  else
    # shellcheck disable=SC2086
    set -- chroot "/roots/$kernel" linux.uml "mem=${memory}M" rootfstype=hostfs $options "ubdb=/dev/shm/$node.img" \
      uml_dir=/dev/shm "vec0:transport=tap,gro=1,ifname=tap$node,mac=$mac" con=null con0=null,fd:1
  fi
  setsid "$@" </dev/null >>"/rig/$node.log" 2>&1 &
  echo $! >"/run/$node.pid"
}

cut_power() {
  [ -e "/run/$1.pid" ] || return 0
  group=$(cat "/run/$1.pid")
  kill -KILL "-$group" || true
  while kill -0 "-$group" 2>/dev/null; do sleep 0.1; done
  rm "/run/$1.pid"
}

"$@"
