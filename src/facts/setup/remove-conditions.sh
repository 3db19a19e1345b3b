# `relais twin` lets cron jobs and timers run beside the address alone: /usr/local/bin/only-beside ADDRESS || exit 0.
# $1 kept: they run as before. other: they end here.
guard='/usr/local/bin/only-beside [^ ]+ \|\| exit 0'
[ -e /usr/local/bin/only-beside ] || exit 0
grep -rlE "$guard" /etc/crontab /etc/cron.* /var/spool/cron/crontabs 2>/dev/null | while read -r file; do
  case $1:$file in
    kept:*) sed -i -E "\\#^$guard\$#d; s#$guard; ##" "$file" ;;
    # A program: it ends at once.
    *:*/cron.*ly/*) sed -i -E "s#^$guard\$#exit 0#" "$file" ;;
    *) sed -i -E "\\#^[^\\#].*$guard# { s#$guard; ##; s#^#\\# #; }" "$file" ;;
  esac
done
for condition in /etc/systemd/system/*.service.d/relais-beside.conf; do
  [ -e "$condition" ] || continue
  service=${condition%.d/*}
  [ "$1" = kept ] ||
    systemctl show --property=TriggeredBy --value "${service##*/}" | xargs -r systemctl --quiet disable --now
  rm -f "$condition"
done
rm -f /usr/local/bin/only-beside
