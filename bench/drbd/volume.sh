# Functions for the scripts on a node. A volume is named by its DRBD minor: files in /srv/N, mounted on /media/N.

# ---- The stack ----
# Parameters: volume, size in MB.
create_files() {
  mkdir "/srv/$1"
  fallocate -l "$2M" "/srv/$1/data.img"
  fallocate -l 4M "/srv/$1/meta.img"
  sync -f /srv
}

attach_loop() { losetup --find --show --direct-io=on --sector-size 4096 "$1"; }

# Parameters: volume, the two nodes, further options for `net` and for `disk`.
configure() {
  for file in data meta; do ln -s "$(attach_loop "/srv/$1/$file.img")" "/run/$file$1"; done
  dmsetup create "data$1" --table "$(usual_table "$1")"
  mkdir "/media/$1"
  echo 4 >/run/handler-exit
  : >/run/handler-calls
  printf '#!/bin/sh\necho called >>/run/handler-calls\nexit $(cat /run/handler-exit)\n' >/run/handler
  chmod +x /run/handler
  echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
  cat >"/etc/drbd.d/r$1.res" <<END
resource r$1 {
  device /dev/drbd$1; disk /dev/mapper/data$1; meta-disk $(readlink "/run/meta$1");
  net { protocol C; verify-alg crc32c; ping-timeout 30; $4 }
  disk { fencing resource-and-stonith; on-io-error detach; c-plan-ahead 0; resync-rate 200M; $5 }
  handlers { fence-peer /run/handler; }
  on node$2 { address 192.0.2.$2:770$1; }
  on node$3 { address 192.0.2.$3:770$1; }
}
END
}

sectors() { blockdev --getsz "/run/data$1"; }

# The target snapshot-origin passes on no discards, also without a snapshot.
usual_table() {
  loop=$(readlink "/run/data$1")
  if [ -e /run/no-discard ]; then target="snapshot-origin $loop"; else target="linear $loop 0"; fi
  echo "0 $(sectors "$1") $target"
}

load_usual_table() {
  dmsetup load "data$1" --table "$(usual_table "$1")"
  dmsetup resume "data$1"
}

mount_volume() {
  mount -o noatime,data=journal,journal_async_commit,commit=1,errors=remount-ro "/dev/drbd$1" "/media/$1"
}

wait_for_lazy_init() { while grep -qs ext4lazyinit /proc/[0-9]*/comm; do sleep 1; done; }

# Prints such as "Connected Primary/Secondary UpToDate/UpToDate", and "frozen" while I/O is suspended.
state() { sed -En "s/^ *$1: cs:(\S+) ro:(\S+) ds:(\S+) . (.).*/\1 \2 \3 \4/p" /proc/drbd | sed 's/ r$//; s/ s$/ frozen/'; }

out_of_sync_kb() { sed -n "/^ *$1: cs:/{n;s/.*oos://p}" /proc/drbd; }

now_ms() {
  read -r seconds _ </proc/uptime
  echo "${seconds%.*}${seconds#*.}0"
}

# Runs a function until it ends or the node loses its power.
in_background() { setsid sh -ec '. /run/functions; "$@"' sh "$@" </dev/null >>/run/background.log 2>&1 & }

# ---- Snapshots below DRBD ----
# Parameters: volume, size of the COW file in MB, and the order: suspend-first, or load-first, with which `resume`
# suspends the device and changes its table in one call. Logs for how many ms at most the volume was suspended.
take_snapshot() {
  fallocate -l "$2M" "/srv/$1/cow.img"
  ln -s "$(attach_loop "/srv/$1/cow.img")" "/run/cow$1"
  origin=$(readlink "/run/data$1") cow=$(readlink "/run/cow$1") size=$(sectors "$1") began=$(now_ms)
  [ "$3" = load-first ] || dmsetup suspend "data$1"
  dmsetup create "snapshot$1" --table "0 $size snapshot $origin $cow N 64"
  dmsetup load "data$1" --table "0 $size snapshot-origin $origin"
  [ "$3" = suspend-first ] || began=$(now_ms)
  dmsetup resume "data$1"
  echo $(($(now_ms) - began)) >>"/run/$3.ms"
  mkdir -p "/media/snapshot$1"
  mount -o ro "/dev/mapper/snapshot$1" "/media/snapshot$1"
}

# The snapshot must be unmounted.
drop_snapshot() {
  load_usual_table "$1"
  dmsetup remove "snapshot$1"
  losetup --detach "$(readlink "/run/cow$1")"
  rm "/run/cow$1" "/srv/$1/cow.img"
}

# ---- Faults ----
# Makes each request to a device of the device mapper fail.
break_device() {
  dmsetup load "$1" --table "0 $(blockdev --getsz "/dev/mapper/$1") error"
  dmsetup resume --nolockfs "$1"
}

# Leaves no block of a file system free, not even for root.
fill() {
  for size in 64M 4M 256K 4K; do
    while fallocate -l $size "$(mktemp "$1/filler.XXXXXX")"; do :; done 2>/dev/null
  done
  sync -f "$1"
}

# ---- Writers ----
# Stores small files with fsync until /run/stop exists. Logs each: ok or failed, its name, its ms, and the state after it.
write_files() {
  count=0
  until [ -e /run/stop ]; do
    count=$((count + 1)) began=$(now_ms) result=ok
    echo $count | dd "of=/media/$1/file$((count % 1000))" conv=fsync status=none || result=failed
    echo "$result file$((count % 1000)) $(($(now_ms) - began)) $(state "$1")" >>/run/writes
    sleep "$2"
  done
  touch /run/write_files.ended
}
