import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { desiredState } from '../../plan/desired.ts';
import { withoutContent } from '../service-kind.ts';

it.each([
  ['where a site has PHP', 'sites: { a.test: { root: ./site, php: yes } }', true],
  ['where the file installs it', 'packages: [php-fpm], sites: { a.test: { root: ./site } }', true],
  ['and nowhere else', 'packages: [php-cli], sites: { a.test: { root: ./site } }', false],
])('php-fpm starts with each boot, and stops after the visitors have left, %s', (_, server, runs) => {
  const head = 'cluster: c\nnodes: { one: 192.0.2.11, two: 192.0.2.12 }\nfencing: none\nservices:\n';
  const { config } = readConfig(`${head}  web: { address: 192.0.2.20/24, nginx: { ${server} } }\n`, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  const node = [...(desiredState(config, withoutContent).nodes.get('one')?.values() ?? [])];
  const units = node.filter((element) => element.kind === 'unit' && element.enabled && /^php.*fpm/.test(element.unit));
  const orders = node.filter((element) => element.kind === 'file' && /php.*fpm.*\.d\/relais\.conf$/.test(element.path));
  expect([units.length > 0, orders.length]).toEqual([runs, units.length]);
});
