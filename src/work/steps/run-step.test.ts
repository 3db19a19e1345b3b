import { beforeEach, describe, expect, it } from 'vitest';
import { commandKey, recordedHost } from '../../../test/support/recorded-host.ts';
import { addressAgent, databaseAgent } from '../../../test/support/sample-agents.ts';
import { skipWaits } from '../../../test/support/skip-waits.ts';
import { type Command, command } from '../../command/command.ts';
import { readConfig } from '../../config/read-config.ts';
import { clusterXmlAnswer } from '../../facts/cib.ts';
import { parseCib, withoutSource } from '../../formats/cib/cib-xml.ts';
import type { Host } from '../../hosts/host.ts';
import { agentReader } from '../../plan/agents/agents-seen.ts';
import { desiredState } from '../../plan/desired.ts';
import { textOf } from '../../plan/element.ts';
import { makePlan } from '../../plan/make-plan.ts';
import type { Observed, ObservedNode } from '../../plan/observed.ts';
import type { AwaitStoppedAction, Step, WriteAction } from '../../plan/step.ts';
import { clusterView } from '../status/queries/cluster-view.ts';
import { awaitStopped } from './await-stopped.ts';
import { adviseCib, runStep, verify } from './run-step.ts';
import type { StepContext } from './step-context.ts';

const text = [
  'cluster: c',
  'nodes: { one: 192.0.2.1, two: 192.0.2.2 }',
  'fencing: none',
  'resources:',
  '  db: { agent: ocf:heartbeat:pgsql }',
  '  vip: { agent: ocf:heartbeat:IPaddr2, params: { ip: 192.0.2.9 }, operations: { monitor: { interval: 10s } } }',
].join('\n');

const { config } = readConfig(text, 'relais.yaml');

if (config === undefined) throw new Error('The sample has a fault.');

const desired = desiredState(config);

const bare: ObservedNode = {
  elements: new Map(),
  units: { corosync: false, pacemaker: false },
  corosyncConf: '',
  cibOnDisk: 'none',
  cib: '',
};

const everywhere = (seen: ObservedNode): Observed => new Map(config.nodes.map(({ name }) => [name, seen]));

const seedsOf = (observed: Observed): readonly (WriteAction & { readonly content: string })[] =>
  (makePlan(config, desired, observed).plan?.steps ?? []).flatMap(({ id, action }) =>
    id.endsWith('/seed') && action.kind === 'write' ? [{ ...action, content: String(action.content) }] : [],
  );

const digest = (of: string): string => `${of.repeat(64)}-${'0'.repeat(64)}`;

/** What a host with the packages answers: it is asked for pgsql alone. */
const saying =
  (metadata: string) =>
  async (command: Command): Promise<Awaited<ReturnType<Host['run']>>> => {
    expect(command.argv.slice(4)).toEqual(['ocf:heartbeat:pgsql', '']);
    const stdout = `0 told ${digest('a')} ${Buffer.from(metadata).toString('hex')}\n`;
    return { exitCode: 0, stdout, stderr: '', elapsedMs: 1 };
  };

const contextOf = (one: string, two: string): StepContext => {
  const hosts = [one, two].map((metadata, index) => [['one', 'two'][index], { run: saying(metadata) }]);
  return {
    config,
    hosts: new Map(hosts as unknown as readonly (readonly [string, Host])[]),
    signal: new AbortController().signal,
  } as unknown as StepContext;
};

describe('the first apply to bare hosts', () => {
  const [seed, other] = seedsOf(everywhere(bare));
  if (seed?.advise === undefined) throw new Error('The plan asks for no advice.');
  const wanted = seed.advise;

  it('says in its plan what will be known only then', () => {
    expect(other).toEqual(seed);
    expect(wanted).toEqual([{ resource: 'db', agent: 'ocf:heartbeat:pgsql' }]);
    expect(seed.content).not.toContain('db-start');
    const detail = makePlan(config, desired, everywhere(bare)).plan?.differences.flatMap((each) => each.detail ?? []);
    expect(detail).toContain('+ operations of db, as recommended by ocf:heartbeat:pgsql after its installation');
  });

  it('asks all nodes once their packages are there, and the next plan finds nothing to change', async () => {
    const longer = databaseAgent.replace('90s', '150s');
    const cib = await adviseCib(seed.content, wanted, contextOf(databaseAgent, longer));
    expect(cib).toContain('name="start" interval="0s" timeout="120s" id="db-start-0s"');
    expect(cib).toContain('name="stop" interval="0s" timeout="150s"');
    const seenBy = (pgsql: string) =>
      agentReader(new Map())(
        new Map([
          ['ocf:heartbeat:pgsql', { kind: 'told', digest: digest('a'), text: pgsql }],
          ['ocf:heartbeat:IPaddr2', { kind: 'told', digest: digest('b'), text: addressAgent }],
        ]),
      );
    const running = { ...bare, cib, units: { corosync: true, pacemaker: true }, corosyncConf: desiredConf() };
    const next = makePlan(
      config,
      desired,
      new Map([
        ['one', { ...running, agents: seenBy(databaseAgent) }],
        ['two', { ...running, agents: seenBy(longer) }],
      ]),
    );
    expect(next.plan?.differences.filter(({ node }) => node === 'cluster')).toEqual([]);
  });

  it('shows Pacemaker beforehand the very operations that it then puts in place', async () => {
    const shown: string[] = [];
    const { hosts, ...context } = contextOf(databaseAgent, databaseAgent);
    const asking = new Map(
      [...hosts].map(([name, host]) => [
        name,
        {
          run: async (command: Command) => {
            if (command.argv[0] !== 'crm_verify') return await host.run(command);
            shown.push(String(command.stdin));
            return { exitCode: 0, stdout: '', stderr: '', elapsedMs: 1 };
          },
        } as unknown as Host,
      ]),
    );
    for (const step of makePlan(config, desired, everywhere(bare)).plan?.steps ?? []) {
      if (step.action.kind === 'verify')
        expect(await verify(step, step.action, { ...context, hosts: asking })).toBe(undefined);
    }
    const written = parseCib(await adviseCib(seed.content, wanted, contextOf(databaseAgent, databaseAgent))).cib;
    expect(shown).toHaveLength(2);
    for (const text of shown) {
      const { cib } = parseCib(text);
      expect(cib?.configuration.resources.map(withoutSource)).toEqual(
        written?.configuration.resources.map(withoutSource),
      );
      expect(text).toContain('name="start" interval="0s" timeout="120s" id="db-start-0s"');
      expect(text).toContain('<node_state');
    }
  });

  it('leaves the CIB as the plan has it where the agent stays silent', async () => {
    const cib = await adviseCib(seed.content, wanted, contextOf('none of it', ''));
    expect(cib).toBe(seed.content);
  });
});

