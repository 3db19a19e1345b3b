import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { siteAsFound } from './site-as-found.ts';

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
