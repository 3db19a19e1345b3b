import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readBlocks } from '../../../formats/nginx-blocks.ts';
import { asBrought, ownSiteConf as ofSite } from './own-site.ts';

const ownSiteConf = (text: string): string => ofSite(text, { serverName: 'a.test' });

const own = `# server { is not one }
upstream app { server 127.0.0.1:3000; }
server { listen 80; server_name a.test; return 301 https://$host$request_uri; }
server
{
    listen 443 ssl;
    client_max_body_size 5m;
    location ~ "^/a{2}" { add_header X-Frame-Options DENY; root /srv/\${host}; }
    location / { proxy_pass http://app; }
}
`;

it('has every server block read what relais needs, before its own lines, and keeps each line where it is', () => {
  const written = ownSiteConf(own).split('\n');
  expect(written).toHaveLength(own.split('\n').length);
  expect(written.filter((line, at) => line !== own.split('\n')[at])).toEqual([
    'server { include /etc/nginx/relais/server.conf; client_max_body_size 1g; listen 80; server_name a.test; return 301 https://$host$request_uri; }',
    '{ include /etc/nginx/relais/server.conf;',
    `    location ~ "^/a{2}" { include /etc/nginx/relais/header.conf; if (-e $document_root$relais_hidden) { return 404; } add_header X-Frame-Options DENY; root /srv/\${host}; }`,
  ]);
});

it('refuses hidden files once the folder of the server is known', () => {
  const refused = 'if (-e $document_root$relais_hidden) { return 404; }';
  expect(ownSiteConf('server { root /srv/a; listen 80; }')).toContain(`${refused} root /srv/a; listen 80; }`);
  expect(ownSiteConf('server { set $at /srv/a; root $at; }')).toContain(`set $at /srv/a; root $at;  ${refused}}`);
  expect(ownSiteConf('server { listen 80; }')).not.toContain(refused);
});

it('shows no PHP source where nothing runs PHP', () => {
  const written = (text: string): string => ownSiteConf(`server { root /srv/a; ${text} }`);
  const refused = 'if ($uri ~ "\\.ph(p|tml)$") { set $relais_hidden $uri; }';
  expect(written('location / { try_files $uri =404; }')).toContain(refused);
  expect(written('location ~ \\.php$ { fastcgi_pass unix:/run/php/php-fpm.sock; }')).not.toContain(refused);
  expect(written('include snippets/php.conf;')).not.toContain(refused);
});

it('counts the requests of blocks with a log of their own, and leaves the others the logs that they inherit', () => {
  const counted = (text: string): number => ownSiteConf(text).split('relais-visitors.log').length - 1;
  expect(counted('server { listen 80; location / { } }')).toBe(0);
  expect(counted('server { access_log /a.log; location /x { access_log /x.log; } }')).toBe(2);
  expect(counted('server { location = /favicon.ico { access_log off; } }')).toBe(0);
});

it('refuses requests for PHP while its queue is full, unless the site has another pool or lets visitors wait', () => {
  const site = (socket: string): string => `server { access_log /a.log; location ~ php$ { fastcgi_pass ${socket}; } }`;
  const usual = site('unix:/var/run/php/php8.2-fpm.sock');
  expect(ownSiteConf(usual)).toContain('php$ { if (-e $relais_queue-php) { error_page 503 /.relais-busy/_.html;');
  expect(asBrought(ownSiteConf(usual))).toBe(usual);
  expect(ownSiteConf(site('unix:/run/php/shop.sock'))).not.toContain('relais_queue');
  expect(ofSite(usual, { serverName: 'a.test', waitsWhenBusy: true })).not.toContain('relais_queue');
});

it('takes its lines out again, whatever the name of a volume', () => {
  const text = 'server { proxy_pass http://app; }';
  const marked = ofSite(text, { serverName: 'a.test' }, 'relais', () => ['files', 'volume-my-web']);
  expect([marked.includes('volume-my-web'), asBrought(marked)]).toEqual([true, text]);
});

it('keeps health checks out of the admin’s logs, unless these have a condition', () => {
  const logs = ['/a.log', '/b.log main buffer=4k', 'off', '/c.log main if=$own'];
  const text = `server {\n${logs.map((each) => `  access_log ${each};\n`).join('')}}`;
  expect(ownSiteConf(text).match(/(?<=^ {2}access_log ).*(?=;)/gm)).toEqual([
    ...['/a.log "combined" if=$relais_logged', '/b.log main buffer=4k if=$relais_logged', ...logs.slice(2)],
  ]);
  expect(asBrought(ownSiteConf(text))).toBe(text);
});

it('knows on which line a statement begins, and what stands in it', () => {
  const [, , second] = readBlocks(own);
  expect(second).toMatchObject({ words: ['server'], line: 4 });
  expect(readBlocks("a 'b c' \\;d\n;")).toEqual([{ words: ['a', 'b c', '\\;d'], line: 1 }]);
});

it('takes any text, and only adds to it', async () => {
  const part = fc.constantFrom(
    'server',
    '{',
    '}',
    ';',
    '"',
    "'",
    '#',
    '\n',
    ' ',
    '\\',
    '$',
    'add_header',
    'location',
    '/',
  );
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 60 }), (parts) => {
      const text = parts.join('');
      expect(asBrought(ownSiteConf(text))).toBe(text);
    }),
  );
});
