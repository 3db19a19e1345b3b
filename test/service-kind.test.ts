/** A kind of service is a folder and a line: what relais does with a second one follows from its ServiceKind alone. */

import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import * as z from 'zod';
import type { Command } from '../src/command/command.ts';
import type { ClusterConfig } from '../src/config/cluster-config.ts';
import type { DrillContext } from '../src/extras/drills/drill.ts';
import type { FileElement } from '../src/plan/element.ts';
import type { ConfiguredKind } from '../src/subjects/service-kind.ts';
import type { Judged } from '../src/work/status/judged.ts';
import type { Observed } from '../src/work/status/observed.ts';

const tiny: ConfiguredKind = {
  name: 'tiny',
  title: 'Tiny',
  schema: z.unknown(),
  packages: ['tinyd'],
  unit: 'tiny.service',
  process: 'tinyd',
  ports: [8080],
  readsHtaccess: false,
  configuration: {
    folder: '/etc/tiny',
    test: 'tinyd -t',
    readFault: (output) => ({ output }),
    remedyForUnknown: () => 'Correct its spelling.',
    certificateLines: (pem) => `certificate ${pem}`,
    bindingsIn: () => [],
    reload: 'without a word',
  },
  elements: ({ server, node }) =>
    server.sites.map(
      ({ serverName, place }): FileElement => ({
        kind: 'file',
        node: node.name,
        path: `/etc/tiny/${serverName}`,
        content: `${serverName}\n`,
        mode: 0o644,
        owner: 'root:root',
        of: 'tiny',
        origin: place,
      }),
    ),
  plainFiles: () => [],
  errorLog: (site) => `/var/log/tiny/${site}`,
};

const fileWith = (...sites: readonly string[]): string => `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
fencing: none
services:
  web:
    address: 192.0.2.10/24
    tiny: { sites: { ${sites.map((site) => `${site}: { root: ./site }`).join(', ')} } }
`;

const load = async () => {
  const [{ readConfig }, { desiredState }, { makePlan }, { silentInstances }, { killServer }, { readCase }] =
    await Promise.all([
      import('../src/config/read-config.ts'),
      import('../src/plan/desired.ts'),
      import('../src/plan/make-plan.ts'),
      import('../src/subjects/websites/service-findings.ts'),
      import('../src/extras/drills/server-processes.ts'),
      import('./plans/read-case.ts'),
    ]);
  return { readConfig, desiredState, makePlan, silentInstances, killServer, readCase };
};

let relais: Awaited<ReturnType<typeof load>>;

beforeAll(async () => {
  vi.resetModules();
  vi.doMock('../src/subjects/service-kinds.ts', async () => {
    const { sitesSchema } = await import('../src/subjects/websites/sites-schema.ts');
    const kinds = [{ ...tiny, schema: z.strictObject({ sites: sitesSchema({ php: 'Tiny runs no programs' }) }) }];
    return { serviceKinds: kinds, configuredKinds: kinds };
  });
  relais = await load();
});

// Pure tests share a process.
afterAll(() => {
  vi.doUnmock('../src/subjects/service-kinds.ts');
  vi.resetModules();
});

const configOf = (...sites: readonly string[]): ClusterConfig => {
  const { config, diagnostics } = relais.readConfig(fileWith(...sites), 'relais.yaml');
  if (config === undefined) throw new Error(diagnostics[0]?.message);
  return config;
};

it('becomes files, a unit and Pacemaker objects', () => {
  const { nodes, configuration } = relais.desiredState(configOf('inform.test'));
  expect([...(nodes.get('one')?.keys() ?? [])]).toEqual(
    expect.arrayContaining(['file /etc/tiny/inform.test', 'unit tiny.service']),
  );
  expect(configuration?.resources.map(({ id }) => id)).toEqual(['tiny-clone', 'web-ip']);
  expect(configuration?.constraints.map(({ id }) => id)).toContain('web-ip-where-tiny-answers');
});

it('refuses a field of a site that it lacks, and says why', () => {
  const text = fileWith('inform.test').replace('./site', './site, php: yes');
  expect(relais.readConfig(text, 'relais.yaml').diagnostics).toMatchObject([
    { code: 'config/no-fencing' },
    { code: 'config/unknown-key', place: { line: 7 }, remedy: 'Remove php. Tiny runs no programs.' },
  ]);
});

it('has what changes proven before it is written, and after, and read by a reload', () => {
  const [was, now] = [configOf('inform.test'), configOf('inform.test', 'other.test')];
  const { plan } = relais.makePlan(now, relais.desiredState(now), relais.readCase('/nowhere', was, now));
  expect(plan?.steps.filter(({ node }) => node === 'one').map(({ title }) => title)).toEqual([
    "test Tiny's configuration before it is written",
    'note what will be made',
    'write /etc/tiny/other.test',
    "test Tiny's configuration",
    'reload Tiny gracefully',
    'change the CIB in one step',
    'remember what was applied',
  ]);
});

it('is told by name where it runs and does not answer', () => {
  const node = { name: 'one', attributes: new Map([['tiny-ready', '0']]) };
  const observed = {
    config: configOf('inform.test'),
    answers: new Map([['one', { kind: 'reached', view: { nodes: [node] } }]]),
  };
  const judged = { viewOf: 'one', resources: [{ id: 'tiny', active: [{ node: 'one', role: 'Started' }] }] };
  const found = relais.silentInstances(observed as unknown as Observed, judged as unknown as Judged);
  expect(found).toMatchObject([
    { code: 'status/instance-silent', message: expect.stringContaining('Tiny runs on one') },
  ]);
});

it('is killed by a drill', async () => {
  const config = configOf('inform.test');
  const output: string[] = [];
  const host = {
    run: async ({ argv }: Command) => {
      output.push(argv.join(' '));
      return { exitCode: 0, stdout: '', stderr: '', elapsedMs: 0 };
    },
  };
  const context = { config, service: config.services[0], hosts: new Map([['one', host]]) };
  await relais.killServer.inject(context as unknown as DrillContext, 'one');
  expect(output).toContain('systemctl kill --kill-whom=all --signal=KILL tiny.service');
});
