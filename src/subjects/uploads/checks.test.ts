import { expect, it } from 'vitest';
import type { CheckInput } from '../../checks/check.ts';
import { readConfig } from '../../config/read-config.ts';
import { foldersToCopy } from './checks.ts';

const { config } = readConfig(
  `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services:
  web: { address: 192.0.2.20/24, apache: { sites: { shop.test: { root: ./shop } } }, sync: [/srv/uploads] }
`,
  'relais.yaml',
);

it('refuses a node that still copies with rsync', async () => {
  const folder = 'folder /srv/uploads folder www-data www-data 755 filled unmarked there files\nuser www-data\n';
  const nodes = Object.entries({ one: folder, two: `${folder}rsync\n` }).map(([name, stdout]) => ({
    node: { name },
    host: { ask: async () => [{ stdout }] },
  }));
  expect(await foldersToCopy.run({ config, nodes } as unknown as CheckInput)).toMatchObject([
    { code: 'check/copied-by-rsync', host: 'two', remedy: expect.stringContaining('disable --now relais-sync.timer') },
  ]);
});
