import { expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { heldServices } from './held-services.ts';

const held = (services: string, nodes = 'a: 192.0.2.1, b: 192.0.2.2'): readonly string[] => {
  const text = `cluster: x\nnodes: { ${nodes} }\narbiter: 192.0.2.3\nfencing: none\nservices:\n${services}`;
  const { config, diagnostics } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  return heldServices(config).map(({ addresses, sessions, valkeys }) =>
    [addresses.join(' '), ...(sessions ? ['sessions'] : []), ...valkeys.map(({ title }) => title)].join(', '),
  );
};

const service = (last: number, site: string, more = ''): string =>
  `  s${last}: { address: 192.0.2.${last}/24, ${more} nginx: { sites: { s${last}.test: { root: /srv/s${last}, ${site} } } } }\n`;

it('holds no answer of a service without PHP and Valkey', () => {
  expect(held(service(10, '') + service(11, 'php: yes'))).toEqual(['192.0.2.11, sessions']);
});

it('waits for each Valkey that the programs of a service can reach', () => {
  const shared = 'php: yes, user: shop';
  expect(held(service(10, shared, 'valkey: yes,') + service(11, shared) + service(12, ''))).toEqual([
    '192.0.2.10, sessions, Valkey, the Valkey of user.shop',
    '192.0.2.11, sessions, Valkey, the Valkey of user.shop',
    '192.0.2.12, Valkey',
  ]);
});
