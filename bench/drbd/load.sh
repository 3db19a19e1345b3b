# Functions for the writes under memory pressure. Each loop runs until /run/stop exists, and logs a line for each round.

# Fills the memory with anonymous pages, but for so many MB: dd waits with its buffer at the FIFO /run/memory.
# Does so again after an OOM kill.
hold_memory() {
  available=$(awk '/^MemAvailable/ { print $2 }' /proc/meminfo)
  while :; do dd if=/dev/zero "bs=$((available - $1 * 1024))K" count=1 iflag=fullblock 1<>/run/memory || true; done
}

# Runs a function again and again, with the number of the round as its last parameter. A failure ends the loop.
repeat() {
  round=0
  until [ -e /run/stop ]; do
    round=$((round + 1))
    "$@" $round
    echo $round >"/run/$1.rounds"
  done
  touch "/run/$1.ended"
}

# Prints so many MB. An emulated processor would spend its time on /dev/urandom, so one MB is repeated.
print_random() {
  seed=$(mktemp)
  head -c 1048573 /dev/urandom >"$seed"
  yes "$seed" 2>/dev/null | head -n "$1" | xargs cat
  rm "$seed"
}

# Each file is larger than the free memory, and is never synced.
write_large() { print_random 128 >"/media/$1/large$(($2 % 3))"; }

# The disk below the volume has its own writer, as it has with a database.
write_beside() {
  print_random 80 >/srv/beside
  sleep 30
}

# 100 files with an fsync each. A folder named done* is complete, so it must be right in every snapshot.
write_small() {
  mkdir "/media/$1/new"
  (
    cd "/media/$1/new" || exit
    head -c 900000 /dev/urandom | split --bytes 9000
    md5sum x* >sums
    sync ./*
  )
  folder=/media/$1/done$(($2 % 10))
  [ ! -e "$folder" ] || mv "$folder" "/media/$1/old"
  mv "/media/$1/new" "$folder"
  rm -rf "/media/$1/old"
}

check_small() { for folder in "$1"/done*; do [ ! -e "$folder" ] || (cd "$folder" && md5sum --quiet --check sums); done; }

# Parameters: the node's two volumes, and the COW file's MB. The volumes take turns, and so do the orders.
check_snapshot() {
  volume=$(($4 % 2 ? $1 : $2)) next=$(($(now_ms) + 30000))
  if [ $(($4 % 4)) -lt 2 ]; then order=suspend-first; else order=load-first; fi
  take_snapshot $volume "$3" $order
  check_small "/media/snapshot$volume"
  [ ! -e "/media/snapshot$volume/large1" ] || dd "if=/media/snapshot$volume/large1" of=/dev/null bs=1M count=32 status=none
  umount "/media/snapshot$volume"
  e2fsck -fn "/dev/mapper/snapshot$volume" >/run/e2fsck.log 2>&1 || { cat /run/e2fsck.log && false; }
  drop_snapshot $volume
  while [ "$(now_ms)" -lt $next ]; do sleep 2; done
}

# A node without a network can't be asked, so it reports to its console, and restarts its card.
watch_network() {
  sleep 10
  ! ping -c 1 -W 20 192.0.2.254 >/dev/null || return 0
  { echo 'The network is lost'; grep '' /proc/net/dev /run/*.rounds; tail -n 3 /run/writes; } >/dev/console
  echo w >/proc/sysrq-trigger
  card=$(ip -brief address show to 192.0.2.0/24 | cut -d ' ' -f 1)
  ip link set "$card" down
  ip link set "$card" up
}
