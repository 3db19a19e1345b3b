# Lets programs read their copied settings, without an interruption. $@ are the folders in /etc that have changed.
# cron(8) reads its files again when their folders have another time.
touch --no-create /etc/cron.d /var/spool/cron/crontabs
reload() {
  unit=$1
  shift
  systemctl is-active --quiet "$unit" || return 0
  "$@" >&2 && systemctl reload "$unit"
}
case " $* " in *' apache2 '* | *' php '*) reload apache2 apache2ctl -t || exit ;; esac
case " $* " in *' nginx '*) reload nginx nginx -qt || exit ;; esac
case " $* " in
  *' php '*)
    # relais's lines for the pool have to fit the copied ones.
    [ ! -x /usr/local/lib/relais/sizes ] || /usr/local/lib/relais/sizes write
    for program in /usr/sbin/php-fpm[0-9]*; do
      [ ! -x "$program" ] || reload "php${program##*php-fpm}-fpm" "$program" -t || exit
    done
    ;;
esac
[ ! -x /usr/local/lib/relais/setup ] || /usr/local/lib/relais/setup refresh
