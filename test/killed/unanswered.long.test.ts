/**
 * Each question of a plan fails once, on each machine, in each way in which a question can fail. No plan may come of it that is another one than with the
 * answer: something that nobody could look at would be replaced, deleted or copied over.
 */
import { describe, expect, it } from 'vitest';
import type { Command, CommandResult } from '../../src/command/command.ts';
import { secret } from '../../src/command/secret.ts';
import type { ClusterConfig } from '../../src/config/cluster-config.ts';
import { arbiterHost } from '../../src/config/cluster-config.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { renderDiagnostics } from '../../src/diagnostic/render.ts';
import { signedAnswer } from '../../src/facts/answer.ts';
import { type Host, HostError } from '../../src/hosts/host.ts';
import { arbiterState } from '../../src/plan/arbiter-state.ts';
import { desiredState } from '../../src/plan/desired.ts';
import type { Element } from '../../src/plan/element.ts';
import { makePlan } from '../../src/plan/make-plan.ts';
import type { Observed } from '../../src/plan/observed.ts';
import type { State } from '../../src/plan/state.ts';
import { withoutContent } from '../../src/subjects/service-kind.ts';
import { observe } from '../../src/work/observe.ts';
import { textOf } from './command-words.ts';
import { bareCluster } from './model-cluster.ts';
import { answerOf } from './model-questions.ts';

const cluster = (database: string, more = ''): string => `cluster: c
nodes: { one: 192.0.2.1, two: 192.0.2.2 }
arbiter: 192.0.2.3
fencing: none
services:
  web:
    address: 192.0.2.100/24
    ${database}
    ${more}
    apache: { sites: { a.test: { root: ./site, php: yes, user: www-data } } }
`;

/** What each machine prints of its data, by the name of the question. */
type Data = (machine: string, element: Element | undefined) => Readonly<Record<string, string>>;

const history = '0a1b2c3d-0000-11ee-8000-123456789abc';
const conf = (element: Element | undefined): string => (element?.kind === 'database' ? element.configuration : '');

const cases: readonly (readonly [string, string, Data])[] = [
  [
    'MariaDB with orders on one node, before the first apply',
    cluster('database: mariadb'),
    (machine) => ({ 'database-machine': machine === 'two' ? 'runs\nenabled\ndatabase 150000000 shop\n' : '' }),
  ],
  [
    'MariaDB on both nodes',
    cluster('database: mariadb'),
    (machine, element) => ({
      'database-machine': `keys ${'a'.repeat(64)}\nenabled\nruns\nstarted ${conf(element)} k\n${
        machine === arbiterHost ? '' : `readable\nhistory ${history}\nposition 7\nstate ready\ndatabase 9000 shop\n`
      }`,
    }),
  ],
  [
    'PostgreSQL with orders on one node, before the first apply',
    cluster('database: postgresql'),
    (machine) => ({ 'database-machine': machine === 'two' ? 'server 17 main 42 1 150000000 0 1 5432 1\n' : '' }),
  ],
  [
    'copied folders with an SQLite database',
    `${cluster('', 'sync: [/var/www/club]')}\naccept: [asynchronous-files:web]\n`,
    (machine) => ({
      'copied-folders': `user www-data\nfolder /var/www/club ${
        machine === 'two'
          ? 'folder www-data www-data 755 filled unmarked there files'
          : 'absent - - 0 empty unmarked there files'
      }\n`,
    }),
  ],
];

interface Failure {
  readonly machine: string;
  /** The first question with this program. */
  readonly program: string;
  readonly fail: (answer: CommandResult) => CommandResult;
}

const ended =
  (exitCode: number) =>
  (answer: CommandResult): CommandResult => ({ ...answer, exitCode, stdout: '' });

const ways: ReadonlyMap<string, Failure['fail']> = new Map([
  ...[1, 2, 124, 127, 137, 255].map((code) => [`exit code ${code}`, ended(code)] as const),
  ['exit code 1 with its output', (answer: CommandResult) => ({ ...answer, exitCode: 1 })],
  ['empty output', ended(0)],
  ['cut output', (answer) => ({ ...answer, stdout: answer.stdout.slice(0, answer.stdout.length >> 1) })],
]);

