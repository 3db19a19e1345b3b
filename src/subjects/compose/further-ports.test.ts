import { expect, it } from 'vitest';
import { stackOf } from '../../../test/compose/stack-of.ts';

const git = (...ports: readonly string[]): string =>
  `  app: { image: git, ports: ${JSON.stringify(['3000:3000', ...ports])} }\n`;

it('opens the ports that a note proposes, and still finds the one for pages', () => {
  const services = git('127.0.0.1:222:22', '5001:5000/udp');
  const [proposed] = /ports: \[.*\]/.exec(stackOf(services).text) ?? [];
  expect(stackOf(services, proposed)).toMatchObject({
    found: [],
    definition: {
      containers: [
        {
          ports: [{ ip: '127.0.0.1', target: 3000 }],
          further: [
            { ip: '', published: 222, target: 22, protocol: 'tcp' },
            { ip: '', published: 5001, target: 5000, protocol: 'udp' },
          ],
        },
      ],
    },
  });
  expect(stackOf(git('1883:1883'), 'ports: [1883/tcp, 1883]').found).toEqual([]);
});

it.each([
  ['2525:25', '25', 'Write the port that app publishes: 2525'],
  ['5000:5000/udp', '5000', 'Write the port that app publishes: 5000/udp'],
  ['222:22', '223', 'ports: ["223:223"]'],
  ['22:22', '22', 'needed for ssh'],
  ['80:22', '80', 'needed for nginx'],
  ['222:22', '222/sctp', 'is not a port'],
])('with %s in compose.yaml, refuses the port %s in its line', (published, port, wanted) => {
  const { diagnostics, text } = stackOf(git(published), `ports: [\n      ${port}]`);
  expect(text).toContain(wanted);
  expect(diagnostics[0]).toMatchObject({ severity: 'error', place: { line: 10 } });
});
