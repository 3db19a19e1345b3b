import { expect, it } from 'vitest';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { readConfig } from '../config/read-config.ts';
import { backupTargetsOf } from '../work/history/journal.ts';
import { compare } from './compare.ts';
import { corosyncHeader } from './corosync-members.ts';
import type { Observed, ObservedNode } from './observed.ts';
import { nothingApplied } from './record/applied.ts';
import { nodesTakingPart } from './removed-members.ts';
import { planRemoval, removalStep } from './removed-nodes.ts';

const { config } = readConfig('cluster: c\nnodes: { one: 192.0.2.1 }\nfencing: none\nservices: {}\n', 'relais.yaml');

if (config === undefined) throw new Error('no config');

it('is kept, and guarded, in all that it takes from a member: what is put back on the others is put back there', () => {
  const step = removalStep(config, 'two');
  expect(step.risk).toBe('cluster');
  expect(backupTargetsOf(step)).toEqual([
    { kind: 'path', path: '/etc/corosync/corosync.conf' },
    { kind: 'path', path: '/etc/corosync/corosync.conf.left' },
    { kind: 'path', path: '/etc/corosync/authkey' },
    { kind: 'unit', unit: 'corosync.service' },
    { kind: 'unit', unit: 'corosync-qdevice.service' },
    { kind: 'unit', unit: 'sbd.service' },
    { kind: 'unit', unit: 'pacemaker.service' },
  ]);
});

const cib = (...states: readonly string[]): string =>
  `<cib><configuration/><status>${states.map((state) => `<node_state uname="n" ${state}/>`).join('')}</status></cib>`;

it.each([
  ['in_ccm="true" crmd="online" join="member"'],
  // Corosync runs there, and Pacemaker does not, or not yet.
  ['in_ccm="true" crmd="offline" join="down"'],
  ['in_ccm="1732000000" crmd="0" join="down"'],
])('counts a node in the membership, whatever its Pacemaker does: %s', (state) => {
  expect(nodesTakingPart(cib(state))).toEqual(['n']);
});

it.each([
  ['in_ccm="false" crmd="offline" join="down"'],
  ['in_ccm="0" crmd="0" join="down"'],
  ['crmd="online" join="member"'],
])('counts no other: %s', (state) => {
  expect(nodesTakingPart(cib(state))).toEqual([]);
});

it('knows nothing from what is no CIB', () => expect(nodesTakingPart('<cib')).toEqual([]));

it('another node accepts writes before the database ends on a node that leaves, and it loses its keys', () => {
  const conf = `${corosyncHeader}
totem { cluster_name: c }
nodelist {
  node { name: one nodeid: 1 ring0_addr: 192.0.2.1 }
  node { name: two nodeid: 2 ring0_addr: 192.0.2.2 }
}
`
    .replaceAll(/ (?=nodeid|ring0_addr|\})/g, '\n')
    .replaceAll('{ ', '{\n');
  const made = { kind: 'file', path: '/usr/local/lib/relais/database', of: 'systemd' } as const;
  const seen = {
    ...{ elements: new Map(), units: {}, corosyncConf: conf, cib: '', cibOnDisk: {} },
    applied: { ...nothingApplied('c'), made: { database: made } },
  } as unknown as ObservedNode;
  const members = new Map([['one', seen]]);
  const removal = (of: ClusterConfig, removed: Observed) =>
    planRemoval({ ...compare(of, { nodes: new Map() }, members, undefined), running: new Set(['one']) }, removed);
  const { changes } = removal(config, new Map([['two', seen]]));
  const commandsOf = (id: string): readonly string[] =>
    changes
      .flatMap(({ steps }) => steps)
      .filter((step) => step.id === id)
      .flatMap(({ action }) =>
        action.kind === 'run' ? action.commands.map(({ argv }) => argv.slice(4).join(' ')) : [],
      );
  expect(commandsOf('two/leave')[0]).toBe('hand-over');
  expect(commandsOf('two/database')).toEqual(['end']);
  expect(commandsOf('two/forget')).toContain('/etc/relais/database/c');
  // One that can't be reached keeps them.
  const { config: withDatabase } = readConfig(
    `cluster: c
nodes: { one: 192.0.2.1, three: 192.0.2.3 }
arbiter: 192.0.2.9
fencing: none
services: { web: { address: 192.0.2.10/24, database: mariadb, nginx: { sites: { a.test: { root: ./site } } } } }
`,
    'relais.yaml',
  );
  const detailOf = (of = config): string =>
    removal(of, new Map())
      .changes.flatMap(({ difference }) => difference.detail ?? [])
      .join('\n');
  expect(detailOf()).not.toContain('database');
  expect(detailOf(withDatabase)).toMatch(
    /type there: rm -r \/etc\/relais\/database\n.* after this apply: relais rotate-key$/,
  );
});
