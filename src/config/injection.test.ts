import { describe, expect, it } from 'vitest';
import { oneIn } from '../../test/fuzz/runs.ts';
import { payloads } from '../../test/injection/payloads.ts';
import { isFault } from '../diagnostic/diagnostic.ts';
import { nodeShape } from '../pacemaker/nodes.ts';
import { sectionShape } from '../pacemaker/read-sections.ts';
import { readConfig } from './read-config.ts';
import { printJsonSchema } from './schema-at.ts';

type File = Readonly<Record<string, unknown>>;

const bare: File = {
  cluster: 'cluster-ha',
  nodes: { 'lan-master': '192.0.2.11', 'lan-slave': '192.0.2.12' },
  fencing: 'none',
};

/** Between them every field that there is, each file small: it is read once for every payload in every field. */
const files: readonly File[] = [
  bare,
  {
    ...bare,
    nodes: {
      'lan-master': '192.0.2.11',
      'lan-slave': {
        address: '192.0.2.12',
        links: ['192.0.2.12'],
        ssh: { host: 'lan-slave.example.org', user: 'anna', port: 22, identityFile: '/k', knownHostsFile: '/h' },
      },
    },
    arbiter: { address: '192.0.2.53', ssh: { host: 'nas', user: 'anna' } },
    adopt: ['web-ip'],
    metrics: 'textfile',
    updates: 'unattended',
    level: 'manual',
    'pause-jobs': true,
    accept: ['split-brain'],
    mayDiffer: ['/etc/munin', 'munin-node'],
    failover: { token: '1s', consensus: '2s', budget: '9s', monitor: '5s' },
  },
  {
    ...bare,
    fencing: {
      'lan-master': { ipmi: '192.0.2.21', password: { env: 'BMC' } },
      'lan-slave': { redfish: 'bmc.example.org', password: { file: './bmc' } },
      pve: { proxmox: '192.0.2.22', nodes: { 'lan-master': '101' } },
      kvm: { libvirt: '192.0.2.23', nodes: ['lan-master'] },
      vms: { vmware: '192.0.2.24', nodes: ['lan-master'] },
      strip: { apc: '192.0.2.25', nodes: ['lan-slave'] },
      socket: { shelly: '192.0.2.26', nodes: ['lan-slave'] },
      other: { agent: 'fence_x', plug: 'a', nodes: ['lan-slave'] },
    },
  },
  {
    ...bare,
    fencing: 'provider',
    providers: {
      hetzner: { token: { env: 'HCLOUD_TOKEN' }, url: 'https://proxy.example.org/v1' },
    },
    services: { web: { address: { ip: '203.0.113.10', provider: 'hetzner', nic: 'eth0' } } },
  },
  {
    ...bare,
    providers: {
      digitalocean: { token: { file: './token' } },
      'hetzner-robot': { user: { env: 'ROBOT_USER' }, password: { env: 'ROBOT_PASSWORD' } },
      aws: { access_key: { env: 'AWS_KEY' }, secret_key: { env: 'AWS_SECRET' }, region: 'eu-central-1' },
      ovh: {
        application_key: { env: 'OVH_KEY' },
        application_secret: { env: 'OVH_SECRET' },
        consumer_key: { env: 'OVH_CONSUMER' },
        region: 'eu',
      },
    },
  },
  {
    ...bare,
    nodes: {
      'lan-master': { address: '192.0.2.11', public: '203.0.113.11' },
      'lan-slave': { address: '198.51.100.12', private: '10.0.0.5', public: ['198.51.100.12'] },
    },
    arbiter: '192.0.2.53',
    services: { web: { address: { name: 'at.example.org' } } },
  },
  { ...bare, backups: 'sftp://backup@192.0.2.50/shop' },
  {
    ...bare,
    backups: {
      ...{ to: 's3://s3.example.org/bucket', keep: 30, also: ['/srv/invoices'], region: 'eu-central-1' },
      ...{ password: { env: 'PASSWORD' }, 'access-key': { env: 'ID' }, 'secret-key': { env: 'KEY' } },
    },
  },
  {
    ...bare,
    backups: {
      to: 's3://s3.example.org/bucket',
      ...{ password: { file: './password' }, 'access-key': { file: './id' }, 'secret-key': { file: './key' } },
    },
  },
  {
    ...bare,
    notify: [
      { mail: 'admin@example.org' },
      { ntfy: { env: 'TOPIC' } },
      { slack: { file: './hook' } },
      { mattermost: 'https://a.example/h' },
      { teams: 'https://a.example/h' },
      { webhook: 'https://a.example/h' },
      { command: '/usr/local/bin/tell' },
    ],
  },
  {
    ...bare,
    services: {
      web: {
        address: { ip: '192.0.2.10/24', nic: 'eth0' },
        prefer: 'lan-master',
        apache: { sites: { 'inform.test': { root: './site' } } },
        jobs: {
          mail: {
            at: '07:00',
            run: 'php mail.php',
            repeat: true,
            site: 'inform.test',
            user: 'www-data',
            folder: '/srv',
          },
          index: { every: '5 minutes', run: 'php index.php' },
        },
        workers: {
          queue: { run: 'php queue.php', site: 'inform.test', user: 'www-data', folder: '/srv', everywhere: true },
          own: { unit: 'sidekiq' },
        },
      },
      db: {
        address: '192.0.2.20/24',
        tls: { cert: './site.pem', key: './site.key' },
        apache: { sites: { 'db.test': { root: { 'lan-master': './a', 'lan-slave': './b' } } }, modules: ['rewrite'] },
      },
    },
  },
  {
    ...bare,
    services: {
      front: {
        address: '192.0.2.30/24',
        tls: {
          issuer: 'auto',
          email: 'admin@example.org',
          directory: 'https://acme.example.org/directory',
          ca: './ca.pem',
          eab: { id: 'V3YEGwQ2', key: './acme.key' },
          redirect: false,
          hsts: true,
        },
        nginx: {
          packages: ['php-fpm'],
          'trusted-proxies': ['198.51.100.0/24'],
          sites: {
            'php.test': {
              ...{
                root: './p',
                public: 'public',
                php: true,
                writable: true,
                'php-workers': 4,
                default: true,
                aliases: ['www.php.test'],
                'basic-auth': './users',
                expect: '/health',
              },
              drill: { page: '/guestbook.php', form: 'text=' },
            },
            'app.test': {
              proxy: 'http://127.0.0.1:3000',
              busy: './busy.html',
              expect: { path: '/', status: 200, text: 'Welcome' },
            },
            'old.test': { redirect: 'https://www.example.org' },
            'closed.test': { root: './p', maintenance: './closed.html' },
            'stack.test': {
              migrate: { run: 'migrate', container: 'app' },
              compose: {
                file: './reader/compose.yaml',
                name: 'reader',
                port: 'app:8080',
                published: 8080,
                replaces: 'reader',
                overlap: 'yes',
                trial: 'live',
                isolated: 'no',
              },
            },
            'own.test': { conf: './own.conf' },
            'notes.test': { program: 'dokuwiki' },
          },
        },
      },
    },
  },
  {
    ...bare,
    arbiter: '192.0.2.3',
    services: {
      front: { address: ['192.0.2.30/24', { ip: '2001:db8::30/64' }], haproxy: { conf: './haproxy.cfg' } },
      build: {
        address: '192.0.2.31/24',
        unit: 'jenkins',
        once: true,
        ports: [8080],
        replaces: ['old'],
        sync: ['/var/www/uploads', { folder: '/srv/data', except: ['cache'], 'keep-deleted': '30 days' }],
        database: { engine: 'mariadb', names: ['shop'], backups: { keep: 7, at: '03:15', folder: '/srv/backups' } },
        valkey: 'yes',
        ssh: 'yes',
      },
      stack: {
        address: '192.0.2.32/24',
        jobs: { clean: { at: '03:00', run: 'clean', container: 'stack-web' } },
        compose: {
          ...{
            file: './compose.yaml',
            volumes: {
              media: 'sync',
              data: { as: 'sync', except: ['cache'], stores: { '/index': 'rebuilt' }, name: 'files' },
            },
            'writes-as': { web: '33' },
          },
          ...{ without: ['watchtower'], keep: ['cache'], extensions: ['hstore'], pulled: '2027-01-31' },
          accept: ['access-rules:web'],
        },
      },
      app: {
        unit: { name: 'app', file: './app.service', environment: './app.env', folder: './app' },
        migrate: 'bin/migrate',
        expect: { url: 'http://127.0.0.1:3000/health', status: 200, text: 'OK' },
      },
    },
  },
];

