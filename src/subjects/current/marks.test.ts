import { expect, test } from 'vitest';
import type { Served } from '../../config/served.ts';
import type { SiteConfig } from '../../config/site-config.ts';
import { asBrought, ownSiteConf } from '../websites/nginx/own-site.ts';
import { marksOf } from './marks.ts';

const service = {
  sync: ['/srv/relais/gallery.test/live', '/var/www/uploads'],
  databases: [{ engine: 'mariadb' }, { engine: 'postgresql' }],
} as unknown as Served;
const site = (fields: Partial<SiteConfig>) => ({ serverName: 'a.test', ...fields }) as SiteConfig;
const all = ['files', 'upgrade', 'mariadb', 'postgresql'];

test.each<[string, Partial<SiteConfig>, readonly string[]]>([
  ['a static site', {}, []],
  ['a static site with uploads', { serverName: 'gallery.test' }, ['files']],
  ['PHP', { php: true }, all],
  ['a proxy', { proxy: 'http://localhost:3000' }, all],
  ['a site with its own account', { php: true, user: 'a', databaseEngine: 'mariadb' }, ['files', 'upgrade', 'mariadb']],
  ['a site in maintenance', { php: true, maintenance: {} }, []],
])('%s is refused only for the data that it may use', (_, fields, marks) => {
  expect(marksOf(service, site(fields))).toEqual(marks);
});

test.each([
  ['root /srv/a;', []],
  ['location /u { alias /var/www/uploads; }', ['files']],
  ['location / { proxy_pass http://localhost:3000; }', all],
])('an own server block with `%s` is refused for its data, and can be read back', (lines, marks) => {
  const text = `server { ${lines} }`;
  const written = ownSiteConf(text, site({}), 'relais', (hasProgram) =>
    marksOf(service, site({}), { text, hasProgram }),
  );
  expect([...written.matchAll(/relais_behind\/(\w+)/g)].map(([, mark]) => mark)).toEqual(marks);
  expect(asBrought(written)).toBe(text);
});
