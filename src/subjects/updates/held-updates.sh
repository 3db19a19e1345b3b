# Notes that the packages are up to date which only `relais upgrade` updates.
# A timer calls it once a day, and apt after each installation (52relais).
# While an update waits, or the lists of apt are old, nothing is noted. So `relais status` and an alert remind people
# of it after a month, and of a security update after a day and a half.
# Above this text stands $held, a regular expression for the beginning of their names.
# RELAIS_ROOT stands for the machine in tests.
due() { /usr/local/lib/relais/due "$@" 'To install the updates, one node after the other: relais upgrade'; }
list_installed() {
  dpkg-query --show --showformat '${db:Status-Abbrev}${Package} ${source:Package}\n' | sed -n 's/^ii //p' | sort -u
}

# ---- Applications that migrate their database when they are installed ----
# unattended-upgrades would do that from either node, under the former code of the other one.
sources=$(cd "$RELAIS_ROOT/etc/dbconfig-common" 2>/dev/null && grep -rl "^dbc_install='true'" |
  sed 's|/.*||; s/[.]conf$//')
applications=$(list_installed | awk -v names="$sources" 'BEGIN { split(names, each); for (at in each) uses[each[at]] }
  { source[$1] = $2 } $1 in uses || $2 in uses { held[$2] }
  END { for (name in source) if (source[name] in held) print name }' | sort)
list=/etc/apt/apt.conf.d/53relais-applications
if [ -z "$applications" ]; then
  rm -f "$RELAIS_ROOT$list"
else
  {
    echo '// Made by relais: these migrate a database, so relais upgrade installs them. It goes when 52relais is gone.'
    echo "APT::Update::Post-Invoke { \"[ -e /etc/apt/apt.conf.d/52relais ] || rm -f $list\"; };"
    echo "$applications" | sed 's/[+.]/[&]/g; s/.*/Unattended-Upgrade::Package-Blacklist { "&$"; };/'
  } >"$RELAIS_ROOT$list~" && sync "$RELAIS_ROOT$list~" && mv "$RELAIS_ROOT$list~" "$RELAIS_ROOT$list"
fi

# ---- The reminders ----
names=$(list_installed | cut -d ' ' -f 1 | grep -E "^($held)")
[ -n "$names$applications" ] || exit 0
# shellcheck disable=SC2086 # lists of names
waiting=$(LC_ALL=C apt-cache policy $names $applications | awk '
  $1 == "Installed:" { installed = $2; is_newer = 1 }
  $1 == "Candidate:" && $2 != installed { print "update" }
  $1 == "Candidate:" && $2 == installed || $1 == "***" { is_newer = 0 }
  is_newer && /-security\// { print "security" }')
[ -n "$(find "$RELAIS_ROOT/var/lib/apt/lists" -maxdepth 0 -mtime -14)" ] || waiting="update $waiting"
due ${waiting:+begin} relais-updates.timer 2592000 "The update of the cluster's packages"
security=$(echo "$waiting" | grep -m 1 security)
due ${security:+begin} relais-updates.timer:security 129600 \
  'A security update of the cluster, its database or an application'