/** Pacemaker's own sections take any text, which goes into the CIB and nowhere else: test/injection/injection.long.test.ts. */
const ofPacemaker = new Set([...Object.keys(sectionShape), ...Object.keys(nodeShape)]);

/** Fields whose text is a path on the admin's own machine: any visible characters will do there. */
const takesAnyPath =
  /(?<!backups)\.(root|conf|busy|maintenance|basic-auth|cert|key|ca|file|environment|folder|identityFile|knownHostsFile)(\.|$)/;

/** Lines for the shell on the nodes. */
const takesCommand = /\.(jobs|workers)\.\w+\.run$|\.migrate(\.run)?$/;

/** Words on a page: plain ones will do there. */
const takesWords = /\.(expect\.text|pulled)$/;

/** It goes into a file and a JSON text: any character of base64 will do there, and any may be the first. */
const takesBase64 = /\.eab\.id$/;

/** Names of files, with * and ?: Syncthing reads them from a file, a line each. Those of mayDiffer become escaped expressions. */
const takesPatterns = /(\.except|^mayDiffer)\.\d+$/;

type Path = readonly (string | number)[];

const leaves = (value: unknown, path: Path = []): Path[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, child]) =>
        leaves(child, [...path, Array.isArray(value) ? Number(key) : key]),
      )
    : [path];

