#!/bin/sh
# Made by relais: enlarges the kernel's table of tracked connections. While it is full, new ones get no answer.
# Linux gives a machine of 1 GB 8,192 entries, and a closed connection keeps its entry for 120 s.
# $1 is another root folder, for tests.
settings=$1/proc/sys/net/netfilter

# The table of a container belongs to its machine.
[ ! -e "$1/run/systemd/container" ] || exit 0
[ -e "$settings/nf_conntrack_max" ] || modprobe nf_conntrack

# An entry takes about 320 bytes while it is used, so a full table takes 4 % of the memory.
# The ceiling is what Linux itself gives a machine with more than 4 GB.
read -r _ memory_kb _ <"$1/proc/meminfo"
wanted=$((memory_kb / 8))
[ "$wanted" -le 262144 ] || wanted=262144

# The kernel also drops connections when one bucket has too many.
for file in "$settings/nf_conntrack_buckets" "$settings/nf_conntrack_max"; do
  { present=$(cat "$file") && { [ "$present" -eq 0 ] || [ "$present" -ge "$wanted" ] || echo "$wanted" >"$file"; }; } ||
    echo "${file##*/} stays as it is. relais status reports when the table is almost full." >&2
done
