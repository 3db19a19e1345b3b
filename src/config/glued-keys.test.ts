import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { runs } from '../../test/fuzz/runs.ts';
import { readConfig } from './read-config.ts';

const faultsOf = (text: string): readonly string[] =>
  readConfig(text, 'relais.yaml')
    .diagnostics.filter(({ severity }) => severity === 'error')
    .map(({ code, place }) => `${place?.line} ${code}`);

const services = 'services: { web: { address: 192.0.2.20/24 } }\n';

it.each([
  ['in braces', `cluster: c\nnodes: { n1:192.0.2.11, n2: 192.0.2.12 }\nfencing: none\n${services}`, 2],
  ['in a map of lines', `cluster: c\nnodes:\n  n1:192.0.2.11\n  n2:192.0.2.12\nfencing: none\n${services}`, 3],
])('a missing blank is named though YAML reads the text: %s', (_name, text, line) => {
  expect(faultsOf(text)).toEqual([`${line} config/no-blank-after-colon`]);
});

it('a blank that was pasted from a web page is named wherever it stands behind a key', async () => {
  const lines = ['cluster: c', 'nodes:', '  n1: 192.0.2.11', '  n2: 192.0.2.12', 'failover: fast', 'fencing: none'];
  const places = lines.flatMap((line, row) => [...line.matchAll(/(?<=:) /g)].map(({ index }) => ({ row, index })));
  await fc.assert(
    fc.property(fc.constantFrom(...places), fc.constantFrom('\u00a0', '\u202f', '\u3000'), ({ row, index }, odd) => {
      const text = lines.map((line, at) => (at === row ? line.slice(0, index) + odd + line.slice(index + 1) : line));
      expect(faultsOf(`${text.join('\n')}\n${services}`)).toContain(`${row + 1} config/odd-blank`);
    }),
    { numRuns: runs(40), seed: 24 },
  );
});
