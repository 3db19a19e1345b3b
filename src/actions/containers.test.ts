import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { servedBy } from '../../test/status-of-recording.ts';
import { readConfig } from '../config/read-config.ts';
import { replacedServerHints, stackNamed } from './containers.ts';
import { watchVisitors } from './planned-work/watch-visitors.ts';
import { workLines } from './planned-work/work-text.ts';
import { withStacks } from './read-stacks.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'relais-containers-'));
afterAll(() => rmSync(folder, { recursive: true }));

const servers = {
  drop: 'redis: { image: redis:7 }',
  wiki: 'db: { image: mariadb:11, environment: { MARIADB_DATABASE: pages, MARIADB_USER: wiki, MARIADB_PASSWORD: x } }',
  read: 'db: { image: postgres:17, environment: { POSTGRES_USER: reader, POSTGRES_PASSWORD: x } }',
};
for (const [name, server] of Object.entries(servers)) {
  const app = `app: { image: localhost/${name}:1, ports: ["80:3000"] }`;
  writeFileSync(path.join(folder, `${name}.yaml`), `services:\n  ${app}\n  ${server}\n`);
}

const { config: read } = readConfig(
  `cluster: office
nodes: { web1: 192.0.2.1, web2: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.10/24
    database: [mariadb, postgresql]
    nginx:
      sites:
        drop.test: { compose: ./drop.yaml }
        wiki.test: { compose: ./wiki.yaml }
        read.test: { compose: ./read.yaml }
`,
  path.join(folder, 'relais.yaml'),
);
if (read === undefined) throw new Error('The file has a fault.');
const config = withStacks(read, folder);

it.each([
  ['drop', /^Its Redis is no container. Type on web2: valkey-cli -h 127\.3\.\d+\.\d+ -p 6378$/],
  ['wiki', /^Its database is no container. Type on web2: mariadb pages$/],
  ['read', /^Its database is no container. Type on web2: runuser -u postgres -- psql reader$/],
])('names only the command for the server of %s', (name, hint) => {
  const stack = stackNamed(config, name);
  expect('code' in stack ? stack : replacedServerHints(stack, 'web2')).toEqual([expect.stringMatching(hint)]);
});

it('announces the start of the containers, only if their address moves', () => {
  const lastLine = (says: string): string | undefined => {
    const effects = [{ of: 'service', name: 'web', effect: 'unnoticed', says: [says] }] as const;
    const impact = { prediction: 'asked', effects, needs: [], actions: [] } as const;
    return workLines({ work: { kind: 'reboot', node: 'web1' }, impact }, config).at(-1);
  };
  expect(lastLine('the address moves from web1 to web2')).toContain('containers of drop, wiki, read stop and start');
  expect(lastLine('Nginx stops on web1')).not.toContain('containers');
});

it('planned work watches the site of each stack once', async () => {
  const watch = await watchVisitors(config, { everyMs: 20, askPage: async () => servedBy('web1') });
  expect((await watch.end()).map(({ site }) => site).toSorted()).toEqual(['drop.test', 'read.test', 'wiki.test']);
});
