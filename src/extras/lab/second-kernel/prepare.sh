#!/bin/sh
# Prepares a lab host for its second kernel, at each boot.
set -e

# systemd does this on a real machine, but not in a container. Without it, a service with its own mount namespace
# would miss a volume that is mounted later, and keep one that is unmounted.
mount --make-rshared /

# podman covers this folder. umount(8) reads there that a loop device ends with its mount. Otherwise it would detach
# that number afterwards, when it may belong to another host.
if mountpoint -q /sys/dev/block; then umount /sys/dev/block; fi

# The guest's memory is a file that must be executable.
mkdir -p /run/lab-kernel/memory /dev/mapper
mountpoint -q /run/lab-kernel/memory || mount -t tmpfs -o mode=0700 lab-kernel /run/lab-kernel/memory

[ -e /dev/fuse ] || mknod -m 0600 /dev/fuse c 10 229
[ -e /dev/loop-control ] || mknod -m 0600 /dev/loop-control c 10 237
# mount(8) takes the first loop device that is free on the whole machine.
python3 -IS -c 'import os, stat
for number in range(256):
    if not os.path.exists(f"/dev/loop{number}"):
        os.mknod(f"/dev/loop{number}", stat.S_IFBLK | 0o600, os.makedev(7, number))'
