import { describe, expect, it } from 'vitest';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { boundFoldersOf } from '../../config/mirrored-folders.ts';
import { readConfig } from '../../config/read-config.ts';
import { desiredState } from '../../plan/desired.ts';
import { judgeUse } from './checks.ts';
import type { ProgramElement } from './program-element.ts';
import { programChanges } from './program-kind.ts';
import { packagedPrograms } from './program-list.ts';
import { programSitesOf } from './program-sites.ts';

const read = (sites: string, more = 'database: mariadb') =>
  readConfig(
    `cluster: c\nnodes: { a: 192.0.2.1, b: 192.0.2.2 }\narbiter: 192.0.2.3\nfencing: none\nservices:
  web: { address: 192.0.2.9/24, apache: { sites: { ${sites} } }, ${more} }`,
    'relais.yaml',
  );

const configOf = (sites: string, more?: string): ClusterConfig => {
  const { config, diagnostics } = read(sites, more);
  if (config === undefined) throw new Error(diagnostics.map(({ message }) => message).join('\n'));
  return config;
};

const wiki = 'a.test: { program: mediawiki }';

describe('a file with program:', () => {
  it.each([
    ['config/program-without-database', wiki, ''],
    ['config/program-without-database', wiki, 'database: postgresql'],
    ['config/program-twice', `${wiki}, b.test: { program: mediawiki }`, undefined],
    ['config/site-of-one-kind', 'a.test: { program: mediawiki, root: ./a }', undefined],
    ['config/field-without-root', 'a.test: { program: mediawiki, writable: yes }', undefined],
    ['config/synced-twice', wiki, 'database: mariadb, sync: [/srv/programs]'],
    ['config/synced-twice', wiki, 'database: mariadb, sync: [{ folder: /srv/programs/mediawiki/images }]'],
  ])('is refused with %s: %s; %s', (code, sites, more) => {
    const errors = read(sites, more).diagnostics.filter(({ severity }) => severity === 'error');
    expect(errors.map((each) => each.code)).toEqual([code]);
  });

  it('needs no database for DokuWiki, and mirrors its folder', () =>
    expect(configOf('a.test: { program: dokuwiki }', '').services.flatMap(boundFoldersOf)).toEqual([
      '/srv/programs/dokuwiki',
    ]));

  it('has the job of the file instead of the program’s job of that name', () => {
    const own = 'database: mariadb, jobs: { mediawiki: { every: 1 hour, run: date, user: www-data } }';
    expect(configOf(wiki, own).services[0]?.jobs?.map(({ run }) => run)).toEqual(['date']);
  });

  it('runs the server of Zabbix once, also where the file names it as a worker', () => {
    const workersOf = (more?: string) => configOf('a.test: { program: zabbix }', more).services[0]?.workers;
    expect(workersOf()).toMatchObject([{ name: 'zabbix', unit: 'zabbix-server.service', everywhere: false }]);
    expect(workersOf('database: mariadb, workers: { own: { unit: zabbix-server } }')).toMatchObject([{ name: 'own' }]);
  });

  it.each(packagedPrograms)('gives each job of $name a time', ({ name, jobs = {} }) => {
    const made = configOf(`a.test: { program: ${name} }`).services[0]?.jobs ?? [];
    expect(made.filter(({ calendar }) => calendar !== '').map((job) => job.name)).toEqual(Object.keys(jobs));
  });
});

describe('the plan for a program', () => {
  type Lacks = ProgramElement['lacks'];
  const stepsFor = (a: Lacks, b: Lacks): readonly string[] => {
    const desired = desiredState(configOf(wiki)).nodes;
    const id = 'program mediawiki';
    const actual = new Map(
      Object.entries({ a, b }).map(([node, lacks]) => {
        return [node, new Map([[id, { ...(desired.get(node)?.get(id) as ProgramElement), lacks }]])];
      }),
    );
    return programChanges({ desired, actual }).flatMap(({ steps }) =>
      steps.map((step) => step.id.split(' m')[0] ?? ''),
    );
  };
  const bare: Lacks = ['set-up', 'open'];

  it('sets it up where its volume is, and opens it on all', () =>
    expect(stepsFor(bare, bare)).toEqual(['a/set up', 'b/set up', 'a/quiet', 'a/program', 'b/quiet', 'b/program']));

  it('gives a reinstalled node the program of the other one', () =>
    expect(stepsFor(bare, undefined)).toEqual(['a/quiet', 'a/program']));

  it('makes no new one where the folder of a used one is missing', () =>
    expect(stepsFor(['set-up'], ['set-up'])).toEqual([]));

  it('disables what an upgrade of the package has enabled', () =>
    expect(stepsFor(undefined, ['quiet'])).toEqual(['b/quiet']));
});

describe('a machine on which the program is in use', () => {
  const tables = '/var/lib/mysql/mediawiki/page.frm';

  it.each([
    ['unused', tables, 'check/program-in-use'],
    ['unused', '', 'check/program-unknown'],
    ['begun', tables, 'check/new-program'],
    ['unused', 'unused', 'check/new-program'],
    [tables, 'set up', undefined],
  ])('with the answers %s and %s: %s', (a, b, code) => {
    const sites = programSitesOf(configOf(wiki).services[0]?.server);
    const found = sites.flatMap((site) => judgeUse(site, new Map(Object.entries({ a, b }))));
    expect(found[0]?.code).toBe(code);
  });
});
