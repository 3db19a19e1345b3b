# Prints what uses port 6379 on this node, and has nothing to do with relais: nothing; `other PROGRAM`;
# or `KEYS APPENDONLY COMMAND` of a Valkey or Redis.
# KEYS is ? where it has a password.
used=$(ss -Hltnp 'sport = :6379' 2>/dev/null | head -n 1)
[ -n "$used" ] || exit 0
for name in valkey redis; do
  systemctl is-active --quiet "$name-server.service" || continue
  ! grep -qs replica-announce "/etc/systemd/system/$name-server.service.d/relais.conf" || exit 0
  keyspace=$(timeout 3 "$name-cli" info keyspace 2>/dev/null | tr -d '\r')
  case $keyspace in
    '# Keyspace'*) keys=$(echo "$keyspace" | sed -n 's/.*keys=\([0-9]*\).*/\1/p' |
      awk '{ n += $1 } END { print n + 0 }') ;;
    *) keys='?' ;;
  esac
  echo "$keys $(timeout 3 "$name-cli" config get appendonly 2>/dev/null | tail -n 1 | grep -x yes || echo no) $name-cli"
  exit 0
done
program=${used#*\"}
echo "other ${program%%\"*}"
