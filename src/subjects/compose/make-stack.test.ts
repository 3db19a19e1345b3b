// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the syntax of Compose.
import { expect, it } from 'vitest';
import type { ComposeConfig } from './compose-schema.ts';
import type { Disk } from './disk.ts';
import { firstLines } from './first-lines.ts';
import { pinnedImage } from './images.ts';
import { makeStack, type StackOptions } from './make-stack.ts';
import type { StackDefinition } from './stack.ts';

const diskWith = (files: Readonly<Record<string, string>>): Disk => {
  const inside = (folder: string) =>
    Object.keys(files).flatMap((file) =>
      `/a/${file}`.startsWith(`${folder}/`) ? [file.slice(folder.length - 2)] : [],
    );
  return {
    textOf: (file) => files[file.slice('/a/'.length)],
    filesIn: (folder) => (inside(folder).length > 0 ? inside(folder) : undefined),
    hasContent: (folder) => inside(folder).length > 0,
  };
};

const stackOf = (
  services: string,
  wishes: Partial<ComposeConfig> = {},
  files = {},
  asked: Partial<StackOptions> = {},
) =>
  makeStack(
    {
      ...{
        name: 'web',
        shown: 'compose.yaml',
        addresses: ['192.0.2.10'],
        page: undefined,
        opened: [],
        place: undefined,
      },
      ...{ engines: ['postgresql'], hasValkey: true, taken: new Map(), earlier: [], ...asked },
      wishes: {
        file: '/a/compose.yaml',
        volumes: {},
        writesAs: {},
        without: [],
        keep: [],
        extensions: [],
        pulled: '',
        ...wishes,
      },
    },
    diskWith({ 'compose.yaml': `services:\n${services}`, ...files }),
  );

const app = (more = ''): string => `  app: { image: shop, ports: ["80:3000"], ${more} }\n`;
const db = (more = ''): string =>
  `  db: { image: postgres:16, environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: x }, ${more} }\n`;

it('replaces the database and Redis under their names, and keeps the passwords secret', () => {
  const stack = stackOf(
    `  app:
    image: ghcr.io/example/shop:\${TAG}
    command: serve --name 'a b'
    env_file: [app.env, { path: none.env, required: false }]
    environment: [PIN=from-file, TAG, UNSET]
    ports: ["2222:22", "127.0.0.1:8080:80", { target: 53, published: 5353, protocol: udp }]
    volumes: [media:/media, ./site.conf:/etc/site.conf, /etc/localtime:/etc/localtime:ro, /scratch]
    links: [db:sql]
    depends_on: { db: { condition: service_healthy }, migrate: { condition: service_completed_successfully } }
  migrate: { image: shop, user: "33:33", volumes: [media:/media] }
  debug: { image: shop, profiles: [debug], pid: host }
  db: { image: postgres, container_name: shop-db, secrets: [password], environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD_FILE: /run/secrets/password } }
  cache: { image: valkey/valkey }
secrets: { password: { file: ./password } }`,
    { volumes: { media: 'sync', 'app:/scratch': 'no', 'app:/more': 'no' }, writesAs: { app: 'root' } },
    { '.env': 'TAG=2', 'app.env': 'PIN=1\nKEY=007', 'site.conf': 'x', password: 'hidden\n' },
  );
  expect(stack).toMatchObject({
    diagnostics: [{ code: 'compose/read-only-file' }, { code: 'compose/not-as-root', severity: 'note' }],
    owner: 33,
    ports: ['2222', '5353/udp'],
    page: 'http://127.0.0.1:8080/',
  });
  expect(JSON.stringify(stack)).not.toMatch(/hidden|007/);
  expect(JSON.parse(stack.definition.reveal()) as StackDefinition).toMatchObject({
    account: { engine: 'postgresql', user: 'shop', password: 'hidden', database: 'shop' },
    servers: [
      { port: 5432, names: ['db', 'shop-db', 'sql'] },
      { port: 6379, names: ['cache'] },
    ],
    files: { 'site-conf': 'x' },
    containers: [
      {
        ...{
          name: 'app',
          reference: 'ghcr.io/example/shop:2',
          command: ['serve', '--name', 'a b'],
          options: ['--user=33:33'],
        },
        ...{ environment: { PIN: 'from-file', KEY: '007', TAG: '2' }, after: { migrate: 'completed' } },
        mounts: ['copied', 'file', 'node', 'cache', 'cache'].map((kind) => ({ kind })),
      },
      { name: 'migrate', reference: 'docker.io/library/shop:latest' },
    ],
  });
});

