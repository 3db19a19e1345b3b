import { describe, expect, it } from 'vitest';
import type { Command } from '../command/command.ts';
import { readConfig } from '../config/read-config.ts';
import { type Host, HostError } from '../hosts/host.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import { continueWithRemaining } from './recover.ts';

type Machine = 'silent' | { readonly state?: string; readonly position?: object };

interface Case {
  readonly one: Machine;
  readonly two: Machine;
  /** The admin says that it is off. */
  readonly three?: Machine;
  readonly hasPing?: true;
  readonly vote?: 'lost';
}

const fileWith = (engine: string): string => `cluster: c
nodes: { one: 192.0.2.11, two: 192.0.2.12, three: 192.0.2.13 }
arbiter: 192.0.2.30
fencing: none
services:
  web: { address: 192.0.2.20/24, database: ${engine}, apache: { sites: { shop.test: { root: ./site } } } }
`;

/** @returns the codes of the refusals, and each command that is no question */
const recover = async (engine: string, { hasPing, vote, ...nodes }: Case) => {
  const { config } = readConfig(fileWith(engine), 'relais.yaml');
  if (config === undefined) throw new Error('The file is refused.');
  const machines: Record<string, Machine> = { three: 'silent', ...nodes };
  const changes: string[] = [];
  const answer = (name: string, { argv }: Command) => {
    const [machine = {}, verb] = [machines[name], argv.includes('relais.mariadb.position') ? 'position' : argv.at(-1)];
    if (machine === 'silent') throw new HostError(name, 'unreachable', 'no answer');
    if (argv[0] === 'ping') return { exitCode: hasPing ? 0 : 1 };
    if (verb === 'state') return { stdout: JSON.stringify({ state: machine.state ?? 'waiting' }) };
    if (verb === 'position') return machine.position ? { stdout: JSON.stringify(machine.position) } : { exitCode: 1 };
    if (verb !== 'true') changes.push(name in machines ? `${name} ${verb}` : 'arbiter');
    return {};
  };
  const startHost = (name: string) => {
    const run: Host['run'] = async (each) => ({
      exitCode: 0,
      stdout: '',
      stderr: '',
      elapsedMs: 0,
      ...answer(name, each),
    });
    return { host: { name, run, close: async () => {} } as Host, ready: Promise.resolve() };
  };
  const status = { viewOf: 'one', nodes: [], database: { engine, nodes: [{ node: 'one', state: 'waiting' }] } };
  const faults = await continueWithRemaining(
    { status: status as unknown as ClusterStatus, lost: [{ node: 'three', why: 'database' }], vote },
    config,
    { cwd: '/', env: {}, signal: new AbortController().signal, startHost },
    () => {},
  );
  return [...faults.map(({ code }) => code), ...changes];
};

const at = (write: number, more: object = {}): Machine => ({ position: { write, ...more } });

describe.each([
  ['mariadb', undefined, ['arbiter', 'two alone']],
  ['postgresql', undefined, ['two alone']],
  ['postgresql', 'lost', ['one stand-aside', 'arbiter', 'two alone', 'one follow']],
] as const)('%s, with the vote %s', (engine, vote, continuesOnTwo) => {
  it.each<[string, Case, readonly string[]]>([
    ['continues on the node with the newest data', { one: at(7), two: at(9) }, continuesOnTwo],
    ['passes a node whose data are damaged', { one: { state: 'damaged' }, two: {} }, continuesOnTwo],
    ['changes nothing if a node accepts writes by now', { one: at(7), two: { state: 'ready' } }, []],
    ['changes nothing if a remaining node does not answer', { one: at(7), two: 'silent' }, ['recover/position']],
    ['changes nothing if a position can’t be read', { one: at(7), two: {} }, ['recover/position']],
    [
      'changes nothing if the lost node answers a ping',
      { one: at(7), two: at(9), hasPing: true },
      ['recover/still-on'],
    ],
    ['changes nothing if the lost node accepts a login', { one: at(7), two: at(9), three: {} }, ['recover/still-on']],
  ])('%s', async (_title, machines, expected) => {
    expect(await recover(engine, { ...machines, ...(vote && { vote }) })).toEqual(expected);
  });
});

it('prefers the latest timeline, however much another node wrote before', async () => {
  const machines = { one: at(900, { timeline: 5 }), two: at(700, { timeline: 6 }) };
  expect(await recover('postgresql', machines)).toEqual(['two alone']);
});

it('does not compare the numbers of different histories', async () => {
  const machines = { one: at(900, { history: 'a' }), two: at(7, { history: 'b' }) };
  expect(await recover('mariadb', machines)).toEqual(['recover/unrelated-data']);
});
