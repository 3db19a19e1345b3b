import { expect, it } from 'vitest';
import { recordedHost } from '../../../../test/support/recorded-host.ts';
import { readConfig } from '../../../config/read-config.ts';
import { valuesOf } from '../../../facts/fact.ts';
import { hostFacts } from '../../../facts/fact-list.ts';
import { serverPorts } from './ports.ts';

it.each([
  ['root: ./site', 222, 'worker-web:ssh', 0],
  ['root: ./site', 222, 'ssh', 0],
  ['root: ./site', 80, 'worker-web:ssh', 1],
  ['conf: ./a.conf', 222, 'worker-web:ssh', 0],
  ['conf: ./a.conf', 222, 'queue', 0],
  ['conf: ./a.conf', 222, 'ssh', 1],
])('a site with %s, and port %i in use by %s.service: %i faults', async (site, port, unit, faults) => {
  const text = `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services:
  web:
    address: 192.0.2.10/24
    ports: [222]
    workers: { queue: { unit: queue } }
    nginx: { sites: { a.test: { ${site} } } }
`;
  const config = readConfig(text, 'relais.yaml').config!;
  const host = recordedHost('one', [{ asked: 'unit-of-process', stdout: `0::/system.slice/${unit}.service\n` }]);
  const sockets = [{ protocol: 'tcp', address: '0.0.0.0', port, process: { name: 'socat', pid: 7 } }] as const;
  const facts = { ...valuesOf(hostFacts, []), sockets };
  const nodes = [{ node: config.nodes[0]!, host, facts, agents: new Map(), clockAheadMs: 0 }];
  const found = await serverPorts.run({ config, nodes, options: {}, unreachable: [] });
  expect(found.map(({ code }) => code)).toEqual(Array(faults).fill('check/port-taken'));
});
