#!/bin/sh
# Made by relais: the programs of a rehearsal have real passwords, so they get no connection to the outside.
#   install ADDRESS...   sets that up. The addresses are those of the rehearsal's own machines
#   load                 loads the rules again
#   off                  lets all connections out, from now on
set -eu
table=relais_rehearsal
units=/etc/systemd/system

# ---- The rules ----
# relais fetches backups and images in a login of root, or through Docker's daemon.
# nft(8) accepts only control groups that exist, and knows them by a number that changes at each start.
rules_for_logins() {
  top=''
  [ ! -d /sys/fs/cgroup/unified ] || top=unified/
  for group in user.slice system.slice/ssh.service system.slice/system-sshd.slice system.slice/docker.service; do
    case $group in */*) level=2 ;; *) level=1 ;; esac
    [ ! -d "/sys/fs/cgroup/$top$group" ] || echo "meta skuid 0 socket cgroupv2 level $level \"$top$group\" accept"
  done
}

# An apply builds images in podman's default network. Each stack has another one.
rule_for_builds() { ! grep -q . "$0.addresses" || echo 'iifname "podman0" accept'; }

load() {
  [ ! -e "$0.off" ] || return 0
  nft -f - <<END
table inet $table
delete table inet $table
table inet $table {
  chain outgoing {
    ct direction reply accept
    tcp flags & (syn | ack) != syn accept
    meta l4proto { icmp, icmpv6, igmp } accept
    fib daddr type local accept
    oifname "podman*" accept
    oifname "br-*" accept
    oifname { "docker0", "relais0", "relais1" } accept
    $(sed -n 's/^[0-9.]\+$/ip daddr & accept/p; s/^[0-9a-fA-F.]*:[0-9a-fA-F:.]*$/ip6 daddr & accept/p' "$0.addresses")
    udp dport { 53, 67, 123, 547 } accept comment "DNS, DHCP and NTP"
    tcp dport 53 accept
    meta l4proto tcp counter reject with tcp reset
    counter reject
  }
  chain of_programs {
    type filter hook output priority filter;
    meta skuid _apt accept
    $(rules_for_logins)
    jump outgoing
  }
  chain of_containers {
    type filter hook forward priority filter;
    $(rule_for_builds)
    jump outgoing
  }
}
END
}

# ---- At boot, and when a unit has deleted the rules or got a new control group ----
install_units() {
  cat >"$units/relais-rehearsal.service" <<END
# Made by relais. To let all connections out: $0 off
[Unit]
Description=Blocks outgoing connections of a rehearsal
DefaultDependencies=no
Wants=user.slice
After=local-fs.target user.slice nftables.service
Before=basic.target

[Service]
Type=oneshot
ExecStart=$0 load

[Install]
WantedBy=basic.target
END
  run_after ssh ExecStartPost
  run_after docker ExecStartPost
  run_after nftables ExecStartPost ExecReload ExecStopPost
  systemctl --quiet enable relais-rehearsal.service
}

run_after() {
  folder=$units/$1.service.d
  shift
  mkdir -p "$folder"
  { echo '[Service]'; for key; do echo "$key=-$0 load"; done; } >"$folder/relais-rehearsal.conf"
}

case ${1-} in
  install)
    shift
    umask 022
    printf '%s\n' "$@" >"$0.addresses"
    load || { echo "Outgoing connections can't be blocked here. To rehearse without that: $0 off" >&2; exit 1; }
    install_units
    sync -f "$0" "$units"
    ;;
  load) load ;;
  off)
    : >"$0.off"
    ! nft list table inet $table >/dev/null 2>&1 || nft delete table inet $table
    ;;
  *) echo "Usage: $0 off" >&2; exit 2 ;;
esac
