# Has corosync-qnetd on the arbiter refuse clients without a certificate. It may serve other clusters, too.
#   look    prints the facts below
#   now     writes the setting, and restarts it
#   later   only writes the setting, for its next start
# $2 is the name of this cluster.
unit=corosync-qnetd.service
# An override.conf of the admin is read after it.
setting=/etc/systemd/system/$unit.d/10-relais.conf

# ---- Facts ----
# tls written            the setting is there
# tls chosen             the admin's own options decide
# tls is STATE           required, optional, stopped or unknown
# tls plain CLUSTER      one of its nodes has shown no certificate, and would be locked out
# tls needed CLUSTER     it lacks a node, so it may lose quorum in the second of a restart
look() {
  [ ! -s "$setting" ] || echo 'tls written'
  ! grep -qsE "^[[:space:]]*COROSYNC_QNETD_OPTIONS=(.*[\"' ])?-[46df]*(s *o|c *(off|no|0))" \
    /etc/default/corosync-qnetd || echo 'tls chosen'
  ! grep -qs --exclude="${setting##*/}" '^ExecStart=' "/etc/systemd/system/$unit" "${setting%/*}"/*.conf ||
    echo 'tls chosen'
  if ! { summary=$(corosync-qnetd-tool -s) && clients=$(corosync-qnetd-tool -l -v); } 2>/dev/null; then
    case $(systemctl is-active "$unit") in inactive | failed) echo 'tls is stopped' ;; *) echo 'tls is unknown' ;; esac
    return
  fi
  case $summary in
    *'Required (client certificate required)'*) echo 'tls is required' ;;
    *) echo 'tls is optional' ;;
  esac
  printf '%s\n' "$clients" | awk '
    /^Cluster "/ { cluster = substr($0, 10, length($0) - 11) }
    $1 == "Node" { configured = members = 0 }
    $1 == "Configured" { configured = NF }
    $1 == "Membership" { members = NF }
    $1 == "TLS" && !/certificate verified/ { print "tls plain " cluster }
    $1 == "TLS" && (members < configured || !members) { print "tls needed " cluster }' | sort -u
}

has() { printf '%s\n' "$facts" | grep -q "^tls $1"; }
clusters() { printf '%s\n' "$facts" | sed -n "s/^tls $1 //p"; }
votes() { corosync-qnetd-tool -l 2>/dev/null | grep -cE '^ *Vote:.*[[:space:](]ACK'; }
fail() { echo "$*" >&2; exit 1; }

# ---- Changes ----
write_setting() {
  mkdir -p "${setting%/*}" && cat >"$setting.new" <<'END' || exit
# Made by relais: only nodes with a certificate get a vote. Options in /etc/default/corosync-qnetd override that.
[Service]
ExecStart=
ExecStart=/usr/bin/corosync-qnetd -f -s req $COROSYNC_QNETD_OPTIONS
END
  { sync "$setting.new" && mv -f "$setting.new" "$setting" && sync "${setting%/*}" && systemctl daemon-reload; } || exit
}

# The plan may be minutes old, so it looks again just before.
restart() {
  before=$(votes) facts=$(look)
  if has 'is stopped' || has 'is required' || has chosen; then return; fi
  has 'is optional' || give_up 'it does not answer corosync-qnetd-tool -l'
  ! has plain || give_up "the cluster $(clusters plain | head -n 1) has no certificate"
  ! has needed || give_up "the cluster $(clusters needed | head -n 1) lacks a node, and needs its vote"
  if ! systemctl restart "$unit"; then
    remove_setting
    systemctl restart "$unit"
    fail "corosync-qnetd did not start with -s req, so that option was removed. See why: journalctl -u $unit"
  fi
  for _ in $(seq 120); do
    [ "$(votes)" -lt "$before" ] || return 0
    sleep 0.5
  done
  fail "Only $(votes) of $before nodes have their vote after the restart of corosync-qnetd: corosync-qnetd-tool -l"
}

remove_setting() { rm -f "$setting" && systemctl daemon-reload; }
give_up() { remove_setting; fail "corosync-qnetd was not changed, because $1."; }

if [ "$1" = look ]; then look; exit 0; fi
umask 022
facts=$(look)
other=$(clusters plain | grep -vxF -- "$2" | head -n 1)
[ -z "$other" ] || fail "corosync-qnetd was not changed, because the cluster $other has no certificate."
write_setting
[ "$1" = later ] || restart
