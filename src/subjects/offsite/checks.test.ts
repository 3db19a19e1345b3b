import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { askHere } from '../../../test/ask-here.ts';
import { checkInput } from '../../../test/support/check-input.ts';
import { furtherPathsExist } from './checks.ts';

it('names the nodes that lack a path under also:, unless the apply makes it', async () => {
  using top = mkdtempDisposableSync(`${tmpdir()}/relais-also-`);
  for (const path of ['one/srv/both', 'two/srv/both', 'one/srv/invoices'])
    mkdirSync(`${top.path}/${path}`, { recursive: true });
  const file = `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.13
fencing: none
backups: { to: arbiter, also: [/srv/both, /srv/invoices, /srv/typo, /srv/relais/shop.test] }
`;
  const input = checkInput(file, (command, node) => {
    const { stdout } = askHere({
      ...command,
      argv: command.argv.map((word) => word.replace(/^\/srv/, `${top.path}/${node}$&`)),
    });
    return { stdout: stdout.replaceAll(`${top.path}/${node}`, '') };
  });
  expect(await furtherPathsExist.run(input)).toMatchObject([
    { severity: 'warning', message: expect.stringMatching(/^\/srv\/invoices .* missing on two\./) },
    { severity: 'warning', message: expect.stringMatching(/^\/srv\/typo .* missing on one and two\./) },
  ]);
});
