import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

/** @returns the value of `result` */
const python = (text: string, given: unknown): unknown => {
  const program = `import json, os, sys, tempfile
from relais.compose.docker.project import own_file, write_sources
from relais.system.process import Failed
given = json.load(sys.stdin)
${text}
print(json.dumps(result))`;
  const options = { encoding: 'utf8', input: JSON.stringify(given) } as const;
  const { stdout, stderr } = spawnSync('python3', ['-c', program], options);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
};

const lastLineOfEnv = (main: string, others: Readonly<Record<string, string>>): unknown =>
  python(
    `with tempfile.TemporaryDirectory() as folder:
    try:
        write_sources(f"{folder}/read", "read", *given)
        result = open(f"{folder}/read/.env").read().splitlines()[-1]
    except Failed as why:
        result = str(why)`,
    [
      main,
      Object.fromEntries([
        ['read/compose', ''],
        ...Object.entries(others).map(([name, text]) => [`read/compose/${name}`, text]),
      ]),
    ],
  );

it.each([
  ['compose.yaml', {}, 'COMPOSE_FILE=compose.yaml:compose.site.yaml'],
  ['compose.yaml', { 'compose.override.yml': '' }, 'COMPOSE_FILE=compose.yaml:compose.override.yml:compose.site.yaml'],
  [
    'compose.yaml',
    { '.env': 'COMPOSE_FILE="compose.yaml:live.yaml"' },
    'COMPOSE_FILE=compose.yaml:live.yaml:compose.site.yaml',
  ],
  ['live.yaml', { 'compose.override.yml': '' }, 'COMPOSE_FILE=live.yaml:compose.site.yaml'],
  ['compose.yaml', { '../key': '' }, expect.stringContaining('outside of the folder')],
])('lets Compose read the files that relais read, and then its own: %s with %j', (main, others, line) => {
  expect(lastLineOfEnv(main, others)).toEqual(line);
});

it("gives the database a new volume, and leaves out what the cluster left out, in Compose's own file", () => {
  const mount = { kind: 'copied', from: 'data', below: 'a$b', to: '/data', isReadOnly: true };
  const port = { ip: '127.0.0.1', published: 61_001, target: 80, protocol: 'tcp' };
  const stack = {
    containers: [{ name: 'app', mounts: [mount], ports: [port], options: ['--user=60900:60900'] }],
    servers: [{ names: ['db'] }],
  };
  const services = {
    app: { restart: 'always', depends_on: { db: {}, traefik: {} } },
    db: { volumes: [{ target: '/var/lib/postgresql/data' }, { target: '/docker-entrypoint-initdb.d' }] },
    traefik: {},
  };
  const text = String(python('result = own_file("read", *given)', [stack, { services }]));
  expect(parse(text.replaceAll('!override ', '')).services).toEqual({
    app: {
      ...{ volumes: ['/srv/volumes/read/data/a$$b:/data:ro'], ports: ['127.0.0.1:61001:80/tcp'] },
      ...{ user: '60900:60900', depends_on: { db: {} } },
    },
    db: {
      volumes: [{ type: 'volume', source: 'site-db-0', target: '/var/lib/postgresql/data' }],
      ...{ ports: [], restart: 'unless-stopped' },
    },
    traefik: { profiles: ['left-out'] },
  });
});
