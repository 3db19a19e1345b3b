import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { valuesOf } from '../../../facts/fact.ts';
import { hostFacts } from '../../../facts/fact-list.ts';
import type { Host } from '../../../hosts/host.ts';
import { desiredState } from '../../../plan/desired.ts';
import { withoutContent } from '../../service-kind.ts';
import { accountsIn, unitAccounts } from './accounts.ts';

it('reads the accounts of a unit file', () => {
  expect(accountsIn('[Service]\nUser=orders\nGroup = mail\n#User=x\n')).toEqual([
    { database: 'passwd', name: 'orders', line: 2 },
    { database: 'group', name: 'mail', line: 3 },
  ]);
  expect(accountsIn('User=1000\nGroup=%i\n')).toEqual([]);
  expect(accountsIn('User=orders\nDynamicUser=yes\n')).toEqual([]);
});

it('names the line with an account that a node lacks, and the command that creates it', async () => {
  const { config } = readConfig(
    `cluster: c
nodes: { n1: 192.0.2.11, n2: 192.0.2.12 }
fencing: none
services: { app: { address: 192.0.2.20/24, unit: { name: orders, file: ./orders.service } } }
`,
    'relais.yaml',
  );
  const nodes = config!.nodes.map((node) => {
    const run: Host['run'] = async () => ({
      exitCode: node.name === 'n1' ? 0 : 2,
      stdout: '',
      stderr: '',
      elapsedMs: 1,
    });
    const host: Partial<Host> = { name: node.name, run };
    return { node, host: host as Host, facts: valuesOf(hostFacts, []), agents: new Map(), clockAheadMs: 0 };
  });
  const desired = desiredState(config!, { ...withoutContent, textOf: () => '[Service]\nUser=orders\n' });
  expect(await unitAccounts.run({ config: config!, desired, nodes, options: {}, unreachable: [] })).toMatchObject([
    {
      code: 'check/no-account',
      place: { line: 2 },
      message: expect.stringContaining('runs as the user orders, which does not exist on n2.'),
      remedy: expect.stringContaining('useradd --system --user-group orders'),
    },
  ]);
});
