/**
 * The oracle: one Debian server, set up by hand from the manuals of its programs. Its admin has raised the limits that these sites need.
 * No line of it comes from relais.
 */
import type { Lab } from '../../../src/extras/lab/lab.ts';
import { on } from '../admin.ts';
import {
  applications,
  gitConf,
  inFolder,
  longName,
  programFiles,
  shopPages,
  sitePackages,
  storedFolder,
  unitText,
  type WebServer,
} from './sites.ts';

/** The lab's host that relais never logs in to. */
export const plainHost = 'client';
export const plainDomain = 'plain.test';

const pem = '/etc/ssl/private/plain.pem';

/** Only the PHP site, on a host that has the packages. */
export const startPlainShop = async (lab: Lab): Promise<void> => {
  await writeOn(lab, plainHost, {
    ...inFolder('/var/www/shop', shopPages),
    '/etc/nginx/conf.d/limits.conf': 'client_max_body_size 1g;\nserver_names_hash_bucket_size 128;\n',
    '/etc/nginx/sites-enabled/shop': nginxShop,
  });
  await on(
    lab,
    plainHost,
    `set -e
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=plain.test -keyout ${pem} -out ${pem}
sed -i 's/^pm.max_children.*/pm.max_children = 16/' /etc/php/*/fpm/pool.d/www.conf
systemctl enable --now nginx "php$(ls /etc/php)-fpm"`,
  );
};

/** The other sites, after `startPlainShop`. */
export const addPlainSites = async (lab: Lab): Promise<void> => {
  await install(lab, plainHost, sitePackages);
  await writeOn(lab, plainHost, {
    ...inFolder('/srv/programs', programFiles),
    ...Object.fromEntries(
      applications.map(({ name, run }) => [`/etc/systemd/system/${name}.service`, unitText(run, '/srv/programs')]),
    ),
  });
  const start = `install -d -o www-data -g www-data ${storedFolder} && systemctl start fcgiwrap.socket "$@"`;
  await on(lab, plainHost, start, ...applications.map(({ name }) => name));
};

/** sh, for the plain server and the nodes alike: Debian's defaults are too low for 1,000 WebSockets, and for a long export. */
export const raiseLimits = `set -e
sed -i 's/^events/worker_rlimit_nofile 8192; &/; s/worker_connections .*/worker_connections 4096;/' /etc/nginx/nginx.conf
mkdir -p /etc/apache2/conf-enabled
printf 'ServerLimit 64\nMaxRequestWorkers 1600\nProxyTimeout 600\n' >/etc/apache2/conf-enabled/limits.conf`;

export const servePlainWith = async (lab: Lab, server: WebServer): Promise<void> => {
  const git = gitConf(server, `git.${plainDomain}`, pem);
  if (server === 'nginx') {
    await writeOn(lab, plainHost, { '/etc/nginx/sites-enabled/others': nginxApplications + git });
    await on(lab, plainHost, 'systemctl restart nginx');
    return;
  }
  await on(lab, plainHost, 'systemctl disable --now nginx');
  await install(lab, plainHost, ['apache2']);
  await writeOn(lab, plainHost, { '/etc/apache2/sites-enabled/sites.conf': apacheSites + git });
  await on(lab, plainHost, 'a2enmod -q ssl proxy_http proxy_fcgi cgid && systemctl restart apache2');
};

const nginxSite = (names: readonly string[], lines: string): string => `server {
    listen 80;
    listen 443 ssl http2;
    server_name ${names.map((name) => `${name}.${plainDomain}`).join(' ')};
    ssl_certificate ${pem};
    ssl_certificate_key ${pem};
    ${lines}
}
`;

const nginxShop = nginxSite(
  ['shop', longName],
  String.raw`root /var/www/shop;
    location ~ \.php$ {
        include snippets/fastcgi-php.conf;
        fastcgi_read_timeout 600;
        fastcgi_pass unix:/run/php/php-fpm.sock;
    }`,
);

/** https://nginx.org/en/docs/http/websocket.html */
const nginxChat = `proxy_http_version 1.1; proxy_buffering off; proxy_read_timeout 600;
    proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;`;

const nginxApplications = applications
  .map(({ name, port }) =>
    nginxSite(
      [name],
      `location / { include proxy_params; proxy_pass http://127.0.0.1:${port}; ${name === 'chat' ? nginxChat : ''} }`,
    ),
  )
  .join('');

const apacheSite = (name: string, lines: string): string => `<VirtualHost *:80>
    ServerName ${name}.${plainDomain}
    ${lines}
</VirtualHost>
<VirtualHost *:443>
    ServerName ${name}.${plainDomain}
    SSLEngine on
    SSLCertificateFile ${pem}
    ${lines}
</VirtualHost>
`;

const apacheSites = [
  apacheSite(
    'shop',
    String.raw`ServerAlias ${longName}.${plainDomain}
    DocumentRoot /var/www/shop
    SetEnv proxy-sendcl 1
    <FilesMatch "\.php$">
        SetHandler "proxy:unix:/run/php/php-fpm.sock|fcgi://localhost"
    </FilesMatch>`,
  ),
  ...applications.map(({ name, port }) =>
    apacheSite(
      name,
      `ProxyPreserveHost On
    AllowEncodedSlashes NoDecode
    ProxyPass / http://127.0.0.1:${port}/ upgrade=websocket nocanon`,
    ),
  ),
].join('');

/** A command of sh, for the names of packages behind it. */
export const aptInstall = 'DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends >/dev/null';

export const install = (lab: Lab, host: string, packages: readonly string[]): Promise<string> =>
  on(lab, host, `apt-get -qq update && ${aptInstall} "$@"`, ...packages);

export const writeOn = (lab: Lab, host: string, files: Readonly<Record<string, string>>): Promise<string> =>
  on(
    lab,
    host,
    'set -e; while [ $# -gt 0 ]; do mkdir -p "$(dirname "$1")"; printf %s "$2" >"$1"; shift 2; done',
    ...Object.entries(files).flat(),
  );
