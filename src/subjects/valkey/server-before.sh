# Prints what uses port 6379 on this node, and has nothing to do with relais: nothing; `other PROGRAM`;
# or `KEYS APPENDONLY COMMAND` of a Valkey or Redis.
# KEYS is ? where it has another password than its file. COMMAND is its client, which asks for a password if it has one.
used=$(ss -Hltnp 'sport = :6379' 2>/dev/null | head -n 1)
[ -n "$used" ] || exit 0
ask() { timeout $((3 * ${RELAIS_SLOWNESS:-1})) "$name-cli" "$@"; }
for name in valkey redis; do
  systemctl is-active --quiet "$name-server.service" || continue
  ! grep -qs replica-announce "/etc/systemd/system/$name-server.service.d/relais.conf" || exit 0
  client=$name-cli
  password=$(sed -n "s/^[[:space:]]*requirepass[[:space:]]*[\"']\{0,1\}\(.*[^\"'[:space:]]\).*/\1/p" \
    "/etc/$name/$name.conf" 2>/dev/null | tail -n 1)
  if ask ping 2>&1 | grep -q NOAUTH; then
    client="$client --askpass"
    export REDISCLI_AUTH="$password"
  fi
  keyspace=$(ask info keyspace 2>/dev/null | tr -d '\r')
  case $keyspace in
    '# Keyspace'*) keys=$(echo "$keyspace" | sed -n 's/.*keys=\([0-9]*\).*/\1/p' |
      awk '{ n += $1 } END { print n + 0 }') ;;
    *) keys='?' ;;
  esac
  echo "$keys $(ask config get appendonly 2>/dev/null | tail -n 1 | grep -x yes || echo no) $client"
  exit 0
done
program=${used#*\"}
echo "other ${program%%\"*}"
