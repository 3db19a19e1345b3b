# An office's server on Debian 13, as an admin sets it up by hand: Redmine with MariaDB and Passenger, DokuWiki with
# php-fpm, git over ssh with cgit, a program with SQLite, and cron jobs. $1 is the public key of somebody who pushes.
set -e
export DEBIAN_FRONTEND=noninteractive
add() { apt-get -qq install --no-install-recommends "$@" >/dev/null; }
apt-get -qq update
# Without its security updates, if there are any.
add --target-release trixie mariadb-server
systemctl start mariadb
debconf-set-selections <<END
redmine redmine/instances/default/dbconfig-install boolean true
redmine redmine/instances/default/database-type select mysql
dokuwiki dokuwiki/wiki/password password wikipass1
dokuwiki dokuwiki/wiki/confirm password wikipass1
dokuwiki dokuwiki/system/accessible select global
dokuwiki dokuwiki/wiki/acl boolean true
dokuwiki dokuwiki/system/writeconf boolean true
END
mkdir -p /etc/apache2/conf-enabled
printf '<IfModule passenger_module>\n%s on\n%s on\n</IfModule>\n' PassengerDisableSecurityUpdateCheck \
  PassengerDisableAnonymousTelemetry >/etc/apache2/conf-enabled/passenger-offline.conf
add cron curl git sqlite3 python3 apache2 php-fpm php-xml dokuwiki cgit dbconfig-mysql redmine-mysql redmine \
  libapache2-mod-passenger
echo "\$conf['updatecheck'] = 0;" >>/etc/dokuwiki/local.php
mariadb redmine_default -e "INSERT INTO settings (name, value) VALUES ('rest_api_enabled', '1');
  UPDATE users SET must_change_passwd = 0 WHERE login = 'admin'"

# ---- Three sites with one certificate ----
openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=wiki.corp.test \
  -addext subjectAltName=DNS:wiki.corp.test,DNS:tickets.corp.test,DNS:git.corp.test \
  -keyout /etc/ssl/private/corp.key -out /etc/ssl/certs/corp.pem 2>/dev/null
a2enmod -q ssl proxy_fcgi proxy_http setenvif cgid rewrite
a2enconf -q php8.4-fpm
a2dissite -q 000-default
site() {
  cat >"/etc/apache2/sites-available/$1.conf" <<END
<VirtualHost *:80>
  ServerName $1.corp.test
  Redirect permanent / https://$1.corp.test/
</VirtualHost>
<VirtualHost *:443>
  ServerName $1.corp.test
  SSLEngine on
  SSLCertificateFile /etc/ssl/certs/corp.pem
  SSLCertificateKeyFile /etc/ssl/private/corp.key
  CustomLog \${APACHE_LOG_DIR}/$1-access.log combined
$2
</VirtualHost>
END
  a2ensite -q "$1"
}
site wiki '  DocumentRoot /usr/share/dokuwiki
  ProxyPass /rooms/ http://127.0.0.1:8100/'
site git '  RedirectMatch ^/$ /cgit/'
site tickets '  RailsEnv production
  PassengerAppGroupName redmine_default
  PassengerDefaultUser www-data
  SetEnv REDMINE_INSTANCE default
  DocumentRoot /usr/share/redmine/public
  <Directory /usr/share/redmine/public>
    Options -MultiViews
    Require all granted
  </Directory>'

# ---- git over ssh ----
useradd --create-home --shell /usr/bin/git-shell --password '*' git
install -d -o git -g git /srv/git
runuser -u git -- sh -c 'umask 077; mkdir ~/.ssh; echo "$1" >~/.ssh/authorized_keys' sh "$1"
runuser -u git -- git init -q --bare -b main /srv/git/tools.git
printf 'css=/cgit-css/cgit.css\nvirtual-root=/cgit/\nscan-path=/srv/git\n' >/etc/cgitrc
git config --system --add safe.directory '*'

# ---- Bookings of rooms ----
mkdir /opt/rooms
cat >/opt/rooms/rooms.py <<'END'
import http.server, sqlite3
book = sqlite3.connect("/var/lib/rooms/rooms.db")
book.execute("CREATE TABLE IF NOT EXISTS bookings (what TEXT)")
class Rooms(http.server.BaseHTTPRequestHandler):
    def answer(self, text):
        self.send_response(200)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())
    def do_GET(self):
        self.answer("".join(f"{what}\n" for what, in book.execute("SELECT what FROM bookings")))
    def do_POST(self):
        with book:
            book.execute("INSERT INTO bookings VALUES (?)", [self.rfile.read(int(self.headers["Content-Length"])).decode()])
        self.answer("booked")
    def log_message(self, *_):
        pass
http.server.HTTPServer(("127.0.0.1", 8100), Rooms).serve_forever()
END
useradd --system --shell /usr/sbin/nologin rooms
cat >/etc/systemd/system/rooms.service <<END
[Service]
User=rooms
StateDirectory=rooms
ExecStart=/usr/bin/python3 /opt/rooms/rooms.py
Restart=on-failure
[Install]
WantedBy=multi-user.target
END
systemctl --quiet enable --now rooms

cat >/etc/cron.d/corp <<'END'
*/2 * * * * www-data date -Is >>/var/lib/dokuwiki/data/pages/heartbeat.txt
30 2 * * * root mariadb-dump --single-transaction redmine_default | gzip >/var/backups/redmine-$(date +\%a).sql.gz
END
systemctl restart apache2 cron
