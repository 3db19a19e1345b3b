# A library's server on Debian 13, as an admin sets it up by hand: nginx and PostgreSQL, with Debian's MediaWiki on
# php-fpm, Miniflux, which its package runs as a unit, and a small program of its own, which runs as root.
set -e
export DEBIAN_FRONTEND=noninteractive
add() { apt-get -qq install --no-install-recommends "$@" >/dev/null; }
apt-get -qq update
add postgresql nginx php-fpm php-pgsql cron curl python3
systemctl start postgresql
add dbconfig-pgsql miniflux mediawiki

cat >>/etc/miniflux/miniflux.conf <<END
LISTEN_ADDR=127.0.0.1:8080
BASE_URL=https://news.library.test/
RUN_MIGRATIONS=1
CREATE_ADMIN=1
ADMIN_USERNAME=admin
ADMIN_PASSWORD=newspass1
END
systemctl enable --quiet miniflux
systemctl restart miniflux

cd /
runuser -u postgres -- psql -qc "CREATE ROLE wiki LOGIN PASSWORD 'wikidb1'" -c 'CREATE DATABASE wiki OWNER wiki'
php /usr/share/mediawiki/maintenance/run.php install --dbtype postgres --dbserver localhost --dbname wiki \
  --dbuser wiki --dbpass wikidb1 --server https://wiki.library.test --scriptpath '' --pass wikipass-123 \
  --confpath /etc/mediawiki Library Admin >/dev/null
printf '%s\n' '$wgEnableUploads = true;' '$wgPingback = false;' '$wgRateLimits = [];' '$wgFileExtensions[] = "txt";' \
  '$wgGroupPermissions["*"]["upload"] = true;' >>/etc/mediawiki/LocalSettings.php
chown root:www-data /etc/mediawiki/LocalSettings.php
chmod 640 /etc/mediawiki/LocalSettings.php

cat >/usr/local/bin/loans <<'END'
#!/usr/bin/python3
import http.server, os, pathlib
class Loans(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(" ".join(os.listdir("/var/lib/loans")).encode())
    def do_POST(self):
        name = self.rfile.read(int(self.headers["Content-Length"])).decode()
        pathlib.Path("/var/lib/loans", os.path.basename(name)).write_text(name)
        self.do_GET()
http.server.ThreadingHTTPServer(("127.0.0.1", 8081), Loans).serve_forever()
END
chmod +x /usr/local/bin/loans
printf '[Service]\nExecStart=/usr/local/bin/loans\nStateDirectory=loans\n[Install]\nWantedBy=multi-user.target\n' \
  >/etc/systemd/system/desk.service
systemctl enable --quiet --now desk

openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=wiki.library.test \
  -addext subjectAltName=DNS:wiki.library.test,DNS:news.library.test \
  -keyout /etc/ssl/private/library.key -out /etc/ssl/certs/library.pem 2>/dev/null
site() {
  cat >"/etc/nginx/sites-available/$1" <<END
server {
  listen 80;
  server_name $1.library.test;
  return 301 https://\$host\$request_uri;
}
server {
  listen 443 ssl;
  server_name $1.library.test;
  ssl_certificate /etc/ssl/certs/library.pem;
  ssl_certificate_key /etc/ssl/private/library.key;
$2
}
END
  ln -s "../sites-available/$1" /etc/nginx/sites-enabled/
}
rm /etc/nginx/sites-enabled/default
site news '  location / { proxy_pass http://127.0.0.1:8080; proxy_set_header Host $host; }
  location /loans { proxy_pass http://127.0.0.1:8081; }'
site wiki '  root /var/lib/mediawiki;
  index index.php;
  location ~ \.php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php8.4-fpm.sock; }'
systemctl restart nginx php8.4-fpm
curl -fsSk --retry 20 --retry-all-errors --retry-delay 1 --resolve news.library.test:443:127.0.0.1 \
  https://news.library.test/healthcheck
