# Gives a server with /var/www/town a mail relay, ACLs, certbot and French names. $1 is its address, $2 the relay's.
set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -qq install --no-install-recommends postfix libsasl2-modules acl certbot >/dev/null
# Postfix recommends it.
apt-mark auto libsasl2-modules >/dev/null

(umask 077 && echo "[$2]:587 town:secret" >/etc/postfix/sasl_passwd)
postmap hash:/etc/postfix/sasl_passwd
postconf -e "relayhost=[$2]:587" "inet_interfaces=127.0.0.1, $1" inet_protocols=ipv4 smtp_sasl_auth_enable=yes \
  smtp_sasl_password_maps=hash:/etc/postfix/sasl_passwd smtp_sasl_security_options=noanonymous
systemctl restart postfix

# As Symfony advises. The package of a web server makes the second folder on each machine.
mkdir -p /var/www/town/cache /etc/town
setfacl -m u:www-data:rwX,d:u:www-data:rwX /var/www/town/cache /var/www/html
(umask 077 && echo 'the bakery' >/etc/town/points-relais.conf)
setfacl -m u:www-data:r /etc/town/points-relais.conf
echo 'parcels' >/var/www/town/relais-colis.txt
