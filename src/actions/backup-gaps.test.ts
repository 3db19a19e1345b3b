import { expect, it } from 'vitest';
import { readConfig } from '../config/read-config.ts';
import { readKept } from '../subjects/database/backups/backup-commands.ts';
import { describeGaps, describeNumbers, listLeftOut } from './backup-gaps.ts';

const gapsOf = (restored: object) => describeGaps('all', readKept(JSON.stringify(restored)));

it('finds nothing to say where all is back', () => {
  expect(gapsOf({ databases: ['shop_before_20261223_120000'], missing: [], numbers: [] })).toEqual([]);
});

it('calls a restore incomplete that lacks a part, and names the part with the reason', () => {
  const [gap] = gapsOf({ missing: [{ what: 'the view shop.sales', why: "Table 'shop.old' doesn't exist" }] });
  expect(gap).toMatchObject({ code: 'backup/incomplete', severity: 'error' });
  expect(gap?.message).toContain("the view shop.sales (Table 'shop.old' doesn't exist)");
});

it('names rights that an account does not get back', () => {
  const [right] = gapsOf({ rights: ['GRANT SELECT ON `shop`.* TO `reader`@`%`'] });
  expect(right?.message).toContain('GRANT SELECT ON `shop`.*');
});

it('says which numbers are missing', () => {
  const lost = { table: 'shop.orders', from: 1711, to: 1722 };
  expect(describeNumbers({ ...lost, isKnown: true })).toContain('1,711 to 1,722');
  expect(describeNumbers({ ...lost, isKnown: false })).toContain('begin after 1,722');
});

const notes = (more: string): readonly string[] => {
  const text = `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
backups: none
services:
  web:
    address: 192.0.2.9/24
    database: mariadb
    ${more}`;
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(JSON.stringify(diagnostics));
  return listLeftOut(config).map(({ message }) => message);
};

it('names what backups do not hold', () => {
  expect(notes('apache: { sites: { a.test: { redirect: "https://b.test" } } }')).toEqual([]);
  const [said] = notes(
    'sync: [/srv/uploads]\n    tls: own\n    apache: { sites: { a.test: { root: ./a, php: yes, writable: yes } } }',
  );
  for (const folder of ['/srv/uploads', '/srv/relais/a.test/live', '/var/lib/relais/authority'])
    expect(said).toContain(folder);
});
