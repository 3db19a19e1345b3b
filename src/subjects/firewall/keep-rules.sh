# Gives the rules for visitors another mark in the admin's files, so that they count as the admin's own from now on.
# $1 is '' but in tests. ufw has its comments in hex.
set -eu
for file in nftables.conf iptables/rules.v4 iptables/rules.v6 ufw/user.rules ufw/user6.rules; do
  file=$1/etc/$file
  [ -f "$file" ] || continue
  cp -p "$file" "$file.relais-new"
  sed -E 's/comment ("?)relais\1/comment \1site\1/; s/comment=72656c616973\b/comment=73697465/
    /^# relais: begin /,/^# relais: end /{/^# relais: /!s/^#.*/# Lets visitors in, whatever the rules above say./}
    s/^# relais: (begin|end) /# site: \1 /' "$file" >"$file.relais-new"
  if cmp -s "$file" "$file.relais-new"; then rm "$file.relais-new"; continue; fi
  sync "$file.relais-new"
  mv "$file.relais-new" "$file"
done
