# Makes the copied settings of Postfix work on this machine. $1 is its name, or empty if main.cf is its own.
[ -f /etc/postfix/main.cf ] && command -v postconf >/dev/null || exit 0
if [ -n "$1" ]; then
  domain=$(hostname --domain 2>/dev/null)
  postconf -e "myhostname=$1${domain:+.$domain}" || exit
  # Postfix does not start with an address of another machine.
  for setting in inet_interfaces smtp_bind_address smtp_bind_address6; do
    kept='' dropped=''
    for word in $(postconf -h "$setting" | tr ',[]' '   '); do
      if echo "$word" | grep -qE '^[0-9.]+$|:' && [ -z "$(ip -o address show to "$word")" ]; then
        dropped="$dropped $word"
      else
        kept="$kept $word"
      fi
    done
    [ -n "$dropped" ] || continue
    [ "$setting" != inet_interfaces ] || kept=${kept:-loopback-only}
    echo "Postfix: this machine does not have$dropped, so $setting = $kept"
    postconf -e "$setting=$kept" || exit
  done
fi
# Postfix reads only the compiled form of a table: postmap(1). A copied file keeps its time, but not that of its status.
aliases=$(postconf -hx alias_maps alias_database | tr ',\n' '  ')
for table in $({ postconf -nx; postconf -Px; } 2>/dev/null | grep -oE '\b(hash|btree|lmdb|cdb):/etc/[^ ,}]+'); do
  file=${table#*:}
  case $table in lmdb:* | cdb:*) made=$file.${table%%:*} ;; *) made=$file.db ;; esac
  [ -f "$file" ] || continue
  [ ! -e "$made" ] || [ -n "$(find -L "$file" -newercm "$made")" ] || continue
  case " $aliases " in *" $table "*) postalias "$table" ;; *) postmap "$table" ;; esac ||
    echo "Postfix: $table could not be compiled"
done
[ -z "$1" ] || ! systemctl is-active --quiet postfix || systemctl restart postfix
exit 0