it.each<[string, string, Partial<ComposeConfig>?, Partial<StackOptions>?]>([
  ['volume-without-answer', app('volumes: [media:/m]')],
  ['needs-database', app() + db(), {}, { engines: ['mariadb'] }],
  ['needs-database', `${app()}  r: { image: redis }`, {}, { hasValkey: false }],
  ['second-database', `${app()}${db()}${db().replace('db', 'other')}`],
  ['redis-password', `${app()}  r: { image: redis, command: --requirepass x }`],
  ['not-twice', `${app()}  m: { image: mongo:7 }`, {}, { noMirror: { why: 'which', remedy: 'Add' } }],
  ['server-not-kept', `${app()}  m: { image: mongo:7 }`],
  ['server-not-kept', `${app()}  m: { image: mongo:7, volumes: [d:/data/db] }`, { volumes: { d: 'no' } }],
  ['server-not-kept', `${app()}  m: { image: timescale/timescaledb }`],
  [
    'database-copied',
    `${app()}  r: { image: redis, volumes: [data:/data], user: "70" }`,
    { keep: ['r'], volumes: { data: 'sync' } },
  ],
  [
    'root-login',
    `${app('command: new-site --db-root-username=root')}  db: { image: mariadb, environment: [MARIADB_USER=a, MARIADB_PASSWORD=b, MARIADB_DATABASE=c] }`,
    {},
    { engines: ['mariadb'] },
  ],
  ['bad-value', app() + db('volumes: [./gone.sql:/docker-entrypoint-initdb.d/init.sql]')],
  [
    'database-script',
    `${app()}  db: { image: mariadb, environment: [MARIADB_USER=a, MARIADB_PASSWORD=b, MARIADB_DATABASE=c], volumes: [./a.sql:/docker-entrypoint-initdb.d/a.sql] }`,
    {},
    { engines: ['mariadb'] },
  ],
  ['docker-socket', app('volumes: [/var/run/docker.sock:/var/run/docker.sock]')],
  ['bad-value', `${app()}  b: { build: . }`],
  ['bad-value', `${app()}  b: { build: "https://example.org/b.git" }`],
  ['bad-value', `${app()}  b: { command: x }`],
  ['unknown-key', app('network_mode: host')],
  ['unknown-key', app('constructor: x')],
  ['no-such-service', app(), { without: ['ap'] }],
  ['no-port', app().replace('80:', '127.0.0.1:80:')],
  ['port-taken', app(), {}, { taken: new Map([['80', 'nginx']]) }],
  ['circle', `${app('depends_on: [b]')}  b: { image: shop, depends_on: [app] }`],
  ['volumes-alike', app('volumes: [data:/a, ./data:/b]'), { volumes: { data: 'no', './data': 'no' } }],
  ['bad-value', `${app()}  db: { image: postgres }`],
  ['bad-value', app() + db().replace('USER: shop', 'USER: "a\'b"')],
  ['bad-value', app('env_file: gone.env')],
  ['no-port', app().replace('80:3000', '3000')],
  ['bad-value', app().replace('80:3000', '80:3000-3002')],
  ['bad-value', app('volumes: [{ type: volume, source: m, target: /m, volume: { subpath: ../x } }]')],
  ['unknown-key', app('healthcheck: { tset: x }')],
  ['unknown-key', app('deploy: { resources: { reservations: { devices: [] } } }')],
  ['unknown-key', `${app()}models: {}`],
  [
    'volume-elsewhere',
    `${app('volumes: [m:/m]')}volumes: { m: { driver_opts: { type: nfs } } }`,
    { volumes: { m: 'no' } },
  ],
  ['redis-password', `${app()}  r: { image: bitnami/redis, environment: [REDIS_PASSWORD=x] }`],
  [
    'needs-database',
    `${app()}  d: { image: own, environment: [MYSQL_PASSWORD=x, MYSQL_USER=a, MYSQL_DATABASE=a], volumes: [d:/var/lib/mysql] }`,
    { accept: ['first-start:d'] },
  ],
  ['volume-without-answer', `${app()}  d: { image: all-in-one, volumes: [d:/var/lib/postgresql/data] }`],
  [
    'fixed-address',
    `${app('environment: [API=http://10.5.0.6:80]')}  b: { image: b, networks: { default: { ipv4_address: 10.5.0.6 } } }`,
  ],
  [
    'routes-from-docker',
    app('volumes: [/var/run/docker.sock:/var/run/docker.sock]').replace('shop', 'traefik:3'),
    { volumes: { '/var/run/docker.sock': 'no' } },
  ],
  [
    'root-login',
    `${app('environment: [DB_USER=root]')}  db: { image: mariadb, environment: [MARIADB_USER=a, MARIADB_PASSWORD=b, MARIADB_DATABASE=c] }`,
    {},
    { engines: ['mariadb'] },
  ],
  ['clash', app(), {}, { earlier: [{ name: 'blog', claims: [{ kind: 'port', name: '80' }] }] }],
  [
    'clash',
    app() + db(),
    {},
    { earlier: [{ name: 'blog', claims: [{ kind: 'account', name: 'shop', engine: 'postgresql' }] }] },
  ],
  ['unreadable', app('extends: app')],
  ['unreadable', `${app()}include: [compose.yaml]`],
  ['unreadable', app('image: other')],
  ['unset', app('environment: [KEY=$SECRET]')],
  ['database-locale', app() + db().replace('POSTGRES_USER', 'POSTGRES_INITDB_ARGS: --wal-segsize=64, POSTGRES_USER')],
  ['bad-value', app().replace('shop', '--privileged')],
  ['unreadable', app('environment: { A: "${A:?}" }')],
  ['unreadable', '  app: [\n'],
  ['unreadable', '  app: &a { image: shop, x-self: *a }'],
])('names %s: %s', (code, services, wishes, asked) => {
  expect(stackOf(services, wishes, {}, asked).diagnostics.map((each) => each.code)).toEqual([`compose/${code}`]);
});

