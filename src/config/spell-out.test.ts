import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { execLines } from '../subjects/jobs/command-line.ts';
import { whyNotHostName } from './grammar/grammar.ts';
import { readConfig } from './read-config.ts';
import { readYaml } from './yaml-text.ts';

const read = (sites: string, more = '') => {
  const { config, diagnostics } = readConfig(
    `cluster: shop
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
fencing: none
services:
  web:
    address: 192.0.2.10/24
    nginx: { sites: { ${sites} } }
${more}`,
    'relais.yaml',
  );
  return {
    service: config?.services[0],
    faults: diagnostics.filter(({ severity }) => severity === 'error').map(({ code }) => code),
  };
};

it('repeats the fields of a site with <<', () => {
  const { service } = read('a.test: &a { root: ./a, php: yes }, b.test: { <<: *a, aliases: [c.test] }');
  expect(service?.server?.sites[1]).toMatchObject({ php: true, aliases: ['c.test'] });
  expect(read('a.test: { <<: a }').faults).toEqual(['config/bad-merge']);
  expect(read('a.test: &a { <<: *a }').faults).toEqual(['config/too-many-aliases']);
});

it('merges as YAML 1.1 does, and finds a field where it is written', async () => {
  const fields = fc
    .dictionary(fc.constantFrom(...'pqrs'), fc.nat(9), { minKeys: 1 })
    .map((each) => JSON.stringify(each).slice(1, -1));
  await fc.assert(
    fc.property(fields, fields, fields, (a, b, c) => {
      const text = `a: &a {${a}}\nb: { <<: &b {${b}}, ${c} }\nc: { ${c}, <<: [*b, *a] }\nd: *b\ne: { "<<": *a }`;
      expect(readYaml(text, 'f').value).toEqual({ ...parse(text, { merge: true }), e: { '<<': JSON.parse(`{${a}}`) } });
    }),
    { seed: 5 },
  );
  expect(readYaml('a: &a { p: 1 }\nb: { <<: *a }', 'f').valuePlace(['b', 'p']).line).toBe(1);
});

it('serves a name with accents as browsers send it', () => {
  const { service } = read(
    'Bücher.test: { root: ./a, aliases: [straße.test] }',
    '    jobs: { a: { at: "07:00", run: a, site: bücher.test } }',
  );
  expect(service?.server?.sites).toMatchObject([{ serverName: 'xn--bcher-kva.test', aliases: ['xn--strae-oqa.test'] }]);
  expect(read('bücher.test: { root: ./a }, xn--bcher-kva.test: { root: ./b }').faults).toEqual([
    'config/duplicate-key',
  ]);
  expect(read('bücher.test/a: { root: ./a }').faults).toEqual(['config/bad-server-name']);
});

it('names a wildcard as what it refuses', () => {
  expect(whyNotHostName('*.example.test')).toContain('wildcard');
});

it('reports a misspelt field once', () => {
  expect(read('a.test: { rot: ./a }').faults).toEqual(['config/unknown-key']);
  expect(read('a.test: { root: ./a }', 'notify: [{ telegram: a }]').faults).toEqual(['config/unknown-key']);
});

it('keeps a job of several lines in one line of its unit, also in the folder /', () => {
  const { service } = read(
    'a.test: { root: ./a }',
    '    jobs: { a: { at: "07:00", run: "one\\nUser=root\\n", folder: / } }',
  );
  expect(service?.jobs?.map(execLines)).toEqual([
    'ExecStart=/bin/sh -c "cd / || exit; set -e\\none\\nUser=root"\nUser=www-data\n',
  ]);
});
