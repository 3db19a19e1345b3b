# Notes that the packages are up to date which only `relais upgrade` updates.
# A timer calls it once a day, and apt after each installation (52relais).
# While an update waits, or the lists of apt are old, nothing is noted:
# after a month `relais status` reminds people of it.
# Above this text stands $held, a regular expression for the beginning of their names.
due() {
  /usr/local/lib/relais/due "$@" relais-updates.timer 2592000 "The update of the cluster's packages" \
    'To install the updates, one node after the other: relais upgrade'
}

names=$(dpkg-query --show --showformat '${db:Status-Abbrev}${Package}\n' | sed -nE "s/^ii ($held)/\1/p" | sort -u)
[ -n "$names" ] || exit 0
# shellcheck disable=SC2086 # a list of names
waiting=$(LC_ALL=C apt-cache policy $names |
  awk '/^[^ ]/ { name = $1 } $1 == "Installed:" { version = $2 } $1 == "Candidate:" && $2 != version { print name }')
if [ -z "$waiting" ] && [ -n "$(find "${lists:-/var/lib/apt/lists}" -maxdepth 0 -mtime -14)" ]; then
  due
else
  due begin
fi
