import { describe, expect, it } from 'vitest';
import { readVirtualHost } from './virtual-hosts.ts';

/** As Debian 13 installs it, its comments shortened. */
const nginxDefault = `server {
	listen 80 default_server;
	listen [::]:80 default_server;
	# include snippets/snakeoil.conf;
	root /var/www/html;
	index index.html index.htm index.nginx-debian.html;
	server_name _;
	location / {
		# First attempt to serve request as file
		try_files $uri $uri/ =404;
	}
}`;

const apacheDefault = `<VirtualHost *:80>
	#ServerName www.example.com
	ServerAdmin webmaster@localhost
	DocumentRoot /var/www/html
	ErrorLog \${APACHE_LOG_DIR}/error.log
	CustomLog \${APACHE_LOG_DIR}/access.log combined
</VirtualHost>`;

const certbot = `server {
  server_name shop.example.org www.shop.example.org;
  location / { proxy_pass http://127.0.0.1:3000/; proxy_set_header Host $host; }
  listen 443 ssl; # managed by Certbot
  ssl_certificate /etc/letsencrypt/live/shop.example.org/fullchain.pem; # managed by Certbot
  include /etc/letsencrypt/options-ssl-nginx.conf; # managed by Certbot
}
server {
  if ($host = shop.example.org) { return 301 https://$host$request_uri; } # managed by Certbot
  listen 80; server_name shop.example.org; return 404; # managed by Certbot
}`;

describe('readVirtualHost', () => {
  it('knows Debian’s own for what they are: a folder', () => {
    const folder = { names: [], serves: { kind: 'folder', folder: '/var/www/html' } };
    expect([readVirtualHost('nginx', nginxDefault), readVirtualHost('apache', apacheDefault)]).toEqual([
      folder,
      folder,
    ]);
  });

  it('sees the program behind a proxy, and past what certbot added', () => {
    expect(readVirtualHost('nginx', certbot)).toEqual({
      names: ['shop.example.org', 'www.shop.example.org'],
      serves: { kind: 'program', url: 'http://127.0.0.1:3000' },
    });
    const apache = apacheDefault.replace(
      'DocumentRoot /var/www/html',
      'ServerName a.test\nProxyPass / http://[::1]:8/',
    );
    expect(readVirtualHost('apache', apache).serves).toEqual({ kind: 'program', url: 'http://[::1]:8' });
  });

  it('leaves to its own text whatever does more', () => {
    for (const more of ['client_max_body_size 1g;', 'location /api/ { proxy_pass http://127.0.0.1:4000; }']) {
      const text = nginxDefault.replace('server_name _;', `server_name _; ${more}`);
      expect(readVirtualHost('nginx', text).serves).toEqual({ kind: 'own', folders: ['/var/www/html'] });
    }
    const rewriting = apacheDefault.replace('ErrorLog', 'RewriteRule ^old$ /new\nErrorLog');
    expect(readVirtualHost('apache', rewriting).serves.kind).toBe('own');
  });
});
