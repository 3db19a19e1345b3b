#!/bin/bash
# Made by relais: keeps the cluster's ports closed for other machines, with or without a firewall. See docs/security.md
# The rules are in /etc/relais/ports/*.nft: a node's own, those of each cluster on an arbiter, and the admin's.
shopt -s nullglob
folder=/etc/relais/ports
# On an arbiter: a copy of each file whose addresses were seen to be right.
proven=${STATE_DIRECTORY:?}
stamp=${RUNTIME_DIRECTORY:?}/loaded
patroni=/etc/relais/database/patroni.env
table='inet relais_ports'

# ---- On an arbiter ----
# $1 a cluster's file. Behind a NAT, its nodes come from other addresses than it has, and would lose their vote.
is_proven() {
  local cluster client clients
  cluster=$(basename "$1" .nft)
  cmp -s "$1" "$proven/$cluster" && return
  clients=$(corosync-qnetd-tool -l -c "${cluster#cluster-}" 2>/dev/null |
    sed -nE 's/^\s*Client address:\s*(::ffff:)?(.*):[0-9]+$/\2/p')
  [ -n "$clients" ] || return
  for client in $clients; do grep -qF " $client " "$1" || return; done
  cp "$1" "$proven/$cluster"
}

# All clusters share the port of the third vote, also those that relais does not know.
knows_all_clusters() {
  local cluster
  for cluster in /etc/corosync/qnetd/nssdb/cluster-*.crt $(corosync-qnetd-tool -l 2>/dev/null |
    sed -n 's/^Cluster "\(.*\)":$/cluster-\1/p'); do
    [ -e "$folder/$(basename "$cluster" .crt).nft" ] || return
  done
}

# ---- The rules ----
load() {
  local file rules
  touch "$stamp"
  unproven=
  rules="add table $table
flush table $table
add chain $table allowed
add chain $table closed
add chain $table arriving { type filter hook input priority 10; }
add rule $table arriving iifname != lo tcp flags & (syn | ack) == syn jump allowed
add rule $table arriving iifname != lo tcp flags & (syn | ack) == syn jump closed"
  # The admin's lines of pg_hba.conf let other machines in.
  ! grep -qs '_LISTEN=[*]' $patroni || rules+=$'\n'"add rule $table allowed tcp dport 5432 accept"
  for file in "$folder"/*.nft; do
    if [[ $file != */cluster-* ]] || is_proven "$file"; then
      rules+=$'\n'$(<"$file")
    else
      unproven=yes
      rules+=$'\n'$(grep -vF "$table closed" "$file")
    fi
  done
  [ -z "$unproven" ] && knows_all_clusters || rules+=$'\n'"add rule $table allowed tcp dport 5403 accept"
  nft -f - <<<"$rules" || exit
  loaded_at=$SECONDS
}

# A firewall that starts again deletes all tables. While a file is not proven, it is tried less and less often.
exec < <(exec nft monitor tables)
load
systemd-notify --ready
pause=1
while :; do
  read -rt 1 event
  [ $? -ne 1 ] || exit 1
  if [[ $event == delete*relais_ports* || ! $stamp -nt $folder || $patroni -nt $stamp ]]; then
    pause=1
    load
  elif [ -n "$unproven" ] && ((SECONDS - loaded_at > pause / 10)); then
    ((pause += pause / 10 + 1, pause < 6000)) || pause=6000
    load
  fi
done
