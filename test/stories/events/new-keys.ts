/** Somebody has left the team, with a copy of all keys. */
import { expect } from 'vitest';
import { storePort } from '../../../src/subjects/database/postgresql/configuration.ts';
import type { Scene } from '../scene.ts';
import type { StoryEvent } from '../story.ts';

const stolen = '/root/old-keys';

/** Prints a line for each private key: its digest and its path. */
const listKeys = `sha256sum /etc/corosync/authkey /var/lib/relais-files/*/key.pem
grep -rl 'PRIVATE KEY' /etc/relais/node-key /etc/relais/database | xargs sha256sum`;

/** $1 address and port, $2 certificate, $3 key. With TLS 1.2, the handshake fails if the server refuses the client. */
const tryKey = `if timeout 10 openssl s_client -tls1_2 -connect "$1" -cert "$2" -key "$3" </dev/null >/dev/null 2>&1
then echo accepted; else echo refused; fi`;

/** The ports at which other machines accept a key of web1, with its files under /etc/relais. */
const doorsOf = ({ site, network: { web1, web2, arbiter } }: Scene) => {
  const pair = (folder: string) => ({ certificate: `${folder}/node.pem`, key: `${folder}/node.key` });
  const database = `database/${site.name}`;
  const own = { certificate: `${database}/${web1}.pem`, key: `${database}/${web1}.pem` };
  return site.engine === 'mariadb'
    ? [
        { at: `${web2}:21990`, ...pair('node-key') },
        { at: `${web2}:4567`, ...pair(database) },
      ]
    : [
        { at: `${web2}:21990`, ...pair('node-key') },
        { at: `${web2}:21991`, ...pair('node-key') },
        { at: `${web2}:8008`, ...own },
        { at: `${arbiter}:${storePort({ cluster: site.name })}`, ...own },
      ];
};

export const newKeys: StoryEvent = {
  name: 'new keys',
  happen: async (scene) => {
    const { on, relais } = scene.admin;
    const keys = async (): Promise<readonly string[]> =>
      (await Promise.all(scene.nodes.map((node) => on(node, listKeys)))).flatMap((lines) => lines.split('\n'));
    const before = await keys();
    await on('web1', 'rm -rf "$1"; cp -a /etc/relais "$1"', stolen);
    await scene.unnoticed(() => relais('rotate-key', '--output', 'plain'));
    const after = await keys();
    expect(after).toHaveLength(before.length);
    expect(after.filter((line) => before.includes(line))).toEqual([]);
    for (const { at, certificate, key } of doorsOf(scene)) {
      const tryWith = (top: string) => on('web1', tryKey, at, `${top}/${certificate}`, `${top}/${key}`);
      expect([await tryWith(stolen), await tryWith('/etc/relais')], at).toEqual(['refused', 'accepted']);
    }
    await on('web1', 'rm -r "$1"', stolen);
  },
};
