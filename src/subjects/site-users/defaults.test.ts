/** What a site gets without `user:`, and where that needs a word of the admin. */
import * as fc from 'fast-check';
import { assert, describe, expect, it } from 'vitest';
import { riskFaults } from '../../actions/unaccepted-risks.ts';
import { readConfig } from '../../config/read-config.ts';
import { defaultAccount } from '../../config/site-names.ts';
import { siteValkeysOf } from '../valkey/of-sites.ts';
import { ownConfFaults, servedFolders } from './own-conf.ts';
import { judgeRunning } from './running-sites.ts';
import { settingsOf } from './settings.ts';
import { siteUserSchema } from './user-schema.ts';

const php = 'root: ./a, php: yes';

const configOf = (sites: Readonly<Record<string, string>>, more = '', server = 'nginx') => {
  const lines = Object.entries(sites).map(([name, fields]) => `        ${name}.test: { ${fields} }\n`);
  const { config, diagnostics } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.9/24
    ${more.replaceAll('; ', '\n    ')}
    ${server}:
      sites:
${lines.join('')}`,
    'relais.yaml',
  );
  assert(config, JSON.stringify(diagnostics));
  return config;
};

const data = 'database: { engine: mariadb, names: [shop, log] }; sync: [/var/www/uploads]';

describe('a site without user:', () => {
  it('has a valid account that no other name has', async () => {
    const name = fc.domain({ size: 'medium' });
    await fc.assert(
      fc.property(name, name, (one, other) => {
        expect(siteUserSchema.safeParse(defaultAccount(one)).success).toBe(true);
        expect(defaultAccount(`${one}.${other}`)).not.toBe(defaultAccount(`${one}-${other}`));
      }),
      { seed: 1 },
    );
    expect(defaultAccount('www.a-very-long-name.example.org')).toMatch(/^site_www_a-very-long-name_[0-9a-f]{6}$/);
  });

  it('gets the databases, folders and jobs of its service if it is the only application', () => {
    const config = configOf(
      { shop: php, www: 'root: ./b', wiki: 'program: dokuwiki' },
      `${data}; jobs: { a: { at: "03:00", run: date, site: shop.test } }`,
    );
    expect(settingsOf(config, 8)).toMatchObject({
      sites: [
        { user: 'site_shop_test', written: ['/var/www/uploads'] },
        { user: 'site_wiki_test', written: ['/srv/programs/dokuwiki'] },
      ],
      logins: ['shop', 'log'].map((database) => ({ database, user: 'site_shop_test' })),
    });
    expect(config.services[0]?.jobs?.[0]?.user).toBe('site_shop_test');
    expect(riskFaults(config)).toEqual([]);
  });

  it('is refused where they may be a neighbour’s, but status can read the file', () => {
    const config = configOf(
      { shop: php, blog: php },
      `${data}; jobs: { a: { at: "03:00", run: date, user: www-data, site: shop.test } }`,
    );
    expect(riskFaults(config).map(({ code }) => code)).toEqual([
      'config/folder-site',
      'config/database-without-site',
      'config/command-as-www-data',
    ]);
    expect(riskFaults(configOf({ shop: `${php}, user: www-data`, blog: `${php}, user: www-data` }, data))).toEqual([]);
  });

  it.each([
    [{ shop: php }, []],
    [{ shop: php, blog: php, wiki: 'program: dokuwiki' }, ['site_shop_test', 'site_blog_test']],
    [
      { shop: `${php}, valkey: shared`, a: `${php}, user: ab`, b: `${php}, user: ab`, c: `${php}, user: www-data` },
      ['ab'],
    ],
  ])('has its own Valkey next to other sites: %j', (sites, accounts) => {
    expect(siteValkeysOf(configOf(sites, 'valkey: yes')).map(({ account }) => account)).toEqual(accounts);
  });
});

describe('a site that runs as www-data', () => {
  const stopsOf = (lines: string, fields = php, more = '') =>
    judgeRunning(
      configOf({ shop: fields, blog: 'root: ./b' }, more),
      'one',
      `runs shop.test\nshares shop.test\n${lines}\nend\n`,
    );

  it('gets its account without a stop if it needs nothing of www-data', () => expect(stopsOf('')).toEqual([]));

  it.each([
    ['database shop', 'user: www-data', ''],
    ['silent MariaDB', 'user: www-data', ''],
    ['file /etc/shop.php', 'user: www-data', ''],
    ['command /etc/cron.d/shop', 'user: www-data', ''],
    ['valkey', 'valkey: shared', 'valkey: yes'],
    ['answers-all nginx', 'default: yes', ''],
  ])('stops the plan for "%s", until it has the line %s', (found, line, more) => {
    expect(stopsOf(found, php, more)).toMatchObject([
      { severity: 'error', remedy: expect.stringContaining(`at the site: ${line}`) },
    ]);
    expect(stopsOf(found, `${php}, ${line}`, more)).toEqual([]);
  });

  it('is not taken for a new one if the node gives no answer', () =>
    expect(judgeRunning(configOf({ shop: php }), 'one', '')).toMatchObject([{ code: 'check/sites-unknown' }]));
});

describe('a site with conf:', () => {
  const block = (folder: string, socket = '/run/php/php8.4-fpm.sock') =>
    `server {\nroot ${folder};\nlocation ~ \\.php$ {\nfastcgi_pass unix:${socket};\n}\n}`;
  const codesOf = (fields: string, text: string, server = 'nginx', more = '') =>
    ownConfFaults(configOf({ own: `conf: ./a.conf${fields}`, blog: php }, more, server), { textOf: () => text }).map(
      ({ code }) => code,
    );

  it('runs PHP as www-data next to other sites only if the file says so', () => {
    expect(['', ', php: yes', ', user: www-data'].map((fields) => codesOf(fields, block('/var/www/a')))).toEqual([
      ['site/shared-account'],
      [],
      [],
    ]);
    expect(['', ', php: yes'].map((fields) => codesOf(fields, block('/var/www/a', '/run/php/a.sock')))).toEqual([
      [],
      ['site/other-pool'],
    ]);
  });

  it('is refused where Apache would obey an .htaccess that it can write', () => {
    const host = (rules: string) =>
      `DocumentRoot /var/www/a\n<Directory /var/www/a>\nAllowOverride ${rules}\n</Directory>`;
    const found = ['All', 'None'].map((rules) =>
      codesOf(', php: yes', host(rules), 'apache', 'sync: [{ folder: /var/www/a, site: own.test }]'),
    );
    expect(found).toEqual([['risk/htaccess-writable'], []]);
  });

  it('closes the highest folder that has nothing of another site', () => {
    const config = configOf(Object.fromEntries(['a', 'b', 'c'].map((name) => [name, `conf: ./${name}, php: yes`])));
    const roots: Record<string, string> = { a: '/var/www/all/a/public', b: '/var/www/all/b', c: '/srv/c/current/web' };
    expect(servedFolders(config, { textOf: (file) => block(roots[file.slice(-1)] ?? '') })).toEqual({
      'a.test': ['/var/www/all/a'],
      'b.test': ['/var/www/all/b'],
      'c.test': ['/srv/c'],
    });
  });
});