it('names the line of compose.yaml, and accepts the line that it asks for', () => {
  const local = '  app:\n    image: shop\n    ports: ["127.0.0.1:8080:80"]\n';
  expect(stackOf(`${local}    pid: host\n`).diagnostics[0]?.place).toEqual({
    file: 'compose.yaml',
    line: 5,
    column: 5,
  });
  expect(stackOf(local).diagnostics[0]?.remedy).toContain('ports: [8080]');
  expect(stackOf(local, {}, {}, { opened: ['8080'] })).toMatchObject({ diagnostics: [], ports: ['8080'] });
});

it('gives an image another pin only for another tag, or when it is to be pulled again', () => {
  const pins = [
    ['nginx', ''],
    ['docker.io/library/nginx:latest', ''],
    ['nginx:1', ''],
    ['nginx', '2027-01-31'],
  ] as const;
  expect(new Set(pins.map(([image, pulled]) => pinnedImage('web', image, pulled).pin)).size).toBe(3);
  expect(pinnedImage('web', 'host:5000/a:1@sha256:0f', '').reference).toBe('host:5000/a@sha256:0f');
});

it.each<[string, string[], Record<string, string>, [number, string[] | undefined, string[]]]>([
  ['one user', ['user: "5"', 'user: "5:6"'], {}, [5, undefined, []]],
  ['root and a user', ['user: root', 'user: "5"'], {}, [5, undefined, ['a']]],
  ['an unknown user', ['init: true', 'user: root'], {}, [60_900, ['a'], []]],
  ['two users', ['user: "5"', 'user: "6"'], {}, [5, ['a', 'b'], []]],
  ['root by wish', ['user: root', 'user: "5"'], { a: 'any' }, [5, ['a'], []]],
  ['a line of an earlier init', ['init: true', 'init: true'], { a: 'root' }, [60_900, ['b'], ['a']]],
])('keeps the owners of files unless all have a known one: %s', (_, fields, writesAs, wanted) => {
  const services = ['a', 'b'].map(
    (name, at) => `  ${name}: { image: shop, ports: ["8${at}:80"], volumes: [m:/m], ${fields[at]} }\n`,
  );
  const { owner, keepsOwners, definition } = stackOf(services.join(''), { volumes: { m: 'sync' }, writesAs });
  const { containers } = JSON.parse(definition.reveal()) as StackDefinition;
  const demoted = containers.filter(({ options }) => options.at(-1) === `--user=${owner}:${owner}`);
  expect([owner, keepsOwners, demoted.map(({ name }) => name)]).toEqual(wanted);
});

it('proposes to let a service run as root that asks for it', () => {
  const text = `services:\n${app('user: root, volumes: [media:/media]')}`;
  const lines = firstLines('/a/compose.yaml', './compose.yaml', diskWith({ 'compose.yaml': text }));
  expect('own' in lines && lines.own.at(-1)).toBe('    app: any');
});

