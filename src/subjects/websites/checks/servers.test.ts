import { expect, it } from 'vitest';
import type { CommandResult } from '../../../command/command.ts';
import { readConfig } from '../../../config/read-config.ts';
import { valuesOf } from '../../../facts/fact.ts';
import { hostFacts } from '../../../facts/fact-list.ts';
import type { Host } from '../../../hosts/host.ts';
import { desiredState } from '../../../plan/desired.ts';
import { withoutContent } from '../../service-kind.ts';
import { plannedConfigurations, startedPrograms } from './servers.ts';

const { config } = readConfig(
  `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web: { address: 192.0.2.10/24, apache: { sites: { a.test: { root: ./site }, b.test: { conf: ./b.conf } } } }
`,
  'relais.yaml',
);
if (config === undefined) throw new Error('The test has a broken file.');

const look = async (said: string, installed: string) => {
  const answer = (exitCode: number, stdout: string): CommandResult => ({ exitCode, stdout, stderr: '', elapsedMs: 1 });
  const nodes = config.nodes.map((node) => {
    const host: Partial<Host> = {
      name: node.name,
      ask: async () => [answer(0, installed)],
      run: async () => answer(said === '' ? 0 : 1, said),
    };
    return { node, host: host as Host, facts: valuesOf(hostFacts, []), agents: new Map(), clockAheadMs: 0 };
  });
  const desired = desiredState(config, withoutContent);
  return await plannedConfigurations.run({ config, desired, nodes, options: {}, unreachable: [] });
};

const refusal = (file: string): string =>
  `AH00526: Syntax error on line 3 of ${file}:\nInvalid command 'Foo', perhaps misspelled or defined by a module not included in the server configuration\n`;
const installed = 'apache2\t2.4\tinstalled\ncurl\t8\tinstalled\n';

it('a mistake in a configuration of the admin’s own is told once, at its line, in the server’s words', async () => {
  const found = await look(refusal('/etc/apache2/sites-enabled/relais-b.test.conf'), installed);
  expect(found).toMatchObject([
    { code: 'check/configuration-refused', place: { line: 3, file: expect.stringMatching(/b\.conf$/) } },
  ]);
  expect(found[0]?.message).toBe("Apache on one and two rejects this line: Invalid command 'Foo'.");
});

it('a fault elsewhere names the file on the node', async () => {
  const [found] = await look(refusal('/etc/apache2/sites-enabled/other.conf'), installed);
  expect(found).toMatchObject({ place: { file: 'relais.yaml', line: 5 } });
  expect(found?.message).toContain('line 3 of /etc/apache2/sites-enabled/other.conf');
});

it('a server that is not installed yet is asked by the apply', async () => {
  expect(await look(refusal('/etc/apache2/x'), 'curl\t8\tinstalled\n')).toEqual([]);
  expect(await look('', installed)).toEqual([]);
});

it.each([
  ['for an admin’s own unit file', 'unit: { name: app, file: ./app.service }, expect: "http://127.0.0.1:3000/"', 1],
  ['not for a stack, whose program comes with its unit', 'compose: ./compose.yaml', 0],
])('checks on new machines whether the program exists: %s', async (_, field, faults) => {
  const text = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services: { web: { address: 192.0.2.10/24, ${field} } }
`;
  const { config } = readConfig(text, 'relais.yaml');
  if (config === undefined) throw new Error('The test has a broken file.');
  const host: Partial<Host> = { run: async () => ({ exitCode: 1, stdout: '', stderr: '', elapsedMs: 1 }) };
  const facts = valuesOf(hostFacts, []);
  const nodes = config.nodes.map((node) => ({ node, host: host as Host, facts, agents: new Map(), clockAheadMs: 0 }));
  const desired = desiredState(config, {
    ...withoutContent,
    textOf: () => '[Service]\nExecStart=/usr/bin/node app.js\n',
  });
  const found = await startedPrograms.run({ config, desired, nodes, options: {}, unreachable: [] });
  expect(found.map(({ code }) => code)).toEqual(Array(faults).fill('check/no-program'));
});
