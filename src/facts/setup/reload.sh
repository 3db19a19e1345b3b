# Lets programs read their copied settings, without an interruption. $@ are the folders in /etc that have changed.
# cron(8) reads its files again when their folders have another time.
touch --no-create /etc/cron.d /var/spool/cron/crontabs
reload() {
  unit=$1
  shift
  systemctl is-active --quiet "$unit" || return 0
  "$@" >&2 && systemctl reload "$unit"
}
# A web server may include the settings of any program.
[ $# = 0 ] || { reload apache2 apache2ctl -t && reload nginx nginx -qt; } || exit
case " $* " in
  *' php '*)
    # relais's lines for the pool have to fit the copied ones.
    [ ! -x /usr/local/lib/relais/sizes ] || /usr/local/lib/relais/sizes write
    for program in /usr/sbin/php-fpm[0-9]*; do
      [ ! -x "$program" ] || reload "php${program##*php-fpm}-fpm" "$program" -t || exit
    done
    ;;
esac
# The nodes note what they have in common now.
rm -f "$run_setup/sent"
[ ! -x /usr/local/lib/relais/setup ] || /usr/local/lib/relais/setup refresh
