/** Each difference from Docker is reported at its line, and no longer once it is accepted. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import { portsOf, rangesText } from './container-options.ts';

const labelled = (...labels: readonly string[]): string => app(`labels: ${JSON.stringify(labels)}`);
const [router, middleware] = ['traefik.http.routers.app', 'traefik.http.middlewares'];
const postgres = (more = ''): string =>
  `  db: { image: postgres, environment: [POSTGRES_USER=shop, POSTGRES_PASSWORD=hidden], ${more} }\n`;
const mariadb = (more = ''): string => `  db: { image: mariadb, env_file: db.env, ${more} }\n`;
const init = '/docker-entrypoint-initdb.d';
const files = {
  'db.env': 'MYSQL_USER=u\nMYSQL_PASSWORD=p\nMYSQL_DATABASE=d\nMYSQL_ROOT_PASSWORD=hidden',
  'db/Dockerfile': `FROM postgres\nCOPY a.sql ${init}/`,
  'load.sh': 'psql <config/sql/a.sql',
  'sql/a.sql': 'CREATE USER feed;',
};

it.each<[string, string, number, string, string?]>([
  [
    'a password',
    'error access-rules',
    2,
    labelled(`${router}.middlewares=a`, `${middleware}.a.basicAuth.users=u:hidden`),
  ],
  ['a middleware of a file', 'error access-rules', 2, labelled(`${router}.middlewares=sso@file`)],
  [
    'a chain',
    'error access-rules',
    2,
    labelled(
      `${router}.middlewares=a`,
      `${middleware}.a.chain.middlewares=a, b`,
      `${middleware}.b.ipallowlist.sourcerange=x`,
    ),
  ],
  ['a route for one address', 'error access-rules', 2, labelled(`${router}.rule=ClientIP("192.0.2.1")`)],
  ['a route for one path', 'error access-rules', 2, labelled(`${router}.rule=PathPrefix("/hooks")`)],
  ['an entry point in a VPN', 'error access-rules', 2, labelled(`${router}.entrypoints=vpn`)],
  ['a password of Traefik 1', 'error access-rules', 2, labelled('traefik.frontend.auth.basic=u:hidden')],
  ['a password of Caddy', 'error access-rules', 2, labelled('caddy_0.1_basic_auth.anna=hidden')],
  ['labels for Swarm', 'error access-rules', 2, app(`deploy: { labels: [${router}.middlewares=a] }`)],
  ['a rule of nginx-proxy', 'error access-rules', 2, app('environment: [VIRTUAL_HOST=a, NETWORK_ACCESS=internal]')],
  [
    'a proxy that is left out',
    'error access-rules',
    3,
    `${app()}  edge: { image: traefik, command: [--entrypoints.web.http.middlewares=a] }`,
    'without: [edge],',
  ],
  [
    'headers',
    'warning proxy-labels',
    2,
    labelled(`${router}.middlewares=a@docker`, `${middleware}.a.headers.framedeny=true`),
  ],
  ['a closed network', 'error internal-network', 3, `${app()}networks: { default: { internal: true } }`],
  [
    'a closed bridge',
    'error network-driver',
    3,
    `${app()}networks: { default: { driver_opts: { com.docker.network.bridge.enable_icc: "false" } } }`,
  ],
  ['two networks', 'warning separate-networks', 2, app('networks: [front]') + postgres()],
  ['a neighbour', 'warning external-network', 3, `${app('networks: [n]')}networks: { n: { external: true } }`],
  [
    'a service that is needed',
    'warning left-out',
    2,
    `${app('depends_on: [pdf]')}  pdf: { image: pdf }`,
    'without: [pdf],',
  ],
  [
    'a service in a URL',
    'warning left-out',
    2,
    `${app('environment: [A=http://u:hidden@pdf/]')}  pdf: { image: pdf }`,
    'without: [pdf],',
  ],
  ['jobs in labels', 'warning ignored', 2, labelled('ofelia.job-exec.a.schedule=@daily')],
  ['no logs', 'warning ignored', 2, app('logging: { driver: none }')],
  [
    'a private secret',
    'warning ignored',
    2,
    `${app('secrets: [{ source: a, mode: 0400 }]')}secrets: { a: { file: db.env } }`,
  ],
  [
    'a volume on a disk',
    'warning ignored',
    3,
    `${app('volumes: [m:/m]')}volumes: { m: { driver_opts: { device: /mnt/m } } }`,
    'volumes: { m: sync },',
  ],
  ['replicas', 'error replicas', 2, app('deploy: { replicas: 2 }')],
  ['a port with TLS', 'error https-port', 2, app().replace('3000', '443'), 'port: app:443,'],
  ['the password of root', 'warning database-login', 2, app('environment: [DB_ROOT_PASSWD=hidden]') + mariadb()],
  [
    'a second account',
    'warning database-login',
    2,
    app('environment: [A=postgres://feed:hidden@db/shop]') + postgres(),
  ],
  ['scripts in an image', 'warning first-start', 3, app() + postgres('build: ./db')],
  [
    'scripts in configs',
    'warning first-start',
    3,
    `${app()}${postgres(`configs: [{ source: a, target: ${init}/a.sql }]`)}configs: { a: { content: x } }`,
  ],
  [
    'a script that reads a volume',
    'warning first-start',
    3,
    app() + postgres(`volumes: [./sql:/config/sql, ./load.sh:${init}/a.sh]`),
  ],
])('reports %s until it is accepted', (_, wanted, line, services, fields = '') => {
  const { found, diagnostics, text } = stackOf(services, fields, files);
  expect(found).toEqual([wanted]);
  expect(diagnostics[0]?.place).toMatchObject({ file: 'compose.yaml', line });
  expect(text).not.toContain('hidden');
  const accept = text.split('of the file: ').at(-1);
  expect(stackOf(services, fields, files, `\n${accept}`).found).toEqual([]);
  expect(stackOf(services, `${fields}${accept}`, files).found).toEqual([]);
});

it.each([
  [
    'plain routes',
    labelled(
      `${router}.rule=Host("a") && PathPrefix("/")`,
      `${router}.entrypoints=websecure`,
      `${router}.middlewares=a`,
      `${middleware}.a.redirectscheme.scheme=https`,
      'caddy.reverse_proxy=x',
    ),
  ],
  ['a password of a container that nobody reaches', `${app()}  admin: { image: a, labels: [${router}.middlewares=a] }`],
  [
    'a closed network for the database',
    `${app('networks: [default, n]')}${postgres('networks: [n]')}networks: { n: { internal: true } }`,
  ],
  ['one env_file for all', app('env_file: db.env') + mariadb()],
  [
    'an account that a script makes',
    app('environment: [A=postgres://feed:x@db/shop]') + postgres(`volumes: [./sql:${init}]`),
  ],
  ['a second worker', `${app()}  worker: { image: a }\n  worker-2: { extends: worker }`],
])('reports nothing for %s', (_, services) => {
  expect(stackOf(services, '', files).found).toEqual([]);
});

it('accepts a difference only for the service that is named', () => {
  expect(stackOf(labelled(`${router}.middlewares=a`), 'accept: [access-rules:other]').text).toContain(
    'accept: [access-rules:app]',
  );
});

it.each([
  [
    'note no-ping',
    app().replace('shop', 'louislam/uptime-kuma'),
    app('cap_add: [NET_RAW]').replace('shop', 'louislam/uptime-kuma'),
  ],
  ['note read-only-file', app('volumes: [./db.env:/.env]'), app('volumes: [./db.env:/.env:ro]')],
])('has the %s until its remedy is followed', (wanted, before, after) => {
  expect([before, after].map((each) => stackOf(each, '', files).found)).toEqual([[wanted], []]);
});

it('names the files of COMPOSE_FILE that it leaves out, and reads all for an empty compose.yaml', () => {
  const project = {
    '.env': 'COMPOSE_FILE=a.yml:b.yml',
    'a.yml': `services:\n${app()}`,
    'b.yml': 'services: { b: { image: b } }',
    'compose.yaml': '',
  };
  expect(stackOf('', 'file: ./a.yml', project).text).toContain('also has b.yml');
  expect(stackOf('', '', project)).toMatchObject({
    found: [],
    definition: { containers: [{ name: 'app' }, { name: 'b' }] },
  });
});

it('knows a search index by its folder', () => {
  const services = `${app()}  find: { image: own, volumes: [index:/var/solr] }`;
  expect(stackOf(services, 'volumes: { index: sync }').definition).toHaveProperty('volumeNumber');
  expect(stackOf(services, 'keep: [find], volumes: { index: no }').found).toEqual([]);
});

it.each([
  ['utf8mb4_bin', 'utf8mb4_bin'],
  ['utf8mb4_0900_ai_ci', undefined],
])('gives a new database the collation %s only if each MariaDB has it', (written, wanted) => {
  const { definition, text } = stackOf(app() + mariadb(`command: --collation-server=${written}`), '', files);
  expect(definition.account?.collation).toBe(wanted);
  expect(text).toContain(`mariadb d -e 'ALTER DATABASE COLLATE ${written}'`);
});

it('sends visitors to a port without a number on the machine, unless another one has a number', () => {
  const targetOf = (ports: string) =>
    stackOf(`  app: { image: a, ports: ${ports} }`).definition.containers[0]?.ports[0]?.target;
  expect(['["80"]', '[{ target: 81 }]', '["80", "8080:82"]'].map(targetOf)).toEqual([80, 81, 82]);
});

it('accepts a long range of ports behind a site, and names the limit elsewhere', () => {
  const range = '49152-49500:49152-49500/udp';
  const { found, text } = stackOf(`${app()}  turn: { image: a, ports: [${range}] }`);
  expect([found, text]).toEqual([['note port-closed'], expect.stringContaining('Port 49152-49500/udp of turn')]);
  expect(() => portsOf({ ports: [range] })).toThrow('349 ports, and relais at most 200');
});

it('prints ranges that have exactly their ports', async () => {
  const port = fc
    .tuple(fc.integer({ min: 1, max: 6 }), fc.constantFrom('tcp', 'udp'))
    .map(([at, kind]) => `${at}:${at}/${kind}`);
  await fc.assert(
    fc.property(fc.array(port, { minLength: 1 }), (written) => {
      const ports = portsOf({ ports: written });
      expect(
        portsOf({
          ports: rangesText(ports)
            .split(', ')
            .map((each) => each.replace(/^[\d-]+/, '$&:$&')),
        }),
      ).toEqual(ports);
    }),
    { seed: 3 },
  );
});
