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

const listValkeyPorts = `ss -Hltn '( sport = :21991 or ( sport >= :26000 and sport < :31000 ) )' | awk '{ print $4 }' | sed 's/.*://' | sort -u`;

/** The ports at which other machines accept a key of web1, with its files under /etc/relais. */
const doorsOf = ({ site, network: { web1, web2, arbiter } }: Scene, valkeyPorts: readonly string[]) => {
  const pair = (folder: string) => ({ certificate: `${folder}/node.pem`, key: `${folder}/node.key` });
  const ofEngines = site.engines.flatMap((engine, at) => {
    const database = `database/${site.name}${at === 0 ? '' : `+${engine}`}`;
    if (engine === 'mariadb') return [{ at: `${web2}:4567`, ...pair(database) }];
    const own = { certificate: `${database}/${web1}.pem`, key: `${database}/${web1}.pem` };
    return [
      { at: `${web2}:8008`, ...own },
      { at: `${arbiter}:${storePort({ cluster: site.name, services: [] })}`, ...own },
    ];
  });
  return [...['21990', ...valkeyPorts].map((port) => ({ at: `${web2}:${port}`, ...pair('node-key') })), ...ofEngines];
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
    const valkeyPorts = (await on('web2', listValkeyPorts)).match(/\d+/g) ?? [];
    for (const { at, certificate, key } of doorsOf(scene, valkeyPorts)) {
      const tryWith = (top: string) => on('web1', tryKey, at, `${top}/${certificate}`, `${top}/${key}`);
      expect([await tryWith(stolen), await tryWith('/etc/relais')], at).toEqual(['refused', 'accepted']);
    }
    await on('web1', 'rm -r "$1"', stolen);
  },
};
