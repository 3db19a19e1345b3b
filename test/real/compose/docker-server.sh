# Makes a server on which Docker runs stacks behind nginx. Its images come from Debian's packages, and start as the official ones do.
set -e
export DEBIAN_FRONTEND=noninteractive
# As on a machine with cgroups of version 2. With version 1, systemd would remove those that Docker makes itself.
mkdir -p /etc/docker
echo '{ "exec-opts": ["native.cgroupdriver=systemd"] }' >/etc/docker/daemon.json
apt-get -qq update
apt-get -qq install --no-install-recommends docker.io docker-cli docker-compose iptables nginx python3 >/dev/null
top=$(mktemp -d)
cd "$top"
: >none

# $1 the name of the folder, then its packages.
unpack() {
  root=$1
  shift
  mkdir -p "$root/usr/bin" "$root/usr/sbin" "$root/usr/lib" "$root/usr/lib64" "$root/etc" "$root.debs/partial"
  mkdir -m 1777 "$root/tmp"
  for folder in bin sbin lib lib64; do ln -s "usr/$folder" "$root/$folder"; done
  apt-get -qq -o Dir::State::status="$top/none" -o Dir::Cache="$top" -o Dir::Cache::archives="$top/$root.debs" \
    install --download-only --no-install-recommends dash "$@"
  for deb in "$root".debs/*.deb; do
    dpkg-deb --fsys-tarfile "$deb" |
      tar -x --keep-directory-symlink -C "$root" --exclude=./usr/share/doc --exclude=./usr/share/locale \
        --exclude='*libLLVM*' --exclude='*llvmjit*' --exclude='*libz3*' --exclude=./usr/share/perl
  done
  ln -sf dash "$root/usr/bin/sh"
}

unpack php php-cli php-pgsql php-mysql php-sqlite3
ln -sf "$(basename php/usr/bin/php[0-9]*)" php/usr/bin/php
tar -c -C php . | docker import --change 'ENV PATH=/usr/bin' - localhost/php:1

unpack servers coreutils util-linux sed grep hostname tzdata postgresql-17 mariadb-server mariadb-client valkey-server
printf 'root:x:0:0::/:/bin/sh\nserver:x:999:999::/tmp:/bin/sh\n' >servers/etc/passwd
printf 'root:x:0:\nserver:x:999:\n' >servers/etc/group
rm -r servers/etc/mysql
cat >servers/postgres <<'END'
set -e
data=/var/lib/postgresql/data
if [ "$(id -u)" = 0 ]; then
  install -d -o 999 -m 700 $data && install -d -o 999 /run/postgresql /var/run/postgresql
  exec setpriv --reuid=999 --regid=999 --clear-groups sh "$0"
fi
if [ ! -e $data/PG_VERSION ]; then
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb -D $data -E UTF8 -U "$POSTGRES_USER" --pwfile=/tmp/password
  echo 'host all all all scram-sha-256' >>$data/pg_hba.conf
  echo "CREATE DATABASE $POSTGRES_USER" | postgres --single -D $data postgres
fi
exec postgres -D $data -c listen_addresses='*' -c jit=off
END
cat >servers/mariadb <<'END'
set -e
install -d -o 999 /var/lib/mysql /run/mysqld
[ -e /var/lib/mysql/mysql ] || mariadb-install-db --user=server --datadir=/var/lib/mysql --skip-test-db --skip-name-resolve
echo "CREATE DATABASE IF NOT EXISTS $MARIADB_DATABASE;
DROP USER IF EXISTS root@'127.0.0.1';
CREATE USER IF NOT EXISTS root IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
GRANT ALL ON *.* TO root WITH GRANT OPTION;" >/tmp/first.sql
exec mariadbd --user=server --datadir=/var/lib/mysql --init-file=/tmp/first.sql --skip-name-resolve
END
echo 'mkdir -p /data; exec valkey-server --dir /data --protected-mode no --appendonly yes' >servers/valkey
tar -c -C servers . | docker import --change 'ENV PATH=/usr/lib/postgresql/17/bin:/usr/sbin:/usr/bin' - localhost/servers
for image in postgres:17 mariadb:11 valkey:8; do
  [ $image = postgres:17 ] && signal=SIGINT || signal=SIGTERM
  docker commit "$(docker create --stop-signal=$signal localhost/servers sh "/${image%:*}")" "localhost/$image"
done
docker container prune --force
cd /
rm -r "$top"

for each in app.test:8081 shop.test:8082; do
  cat >"/etc/nginx/sites-available/${each%:*}" <<END
server {
  listen 80;
  server_name ${each%:*};
  client_max_body_size 32m;
  location / { proxy_pass http://127.0.0.1:${each#*:}; proxy_set_header Host \$host; }
}
END
  ln -s "../sites-available/${each%:*}" /etc/nginx/sites-enabled/
done
systemctl reload nginx
