# Waits until this machine has all files and the units "$@" run, for two minutes at most.
# Prints the units that do not, and how many files are missing.
turn=0
missing() {
  [ -x /usr/local/lib/relais/files ] || { echo 0; return; }
  /usr/local/lib/relais/files state | python3 -c 'import json, sys
print(sum(each["missing"] for each in json.load(sys.stdin)["folders"]))'
}
until [ "$(missing)" = 0 ] || [ $turn -ge 120 ]; do turn=$((turn + 3)); sleep 3; done
[ $turn -lt 120 ] || echo "files $(missing)"
for unit; do
  until systemctl is-active --quiet "$unit"; do
    turn=$((turn + 1))
    [ $turn -lt 120 ] || { echo "unit $unit"; break; }
    sleep 1
  done
done