/** Machines that are new but for their data. */
const hostsOf = (data: Data, desired: State, asked: Map<string, Set<string>>, failure?: Failure) => {
  const model = bareCluster(['one', 'two', arbiterHost]);
  return (name: string): Host => {
    const node = model.nodes.get(name);
    if (node === undefined) throw new Error(`The model has no ${name}.`);
    const own = data(name, desired.nodes.get(name)?.get('database'));
    const answer = (sent: Command): CommandResult => {
      const { signs: query = sent } = sent;
      const stdout = query.name === undefined ? undefined : own[query.name];
      // Everything that the model does not know is not there.
      const said = stdout === undefined ? (answerOf(model, node, query) ?? { exitCode: 3 }) : { stdout };
      const result = signedAnswer(sent, { exitCode: 0, stdout: '', stderr: '', elapsedMs: 0, ...said });
      const [programs, program] = [asked.get(name) ?? new Set<string>(), textOf(query)];
      const isFirst = !programs.has(program);
      asked.set(name, programs.add(program));
      return isFirst && failure?.machine === name && failure.program === program ? failure.fail(result) : result;
    };
    return {
      ...{ name, roundTrips: 0, read: async () => undefined, write: async () => {}, close: async () => {} },
      run: async (command) => answer(command),
      ask: async (commands) => commands.map(answer),
    };
  };
};

interface Planned {
  /** What the plan would do, or that there is none. */
  readonly plan: string;
  /** Machine → the programs of its questions. */
  readonly asked: ReadonlyMap<string, ReadonlySet<string>>;
}

const planned = async (config: ClusterConfig, desired: State, data: Data, failure?: Failure): Promise<Planned> => {
  const asked = new Map<string, Set<string>>();
  const host = hostsOf(data, { nodes: new Map([...desired.nodes, ...arbiterState(config).nodes]) }, asked, failure);
  try {
    const observed = await observe(new Map(config.nodes.map(({ name }) => [name, host(name)])), desired);
    const { plan, diagnostics } = makePlan(config, desired, observed, new Map(), 'none', {
      look: (await lookAtArbiter(config, host(arbiterHost))).get(arbiterHost),
    });
    const text = plan?.steps.map(({ id, title }) => `${id}: ${title}`) ?? diagnostics.map(({ message }) => message);
    return { plan: text.join('\n'), asked };
  } catch (error) {
    if (error instanceof HostError && error.reason === 'no-answer') return { plan: 'none', asked };
    throw error;
  }
};

const lookAtArbiter = (config: ClusterConfig, host: Host): Promise<Observed> =>
  observe(new Map([[arbiterHost, host]]), arbiterState(config));

describe('a question that fails', () => {
  it.each(cases)(
    'leads to no other plan: %s',
    async (_, text, data) => {
      const { config: read, diagnostics } = readConfig(text, 'relais.yaml');
      if (read?.backups === undefined)
        throw new Error(renderDiagnostics(diagnostics, { sourceOf: () => text, colour: false }));
      const config = { ...read, backups: { ...read.backups, password: secret('of the backups') } };
      const desired = desiredState(config, { ...withoutContent, digestOf: () => 'ab'.repeat(32) });
      const whole = await planned(config, desired, data);
      expect(whole.plan).toContain('one/');
      expect([...whole.asked.values()].every(({ size }) => size > 5)).toBe(true);
      const wrong: string[] = [];
      let stopped = 0;
      for (const [machine, programs] of whole.asked) {
        for (const program of programs) {
          for (const [way, fail] of ways) {
            const { plan } = await planned(config, desired, data, { machine, program, fail });
            if (plan === 'none') stopped += 1;
            else if (plan !== whole.plan) wrong.push(`${machine}, ${way}: ${program.slice(0, 80)}`);
          }
        }
      }
      expect(wrong).toEqual([]);
      expect(stopped).toBeGreaterThan(100);
    },
    120_000,
  );
});
