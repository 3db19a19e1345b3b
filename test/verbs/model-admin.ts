/** An admin at a cluster of the model: looks at its status, types verbs of relais, and changes the file. */
import { checkWork, type WorkWish } from '../../src/actions/planned-work/check-work.ts';
import { addressId } from '../../src/config/address-id.ts';
import type { ClusterConfig } from '../../src/config/cluster-config.ts';
import { pagesOf } from '../../src/config/pages.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { appliedFile } from '../../src/facts/last-apply.ts';
import { parseCib, printCib } from '../../src/formats/cib/cib-xml.ts';
import type { Cib } from '../../src/formats/cib/model/cib.ts';
import type { Host } from '../../src/hosts/host.ts';
import { desiredState } from '../../src/plan/desired.ts';
import { cibAfterWork, impactOfWork } from '../../src/plan/impact/planned-work.ts';
import { makePlan } from '../../src/plan/make-plan.ts';
import { parseApplied } from '../../src/plan/record/applied.ts';
import { withoutContent } from '../../src/subjects/service-kind.ts';
import { apply } from '../../src/work/apply.ts';
import { observe } from '../../src/work/observe.ts';
import { finishMaintenanceMode } from '../../src/work/rollback-timer/finish-maintenance-mode.ts';
import type { ClusterStatus, PageStatus, ResourceStatus } from '../../src/work/status/cluster-status.ts';
import { judgeStatus } from '../../src/work/status/judge-status.ts';
import type { NodeAnswers } from '../../src/work/status/observed.ts';
import { bareCluster, cibOf, contentOf, copyOf, type ModelCluster, replaceCib } from '../killed/model-cluster.ts';
import { modelHost } from '../killed/model-host.ts';
import type { Admin } from './lead-out.ts';
import { isInMaintenance, isInStandby, type Running, schedule } from './model-pacemaker.ts';

const names = ['one', 'two'] as const;

export const adminOf = async (first: string): Promise<Admin> => {
  let cluster = bareCluster(names);
  let running: Running = new Map();
  let text = first;
  const past: ModelCluster[] = [];
  const node = () => cluster.nodes.get('one') ?? fail('The model has no node one.');
  const live = (): Cib => parseCib(cibOf(cluster, node())).cib ?? fail('The CIB of the model can’t be read.');
  const config = (): ClusterConfig => readConfig(text, 'relais.yaml').config ?? fail('The file has faults.');
  const commit = (cib: Cib): void => {
    const epoch = Number(/ epoch="(\d+)"/.exec(cibOf(cluster, node()))?.[1] ?? 0) + 1;
    replaceCib(cluster, node(), printCib(cib).replace(/ epoch="\d+"/, ` epoch="${epoch}"`));
    settle();
  };
  const settle = (): void => {
    ({ running } = schedule(live().configuration, running, names));
  };
  const status = (): ClusterStatus => judgeStatus(observed(config(), cluster, live(), running));
  const plan = async () => {
    const desired = desiredState(config(), { ...withoutContent, digestOf: () => 'ab'.repeat(32) });
    const hosts: ReadonlyMap<string, Host> = new Map(
      [...cluster.nodes].map(([name, each]) => [name, modelHost(cluster, each, { pass: () => {} })]),
    );
    const made = makePlan(config(), desired, await observe(hosts, desired));
    return { hosts, plan: made.plan ?? fail(made.diagnostics.map(({ message }) => message).join('\n')) };
  };
  const applyFile = async (): Promise<string> => {
    const { hosts, plan: made } = await plan();
    if (made.steps.length === 0) return 'unchanged';
    past.push(copyOf(cluster));
    // What is to stop first does not in maintenance mode, and the apply ends there.
    const stuck = made.steps.findIndex(
      ({ action }) =>
        action.kind === 'await-stopped' &&
        isInMaintenance(live().configuration) &&
        action.resources.some((id) => running.has(id)),
    );
    const reached = stuck < 0 ? made.steps : made.steps.slice(0, stuck);
    const steps = reached.filter(({ action: { kind } }) => kind !== 'settle' && kind !== 'await-stopped');
    const events = apply(
      { ...made, steps },
      {
        ...{ config: config(), hosts, signal: new AbortController().signal },
        archiveOf: async function* () {
          yield Buffer.from('ab'.repeat(32));
        },
        askPage: () => Promise.reject(new Error('nobody asks for a page here')),
        watch: {
          halt: new AbortController().signal,
          mostWaitMs: () => undefined,
          begin: async () => [],
          waveBegins: async () => [],
          waveEnded: async () => [],
          end: (result, report) => finishMaintenanceMode(result, hosts, report),
        },
        explain: ({ detail }) => fail(detail),
      },
    );
    for (;;) {
      const { done, value } = await events.next();
      if (done !== true) continue;
      knowNodes();
      settle();
      return stuck < 0 ? value.outcome : 'refused: End maintenance mode: relais maintenance off.';
    }
  };
  /** Pacemaker itself writes its members into the CIB. */
  const knowNodes = (): void => {
    const cib = cibOf(cluster, node());
    const nodes = names.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join('');
    if (!cib.includes('<node '))
      replaceCib(cluster, node(), cib.replace(/<nodes\s*\/>|<nodes>\s*<\/nodes>/, `<nodes>${nodes}</nodes>`));
  };
  /** As the nodes do it: what the apply changed is put back, and what an admin set since stays. */
  const rollBack = (): string => {
    const before = past.pop();
    if (before === undefined) return 'unchanged';
    const now = live();
    cluster = before;
    const { cib } = parseCib(cibOf(cluster, node()));
    if (cib === undefined) return 'unchanged';
    const { nodes, crmConfig } = now.configuration;
    commit({ ...cib, configuration: { ...cib.configuration, nodes, crmConfig } });
    return 'done';
  };
  const work = (wish: WorkWish): string => {
    const checked = checkWork(wish, config(), status());
    if (checked.kind === 'unchanged') return checked.kind;
    if (checked.kind === 'refused') return `refused: ${checked.diagnostics.map(({ remedy }) => remedy).join(' ')}`;
    const [before, after] = [live(), cibAfterWork(cibOf(cluster, node()), checked.work)];
    if (after === undefined) return fail('The CIB can’t be read.');
    const next = schedule(after.configuration, running, names);
    const predicted = { kind: 'asked', transition: next.transition } as const;
    const { needs } = impactOfWork({ config: config(), before, after, predicted, drilled: new Map() });
    if (needs.length > 0) return `refused: ${needs.map(({ why }) => why).join(' ')}`;
    running = next.running;
    // The constraint of a move is taken away once it is there.
    if (wish.kind !== 'move') commit(after);
    return 'done';
  };
  await applyFile();
  // What was before it is no cluster.
  past.length = 0;
  return {
    edit: (next) => {
      text = next;
    },
    status,
    differences: async () => (await plan()).plan.differences.length,
    type: async (words) => {
      const [verb = '', word = '', more] = words.replace(/^relais /, '').split(' ');
      if (verb === 'apply') return await applyFile();
      if (verb === 'rollback') return rollBack();
      if (verb === 'maintenance') return work({ kind: verb, mode: word === 'on' ? 'on' : 'off' });
      if (verb === 'standby' || verb === 'resume') return work({ kind: verb, node: word });
      if (verb === 'move') return work({ kind: verb, service: word, node: more });
      return 'unchanged';
    },
  };
};

