import { expect, it } from 'vitest';
import { readConfig } from '../config/read-config.ts';
import type { Host } from '../hosts/host.ts';
import type { ObservedNode } from '../plan/observed.ts';
import { completePasswords, withFormerTargets } from './fencing-passwords.ts';

const { config } = readConfig(
  `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
notify: [{ mail: new@example.org }, { ntfy: { env: TOPIC } }]
`,
  'relais.yaml',
);

/** Returns the targets, or the codes of the faults. The variable is not set, and only the second node has this file. */
const targetsWith = async (former: string): Promise<readonly unknown[]> => {
  const observed = new Map(['one', 'two'].map((name) => [name, { elements: new Map() } as unknown as ObservedNode]));
  const hostWith = (text: string) =>
    ({ read: async (path) => (path === '/etc/relais/notify' && text ? Buffer.from(text) : undefined) }) as Host;
  const hosts = new Map(Object.entries({ one: hostWith(''), two: hostWith(former) }));
  const found = await completePasswords(await withFormerTargets(config!, observed, hosts), observed, {});
  if (found.diagnostics.length > 0) return found.diagnostics.map(({ code }) => code);
  return found.config.notify.map(({ target }) => target.kind === 'secret' && target.reveal());
};

it('needs no variable for a recipient that an earlier version has stored on a node', async () => {
  expect(await targetsWith('c\nmail\told@example.org\nntfy\thttps://ntfy.test/a\n')).toEqual([
    'new@example.org',
    'https://ntfy.test/a',
  ]);
});

it.each(['', 'c\nmail\told@example.org\nslack\thttps://slack.test/a\n'])(
  'asks for the variable if the nodes have no recipients, or others: %j',
  async (former) => {
    expect(await targetsWith(former)).toEqual(['notify/no-target']);
  },
);
