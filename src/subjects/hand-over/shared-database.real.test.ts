/** Several addresses use one PostgreSQL. The story `hand-over` has a single one. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { adminOf, patiently } from '../../../test/real/admin.ts';
import { writeFiles } from '../../../test/stories/scene.ts';
import { isServed, visitDuring } from '../../../test/support/crowd.ts';
import { labForTests } from '../../../test/support/lab-for-tests.ts';
import { realHostsImpossible } from '../../extras/lab/choose-engine.ts';
import { hostOfLab } from '../../extras/lab/log-in.ts';

const impossible = await realHostsImpossible();
const services = ['web', 'blog'] as const;

const orderPage = `<?php
$database = new PDO('pgsql:dbname=' . strtok($_SERVER['HTTP_HOST'], '.'));
$database->exec('CREATE TABLE IF NOT EXISTS orders (id serial)');
echo $database->query('INSERT INTO orders VALUES (DEFAULT) RETURNING id')->fetchColumn();
`;

// The other tests of the hand-over have Debian 13, with Pacemaker 3.
describe.skipIf(impossible !== undefined)('three addresses with one PostgreSQL, on Debian 12', () => {
  const { lab } = labForTests({ name: 'shared', debian: '12', nodes: ['one', 'two', 'arbiter'], hosts: 'postgresql' });
  const folder = mkdtempSync(path.join(tmpdir(), 'relais-shared-'));
  const { on, relais, status } = adminOf(lab, () => folder);
  const addressOf = (host: string): string => hostOfLab(lab(), host).address;
  const ipOf = (at: number): string => addressOf('arbiter').replace(/\d+$/, `10${at}`);
  const holdersWhenGreen = (): Promise<readonly string[]> =>
    vi.waitFor(async () => {
      const now = await status();
      expect(now.verdict, now.headline).toBe('green');
      return now.services.flatMap(({ holders }) => holders);
    }, patiently(240_000));

  beforeAll(async () => {
    const serviceText = (name: string, at: number): string => `  ${name}:
    address: ${ipOf(at)}/24
    database: { engine: postgresql, names: [${name}] }
    apache: { packages: [php-pgsql], sites: { ${name}.test: { root: ./site, php: yes, user: www-data } } }
`;
    writeFiles(folder, {
      'site/index.php': 'shop',
      'site/order.php': orderPage,
      'books.service': '[Service]\nExecStart=/usr/bin/sleep infinity\n',
      'relais.yaml': `cluster: shared
nodes: { one: ${addressOf('one')}, two: ${addressOf('two')} }
arbiter: ${addressOf('arbiter')}
fencing: none
failover: patient
services:
${services.map(serviceText).join('')}  books:
    address: ${ipOf(2)}/24
    database: postgresql
    unit: { name: books, file: ./books.service }
    once: yes
`,
    });
    await relais('apply', '--yes', '--output', 'plain');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const causes: Readonly<Record<string, (from: string, to: string) => Promise<unknown>>> = {
    'relais moves one of them': (_, to) => relais('move', 'web', to, '--yes'),
    'relais moves one that has to stop for that': (_, to) => relais('move', 'books', to, '--yes'),
    'their node is put in standby': (from) => on(from, 'crm_standby -v on && crm_resource --wait && crm_standby -D'),
    'Pacemaker restarts on their node': (from) => on(from, 'systemctl restart pacemaker'),
  };

  it.each(Object.entries(causes))('all move, and store every order, when %s', async (_, cause) => {
    const [from = ''] = await holdersWhenGreen();
    const to = from === 'one' ? 'two' : 'one';
    const order = { path: '/order.php', perS: 3, patienceMs: 60_000 };
    const plans = services.map((name, at) => ({ ...order, ip: ipOf(at), site: `${name}.test` }));
    const visits = await visitDuring(plans, () => cause(from, to));
    expect(visits.flat().filter((each) => !isServed(each))).toEqual([]);
    expect(await holdersWhenGreen()).toEqual([to, to, to]);
    for (const [at, name] of services.entries()) {
      const stored = await on(to, 'cd /; runuser -u postgres -- psql -XAtc "SELECT id FROM orders" "$1"', name);
      expect(stored.split('\n')).toEqual(expect.arrayContaining(visits[at]?.map(({ body }) => body) ?? []));
    }
  });

  it('a program with its own address runs until the other addresses have left', async () => {
    const [from = ''] = await holdersWhenGreen();
    const standby =
      'began=$(date +%s); crm_standby -v on; crm_resource --wait; journalctl --output=cat --since=@$began';
    const [before, after] = (await on(from, standby)).split('Stopping books.service');
    expect(before).toMatch(/no writes for/);
    expect(after).not.toMatch(/(web|blog): (prepare|release) /);
  });
});