const fail = (message: string): never => {
  throw new Error(message);
};

/** What the nodes would answer, all of them reached. */
const observed = (
  config: ClusterConfig,
  cluster: ModelCluster,
  { configuration }: Cib,
  running: Running,
): Parameters<typeof judgeStatus>[0] => {
  const resources = [...running].map(([id, nodes]): ResourceStatus => {
    const active = nodes.map((node) => ({ node, role: 'Started' }));
    const agent = id.endsWith('-ip') ? 'ocf:relais:address' : 'ocf:relais:unit';
    return { id, agent, active, management: isInMaintenance(configuration) ? 'unmanaged' : 'managed' };
  });
  const view = {
    ...({ quorate: 'yes', dc: 'one', fencing: 'off', failures: [], failedFencings: new Map(), resources } as const),
    maintenance: isInMaintenance(configuration) ? ('on' as const) : ('off' as const),
    nodes: names.map((name) => ({
      name,
      flags: new Set(['online', ...(isInStandby(configuration, name) ? ['standby'] : [])]),
      attributes: new Map<string, string>(),
    })),
  };
  const answerOf = (name: string): NodeAnswers => {
    const own = cluster.nodes.get(name);
    return {
      ...({ kind: 'reached', links: [], members: [], moves: [], changedOnDisk: [], diskRooms: [] } as const),
      ...{
        view,
        configurationFaults: new Map(),
        certificates: [],
        siteVersions: new Map(),
        copies: { troubles: [], setAside: [] },
      },
      units: { corosync: 'active', pacemaker: 'active', startsAtBoot: 'yes' },
      interfaces: { macs: [], addresses: addressesOn(name, config, running) },
      pendingStandbys: { ids: new Set() },
      cib: own === undefined ? '' : cibOf(cluster, own),
      applied: own && parseApplied(contentOf(own, appliedFile) ?? ''),
    };
  };
  const pages = config.services.map((service): [string, readonly PageStatus[]] => {
    const [holder] = running.get(addressId(service)) ?? [];
    return [
      service.name,
      pagesOf(service).map(({ ip: address, site }): PageStatus => {
        const askedFrom = 'this machine';
        const answer =
          holder === undefined
            ? ({ kind: 'failed', reason: 'no answer', askedFrom } as const)
            : ({ kind: 'answered', status: 200, node: holder, bytes: 1, elapsedMs: 1, askedFrom } as const);
        return { address, site, answer };
      }),
    ];
  });
  return { config, answers: new Map(names.map((name) => [name, answerOf(name)])), pages: new Map(pages) };
};

const addressesOn = (node: string, { services }: ClusterConfig, running: Running): readonly string[] =>
  services.flatMap((service) => (running.get(addressId(service))?.includes(node) ? [service.address.ip] : []));
