import { expect, it } from 'vitest';
import { readConfig } from '../config/read-config.ts';
import { desiredState } from './desired.ts';
import type { Change } from './element-kind.ts';
import { kindOf } from './elements/element-kind-list.ts';
import { makePlan } from './make-plan.ts';
import type { ObservedNode } from './observed.ts';
import { stagedSteps } from './staged-steps.ts';
import type { Step } from './step.ts';

const bare: ObservedNode = {
  elements: new Map(),
  units: { corosync: false, pacemaker: false },
  corosyncConf: '',
  cibOnDisk: 'none',
  cib: '',
};

it('the programs of relais are not looked for before relais has written them', () => {
  const { config } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
metrics: textfile
backups: none
notify: [{ mail: admin@example.org }]
services:
  web:
    address: 192.0.2.10/24
    tls: own
    sync: [/var/www/uploads]
    apache: { sites: { a.test: { root: ./a } } }
`,
    'relais.yaml',
  );
  if (config === undefined) throw new Error('The sample has a fault.');
  const observed = new Map(config.nodes.map(({ name }) => [name, bare]));
  const titles = makePlan(config, desiredState(config), observed).plan?.steps.map(({ title }) => title) ?? [];
  expect(titles.filter((title) => /write .*relais-\S+\.service/.test(title)).length).toBeGreaterThan(5);
  expect(titles.filter((title) => title.startsWith('prove the program'))).toEqual([]);
});

it('a configuration is tested with the former sites, and without them', () => {
  const { config } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
fencing: none
services: { web: { address: 192.0.2.10/24, nginx: { sites: { new.test: { root: ./site } } } } }
`,
    'relais.yaml',
  );
  if (config === undefined) throw new Error('The sample has a fault.');
  const desired = desiredState(config);
  const change = (node: string, id: string, wave: Step['wave'], path: string): Change => ({
    difference: { node, change: 'change', title: id, origin: config.place },
    steps: [
      {
        ...{ id: `${node}/${id}`, node, wave, title: id, origin: config.place },
        action: { kind: 'run', commands: [] },
        backupTargets: [{ kind: 'path', path }],
      },
    ],
  });
  const site = [...(desired.nodes.get('one')?.values() ?? [])].find(
    (element) => element.kind === 'link' && element.path.includes('new.test'),
  );
  if (site?.kind !== 'link') throw new Error('The sample has no site.');
  const old = '/etc/nginx/sites-enabled/relais-old.test.conf';
  const gone = [
    change('one', `link ${old}`, 'clean-up', old),
    change('one', 'file /etc/apache2/sites-enabled/old', 'clean-up', '/etc/apache2/sites-enabled/old'),
    change('two', 'link other', 'clean-up', '/etc/nginx/sites-enabled/other'),
  ];
  const changed = [change('one', kindOf(site).id(site), 'files', site.path)];
  const [step, ...more] = stagedSteps(config, desired, changed, gone);
  const commands = step?.action.kind === 'run' ? step.action.commands : [];
  const now = ['link', site.path, site.target];
  expect(more).toEqual([]);
  expect(commands.map(({ argv }) => argv.slice(argv.indexOf('link')))).toEqual([now, [...now, 'link', old, '']]);
  expect(stagedSteps(config, desired, changed)[0]?.action).toMatchObject({ commands: [{}] });
});
