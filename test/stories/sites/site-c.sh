# A server as an admin sets it up by hand. $1 is the site's name, $2 a crontab, $3 the name of the database.
set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq install --no-install-recommends apache2 libapache2-mod-php php-mysql mariadb-server cron ufw >/dev/null

# The database is on another disk. A lab's host has only one, so a bind mount stands for it.
systemctl stop mariadb
mkdir /var/second-disk /srv/disk
echo '/var/second-disk /srv/disk none bind 0 0' >>/etc/fstab
systemctl daemon-reload
mount /srv/disk
mv /var/lib/mysql /srv/disk/mysql
printf '[mysqld]\ndatadir=/srv/disk/mysql\n' >/etc/mysql/mariadb.conf.d/90-disk.cnf
systemctl start mariadb
mariadb -e "CREATE DATABASE $3; GRANT ALL ON $3.* TO 'www-data'@localhost IDENTIFIED VIA unix_socket"
mariadb -e "CREATE DATABASE archive; CREATE TABLE archive.visits (day DATE)"

mkdir /etc/town /var/www/town
install -d -o www-data -g www-data /var/www/data
echo 'the town hall' >/etc/town/name
sed -i 's/^upload_max_filesize.*/upload_max_filesize = 32M/; s/^post_max_size.*/post_max_size = 32M/' /etc/php/*/apache2/php.ini
cat >/etc/apache2/sites-available/town.conf <<END
<VirtualHost *:80>
  ServerName $1
  DocumentRoot /var/www/town
  Alias /files /var/www/data
</VirtualHost>
END
a2dissite -q 000-default
a2ensite -q town
systemctl restart apache2

printf '%s\n' "$2" >/etc/cron.d/town

ufw allow ssh
ufw allow http
ufw --force enable