const desiredConf = (): string => textOf(desired.nodes.get('one')?.get('file /etc/corosync/corosync.conf'));

const resource = (id: string, node: string | undefined, signs = ''): string =>
  `<resource id="${id}" resource_agent="ocf:pacemaker:Dummy" role="${node === undefined ? 'Stopped' : 'Started'}" managed="true" blocked="false" ${signs}>
   ${node === undefined ? '' : `<node name="${node}" id="1" cached="true"/>`}</resource>`;

const mon = (...resources: readonly string[]): string =>
  `<pacemaker-result><summary/><nodes/><resources>${resources.join('')}</resources></pacemaker-result>`;

/** What the node answers, one look after the other; `lost` is a look without an answer. */
const wait = async (looks: readonly string[], { timeoutMs = 60_000 } = {}) => {
  const asked = commandKey(clusterView.ask);
  const host = recordedHost(
    'one',
    looks.map((stdout) =>
      stdout === 'lost' ? { asked, exitCode: 102 } : { asked, stdout: clusterXmlAnswer({ view: stdout }) },
    ),
  );
  const lines: string[] = [];
  const action: AwaitStoppedAction = { kind: 'await-stopped', resources: ['db', 'queue'], timeoutMs };
  const step: Step = { id: 'cluster/await stopped', node: 'one', wave: 'configure', title: 'wait', action };
  const context = {
    hosts: new Map([['one', host]]),
    signal: new AbortController().signal,
    onLine: (line: string) => lines.push(line),
  } as unknown as StepContext;
  const found = await awaitStopped(step, action, context);
  return { found, lines };
};

describe('the wait for resources to stop', () => {
  beforeEach(skipWaits);

  it('ends when none of them is active, whatever else is', async () => {
    expect(await wait([mon(resource('db', undefined), resource('other', 'one'))])).toEqual({
      found: undefined,
      lines: [],
    });
  });

  it('says what it waits for, once as long as it is the same, and takes silence for no answer', async () => {
    const both = mon(resource('db', 'one'), resource('queue', 'two'));
    const { found, lines } = await wait([both, both, 'lost', mon(resource('queue', 'two')), mon()]);
    expect(found).toBeUndefined();
    expect(lines).toEqual([
      'still active: db on one, queue on two',
      'Pacemaker does not answer',
      'still active: queue on two',
    ]);
  });

  it('ends at once where one could not be stopped', async () => {
    const { found } = await wait([
      mon(resource('db', 'one', 'failed="true"').replace('blocked="false"', 'blocked="true"')),
    ]);
    expect(found).toMatchObject({
      code: 'apply/not-stopped',
      host: 'one',
      message: 'db on one could not be stopped, so it was not deleted.',
    });
    expect(found?.remedy).toContain('relais recover');
  });

  it('ends at once where Pacemaker is not to touch one', async () => {
    const { found } = await wait([mon(resource('queue', 'two').replace('managed="true"', 'managed="false"'))]);
    expect(found?.message).toBe('queue on two is not managed (maintenance mode?), so it was not deleted.');
  });

  it('has an end', async () => {
    const { found } = await wait([mon(resource('db', 'one')), mon(resource('db', 'one'))], { timeoutMs: 1 });
    expect(found?.message).toMatch(/^db on one is still active after 0\.001 s/);
    const silent = await wait(['lost', 'lost'], { timeoutMs: 1 });
    expect(silent.found?.message).toMatch(
      /^db, queue was not deleted, because Pacemaker on one did not confirm after 0\.001 s/,
    );
  });
});

it.each([
  [100, /^Correct the error of apt/],
  [124, /^The installation is slow, and continues on one/],
])('tells an installation that ends with %i from one that is only slow', async (exitCode, remedy) => {
  const host = { run: async () => ({ exitCode, stdout: '', stderr: '', elapsedMs: 1 }) };
  const context = { ...contextOf('', ''), hosts: new Map([['one', host as unknown as Host]]) };
  const action = { kind: 'run', commands: [command('apt-get')] } as const;
  const step: Step = {
    id: 'one/packages',
    node: 'one',
    wave: 'packages',
    title: 'install',
    origin: config.place,
    action,
  };
  expect((await runStep(step, context))?.remedy).toMatch(remedy);
});
