import { assert, expect, it } from 'vitest';
import { readConfig } from '../../config/read-config.ts';
import { arbiterState } from '../../plan/arbiter-state.ts';
import { desiredState } from '../../plan/desired.ts';
import { withoutContent } from '../service-kind.ts';

it.each([
  ['mariadb', 22],
  ['postgresql', 2222],
])('closes the ports of %s, and never those of the admin and the visitors', (engine, sshPort) => {
  const { config, diagnostics } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: { address: 192.0.2.3, ssh: { port: ${sshPort} } }
fencing: none
services:
  web: { address: 192.0.2.9/24, database: ${engine}, nginx: { sites: { a.test: { root: ./a, php: yes } } } }
`,
    'relais.yaml',
  );
  assert(config, JSON.stringify(diagnostics));
  const states = [desiredState(config, withoutContent), arbiterState(config)];
  const closed = states.flatMap(({ nodes }) =>
    [...nodes.values()].map((elements) =>
      [...elements.values()]
        .flatMap((each) => (each.kind === 'file' && each.path.startsWith('/etc/relais/ports/') ? each.content : []))
        .filter((rules) => typeof rules === 'string')
        .flatMap((rules) => [...rules.matchAll(/closed tcp dport (\d+)/g)].map(([, port]) => Number(port))),
    ),
  );
  const database = engine === 'mariadb' ? 4567 : 5432;
  expect(closed).toEqual([database, database, 5403].map((port) => expect.arrayContaining([port])));
  expect(closed.flat().filter((port) => [sshPort, 80, 443].includes(port))).toEqual([]);
});
