import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { programPorts } from '../../formats/virtual-hosts.ts';
import { ownConfigurations } from './own-configurations.ts';

const find = (services: string, text: string): readonly string[] => {
  const { config } = readConfig(
    `cluster: c\nnodes: { n1: 192.0.2.11, n2: 192.0.2.12 }\nfencing: none\nservices:\n${services}\n`,
    'relais.yaml',
  );
  if (config === undefined) throw new Error('The test has a broken file.');
  return ownConfigurations(config, () => text).map(
    ({ code, place, remedy }) => `${code} ${place?.line}: ${remedy.replace(/^.*?: /, '')}`,
  );
};

const nginx = '  web: { address: 192.0.2.20/24, tls: own, nginx: { sites: { a.test: { conf: ./a.conf } } } }';
const apache = nginx.replace('nginx', 'apache');

it('names the line that answers by https without a certificate', () => {
  const secured = 'server {\n  listen 80;\n}\nserver {\n  listen 443 ssl http2;\n  MORE\n}';
  expect(find(nginx, secured)).toEqual([
    'site/no-certificate-named 5: ssl_certificate /etc/nginx/relais/web.pem; ssl_certificate_key /etc/nginx/relais/web.pem;',
  ]);
  expect(find(nginx, secured.replace('MORE', 'ssl_certificate /etc/a.pem;'))).toEqual([]);
  expect(find(nginx, secured.replace('MORE', 'include snippets/certificate.conf;'))).toEqual([]);
  const host = '<VirtualHost *:80>\n</VirtualHost>\n<VirtualHost *:443>\n  SSLEngine on\n  MORE\n</VirtualHost>';
  expect(find(apache, host)).toEqual(['site/no-certificate-named 4: SSLCertificateFile /etc/apache2/relais/web.pem']);
  expect(find(apache, host.replace('MORE', 'SSLCertificateFile /etc/a.pem'))).toEqual([]);
  expect(find(nginx.replace(' tls: own,', ''), secured)).toEqual([
    expect.stringContaining('tls: auto'),
    'site/port-not-listed 5: ports: [443]',
  ]);
});

it('names a site without https next to one of the admin that has it', () => {
  const both = nginx.replace('} } } }', '}, hr.test: { root: ./hr } } } }').replace('tls: own', 'ports: [443]');
  const secured = 'server { listen 443 ssl; ssl_certificate /etc/a.pem; }';
  expect(find(both, secured)).toEqual([expect.stringMatching(/^site\/no-https 5: tls: auto/)]);
  expect([find(both.replace('ports: [443]', 'tls: own'), secured), find(both, 'server { listen 80; }')]).toEqual([
    [],
    [],
  ]);
});

it('names lines without a virtual host, which would belong to no site or to all', () => {
  expect(find(apache, '# Nextcloud\nAlias /cloud /srv/cloud\n<Directory /srv/cloud>\n</Directory>')).toEqual([
    'site/no-virtual-host 2: <VirtualHost *:80> and, on the next line, ServerName a.test. Write after them: </VirtualHost>',
  ]);
  expect(find(nginx, 'upstream a { server 127.0.0.1:3000; }\nlocation / { }')).toEqual([
    'site/no-virtual-host 1: server { listen 80; server_name a.test; … }',
  ]);
});

it('names the second program of a site, which no unit of the file answers for', () => {
  const office =
    'upstream office { server 127.0.0.1:8069; }\nupstream live { server 127.0.0.1:8072; }\nserver { listen 80; }';
  const unit = '  odoo: { unit: odoo, expect: "http://127.0.0.1:8069/web/health" }';
  expect(find(`${nginx}\n${unit}`, office)).toEqual([
    'site/program-unknown 2: odoo-8072: { unit: odoo, expect: "http://127.0.0.1:8072/" }',
  ]);
  expect(find(`${nginx}\n${unit}\n  odoo-8072: { unit: odoo, expect: "http://127.0.0.1:8072/" }`, office)).toEqual([]);
  expect(find(nginx, office)).toEqual([]);
  expect(
    programPorts('# proxy_pass http://127.0.0.1:1;\nlisten 127.0.0.1:2;\nProxyPass / http://localhost:3/'),
  ).toEqual([{ port: '3', line: 3 }]);
});

it('warns of a configuration that leads past the containers of its site', () => {
  const site = nginx.replace('conf:', 'compose: { file: ./compose.yaml, published: 3000 }, conf:');
  const leadsTo = (port: number) => find(site, `server {\n location / { proxy_pass http://127.0.0.1:${port}; } }`);
  expect([leadsTo(8080), leadsTo(3000)]).toEqual([['site/other-port 2: published: 8080'], []]);
});

it('refuses a unit that deletes its data whenever it stops', () => {
  const unit =
    '  wiki: { address: 192.0.2.20/24, unit: { name: wiki, file: ./wiki.service }, once: yes, ports: [8080] }';
  const lines = [
    'ExecStartPre=/usr/bin/docker compose down -v',
    'ExecStart=/usr/bin/docker compose up -v',
    'ExecStop=docker-compose down --volumes',
    'ExecStop=/usr/bin/docker compose down',
    'ExecStopPost=-/usr/bin/podman volume prune -f',
  ];
  const remedy = `docker compose down\nTo accept the risk instead, add this line at the top level of the file: accept: [unit-deletes-data:wiki.service]`;
  expect(find(unit, lines.join('\n'))).toEqual([1, 3, 5].map((line) => `site/unit-deletes-data ${line}: ${remedy}`));
});

it('proposes the ports of a configuration, until the file has them', () => {
  const block =
    'server { listen 80; listen 127.0.0.1:81; # listen 82;\n listen [::]:8448; listen 8448; listen 443 quic; }';
  expect(find(nginx, block)).toEqual(['site/port-not-listed 2: ports: [8448, 443/udp]']);
  expect(find(nginx.replace('tls:', 'ports: [8448, 443/udp], tls:'), block)).toEqual([]);
  expect(find(apache, 'Listen 81\n<VirtualHost *:80 _default_:82>\n</VirtualHost>')).toEqual([
    'site/port-not-listed 1: ports: [81, 82]',
  ]);
  const haproxy = '  web: { address: 192.0.2.20/24, haproxy: { conf: ./a.cfg } }';
  expect(find(haproxy, 'listen 1\n  bind :80,:::443\n  bind quic4@:443')).toEqual([
    'site/port-not-listed 2: ports: [80, 443, 443/udp]',
  ]);
});

it('proposes further names as aliases, if a certificate would lack them', () => {
  const block = 'server {\n server_name A.test b.test .c.test *.a.test ~^x _ localhost 192.0.2.20; }';
  expect(find(nginx, block)).toEqual(['site/name-not-listed 2: aliases: [b.test, c.test]']);
  expect(find(nginx.replace('conf:', 'aliases: [b.test, c.test], conf:'), block)).toEqual([]);
  expect(find(nginx.replace(' tls: own,', ''), block)).toEqual([]);
  expect(find(apache, '<VirtualHost *:80>\nServerName http://a.test:80\nServerAlias "b.test"\n</VirtualHost>')).toEqual(
    ['site/name-not-listed 3: aliases: [b.test]'],
  );
});
