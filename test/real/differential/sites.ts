/** The sites that run on a plain server and behind relais: their pages and applications. */
import { programText } from '../../../src/command/program-text.ts';

export type WebServer = 'nginx' | 'apache';

/** All that visitors store is below it. */
export const storedFolder = '/var/www/stored';

export const longName = 'long'.repeat(15);

/** Each is the first label of a host name. */
export const siteNames = ['shop', 'app', 'chat', 'dav', 'git', 'stack', longName];

/** A visitor scrolls twice, and each screen has 40 pictures. The page has loaded when the last one has come. */
const gallery = `<?php session_start(); session_write_close(); header('X-Accel-Buffering: no');
while (ob_get_level()) ob_end_clean();
echo '<body onload="document.title = [...document.images].filter((one) => one.naturalWidth).length">';
for ($n = 1; $n <= 120; $n++) {
  echo "<img src='/thumbnail.php?$n'>";
  if ($n % 40 == 0) { echo str_repeat(' ', 65536); flush(); usleep(1500000); }
}`;

/** Of the PHP site, by file name. They need nothing but PHP. */
export const shopPages: Readonly<Record<string, string>> = {
  'gallery.php': gallery,
  // The lock of the session lets one of a visitor's requests run at a time.
  'thumbnail.php': `<?php session_start(); usleep(100000); header('Content-Type: image/svg+xml');
echo '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>';`,
  'checksum.php': "<?php echo md5_file('php://input');",
  'store.php': `<?php echo file_put_contents('${storedFolder}/upload', fopen('php://input', 'r'));`,
  'poll.php': "<?php sleep(25); echo 'no news';",
  'export.php': '<?php set_time_limit(0); sleep(300); for ($n = 0; $n < 50000; $n++) echo "$n;order\\n";',
  'maintenance.php': "<?php http_response_code(503); header('Retry-After: 3600'); echo 'back at noon';",
  'machine.php': '<?php echo gethostname();',
  'calls-itself.php': `<?php $other = file_get_contents("http://$_SERVER[HTTP_HOST]/machine.php");
echo $other === gethostname() ? 'same machine' : "answered by $other";`,
  'numbers.txt': Array.from({ length: 10_000 }, (_, number) => `${number}\n`).join(''),
  '.env': 'PASSWORD=secret\n',
};

export const programFiles: Readonly<Record<string, string>> = {
  'app.py': programText(import.meta.url, './programs/app.py'),
  'chat.py': programText(import.meta.url, './programs/chat.py'),
};

/** Each runs behind the reverse proxy, as the site of its name. */
export const applications = [
  { name: 'app', port: 8000, run: '/usr/bin/gunicorn --workers 3 --bind 127.0.0.1:8000 app:app' },
  { name: 'chat', port: 8001, run: '/usr/bin/python3 chat.py' },
  { name: 'dav', port: 8002, run: `/usr/bin/rclone serve webdav --addr 127.0.0.1:8002 ${storedFolder}` },
] as const;

export const sitePackages = ['gunicorn', 'python3-aiohttp', 'rclone', 'git', 'fcgiwrap'];

export const unitText = (run: string, folder: string): string => `[Service]
User=www-data
WorkingDirectory=${folder}
ExecStart=${run}
LimitNOFILE=8192
`;

/** The admin's own virtual host, after git-http-backend(1). It also listens on a port that relais.yaml does not name. */
export const gitConf = (server: WebServer, name: string, pem: string): string =>
  server === 'nginx'
    ? `server {
    listen 80;
    listen 8448;
    listen 443 ssl;
    server_name ${name};
    ssl_certificate ${pem};
    ssl_certificate_key ${pem};
    client_max_body_size 0;
    location = /machine { alias /etc/hostname; }
    location = / { return 200 git; }
    location /git/ {
        include fastcgi_params;
        fastcgi_split_path_info ^(/git)(.*)$;
        fastcgi_param PATH_INFO $fastcgi_path_info;
        fastcgi_param SCRIPT_FILENAME /usr/lib/git-core/git-http-backend;
        fastcgi_param GIT_PROJECT_ROOT ${storedFolder};
        fastcgi_param GIT_HTTP_EXPORT_ALL "";
        fastcgi_pass unix:/run/fcgiwrap.socket;
    }
}
`
    : `Listen 8448
<VirtualHost *:80 *:8448>
    ServerName ${name}
    DocumentRoot /var/www/html
    Alias /machine /etc/hostname
    <Location /machine>
        Require all granted
    </Location>
</VirtualHost>
<VirtualHost *:443>
    ServerName ${name}
    DocumentRoot /var/www/html
    SSLEngine on
    SSLCertificateFile ${pem}
    SetEnv GIT_PROJECT_ROOT ${storedFolder}
    SetEnv GIT_HTTP_EXPORT_ALL
    ScriptAlias /git/ /usr/lib/git-core/git-http-backend/
    <Location /git/>
        Require all granted
    </Location>
</VirtualHost>
`;

export const inFolder = (folder: string, files: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
