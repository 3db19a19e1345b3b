# A static site on nginx, on a machine whose address ifupdown sets. $1 the address, $2 the name of the site. It holds after a boot.
set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq install ifupdown nginx-light >/dev/null

# The lab sets the address of eth0 from outside. A unit in /etc would be copied to the second machine.
cat >/usr/lib/systemd/system/unplugged.service <<'UNIT'
[Unit]
DefaultDependencies=no
Before=network-pre.target
Wants=network-pre.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/sbin/ip address flush dev eth0
UNIT
mkdir -p /usr/lib/systemd/system/sysinit.target.wants
ln -s ../unplugged.service /usr/lib/systemd/system/sysinit.target.wants/
gateway=$(ip -4 route show default | awk '{ print $3; exit }')
printf 'auto eth0\niface eth0 inet static\n    address %s/24\n    gateway %s\n' "$1" "$gateway" >/etc/network/interfaces
systemctl --quiet enable networking

mkdir -p /var/www/shop
echo 'a page' >/var/www/shop/index.html
printf 'server {\n  listen 80;\n  server_name %s;\n  root /var/www/shop;\n}\n' "$2" >/etc/nginx/sites-available/shop
ln -sf ../sites-available/shop /etc/nginx/sites-enabled/shop
rm /etc/nginx/sites-enabled/default

# The test cuts the power next.
sync
