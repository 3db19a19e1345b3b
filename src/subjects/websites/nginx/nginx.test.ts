import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { blocksNamed, readBlocks } from '../../../formats/nginx-blocks.ts';
import { desiredState } from '../../../plan/desired.ts';
import { withoutContent } from '../../service-kind.ts';

const configurationOf = (site: string): string => {
  const text = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web: { address: 192.0.2.9/24, nginx: { sites: { ${site} } } }
`;
  const { config } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error('The file has faults.');
  return [...(desiredState(config, withoutContent).nodes.get('one')?.values() ?? [])]
    .map((each) => (each.kind === 'file' && each.path.startsWith('/etc/nginx/') ? String(each.content) : ''))
    .join('');
};

it.each([
  ['proxy: "http://127.0.0.1:3000"', '@stream'],
  ['proxy: "http://127.0.0.1:3000/app"', '/.relais-stream/'],
  ['root: ./shop, php: yes', '@stream'],
])('buffers all answers except streams, with %s', (fields, name) => {
  const unbuffered = blocksNamed('location', readBlocks(configurationOf(`a.test: { ${fields} }`))).filter(
    ({ statements }) => statements.some(({ words }) => words.join(' ').endsWith('_buffering off')),
  );
  expect(unbuffered.map(({ words }) => words[1])).toEqual([name]);
});

it.each([
  [`${'a'.repeat(41)}.test: { root: ./a }`, false],
  [`${'a'.repeat(42)}.test: { root: ./a }`, true],
  [`a.test: { root: ./a, aliases: [${'a'.repeat(60)}.test] }`, true],
])('makes room for a long name only where nginx needs it: %s', (site, isSet) => {
  expect(configurationOf(site).includes('server_names_hash_bucket_size')).toBe(isSet);
});
