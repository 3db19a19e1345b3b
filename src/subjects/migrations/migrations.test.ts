import { describe, expect, it } from 'vitest';
import type { Command } from '../../command/command.ts';
import { readConfig } from '../../config/read-config.ts';
import type { Host } from '../../hosts/host.ts';
import { afterMigrations } from '../../plan/after-migrations.ts';
import { desiredState } from '../../plan/desired.ts';
import type { Element } from '../../plan/element.ts';
import type { Step } from '../../plan/step.ts';
import type { StepContext } from '../../work/steps/step-context.ts';
import type { Compared } from '../compared.ts';
import { withoutContent } from '../service-kind.ts';
import { findApplication } from './application.ts';
import { wayBack } from './backups.ts';
import { migrationChanges } from './changes.ts';
import { migrationsOf } from './migration.ts';
import type { MigrationElement, MigrationRecord } from './migration-element.ts';
import { decideRecord, newestOf } from './record.ts';
import { runMigration } from './run-migration.ts';
import { readUnitSettings } from './unit-settings.ts';

const read = (service: string) =>
  readConfig(
    `cluster: shop
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web: { address: 192.0.2.10/24, database: { engine: mariadb, names: [shop] }, ${service} }
`,
    '/admin/relais.yaml',
  );
const site = (fields: string): string => `nginx: { sites: { shop.test: { ${fields} } } }`;
const { config } = read(
  'nginx: { sites: { shop.test: { root: ./a, migrate: m, database: shop }, blog.test: { program: wordpress } } }',
);
if (config === undefined) throw new Error('The file has a fault.');
const link = '/srv/relais/shop.test/current';

it.each([
  [site('proxy: "http://127.0.0.1:3000", migrate: m'), 'next to its unit'],
  [site('root: { one: ./a, two: ./b }, migrate: m'), 'one root for all nodes'],
  [site('root: ./a, migrate: yes'), 'is not a command'],
  [site('root: ./a, migrate: { run: m, container: app }'), 'no containers'],
  [`migrate: m, ${site('root: ./a')}`, 'at its site'],
  ['migrate: m, unit: app', 'without a folder'],
  ['migrate: m, compose: { file: ./c.yaml, keep: [db] }', 'under keep'],
])('refuses %s', (service, words) => {
  const { config: accepted, diagnostics } = read(service);
  const found = diagnostics.find(({ message, remedy }) => (message + remedy).includes(words));
  expect([accepted, found?.place?.line]).toEqual([undefined, 6]);
});

it('runs commands for a program of Debian in its folder', () => {
  expect(findApplication(config, 'Blog.test')).toMatchObject({
    user: 'site_blog_test',
    folder: '/usr/share/wordpress',
  });
});

it('uses the account and the database of its own site, and guesses none among several sites', () => {
  const sites = 'a.test: { root: ./a, migrate: m, user: anna, database: own }, b.test: { root: ./b, migrate: m }';
  const { config: several = config } = read(`nginx: { sites: { ${sites} } }`);
  const run = { state: 'failed', version: '', node: 'one', backups: { mariadb: '1' } } as const;
  const restored = migrationsOf(several).map((each) => [
    each.user,
    /backup restore (\S+)/.exec(wayBack(each, run, several))?.[1],
  ]);
  expect(Object.fromEntries(restored)).toEqual({ anna: 'own', 'www-data': 'DATABASE' });
});

it('reads a unit with its drop-ins as systemd does', () => {
  const text = 'User=a\nEnvironment=A=1\nEnvironment=\n#User=c\nEnvironment=B=%i\\\r\n# no\nC=5%%\nUser = b\r\nNice=1';
  expect(Object.fromEntries(readUnitSettings('app@x.service', text).map(([key, one]) => [one, key]))).toEqual({
    'B=x C=5%': 'Environment',
    b: 'User',
  });
});

