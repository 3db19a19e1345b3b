import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { siteAsFound, withVirtualHosts } from './site-as-found.ts';

it.each([
  [['index.html', 'public/a.png'], {}],
  [['index.php', 'web/index.php'], { php: 'yes' }],
  [['.env', 'public/index.php'], { public: 'public', php: 'yes' }],
  [['composer.json', 'index.php', 'webroot/index.php'], { public: 'webroot', php: 'yes' }],
])('completes a site with %j by %j', (files, more) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-init-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const file of files.map((name) => path.join(folder, 'app', name))) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, '');
  }
  const site = { name: 'shop.test', root: './app' };
  expect(siteAsFound(site, folder)).toEqual({ ...site, ...more });
});

it('takes a file in the place of a folder as a virtual host of its web server', () => {
  const top = mkdtempSync(path.join(tmpdir(), 'relais-init-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  writeFileSync(path.join(top, 'n.conf'), '# <VirtualHost *>\nserver\n{ listen 80; }');
  writeFileSync(path.join(top, 'a'), '<VirtualHost *:80>');
  const found = (...roots: readonly string[]) =>
    withVirtualHosts(
      { cluster: 'c', nodes: [], failover: '', address: '', sites: roots.map((root) => ({ name: 'a.test', root })) },
      top,
    );
  expect(found('n.conf', 'new')).toMatchObject({ server: 'nginx', sites: [{ conf: 'n.conf' }, { root: 'new' }] });
  expect(found('a')).toMatchObject({ server: 'apache', sites: [{ conf: 'a' }] });
  expect([found('a', 'n.conf'), found('gone.conf')]).toMatchObject([
    { code: 'init/two-servers' },
    { code: 'init/no-virtual-host' },
  ]);
});
