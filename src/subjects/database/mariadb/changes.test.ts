import { expect, it } from 'vitest';
import type { DatabaseElement } from '../database-element.ts';
import { groupChanges, type Machine } from './changes.ts';
import { type MachineSeen, nothingSeen } from './machine-seen.ts';

const machine = (node: string, seen: Partial<MachineSeen> = {}, part: DatabaseElement['part'] = 'data'): Machine => ({
  element: {
    ...{ kind: 'database', engine: 'mariadb', cluster: 'c', address: '', node, part, configuration: 'wanted' },
    origin: { file: 'relais.yaml', line: 1, column: 1 },
  },
  seen: { ...nothingSeen, ...seen },
});

const member: Partial<MachineSeen> = {
  ...{ keys: 'k', isReadable: true, isRunning: true, isEnabled: true, state: 'ready', history: 'h' },
  started: { configuration: 'wanted', keys: 'k' },
};
const shop: Partial<MachineSeen> = { databases: [{ name: 'shop', bytes: 2 ** 28 }] };

/** The commands that touch the data themselves, in order. */
const doneTo = (machines: readonly Machine[], isIncomplete = false): readonly string[] =>
  groupChanges(machines, { isIncomplete }).flatMap(({ steps }) =>
    steps.flatMap(({ node, action }) =>
      action.kind === 'run'
        ? action.commands.flatMap(({ argv }) => {
            const at = argv.findIndex((word) => word.endsWith('/database'));
            return at < 0 ? [] : [[node, ...argv.slice(at + 1)].join(' ')];
          })
        : [],
    ),
  );

it.each([
  ['bare nodes: the first begins', [machine('one'), machine('two')], ['one begin', 'two join']],
  [
    'a database in use is the one that is kept',
    [machine('one'), machine('two', { ...shop, isRunning: true })],
    ['two begin', 'one join'],
  ],
  ['both have databases: nothing is touched', [machine('one', shop), machine('two', shop)], []],
  [
    'copies of one group, after a rollback: the one that has run since is the newest',
    [
      machine('one', { ...shop, history: 'h', position: 9 }),
      machine('two', { ...shop, history: 'h', isRunning: true }),
    ],
    ['two begin', 'one join h'],
  ],
  [
    'copies of one group that were written to apart: nothing is touched',
    [
      machine('one', { ...shop, history: 'h', position: 9, isRunning: true, hasRunAlone: true }),
      machine('two', { ...shop, history: 'h', position: 8, isRunning: true, hasRunAlone: true }),
    ],
    [],
  ],
  [
    'the same, once the admin has stopped one: the other one is kept',
    [
      machine('one', { ...shop, history: 'h', position: 9, hasRunAlone: true }),
      machine('two', { ...shop, history: 'h', position: 8, isRunning: true, hasRunAlone: true }),
    ],
    ['two begin', 'one join h'],
  ],
  ['a node that was reinstalled gets a copy', [machine('one'), machine('two', member)], ['one join h']],
  ['all is well', [machine('one', member), machine('two', member)], []],
  [
    'other settings: one after the other',
    [machine('one', { ...member, started: { configuration: 'old', keys: 'k' } }), machine('two', member)],
    ['one restart'],
  ],
  [
    'an apply was cut off after the first start failed: it begins again',
    [machine('one', { ...member, history: '', state: 'joining' }), machine('two')],
    ['one begin', 'two join'],
  ],
])('%s', (_, machines, expected) => {
  expect(doneTo(machines)).toEqual(expected);
});

it('nobody begins a new group while a node is away that may have newer data', () => {
  expect(doneTo([machine('one', { ...shop, history: 'h' })], true)).toEqual(['one join h']);
});

it('has the arbiter vote before the second node gets its copy', () => {
  const steps = groupChanges([machine('one'), machine('two'), machine('arbiter', {}, 'vote')], { isIncomplete: false });
  const inOrder = steps.flatMap((change) => change.steps).filter(({ wave }) => wave === 'database');
  expect(inOrder.map(({ node }) => node)).toEqual(['one', 'arbiter', 'two']);
});

const stepsOf = (...machines: readonly Machine[]) =>
  groupChanges(machines, { isIncomplete: false }).flatMap(({ steps }) =>
    steps.filter(({ wave }) => wave === 'database'),
  );

it.each([
  ['a stopped member starts before programs restart', { ...member, isRunning: false }, member, ['rejoin']],
  ['a new node keeps its turn', { ...member, isRunning: false, history: '' }, member, ['database']],
  [
    'a stopped member keeps its turn if the other one has a change, too',
    { ...member, isRunning: false },
    { ...member, started: { configuration: 'old', keys: 'k' } },
    ['database', 'database'],
  ],
])('%s', (_, one, two, expected) => {
  const changes = groupChanges([machine('one', one), machine('two', two)], { isIncomplete: false });
  expect(changes.flatMap(({ steps }) => steps).map(({ wave }) => wave)).toEqual(expected);
});

it('converts the tables that it has named before they are replicated, with consent, and never on a member', () => {
  const old = { ...shop, isRunning: true, unsafeTables: ['shop/old@002dstats'] };
  expect(stepsOf(machine('one'), machine('two', old))).toMatchObject([
    {
      node: 'two',
      action: { commands: [{ argv: [expect.any(String), 'convert-alone', 'shop/old@002dstats'] }] },
      serviceImpact: { effect: 'interrupted' },
    },
    { id: 'two/database' },
    { id: 'one/database' },
  ]);
  expect(stepsOf(machine('one', { ...member, ...old }), machine('two', member))).toEqual([]);
});

it('loads the time zones on a member that lacks them', () => {
  const steps = stepsOf(machine('one', member), machine('two', { ...member, lacksTimeZones: true }));
  expect(steps.map(({ id }) => id)).toEqual(['two/database time zones']);
});

it('converts the tables of a running cluster before its restarts, and leaves them to the nodes otherwise', () => {
  const withTable = { ...member, unsafeTables: ['shop/notes'] };
  const released = { ...withTable, started: { configuration: 'old', keys: 'k' } };
  const nodes = [machine('one', { ...released, isServing: true }), machine('two', released)];
  expect(doneTo(nodes)).toEqual(['one convert', 'two restart', 'one restart']);
  expect(groupChanges(nodes, { isIncomplete: false })[0]?.difference.title).toContain('InnoDB for shop.notes');
  expect(doneTo([machine('one', withTable), machine('two', withTable)])).toEqual([]);
});
