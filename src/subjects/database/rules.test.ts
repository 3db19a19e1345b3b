import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';

const codesFor = (database: string, { arbiter = 'arbiter: 192.0.2.30', packages = 'php-mysql', more = '' } = {}) => {
  const text = `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12${more} }
fencing: none
${arbiter}
services:
  web:
    address: 192.0.2.20/24
    database: ${database}
    apache: { packages: [${packages}], sites: { shop.test: { root: ./site, php: yes } } }
`;
  return readConfig(text, 'relais.yaml').diagnostics.map(({ code }) => code);
};

it('refuses a database that would stop with either of two machines', () => {
  expect(codesFor('mariadb')).not.toContain('config/database-without-arbiter');
  expect(codesFor('mariadb', { arbiter: '' })).toContain('config/database-without-arbiter');
  expect(codesFor('mariadb', { arbiter: 'arbiter: { address: 192.0.2.30, ssh: none }' })).toContain(
    'config/database-without-arbiter',
  );
});

it('needs an arbiter for PostgreSQL with three nodes, too', () => {
  const three = { arbiter: '', more: ', three: 192.0.2.13' };
  expect(codesFor('mariadb', three)).not.toContain('config/database-without-arbiter');
  for (const written of ['postgresql', '{ engine: postgresql }'])
    expect(codesFor(written, three)).toContain('config/database-without-arbiter');
});

it('refuses a database that the site can’t use', () => {
  expect(codesFor('mariadb')).not.toContain('config/php-for-another-database');
  expect(codesFor('postgresql')).toContain('config/php-for-another-database');
  expect(codesFor('{ engine: postgresql }')).toContain('config/php-for-another-database');
  expect(codesFor('postgresql', { packages: 'php-pgsql, php-mysql' })).not.toContain('config/php-for-another-database');
  expect(codesFor('postgresql', { packages: 'wordpress, php-pgsql' })).toContain('config/php-for-another-database');
});

it.each([
  ['sites: { a.test: { root: ., php: yes } }', true],
  ['packages: [php-mysql], sites: { a.test: { root: ., php: yes } }', false],
  ['sites: { a.test: { root: . } }', false],
])('warns of PHP without a driver for its database: %s', (server, isWarned) => {
  const text = `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
services:
  web: { address: 192.0.2.9/24, database: mariadb, apache: { ${server} } }
`;
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  expect(config).toBeDefined();
  expect(diagnostics.some(({ code }) => code === 'config/php-without-driver')).toBe(isWarned);
});
