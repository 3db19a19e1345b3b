import { expect, test } from 'vitest';
import { lostNodes } from '../../actions/recover.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Find } from '../../work/status/judged.ts';
import { currency } from './current-fact.ts';
import { nodesBehind, recordSilent } from './findings.ts';

const { config } = readConfig(
  `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
services: { web: { address: 192.0.2.20/24, sync: [/var/www/uploads], apache: { sites: { a.test: { root: ./a } } } } }
`,
  'relais.yaml',
);

const said = (marks: string, current: readonly string[], error = ''): string =>
  `${marks}\n${JSON.stringify({ record: { number: 1, current, isStored: true }, error, lacks: [] })}`;

/** `one` has the address. A node without an answer is off. */
const judge = (outputs: Readonly<Record<string, string>>) => {
  const answers = Object.entries(outputs).map(([node, stdout]) => {
    return [
      node,
      { kind: 'reached', currency: currency.read({ exitCode: 0, stdout, stderr: '', elapsedMs: 0 }) },
    ] as const;
  });
  const nodes = ['one', 'two'].map((name) => {
    return { name, state: name in outputs ? 'online' : 'offline', carries: name === 'one' ? ['192.0.2.20'] : [] };
  });
  const seen = [{ config, answers: new Map(answers) }, { nodes }] as unknown as Parameters<Find>;
  return { nodes: seen[1].nodes, viewOf: 'one', findings: [...nodesBehind(...seen), ...recordSilent(...seen)] };
};

const both = ['one', 'two'];

test.each<[string, Record<string, string>, readonly string[]]>([
  ['both nodes are current', { one: said('', both), two: said('', both) }, []],
  ['the nodes have an earlier relais', { one: '\n', two: '\n' }, []],
  ['the survivor is current', { one: said('', ['one']) }, []],
  ['the survivor is not', { one: said('files', ['two']) }, ['behind']],
  ['the survivor lacks rows, too', { one: said('files mariadb', ['two']) }, ['behind']],
  ['the newer node is back', { one: said('files', ['two']), two: said('', ['two']) }, ['refuses-visitors']],
  ['the spare is not recorded yet', { one: said('', ['one']), two: said('', ['one']) }, ['catching-up']],
  ['the watcher of the spare does not run', { one: said('', both), two: '\nstopped' }, ['catching-up']],
  ['a database is behind', { one: said('mariadb', both), two: said('postgresql', both) }, ['refuses-visitors']],
  ['the arbiter does not answer', { one: said('', both, 'timed out'), two: said('', both) }, ['record-silent']],
])('status says what is the matter if %s', (_, outputs, codes) => {
  expect(judge(outputs).findings.map(({ code }) => code)).toEqual(codes.map((code) => `status/${code}`));
});

test('recover asks for the lost node only if the other one waits for it', () => {
  expect(lostNodes(judge({ one: said('files', ['two']) }))).toEqual([{ node: 'two', why: 'files' }]);
  expect(lostNodes(judge({ one: said('', ['one']) }))).toEqual([]);
});
