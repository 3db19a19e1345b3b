import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readVirtualHost } from '../../formats/virtual-hosts.ts';
import { splitSite, withRedirect } from './split-sites.ts';

const split = (server: 'apache' | 'nginx', text: string) =>
  splitSite({ server, file: '/etc/office.conf', text, ...readVirtualHost(server, text) });

const ofApache = (port: number, name: string, line: string): string =>
  `<VirtualHost *:${port}>\n  ServerName ${name}\n  ${line}\n</VirtualHost>\n`;

const hosts = {
  apache: [
    ofApache(80, 'www.mail.test', 'Redirect / https://mail.test/'),
    ofApache(443, 'mail.test', 'DocumentRoot /var/lib/roundcube'),
    `# Calendars\n${ofApache(443, 'dav.test', 'ProxyPass / http://127.0.0.1:5232/')}`,
  ],
  nginx: [
    'server { listen 80; server_name www.mail.test; return 301 https://mail.test/; }\n',
    'server { listen 443 ssl; server_name mail.test; root /var/lib/roundcube; }\n',
    '# Calendars\nserver { listen 443 ssl; server_name dav.test; location / { proxy_pass http://127.0.0.1:5232; } }\n',
  ],
};

it.each(['apache', 'nginx'] as const)('makes a site of each application in a file of %s', (server) => {
  const [mail, dav] = split(server, hosts[server].join(''));
  expect([mail?.names, dav?.names, dav?.text]).toEqual([
    ['mail.test', 'www.mail.test'],
    ['dav.test'],
    hosts[server][2],
  ]);
  expect(withRedirect(server, 'mail.test', mail?.text ?? '')).toBe(mail?.text);
  expect(withRedirect(server, 'dav.test', dav?.text ?? '')).toMatch(/Added by relais twin.*80.*dav\.test.*https:/s);
});

it('gives the settings between the virtual hosts to the first site, and a condition around them to each', () => {
  const upstream = 'upstream dav { server 127.0.0.1:5232; }\n';
  const [mail, dav] = split('nginx', hosts.nginx.toSpliced(2, 0, upstream).join(''));
  expect([mail?.text.includes(upstream), dav?.text.trim()]).toEqual([true, hosts.nginx[2]?.trim()]);
  const enclosed = split('apache', `<IfModule ssl_module>\n${hosts.apache.join('')}</IfModule>\n`);
  expect(enclosed[1]?.text).toBe(`<IfModule ssl_module>\n${hosts.apache[2]}</IfModule>\n`);
});

it('leaves a file whole whose virtual hosts depend on the lines before them', () => {
  expect(split('apache', `Define port 5232\n${hosts.apache.join('')}`)).toHaveLength(1);
  expect(split('apache', `<IfDefine a>\n${hosts.apache.join('')}</IfDefine>\n`)).toHaveLength(1);
  expect(split('apache', hosts.apache.map((each) => `<IfModule a>\n${each}</IfModule>\n`).join(''))).toHaveLength(1);
});

it.each(['apache', 'nginx'] as const)('loses no word of a file of %s', async (server) => {
  const words = (text: string) => text.split(/\s+/).filter(Boolean).toSorted();
  const piece = fc.constantFrom(...hosts[server], '# }\n', '}\n', '</VirtualHost>\n', 'Listen 8080\n');
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const texts = split(server, pieces.join('')).map(({ text }) => text);
      expect(words(texts.join('\n'))).toEqual(words(pieces.join('')));
    }),
    { seed: 1 },
  );
});
