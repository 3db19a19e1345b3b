# An office's mail server on Debian 13, as an admin sets it up by hand: Dovecot with Debian's settings and the accounts
# of the machine, Apache with two sites in one file, and a small program of root whose unit names no folder.
set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq install --no-install-recommends apache2 dovecot-imapd curl python3 >/dev/null

# Only Anna has read her mail so far.
for name in anna ben; do
  useradd --create-home --shell /bin/bash "$name"
  echo "$name:$name-pass1" | chpasswd
done
printf 'Subject: welcome\r\n\r\n' >/tmp/welcome
curl -fsSk -u anna:anna-pass1 imaps://localhost -X 'CREATE Filed'
curl -fsSk -u anna:anna-pass1 imaps://localhost/Filed -T /tmp/welcome

rm -f /var/mail/*

mkdir /var/lib/visits /srv/badges
echo old | tee /var/lib/visits/first >/srv/badges/first
touch -d '1 year ago' /var/lib/visits/first /srv/badges/first
cat >/usr/local/bin/reception <<'END'
#!/usr/bin/python3
import http.server, os, pathlib
folders = "/var/lib/visits", "/srv/badges"
class Reception(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(" ".join(set.intersection(*(set(os.listdir(each)) for each in folders))).encode())
    def do_POST(self):
        name = self.rfile.read(int(self.headers["Content-Length"])).decode()
        for each in folders:
            pathlib.Path(each, os.path.basename(name)).write_text(name)
        self.do_GET()
http.server.ThreadingHTTPServer(("127.0.0.1", 8081), Reception).serve_forever()
END
chmod +x /usr/local/bin/reception
printf '[Service]\nExecStart=/usr/local/bin/reception\n[Install]\nWantedBy=multi-user.target\n' \
  >/etc/systemd/system/desk.service
systemctl enable --quiet --now desk

site() {
  cat <<END
<VirtualHost *:443>
  ServerName $1.office.test
  SSLEngine on
  SSLCertificateFile /etc/ssl/certs/office.pem
  SSLCertificateKeyFile /etc/ssl/private/office.key
  $2
</VirtualHost>
END
}
openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=home.office.test \
  -addext subjectAltName=DNS:home.office.test,DNS:desk.office.test \
  -keyout /etc/ssl/private/office.key -out /etc/ssl/certs/office.pem 2>/dev/null
{
  echo 'ProxyTimeout 90'
  site home 'DocumentRoot /var/www/html'
  site desk 'ProxyPass / http://127.0.0.1:8081/'
} >/etc/apache2/sites-available/office.conf
a2enmod -q ssl proxy_http >/dev/null
a2dissite -q 000-default >/dev/null
a2ensite -q office >/dev/null
systemctl restart apache2
