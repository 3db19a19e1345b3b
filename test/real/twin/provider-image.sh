# Turns a new lab host into the image of a provider, and ends with its first boot. $1 is north or south.
# No list in relais has the names of these providers' things.
set -e
export DEBIAN_FRONTEND=noninteractive
name=$1 tree=$(mktemp -d)
apt-get -qq update
case $name in
  north) apt-get -qq install --no-install-recommends e2fsprogs bc >/dev/null ;;
  south) apt-get -qq install --no-install-recommends at less >/dev/null ;;
esac

chmod 755 "$tree"
mkdir -p "$tree/DEBIAN" "$tree/etc" "$tree/usr/lib/systemd/system" "$tree/usr/share/doc/$name-helper"
printf '%s\n' "Package: $name-helper" 'Version: 1' 'Architecture: all' 'Maintainer: A provider <root@provider.test>' \
  'Description: reports to the provider' >"$tree/DEBIAN/control"
echo "/etc/$name-helper.conf" >"$tree/DEBIAN/conffiles"
echo 'region = none' >"$tree/etc/$name-helper.conf"
printf '%s\n' '[Service]' 'ExecStart=/bin/sleep infinity' '[Install]' 'WantedBy=multi-user.target' |
  tee "/etc/systemd/system/$name-console.service" >"$tree/usr/lib/systemd/system/$name-helper.service"
dpkg-deb --build "$tree" "$tree.deb" >/dev/null
dpkg --install "$tree.deb" >/dev/null
rm -r "$tree" "$tree.deb"
systemctl --quiet enable "$name-helper" "$name-console"

mkdir -p /etc/cron.d "/opt/$name-tools"
echo "region = $name" >"/etc/$name-helper.conf"
printf '#!/bin/sh\n: %s\n' "$name" | tee /etc/rc.local "/opt/$name-tools/resize" >"/usr/local/bin/$name-report"
echo "9 3 * * * root sh /usr/local/bin/$name-report" >"/etc/cron.d/$name-report"
echo "clientid $name" >/etc/dhcpcd.conf

# The time of this file counts in whole seconds.
sleep 1
touch /etc/machine-id
