import { expect, it } from 'vitest';
import { readConfig } from '../../../config/read-config.ts';
import { memberChanges } from './changes.ts';
import { chooseFirst } from './choose-first.ts';
import { patroniText, settingsText } from './configuration.ts';
import { nodeElements, storeElement } from './elements.ts';
import { type Machine, type MachineSeen, nothingSeen, readMachine } from './machine-seen.ts';

const text = `cluster: shop
nodes: { one: 192.0.2.11, two: 192.0.2.12 }
arbiter: 192.0.2.30
fencing: none
services: { web: { address: 192.0.2.100/24, database: postgresql } }
`;
const { config } = readConfig(text, 'relais.yaml');
if (config === undefined) throw new Error('the test has a broken file');

const elements = [
  ...config.nodes.flatMap((node) => nodeElements(config, node, config.place)),
  storeElement(config),
].flatMap((element) => (element?.kind === 'database' ? [element] : []));

const plannedFor = (...seen: readonly Partial<MachineSeen>[]) =>
  memberChanges(
    config,
    elements.map((element, index): Machine => ({ element, seen: { ...nothingSeen, ...seen[index] } })),
    { isIncomplete: false },
  ).flatMap(({ steps }) => steps);

const stepsOf = (...seen: readonly Partial<MachineSeen>[]): readonly string[] =>
  plannedFor(...seen).map(
    ({ id, action }) => `${id}${action.kind === 'run' ? ` ${action.commands[0]?.argv.at(-1)}` : ''}`,
  );

const keys = { authority: 'a', signs: true, isReadable: true, keys: ['192.0.2.11', '192.0.2.12', '192.0.2.30'] };
const empty = {
  version: '17',
  name: 'main',
  system: '1',
  databases: 0,
  bytes: 0,
  isMember: false,
  isRunning: false,
  port: 5432,
  isPrimary: false,
};
const runs = (index: number): Partial<MachineSeen> => ({
  ...{ ...keys, isEnabled: true, isRunning: true, hasStore: index === 2 },
  started: elements[index]?.configuration ?? '',
});

it('machines without anything get keys, then the store, then one node after the other', () => {
  expect(stepsOf()).toEqual([
    'one/database keys',
    'one/database keys of the arbiter',
    'one/database keys readable 192.0.2.11',
    'two/database keys readable 192.0.2.12',
    'arbiter/database keys readable 192.0.2.30',
    'arbiter/database allowed',
    'one/database begin',
    'two/database join',
  ]);
});

it('a second apply has nothing to do', () => {
  expect(stepsOf(runs(0), runs(1), runs(2))).toEqual([]);
});

it('the node that has databases is the first, and where both have some nobody decides', () => {
  const used = { servers: [{ ...empty, databases: 2 }] };
  expect(stepsOf(keys, { ...keys, ...used }, runs(2))).toEqual(['two/database begin', 'one/database join']);
  expect(
    chooseFirst([{ seen: { isRunning: false, ...used } }, { seen: { isRunning: false, ...used } }], {
      isIncomplete: false,
    }),
  ).toBeUndefined();
});

it('an arbiter that lost its store gets a new one only while a node accepts writes', () => {
  const lost = { ...keys, isRunning: false };
  const off = { ...keys, servers: [{ ...empty, isMember: true }] };
  const accepts = { servers: [{ ...empty, isMember: true, isRunning: true, isPrimary: true }] };
  expect(stepsOf({ ...runs(0), ...accepts }, runs(1), lost)).toEqual(['arbiter/database allowed']);
  // A standby that runs alone may lack rows, and would be promoted.
  expect(stepsOf(off, runs(1), lost)).toEqual(['one/database join']);
  expect(stepsOf(off, off, lost)).toEqual(['one/database join', 'two/database join']);
});

it('the node that runs learns the address of a new one before that one joins', () => {
  expect(stepsOf(keys, { ...runs(1), started: 'with the former node' }, runs(2))).toEqual([
    'two/database settle',
    'one/database join',
  ]);
});

it('a stopped member starts before programs restart, unless it depends on another change', () => {
  const off = { ...keys, servers: [{ ...empty, isMember: true }] };
  const primary = { ...runs(1), servers: [{ ...empty, isMember: true, isRunning: true, isPrimary: true }] };
  const wavesOf = (...seen: readonly Partial<MachineSeen>[]) => plannedFor(...seen, runs(2)).map(({ wave }) => wave);
  expect(wavesOf(off, primary)).toEqual(['rejoin']);
  expect(wavesOf(keys, primary)).toEqual(['database']);
  expect(wavesOf(off, { ...primary, started: 'old' })).toEqual(['database', 'database']);
});

it('a node that lacks what an apply can install gets it', () => {
  expect(stepsOf(runs(0), { ...runs(1), lacks: ['locale de_DE.UTF-8'] }, runs(2))).toEqual(['two/database settle']);
});

it('an account of the machine is nobody by the name of a node', () => {
  const [one] = config.nodes;
  if (one === undefined) throw new Error('no node');
  const { shared } = JSON.parse(settingsText(config, one)) as {
    shared: { postgresql: { pg_hba: readonly string[]; pg_ident: readonly string[] } };
  };
  const mapOf = (line: string): string | undefined => /map=(\S+)/.exec(line)?.[1];
  const local = new Set(shared.postgresql.pg_hba.filter((line) => line.startsWith('local')).map(mapOf));
  const accounts = shared.postgresql.pg_ident.flatMap((line) => {
    const [map, account = ''] = line.split(' ');
    return local.has(map) ? [account] : [];
  });
  expect([...new Set(accounts)].toSorted()).toEqual(['postgres', 'root']);
});

it('Patroni’s file has no way to begin an empty database', () => {
  const [one] = config.nodes;
  if (one === undefined) throw new Error('no node');
  expect(patroniText(config, one)).toMatchSnapshot();
  expect(patroniText(config, one)).not.toContain('bootstrap');
});

it('reads what a machine reports', () => {
  const stdout = `authority abc
signs
key 192.0.2.11
readable
enabled
runs
started def
lacks locale de_DE.UTF-8
server 17 main 7586 2 97517568 1 1 5432 1
`;
  expect(readMachine({ stdout })).toEqual({
    ...{ authority: 'abc', signs: true, keys: ['192.0.2.11'], isReadable: true, isEnabled: true, isRunning: true },
    ...{ started: 'def', hasStore: false, lacks: ['locale de_DE.UTF-8'], made: [] },
    servers: [
      {
        version: '17',
        name: 'main',
        system: '7586',
        databases: 2,
        bytes: 97517568,
        isMember: true,
        isRunning: true,
        port: 5432,
        isPrimary: true,
      },
    ],
  });
});
