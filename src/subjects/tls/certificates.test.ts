import { expect, it } from 'vitest';
import { secret } from '../../command/secret.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Element } from '../../plan/element.ts';
import { withoutContent } from '../service-kind.ts';
import { configuredKinds } from '../service-kinds.ts';
import { tlsElements } from './certificates.ts';

const elementsOf = (tls: string, ...names: readonly string[]): readonly Element[] => {
  const [first, ...aliases] = names;
  const site = `{ ${first}: { root: ./site, aliases: [${aliases.join(', ')}] } }`;
  const head = 'cluster: shop\nnodes: { one: 192.0.2.11, two: 192.0.2.12 }\nfencing: none\nservices:\n';
  const text = `${head}  web: { address: 192.0.2.20/24, tls: ${tls}, nginx: { sites: ${site} } }\n`;
  const { config } = readConfig(text, 'relais.yaml');
  const [node] = config?.nodes ?? [];
  if (config === undefined || node === undefined) throw new Error('The test has a broken file.');
  const content = {
    ...withoutContent,
    textOf: (file: string) => `${file}\n\n`,
    secretOf: (file: string) => secret(file),
  };
  return tlsElements(config, node, configuredKinds, content);
};

const madeBy = (elements: readonly Element[]): readonly string[] =>
  elements.flatMap((element) => (element.kind === 'shared' ? element.make.argv.slice(4) : []));

it('the cluster’s CA has its name, and signs for the domains and networks of all sites alone', () => {
  const names = ['www.example.org', 'example.org', 'shop.example.co.uk', 'example.com.au'];
  const permitted = 'permitted;DNS:example.co.uk,permitted;DNS:example.com.au,permitted;DNS:example.org';
  expect(madeBy(elementsOf('own', ...names))).toEqual([
    '/var/lib/relais/authority',
    `${permitted},permitted;IP:192.0.2.0/255.255.255.0`,
    'shop',
  ]);
});

it('all nodes share one account at an ACME authority, and another authority gets another one', () => {
  expect(madeBy(elementsOf('auto', 'example.org'))).toEqual(['/var/lib/relais/acme', 'letsencrypt']);
  const other = '{ issuer: auto, directory: "https://acme.example.org/directory" }';
  expect(madeBy(elementsOf(other, 'example.org'))[1]).toBe('https://acme.example.org/directory');
});

it('a certificate of the admin’s own is one file with its key, which no plan shows', () => {
  const [pem, ...more] = elementsOf('{ cert: ./site.pem, key: ./site.key }', 'example.org');
  if (pem?.kind !== 'file' || typeof pem.content === 'string') throw new Error('There is no secret file.');
  const content = 'reveal' in pem.content ? pem.content.reveal() : '';
  expect([more, pem.mode, content]).toEqual([[], 0o400, expect.stringMatching(/^\S*site\.pem\n\S*site\.key\n$/)]);
});

it.each([
  ['auto', 50, []],
  ['auto', 51, ['config/too-many-names 7']],
  ['own', 51, []],
  ['{ issuer: auto, directory: "https://ca.test/directory" }', 51, []],
])('counts the names for tls: %s with %i sites and an alias each', (tls, count, faults) => {
  const sites = Array.from(
    { length: count },
    (_, n) => `s${n}.example.org: { root: ./site, aliases: [a${n}.example.org] }`,
  );
  const head = 'cluster: shop\nnodes: { one: 192.0.2.11, two: 192.0.2.12 }\nfencing: none\nservices:\n  web:\n';
  const text = `${head}    address: 192.0.2.20/24\n    tls: ${tls}\n    nginx: { sites: { ${sites.join(', ')} } }\n`;
  const errors = readConfig(text, 'relais.yaml').diagnostics.filter(({ severity }) => severity === 'error');
  expect(errors.map(({ code, place }) => `${code} ${place?.line}`)).toEqual(faults);
});
