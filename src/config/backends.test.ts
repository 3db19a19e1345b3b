import { expect, it } from 'vitest';
import { programUnit } from './backends.ts';
import { readConfig } from './read-config.ts';

const unitOf = (sites: string): string | undefined => {
  const { config } = readConfig(
    `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web: { address: 192.0.2.9/24, apache: { sites: { ${sites} } } }
  app: { unit: orders, expect: "http://127.0.0.1:3000/" }
`,
    'relais.yaml',
  );
  const [web] = config?.services ?? [];
  if (config === undefined || web === undefined) throw new Error('the file has faults');
  return programUnit(web, config.backends);
};

it('finds whose account a database is for: the program behind a site, and php-fpm where there is a PHP site', () => {
  const proxy = 'a.test: { proxy: "http://127.0.0.1:3000" }';
  expect(unitOf(proxy)).toBe('orders.service');
  expect(unitOf(`${proxy}, b.test: { root: ./site, php: yes }`)).toBeUndefined();
  expect(unitOf('b.test: { root: ./site }')).toBeUndefined();
});
