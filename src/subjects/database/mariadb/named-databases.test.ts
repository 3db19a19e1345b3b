import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { nothingSeen } from './machine-seen.ts';
import { namedDatabases } from './named-databases.ts';

const text = `cluster: blog
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.9/24
    database: { engine: mariadb, names: [wordpress, shop] }
    apache: { sites: { blog.test: { root: ./site, php: yes, user: www-data } } }
`;

const titles = (...there: readonly string[]): readonly string[] => {
  const { config } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error('the file has faults');
  const node = (name: string) => ({
    element: {
      kind: 'database',
      node: name,
      origin: config.place,
      engine: 'mariadb',
      part: 'data',
      cluster: 'blog',
      address: '192.0.2.1',
      configuration: '',
    } as const,
    seen: { ...nothingSeen, databases: there.map((each) => ({ name: each, bytes: 1 })) },
  });
  return namedDatabases(config, [node('one'), node('two')]).flatMap(({ steps }) => steps.map(({ title }) => title));
};

it('makes the databases that are missing, and no other', () => {
  expect(titles()).toEqual(['make the databases wordpress, shop for web']);
  expect(titles('wordpress')).toEqual(['make the database shop for web']);
  expect(titles('wordpress', 'shop')).toEqual([]);
});
