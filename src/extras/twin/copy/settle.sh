# After a copy. $1 is this machine's name, or empty for a member of the cluster, whose mail server has its name.
# $2 is "off" if another machine's certbot renews the certificates. $3 is mail.sh, $4 is start-programs.sh,
# and the others are the units that it starts later. One after a ? counts only if its package has left it disabled.
name=$1 certbot=$2 mail=$3 program=$4
shift 4
# Whatever is written here from now on is this machine's own.
# A later copy does not make that its own: the first mark stays.
if [ -d /var/lib/before-copy ]; then
  touch /var/lib/before-copy/copied
  # After an apply, there is data that no copy brought.
  [ -e /var/lib/before-copy/first-copied ] ||
    [ -e /var/lib/pacemaker/cib/cib.xml ] || touch /var/lib/before-copy/first-copied
fi
systemctl daemon-reload
[ ! -d /usr/local/share/ca-certificates ] || update-ca-certificates >/dev/null 2>&1
# A database has the order of words of these languages in it.
[ ! -s /etc/locale.gen ] || ! command -v locale-gen >/dev/null || locale-gen --keep-existing >/dev/null
# The certbot of a member may be the only one.
[ "$certbot" != off ] || [ -e /var/lib/relais/applied.json ] ||
  systemctl disable --quiet --now certbot.timer 2>/dev/null
sh -c "$mail" relais "$name" || exit
[ ! -f /etc/aliases ] || ! command -v newaliases >/dev/null || newaliases
# An apply starts web servers and databases, and each machine has its own network.
came_with_copy() {
  case $1 in
    postfix* | apache2.* | nginx.* | haproxy.* | lighttpd.* | caddy.* | mariadb* | mysql* | postgresql* | \
      dbus* | systemd-* | [Nn]etwork* | nftables.* | netfilter* | ufw.* | firewalld.* | wg-quick* | openvpn*)
      return 1 ;;
  esac
  package=$(dpkg-query --search "*/systemd/system/$(echo "$1" | sed 's/@.*\./@./')" 2>/dev/null | sed 's/[:,].*//; q')
  [ -n "$package" ] && ! grep -qxF -- "$package" /var/lib/before-copy/packages
}
for unit; do
  shift
  case $unit in \?*)
    unit=${unit#?}
    [ "$(systemctl is-enabled "$unit" 2>/dev/null)" = disabled ] && came_with_copy "$unit" || continue ;;
  esac
  set -- "$@" "$unit"
done
# Services that came with the copied packages have started without their configuration.
# They may fail until their database is here, so they start later, too.
if [ ! -e /var/lib/pacemaker/cib/cib.xml ]; then
  started=$(systemctl list-units --type=service --state=running,failed,activating --plain --no-legend)
  for service in $(echo "$started" | cut -d ' ' -f 1); do
    case $service in
      php*-fpm.service) systemctl restart "$service" ;;
      *)
        came_with_copy "$service" || continue
        systemctl restart "$service" 2>/dev/null
        [ "$(systemctl is-enabled "$service")" != enabled ] || set -- "$@" "$service"
        ;;
    esac
  done
fi
# A site whose pool of PHP does not run answers 502.
# In a cluster, this machine may be serving: PHP starts again only for a new pool.
sed -n 's,^ *listen *= *\(/[^ ;]*\).*,\1,p' /etc/php/*/fpm/pool.d/*.conf 2>/dev/null |
  while read -r socket; do [ -S "$socket" ] || echo "$socket"; done | grep -q . &&
  systemctl list-unit-files --state=enabled --plain --no-legend 'php*-fpm.service' |
    cut -d ' ' -f 1 | xargs -r systemctl reload-or-restart
[ $# -gt 0 ] || exit 0
folder=/usr/local/lib/relais unit=relais-programs.service
mkdir -p "$folder" && printf '%s\n' "$program" >"$folder/start-programs" &&
  printf '%s\n' "$@" >"$folder/start-programs.units" || exit
cat >"/etc/systemd/system/$unit" <<END
# Made by relais twin. It ends with the first start of these programs: $*
[Unit]
Description=Starts the copied programs as soon as their data are here

[Service]
ExecStart=/bin/sh $folder/start-programs
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload
systemctl --quiet enable "$unit" && systemctl restart "$unit"