it('proposes a line for each volume', () => {
  const text = `services:\n${app('volumes: [media:/media, tmp:/var/cache, ./conf:/etc/shop]')}${db('volumes: [data:/data]')}`;
  const lines = firstLines('/a/compose.yaml', './compose.yaml', diskWith({ 'compose.yaml': text, 'conf/a': '' }));
  expect(
    'code' in lines ? lines : [...lines.ofService, ...lines.own].map((line) => line.replace(/ #.*/, '').trim()),
  ).toEqual([
    ...[
      'database: postgresql',
      'compose:',
      'file: ./compose.yaml',
      'volumes:',
      'media: sync',
      'tmp: sync',
      './conf: copy',
    ],
  ]);
});

it.each([
  ['[CMD, wget, "a b"]', '["wget","a b"]'],
  ['[CMD, /healthcheck]', 'CMD /healthcheck'],
  ['"wget a || exit 1"', '["CMD-SHELL","wget a || exit 1"]'],
])('gives podman the health check %s in the form that it leaves whole', (test, given) => {
  const { definition } = stackOf(app(`healthcheck: { test: ${test} }`) + db(), {}, {}, { hasValkey: false });
  expect((JSON.parse(definition.reveal()) as StackDefinition).containers[0]?.options).toContain(
    `--health-cmd=${given}`,
  );
});

const definitionOf = (...given: Parameters<typeof stackOf>): StackDefinition => {
  const { definition, diagnostics } = stackOf(...given);
  expect(diagnostics.filter(({ severity }) => severity === 'error')).toEqual([]);
  return JSON.parse(definition.reveal()) as StackDefinition;
};
const mountsOf = (...given: Parameters<typeof stackOf>): readonly string[] =>
  definitionOf(...given).containers.flatMap(({ name, mounts }) =>
    mounts.map(({ kind, from, below, to }) => `${name}: ${kind} ${from}${below ? ` + ${below}` : ''} at ${to}`),
  );

it('gives a container only the part of a volume that it asks for, and shares a folder inside another one', () => {
  const services = `${app('user: "5", volumes: [./data:/data, m:/m]')}  front:
    image: nginx
    volumes: [./data/public:/public:ro, { type: volume, source: m, target: /m, read_only: true, volume: { subpath: a/b } }]
  worker: { image: shop, volumes_from: ["app:ro"] }
`;
  const volumes = { './data': 'sync', m: 'sync' } as const;
  expect(mountsOf(services, { volumes }).slice(2)).toEqual([
    ...['front: copied data + public at /public', 'front: copied m + a/b at /m'],
    ...['worker: copied data at /data', 'worker: copied m at /m'],
  ]);
  // A cluster that has a line for the inner folder has its files there.
  const apart = { volumes: { ...volumes, './data/public': 'sync' } } as const;
  expect(mountsOf(services, apart)).toContain('front: copied data-public at /public');
  expect(stackOf(services, apart).diagnostics).toMatchObject([{ code: 'compose/folder-apart', severity: 'warning' }]);
});

it('finds $PWD next to compose.yaml, and keeps the folder of a line that was written without it', () => {
  const services = app('user: "5", volumes: [$PWD/site.conf:/etc/site.conf, "${PWD}/data:/data"]');
  for (const key of ['./data', '/data'])
    expect(mountsOf(services, { volumes: { [key]: 'sync' } }, { 'site.conf': 'x' })).toEqual([
      'app: file site-conf at /etc/site.conf',
      'app: copied data at /data',
    ]);
});

it('names the override file, and its lines in faults', () => {
  const { diagnostics } = stackOf(app(), {}, { 'compose.override.yaml': 'services:\n  app:\n    pid: host\n' });
  expect(diagnostics).toMatchObject([
    { code: 'compose/unknown-key', place: { file: 'compose.override.yaml', line: 3 } },
    { code: 'compose/override', remedy: expect.stringContaining('COMPOSE_FILE=compose.yaml') },
  ]);
  const alone = { 'compose.override.yaml': 'services: { app: { pid: host } }', '.env': 'COMPOSE_FILE=compose.yaml' };
  expect(stackOf(app(), {}, alone).diagnostics).toEqual([]);
});

it('watches the page that visitors get, and lets the containers find their servers at the ports of the file', () => {
  const others = `  adminer: { image: adminer, ports: ["127.0.0.1:8080:8080"] }
  mail: { image: mailpit, ports: ["1025:1025", "8025:8025"] }
  cache: { image: redis, command: redis-server --port 6380 }
  dump: { image: postgres, entrypoint: [sh, -c, "pg_dump -h postgres shop"], deploy: { restart_policy: { condition: any } } }
`;
  expect(definitionOf(others + app() + db('command: -p 5433'))).toMatchObject({
    page: 'http://127.0.0.1:80/',
    servers: [
      { port: 6379, inside: 6380 },
      { port: 5432, inside: 5433 },
    ],
    containers: [{ name: 'adminer' }, { name: 'mail' }, { name: 'dump', restarts: 'always' }, { name: 'app' }],
  });
});

it('gives podman the options in the forms that it accepts', () => {
  const [container] = definitionOf(
    app('init: false, tmpfs: ["/run:uid=5,size=1m,mode=700"], read_only: "${NO:-true}"'),
  ).containers;
  expect(container?.options).toEqual(['--init=false', '--tmpfs=/run:size=1m,mode=1777', '--read-only']);
});

it('refuses a .env that doubles its values', () => {
  const [refusal] = stackOf(app(), {}, { '.env': `A=x\n${'A=$A$A\n'.repeat(60)}` }).diagnostics;
  expect(refusal?.message).toBe('.env has a variable of more than 128 KiB.');
});

it('asks of PostgreSQL what its image would do at the first start', () => {
  const environment =
    '{ POSTGRES_USER: shop, POSTGRES_PASSWORD: x, TZ: Asia/Tokyo, LANG: de_DE.utf8, POSTGRES_INITDB_ARGS: -k -E UTF8 --lc-collate=C }';
  const services = `${app()}  db: { image: postgis/postgis:17-3.5, environment: ${environment}, volumes: [./first:/docker-entrypoint-initdb.d] }`;
  const files = { 'first/2.sh': 'b', 'first/10.sql': 'a', 'first/README': '', 'first/old/1.sql': '' };
  expect(definitionOf(services, { extensions: ['hstore'] }, files).database).toMatchObject({
    options: { ENCODING: 'UTF8', LC_COLLATE: 'C', LC_CTYPE: 'de_DE.utf8' },
    ...{ timeZone: 'Asia/Tokyo', extensions: ['postgis', 'hstore'] },
    scripts: [
      { name: '10.sql', text: 'a' },
      { name: '2.sh', text: 'b' },
    ],
  });
  expect(definitionOf(app() + db())).not.toHaveProperty('database');
});

it('builds again after a change of what it builds from, and not where a backup has the image', () => {
  const built = (build: string, files = {}, wishes = {}) =>
    stackOf(app().replace('image: shop', `build: ${build}`), wishes, { Dockerfile: 'FROM a', ...files });
  const stacks = [
    ...[built('.'), built('{ context: ., args: [A=1] }'), built('{ target: b }'), built('.', { Dockerfile: 'FROM b' })],
    ...[built('.', {}, { pulled: '2027' }), built('{ dockerfile_inline: FROM a }')],
  ];
  expect(stacks.flatMap(({ diagnostics }) => diagnostics)).toEqual([]);
  const pins = stacks.flatMap(({ builds }) => [...builds.keys()]);
  expect([pins.length, new Set(pins).size]).toEqual([6, 5]);
  const restored = built('./gone', { '.relais-built-app': 'a'.repeat(64) });
  expect(restored).toMatchObject({
    diagnostics: [{ code: 'compose/not-built', severity: 'warning' }],
    images: [{ reference: 'localhost/web-app:aaaaaaaaaaaa' }],
  });
  expect(restored.builds.size).toBe(0);
});

it('copies files that are no texts, but no single one that a container may write, and not too many', () => {
  const files = {
    'a.db': '\udc89',
    ...Object.fromEntries([1, 2, 3, 4, 5].map((n) => [`big/${n}`, '\udcff'.repeat(1e6)])),
  };
  const faultsWith = (volume: string, volumes: ComposeConfig['volumes'] = {}): string =>
    stackOf(app(`volumes: ["${volume}"]`), { volumes }, files)
      .diagnostics.map(({ message, remedy }) => `${message} ${remedy}`)
      .join();
  expect(faultsWith('./a.db:/a.db:ro')).toBe('');
  expect(faultsWith('./a.db:/a.db')).toContain('add to volumes in relais.yaml: ./a.db: copy.');
  expect(faultsWith('./a.db:/a.db', { './a.db': 'copy' })).toBe('');
  expect(faultsWith('./big:/big', { './big': 'copy' })).toContain('/a/big/5. With it, the files that are no texts');
});

it.each([
  ['stop_grace_period: 25s', 'command: postgres', []],
  ['stop_grace_period: 10m', '', ['compose/long-stop']],
  ['', 'command: [postgres, -c, work_mem=64MB]', ['compose/database-command']],
])('names a wish that it does not follow: %s %s', (ofApp, ofDatabase, codes) => {
  expect(stackOf(app(ofApp) + db(ofDatabase)).diagnostics.map(({ code }) => code)).toEqual(codes);
});
