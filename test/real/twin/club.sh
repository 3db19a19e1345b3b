# A small PHP site with its own user and pool, SQLite, a cron job that sends mail, and postfix. $1 is the site's name.
set -e
export DEBIAN_FRONTEND=noninteractive
apt-get -q update
apt-get -q -y install nginx php-fpm php-sqlite3 postfix cron curl openssl
useradd --create-home --shell /bin/bash --password "$(openssl passwd -6 club)" club
mkdir -p /var/www/club /var/log/club
install -d -o club -g club -m 700 /home/club/data /var/lib/php/club-sessions
cat >"$(echo /etc/php/*/fpm/pool.d)/club.conf" <<'END'
[club]
user = $pool
listen = /run/php/$pool.sock
listen.owner = www-data
pm = ondemand
pm.max_children = 5
access.log = /var/log/club/php.log
php_admin_value[session.save_path] = "/var/lib/php/club-sessions"
END
systemctl reload 'php*-fpm.service'
cat >/var/www/club/index.php <<'END'
<?php
$database = new PDO('sqlite:/home/club/data/club.sqlite');
$database->setAttribute(PDO::ATTR_TIMEOUT, 10);
$database->exec('CREATE TABLE IF NOT EXISTS entries (id INTEGER PRIMARY KEY, text TEXT, sent INTEGER DEFAULT 0)');
if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    session_start() or throw new Exception('no session');
    $database->prepare('INSERT INTO entries (text) VALUES (?)')->execute([$_POST['entry']]);
}
echo '<!doctype html><title>Our club</title><ul>';
foreach ($database->query('SELECT text FROM entries ORDER BY id') as $row) {
    echo '<li>', htmlspecialchars($row['text']);
}
END
cat >/var/www/club/digest.php <<'END'
<?php
$database = new PDO('sqlite:/home/club/data/club.sqlite');
$database->exec('UPDATE entries SET sent = sent + 1');
mail('root', 'Digest of ' . gethostname(), date('c'));
END
cat >/etc/cron.d/club <<'END'
MAILTO=root
* * * * * club php /var/www/club/digest.php
END
cat >/etc/nginx/sites-available/default <<END
server {
    listen 80 default_server;
    listen [::]:80 default_server;
    root /var/www/club;
    index index.php;
    server_name $1;
    location / { try_files \$uri \$uri/ =404; }
    location ~ \.php\$ {
        include snippets/fastcgi-php.conf;
        fastcgi_pass unix:/run/php/club.sock;
    }
}
END
systemctl reload nginx
