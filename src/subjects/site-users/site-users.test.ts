import { describe, expect, it } from 'vitest';
import { writtenFoldersOf } from '../../config/mirrored-folders.ts';
import { printNewFile } from '../../config/new-file.ts';
import { readConfig } from '../../config/read-config.ts';
import { desiredState } from '../../plan/desired.ts';
import { textOf, withPrograms } from '../../plan/element.ts';
import { sitesOf } from '../migrations/site-parts.ts';
import { describeFolders } from '../uploads/copied-folder.ts';
import { foldersByUser } from '../uploads/folder-owner.ts';
import { readFolders } from '../uploads/folders-seen.ts';
import { userChanges } from './changes.ts';
import { settingsOf } from './settings.ts';

const php = 'root: ./a, php: yes, writable: yes';

const fileWith = ({
  server = 'nginx',
  shop = `${php}, user: shop`,
  blog = `${php}, user: blog`,
  more = '',
}) => `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.9/24
    ${more}
    ${server}:
      packages: [php-mysql]
      sites:
        shop.test: { ${shop} }
        blog.test: { ${blog} }
`;

const configOf = (text: string) => {
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  return config;
};

const [withDatabase, mariadb] = [`${php}, user: shop, database: shop`, 'database: mariadb'];
const inMariadb = `${php}, user: shop, database: { name: shop, engine: mariadb }`;
const bothServers = 'database: [postgresql, { engine: mariadb, names: [shop] }]';

