# Removes the units and web server settings of relais, and none of an admin's whose name begins the same way.
# $1: '' but in tests. $2: matches the names of relais. The other parameters are the sites of the cluster.
root=$1 pattern=$2
shift 2
units=$root/etc/systemd/system

is_own() { printf '%s\n' "${1##*/}" | grep -qE "$pattern"; }

# Visitors come directly from now on. Its name servers are needed until then.
systemctl stop relais-door.service 2>/dev/null
# Everything with a unit stops first: a timer would start again what is taken away.
systemctl list-units --all --plain --no-legend 'relais-*' | while read -r unit _; do
  if is_own "$unit" || [ -e "$root/run/systemd/transient/$unit" ]; then printf '%s\n' "$unit"; fi
done | xargs -r -d '\n' systemctl stop 2>/dev/null
for file in "$units"/relais-* "$units"/*.wants/relais-* "$units"/*.d/relais*.conf \
  "$root"/etc/nginx/conf.d/relais* "$root"/etc/apache2/conf-enabled/relais*; do
  if [ -d "$file" ] || ! is_own "$file"; then continue; fi
  rm -f "$file" "$root/var/lib/systemd/timers/stamp-${file##*/}"
  case $file in "$units"/*.d/*) rmdir --ignore-fail-on-non-empty "${file%/*}" ;; esac
done

for sites in "$root/etc/apache2/sites" "$root/etc/nginx/sites"; do
  for name; do rm -f "$sites-available/relais-$name.conf"; done
  # A node that was missing may have sites from before.
  for file in "$sites"-available/relais-*; do ! grep -qs '^# Made by relais' "$file" || rm -f "$file"; done
  for link in "$sites"-enabled/relais-* "$sites"-enabled/000-0-relais-*; do [ -e "$link" ] || rm -f "$link"; done
done
