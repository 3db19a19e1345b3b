import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { hasPython } from '../../../test/support/python.ts';
import { readConfig } from '../../config/read-config.ts';
import { findSite, type OneSite } from '../../subjects/migrations/site-parts.ts';
import type { RestoreRecord } from '../../subjects/offsite/site-restores.ts';
import { chooseWork } from './choose-work.ts';
import { withMaintenance } from './maintenance-page.ts';

const read = (shop: string, blog: string, more = '') => {
  const text = `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  app: { unit: app, expect: "http://127.0.0.1:8000/" }
  web:
    address: 192.0.2.10/24
    database: { engine: mariadb, names: [orders] }
    nginx:
      sites:
        shop.test: { ${shop} }
        blog.test: { ${blog} }
    ${more}
`;
  const { config, diagnostics } = readConfig(text, '/admin/relais.yaml');
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  return config;
};
const [php, proxy] = ['root: ./a, php: yes', 'proxy: "http://127.0.0.1:8000"'];

describe('the parts of a site', () => {
  const shared = `${php}, user: www-data`;

  it.each([
    ['blog.test uses the database orders', `${php}, database: orders`, `${php}, database: orders`, ''],
    ['blog.test may use /srv/uploads', `${shared}, database: orders`, shared, 'sync: [/srv/uploads]'],
    ['blog.test uses app.service', proxy, proxy, ''],
    ['it may use the database orders', shared, shared, ''],
    ['does not run its application', 'proxy: "http://127.0.0.1:9000"', php, ''],
  ])('are refused: %s', (words, shop, blog, more) => {
    expect(findSite(read(shop, blog, more), 'shop.test')).toMatchObject({ message: expect.stringContaining(words) });
  });

  it('leave out the folders and jobs of another site', () => {
    const more = `sync: [{ folder: /srv/a, site: shop.test }, { folder: /srv/b, site: blog.test }]
    jobs: { a: { at: "03:00", run: a, site: shop.test }, b: { at: "03:00", run: b, site: blog.test } }`;
    const config = read(`${php}, database: orders`, `${php}, writable: yes`, more);
    expect(findSite(config, 'Shop.test')).toMatchObject({
      database: { engine: 'mariadb', name: 'orders' },
      parts: { folders: ['/srv/a'], jobs: ['relais-job-web:a.service'] },
    });
  });

  it('get the same maintenance page as by the field', () => {
    const shop = `${php}, user: shop, expect: { path: /health, text: fine }`;
    const config = read(shop, php);
    const closed = withMaintenance(config, (findSite(config, 'shop.test') as OneSite).site);
    expect(closed.services[0]?.server?.sites).toEqual(
      read(`${shop}, maintenance: yes`, php).services[0]?.server?.sites,
    );
  });
});

const [stored, kept, earlier] = [{ at: 1 }, { at: 3, node: 'one' }, { at: 2, node: 'one' }];

it.each([
  ['continue', 'replacing', stored, stored],
  ['continue', 'opening', stored, 'open'],
  ['continue', 'done', stored, 'refuse'],
  [{ to: '2h' }, 'opening', stored, 'refuse'],
  ['undo', 'closing', stored, 'open'],
  ['undo', 'replacing', stored, kept],
  ['undo', 'replacing', earlier, earlier],
  ['undo', 'opening', earlier, 'open'],
  ['undo', 'done', earlier, kept],
] as const)('%j at the stage %s of a restore to %j means %j', (wish, stage, target, expected) => {
  const record: RestoreRecord = { format: 1, site: 'shop.test', serial: 1, stage, target, kept };
  const work = chooseWork(wish, record);
  expect(work.kind === 'replace' ? work.target : work.kind).toEqual(expected);
});

it.skipIf(!hasPython)('gives a folder the files of a copy, leaves excepted ones, and follows no link', () => {
  const mirror = `import sys
from relais.offsite.site_restore.mirror import Mirror
mirror = Mirror(lambda path: path.endswith("/cache"), writes=sys.argv[1] == "put")
mirror.follow("copy", "live")
print(*(",".join(sorted(paths)) for paths in mirror.changes.values()))`;
  const script = `cd "$(mktemp -d)"; trap 'rm -r "$PWD"' EXIT; mkdir -p copy/sub live/new outside
echo old | tee copy/edited copy/sub/a copy/same >live/same; echo new | tee live/edited live/cache live/new/b >outside/a
touch -r copy/edited live/edited; ln -s ../outside live/sub
for verb in compare put; do python3 -Bc "$0" $verb; done; diff -r copy live || cat outside/a`;
  const env = { ...process.env, PYTHONPATH: `${import.meta.dirname}/../../node` };
  const changes = 'live/sub/a live/edited live/new/b,live/sub\n';
  expect(spawnSync('sh', ['-ec', script, mirror], { env, encoding: 'utf8' })).toMatchObject({
    stdout: `${changes}${changes}Only in live: cache\nnew\n`,
    stderr: '',
  });
});