describe('user: of a site', () => {
  it.each([
    ['bad-site-user', 12, { shop: `${php}, user: root` }],
    ['bad-site-user', 12, { shop: `${php}, user: "a'b"` }],
    ['bad-database-name', 12, { shop: `${php}, database: mariadb`, more: mariadb }],
    ['site-field-without-effect', 13, { blog: 'conf: ./a.conf, user: blog' }],
    ['site-field-without-effect', 13, { blog: `${php}, valkey: own` }],
    ['site-field-without-effect', 13, { blog: `${php}, user: www-data, php-workers: 4` }],
    ['two-default-sites', 13, { shop: `${php}, default: yes`, blog: `${php}, default: yes` }],
    ['site-database-without-server', 12, { shop: withDatabase }],
    ['site-database-without-server', 12, { shop: inMariadb, more: 'database: postgresql' }],
    ['site-database-engine', 12, { shop: withDatabase, more: bothServers }],
    ['site-database-shared', 13, { shop: withDatabase, blog: `${php}, user: blog, database: shop`, more: mariadb }],
    ['database-without-site', 12, { more: 'database: { engine: mariadb, names: [shop] }' }],
    ['folder-site', 8, { more: 'sync: [/srv/invoices]' }],
    ['folder-site', 8, { more: 'sync: [{ folder: /srv/invoices, site: other.test }]' }],
  ])('reports %s in line %i', (name, line, fields) => {
    const { diagnostics } = readConfig(fileWith(fields), 'relais.yaml');
    expect(diagnostics.map(({ code, place }) => [code, place?.line])).toContainEqual([`config/${name}`, line]);
  });

  it('proposes the site of an application first for a folder that may be its own', () => {
    const text = fileWith({ blog: 'proxy: "http://127.0.0.1:3000"', more: 'sync: [/srv/notes]' });
    const { remedy } =
      readConfig(text, 'relais.yaml').diagnostics.find(({ code }) => code === 'config/folder-site') ?? {};
    expect(remedy?.match(/\w+\.test/g)).toEqual(['blog.test', 'shop.test']);
  });

  it('shares out the machine, and keeps the user out of a site without one', () => {
    const more = `${mariadb}\n    sync: [{ folder: /srv/invoices, site: shop.test }]`;
    const config = configOf(fileWith({ shop: withDatabase, blog: `${php}, user: www-data, database: blog`, more }));
    expect(settingsOf(config, 16)).toMatchObject({
      sites: [{ workers: 8, closed: ['/srv/relais/shop.test', '/srv/invoices'] }],
      logins: [{ engine: 'mariadb', database: 'shop', user: 'shop', connections: 30 }],
      hidden: ['/srv/relais/blog.test', '/var/log/nginx'],
    });
    expect(config.services[0]?.databases).toMatchObject([{ names: ['shop', 'blog'], owned: ['shop'] }]);
  });

  it('gives a site its database in the second server, by the remedy of the warning', () => {
    const { diagnostics } = readConfig(fileWith({ more: bothServers }), 'relais.yaml');
    const { remedy = '' } = diagnostics.find(({ code }) => code === 'config/database-without-site') ?? {};
    const [shop, blog] = [`${php}, user: shop, ${remedy.split('uses it: ')[1]}`, `${php}, user: blog, database: shop`];
    const more = bothServers.replace('postgresql', '{ engine: postgresql, names: [shop] }');
    const config = configOf(fileWith({ shop, blog, more }));
    expect(settingsOf(config, 16).logins).toMatchObject([
      { engine: 'mariadb', database: 'shop', user: 'shop' },
      { engine: 'postgresql', database: 'shop', user: 'blog' },
    ]);
    expect(config.services[0]?.databases?.map(({ owned }) => owned)).toEqual([['shop'], ['shop']]);
    expect(sitesOf(config).map(({ database }) => database?.engine)).toEqual(['mariadb', 'postgresql']);
  });

  it.each([
    ['site: blog.test', 'blog'],
    ['folder: /srv/relais/blog.test/live/bin', 'blog'],
    ['folder: /opt', 'www-data'],
    ['site: blog.test, user: root', 'root'],
  ])('runs a job with %s as %s', (fields, user) => {
    const config = configOf(fileWith({ more: `jobs: { a: { at: "03:00", run: date, ${fields} } }` }));
    expect(config.services[0]?.jobs?.[0]?.user).toBe(user);
  });

  it('never lets Apache read a file of a writable site into a variable, or use the shared pool', () => {
    const elements = desiredState(configOf(fileWith({ server: 'apache' }))).nodes.get('one');
    const text = textOf(elements?.get('file /etc/apache2/sites-available/relais-blog.test.conf'));
    expect(text).toContain('AddHandler "proxy:unix:/run/site-php/blog.test.sock');
    expect(text).not.toMatch(/file:\/srv|php-fpm\.sock/);
  });

  it('gives the folders back when the last user is removed, and plans nothing for a file that never had one', () => {
    const config = configOf(fileWith({ shop: `${php}, user: www-data`, blog: `${php}, user: www-data` }));
    // A program that is no longer needed is observed as a file.
    const observed = (applied: typeof config) =>
      new Map([...desiredState(applied).nodes].map(([node, elements]) => [node, withPrograms(elements)]));
    const wavesAfter = (applied: typeof config) =>
      userChanges({ config, desired: desiredState(config).nodes, actual: observed(applied) }).flatMap(({ steps }) =>
        steps.map(({ wave }) => wave),
      );
    expect([wavesAfter(configOf(fileWith({}))), wavesAfter(config)]).toEqual([['prepare', 'prepare'], []]);
    const live = '/srv/relais/shop.test/live';
    const seen = readFolders({
      stdout: `folder ${live} folder shop shop 755 filled marked there files\ngiven ${live}`,
    });
    expect([...foldersByUser(describeFolders(config, writtenFoldersOf), new Map([['one', seen]])).keys()]).toEqual([
      'www-data',
    ]);
  });

  it('is written by init for several sites, each with its own database', () => {
    const text = printNewFile({
      ...{ cluster: 'c', failover: 'balanced', address: '192.0.2.9/24', arbiter: '192.0.2.3' },
      nodes: [1, 2].map((at) => ({ name: `web${at}`, address: `192.0.2.${at}` })),
      database: { engine: 'mariadb', name: 'shop' },
      sites: ['www.mail.test', 'mail.b.test'].map((name) => ({ name, root: './a', php: 'yes' })),
    });
    expect(settingsOf(configOf(text), 8).logins).toMatchObject([
      { user: 'site_www_mail_test', database: 'shop' },
      { user: 'site_mail_b_test', database: 'site_mail_b_test' },
    ]);
  });
});