const branches = (value: unknown, path: Path = []): Path[] =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.entries(value).flatMap(([key, child]) => [[...path, key], ...branches(child, [...path, key])])
    : [];

const parentOf = (value: unknown, path: Path): Record<string | number, unknown> =>
  path.slice(0, -1).reduce<unknown>((at, step) => (at as Record<string | number, unknown>)[step], value) as Record<
    string | number,
    unknown
  >;

/** `npm test` tries some ten of the texts in each field, `npm run check` two, and CI all. */
const every = oneIn(5);

/** Those of what is the file's own: the rest has its turn in the bare one. Each with the texts that it is tried with. */
const inEach = (
  pathsOf: (file: File) => readonly Path[],
): readonly (readonly [name: string, Path, File, texts: readonly string[]])[] =>
  files
    .flatMap((file) => pathsOf(file).map((path) => ({ path, file })))
    .filter(({ path: [section = ''], file }) => file === bare || file[section] !== bare[section])
    .map(({ path, file }, at) => {
      const texts = payloads.filter((_, turn) => (turn + at) % every === 0);
      return [path.join('.'), path, file, texts];
    });

const withValue = (original: File, path: Path, value: string): File => {
  const file = structuredClone(original);
  parentOf(file, path)[path.at(-1) ?? ''] = value;
  return file;
};

const withKey = (original: File, path: Path, renamed: string): File => {
  const file = structuredClone(original);
  const parent = parentOf(file, path);
  const key = path.at(-1) ?? '';
  const { [key]: value, ...rest } = parent;
  for (const each of Object.keys(parent)) delete parent[each];
  Object.assign(parent, rest, { [renamed]: value });
  return file;
};

/** Such a one refuses every word but its own, so one payload stands for all. */
const hasFixedKeys = (file: File, path: Path): boolean =>
  readConfig(JSON.stringify(withKey(file, path, 'harmless')), 'relais.yaml').diagnostics.some(
    ({ code, message }) => code === 'config/unknown-key' && message.includes('harmless'),
  );

const isTaken = (file: File): boolean => {
  const { config, diagnostics } = readConfig(JSON.stringify(file), 'relais.yaml');
  if (config === undefined) expect(diagnostics.filter(isFault)).not.toEqual([]);
  return config !== undefined;
};

describe('hostile text', () => {
  it('is tried against files that are right', () => {
    expect(files.filter((file) => !isTaken(file))).toEqual([]);
  });

  it('is tried in every field of the schema', () => {
    const named = new Set(files.flatMap((file) => branches(file)).map((path) => String(path.at(-1))));
    const fields: string[] = [];
    const collect = (schema: { readonly [key: string]: unknown }): void => {
      for (const [name, field] of Object.entries((schema.properties ?? {}) as Record<string, typeof schema>)) {
        if (ofPacemaker.has(name)) continue;
        fields.push(name);
        collect(field);
      }
      for (const branch of (schema.anyOf ?? []) as (typeof schema)[]) collect(branch);
      if (typeof schema.additionalProperties === 'object') collect(schema.additionalProperties as typeof schema);
    };
    collect(JSON.parse(printJsonSchema()) as { readonly [key: string]: unknown });
    expect([...new Set(fields)].filter((name) => !named.has(name))).toEqual([]);
  });

  it.each(inEach(leaves))('is refused as the value of %s', (name, path, file, texts) => {
    for (const payload of texts) {
      const taken = isTaken(withValue(file, path, payload));
      if (takesBase64.test(name) && taken) expect(payload).toMatch(/^[\w.~+/=-]+$/);
      else if (takesPatterns.test(name) && taken) expect(payload).toMatch(/^\/?[\w*?.][\w*?./ -]*$/);
      else if (takesWords.test(name) && taken) expect(payload).toMatch(/^[\p{L}\p{N}][\p{L}\p{N} .,:!?/_=()-]*$/u);
      else if (takesCommand.test(name) && taken)
        expect(payload.replaceAll('\n', ' ')).toMatch(/^[^\p{C}\p{Zl}\p{Zp}]+$/u);
      else if (!takesAnyPath.test(name)) expect([payload.slice(0, 60), taken]).toEqual([payload.slice(0, 60), false]);
      else if (taken) expect(payload).toMatch(/^[^-\p{C}\p{Zl}\p{Zp}][^\p{C}\p{Zl}\p{Zp}]*$/u);
    }
  });

  it.each(inEach(branches))('is refused as the key of %s', (name, path, file, texts) => {
    for (const payload of hasFixedKeys(file, path) ? texts.slice(0, 1) : texts) {
      const taken = isTaken(withKey(file, path, payload));
      // A volume is named by its path in compose.yaml.
      if (taken && name.includes('.compose.volumes.')) expect(payload).toMatch(/^[\w./][\w./:-]*$/);
      else expect([payload.slice(0, 60), taken]).toEqual([payload.slice(0, 60), false]);
    }
  });
});