describe('the plan', () => {
  const nodesWith = (digest: string) => desiredState(config, { ...withoutContent, digestOf: () => digest }).nodes;
  const [desired, key] = [nodesWith('new'), 'migration shop.test'];
  const wanted = desired.get('one')?.get(key) as MigrationElement;
  const done: MigrationRecord = { format: 1, serial: 2, done: [wanted.version] };

  /** @param served undefined before the first apply */
  const compare = (served: string | undefined, records: Readonly<Record<string, MigrationRecord>>): Compared => {
    const actual = new Map(
      [...nodesWith(served ?? '')].map(([node, all]) => [
        node,
        new Map<string, Element>(served ? all : []).set(key, { ...wanted, record: records[node] }),
      ]),
    );
    const seen = {
      units: { pacemaker: !!served },
      cib: 'id="web-ip"',
      applied: { elements: { [`tree ${link}`]: '' } },
    };
    const observed = new Map([...actual].map(([node, elements]) => [node, { ...seen, elements }]));
    return { config, desired, actual, observed } as unknown as Compared;
  };
  const stepsOf = (compared: Compared) => migrationChanges(compared).flatMap(({ steps }) => steps);
  const short = (steps: readonly Step[]) => steps.map(({ node, wave }) => `${node} ${wave}`);

  it.each([
    ['a first apply', undefined, {}, ['cluster first-migrate']],
    ['a new version', 'old', {}, ['cluster migrate']],
    ['a site that gets the field', 'new', {}, ['cluster first-migrate']],
    ['a version that was rolled back', 'old', { one: done, two: done }, []],
    ['a replaced node', 'new', { two: done }, ['one note']],
    ['a restore', undefined, { one: done, two: done }, []],
    ['an order to repeat it', 'old', { one: done, two: decideRecord(done, 'again') }, ['cluster migrate']],
  ])('for %s', (_, served, records, expected) => {
    expect(short(stepsOf(compare(served, records)))).toEqual(expected);
  });

  it('holds back content that all nodes would get at once', () => {
    const compared = compare('old', {});
    const tree = { node: 'one', wave: 'files', action: { kind: 'tree', link } } as Step;
    const steps = afterMigrations([tree, ...stepsOf(compared)], compared.observed);
    expect(short(steps)).toEqual(['cluster migrate', 'one migrate']);
  });
});

describe('the step', () => {
  const last = { state: 'begun', version: 'v', node: 'one', backups: { mariadb: '2027-01-01-1200' } } as const;
  const begun: MigrationRecord = { format: 1, serial: 1, done: [], last };

  /** Node two has the address. A migration there dies at once. @param records of the nodes that answer */
  const attempt = async (records: Record<string, MigrationRecord | undefined>, backupCode = 0) => {
    const starts: string[] = [];
    const hostOf = (name: string) => {
      const run = async ({ argv, name: query }: Command) => {
        const [, verb = ''] = argv;
        if (verb === 'start') starts.push(`${name}: ${Object.values(records).map((each) => each?.last?.state)}`);
        const stdout = { show: 'inactive', state: '{"state":"ready"}', now: '{"name":"2027"}' }[verb] ?? '';
        const exitCode = verb === 'now' ? backupCode : Number(query === 'has address' && name !== 'two');
        return { exitCode, stdout, stderr: '' };
      };
      return {
        ...{ name, run, ask: (all: readonly Command[]) => Promise.all(all.map(run)) },
        read: async () => records[name] && Buffer.from(JSON.stringify(records[name])),
        write: async (_: string, text: string) => Object.assign(records, { [name]: JSON.parse(text) }),
      } as unknown as Host;
    };
    const hosts = new Map(Object.keys(records).map((name) => [name, hostOf(name)]));
    const context = { config, hosts, onLine: () => {} } as unknown as StepContext;
    const action = { kind: 'migrate', id: 'shop.test', version: 'v', link } as const;
    return { ...(await runMigration({ wave: 'first-migrate' } as Step, action, context)), starts };
  };

  it('starts on the node with the address, after all nodes have the record', async () => {
    expect((await attempt({ one: undefined, two: undefined })).starts).toEqual(['two: begun,begun']);
  });

  it('does not start without its backup', async () => {
    expect(await attempt({ two: undefined }, 1)).toMatchObject({ code: 'migrate/not-started', starts: [] });
  });

  it.each([
    ['is down', { two: begun }],
    ['has restarted', { one: begun, two: begun }],
    ['was replaced', { one: undefined, two: begun }],
  ])('does not start again if the node on which it began %s', async (_, records) => {
    const remedy = expect.stringContaining('relais backup restore shop --from 2027-01-01-1200');
    expect(await attempt(records)).toMatchObject({ code: 'migrate/unknown-end', starts: [], remedy });
  });

  it('follows the admin, also when a node returns with another end', async () => {
    const one: MigrationRecord = { ...begun, serial: 2, last: { ...last, state: 'failed' } };
    expect(await attempt({ one, two: decideRecord(begun, 'done') })).toEqual({ starts: [] });
    expect(newestOf([{ ...one, done: ['v'] }, decideRecord(begun, 'again')]).done).toEqual([]);
  });
});
