import type { ClusterConfig } from '../config/cluster-config.ts';
import { hasOpenTie } from '../config/corosync-conf.ts';
import { adviseRecords, delegationOf } from '../config/dns-records.ts';
import { isLocalUrl } from '../config/local-url.ts';
import { type Diagnostic, inOrder, note } from '../diagnostic/diagnostic.ts';
import { desiredState, wantedConfiguration } from '../plan/desired.ts';
import { type Budget, faultBudgets, limitsOf, wayBack } from '../plan/impact/fault-budget.ts';
import { fencingGrade } from '../plan/impact/fence-devices.ts';
import type { FencingGrade } from '../plan/impact/fencing-grade.ts';
import { seedSchema } from '../plan/seed-cib.ts';
import type { State } from '../plan/state.ts';
import { type Report, stream } from '../progress/progress.ts';
import { runStep } from '../progress/run-step.ts';
import { expand } from '../subjects/expand.ts';
import type { ControllerContent } from '../subjects/service-kind.ts';
import type { ActionContext, ActionEnvironment } from './action-context.ts';
import { checkControllerContent } from './controller-content.ts';
import { withPasswords } from './fencing-passwords.ts';
import { type KnownAgents, knownAgents } from './known-agents.ts';
import { openArbiter } from './open-arbiter.ts';
import { hostFault, type OpenHosts, openHosts } from './open-hosts.ts';
import { readConfigFile } from './read-config.ts';
import { stacksOfService } from './stacks-of-service.ts';
import { riskFaults } from './unaccepted-risks.ts';
import { validateConfig } from './validate.ts';

interface CheckOptions {
  readonly hosts: 'look at' | 'leave alone';
  /** Folder with Pacemaker's schemas; default: those of this machine. */
  readonly schemas?: string | undefined;
}

interface Checked {
  /** Names of the nodes that were examined; none when the file has a fault. */
  readonly lookedAt: readonly string[];
  /** The Pacemaker schema that the file was validated against; absent when none is available. */
  readonly validated?: string;
  /** The longest interruption for visitors by kind of fault, shortest first; empty for a file without a site. */
  readonly budgets: readonly FaultBudget[];
  /** Sentences about times that come on top of these. */
  readonly beyondBudgets?: readonly string[];
  /** How well two nodes that lose contact are kept from holding one address; absent with one node, or when the file has a fault. */
  readonly fencing?: FencingGrade;
  readonly diagnostics: readonly Diagnostic[];
}

export interface FaultBudget extends Budget {
  /** The drill that causes this fault; `return`: the node is back, and the address moves back to it. */
  readonly fault: string;
}

/** @param file `-` for standard input */
export const checkCluster = async (
  file: string,
  { hosts, schemas }: CheckOptions,
  context: ActionContext,
): Promise<Checked> => {
  const { config: read, content, ...ofFile } = await checkFile(file, schemas, context);
  if (read === undefined) return { ...ofFile, lookedAt: [], budgets: [] };
  const config = await withPasswords(read, context);
  const known = await knownAgents(config, context.env);
  const found =
    hosts === 'look at'
      ? await context.follow(
          stream((report) => checkHosts(config, desiredState(config, content), known, report, context)),
        )
      : [...known.check(new Map()), ...recordsToEnter(config)];
  return {
    ...ofFile,
    lookedAt: hosts === 'look at' ? config.nodes.map(({ name }) => name) : [],
    budgets: budgetsOf(config),
    beyondBudgets: beyondBudgetsOf(config),
    fencing: fencingGrade(
      wantedConfiguration(config, expand(config)),
      config.nodes.map(({ name }) => name),
      hasOpenTie(config) ? 'open' : 'broken',
    ),
    diagnostics: [...ofFile.diagnostics, ...found],
  };
};

const recordsToEnter = (config: ClusterConfig): readonly Diagnostic[] => {
  const delegation = delegationOf(config);
  if (delegation === undefined) return [];
  const message = `The DNS records for ${delegation.name} were not tested, because of --offline.`;
  return [note('check/dns-not-tested', { message, remedy: adviseRecords(delegation) })];
};

interface CheckedFile extends Pick<Checked, 'validated' | 'diagnostics'> {
  /** Absent when the file itself has a fault. */
  readonly config?: ClusterConfig;
  readonly content?: ControllerContent;
}

/** Checks the file and the folders that it names on this machine. */
const checkFile = async (
  file: string,
  schemas: string | undefined,
  context: ActionEnvironment,
): Promise<CheckedFile> => {
  const { config, faulty, diagnostics } = await readConfigFile(file, context);
  const whole = config ?? faulty;
  if (whole === undefined) return { diagnostics };
  const { content, diagnostics: ofContent } = await checkControllerContent(whole, context);
  const { isAsked, diagnostics: ofSchema } = await validateConfig(whole, diagnostics, context, schemas);
  const all = [...diagnostics, ...ofSchema, ...ofContent, ...riskFaults(whole), ...contentOnOneNode(whole)];
  return config === undefined
    ? { diagnostics: inOrder(all) }
    : { config, content, validated: isAsked === 'yes' ? seedSchema : undefined, diagnostics: all };
};

/** One note is enough, so only the first site with a program that may write files gets it. */
const contentOnOneNode = ({ services }: ClusterConfig): readonly Diagnostic[] => {
  const [site] = services
    .filter(({ sync }) => sync === undefined)
    .flatMap(({ server }) => server?.sites ?? [])
    .filter(({ stack }) => stack === undefined)
    .filter(({ php, proxy }) => php === true || isLocalUrl(proxy));
  if (site === undefined) return [];
  return [
    note('check/content-on-one-node', {
      place: site.place,
      message: `Files that the program of ${site.serverName} writes, such as uploads, stay on the node that served the visitor.`,
      remedy:
        site.php === true
          ? 'Copy them to the other nodes. If the program writes into its own folder, write this next to php: writable: yes. For another folder, write next to address: sync: [/var/www/uploads]'
          : 'Copy them to the other nodes. Write the folder that the program writes into next to address: sync: [/var/lib/myapp]',
    }),
  ];
};

const checkHosts = async (
  config: ClusterConfig,
  desired: State,
  { agents, library, check, remember }: KnownAgents,
  report: Report,
  context: ActionEnvironment,
): Promise<readonly Diagnostic[]> => {
  const openingArbiter = openArbiter(config, context);
  await using opened = await connect(config, report, context);
  const arbiter = await openingArbiter;
  await using _ = { [Symbol.asyncDispose]: arbiter.close };
  const { signal } = context;
  const { hosts, failures } = opened;
  if (signal.aborted) return [];
  // Without any host, checks that find nothing would look as if they had passed.
  if (hosts.size === 0) return [...failures.map((error) => hostFault(error, config.nodes)), ...check(new Map())];
  // Loaded only when nodes are checked, to start quickly.
  const { preflight } = await import('../checks/preflight.ts');
  return await preflight(config, hosts, failures, report, {
    ...{ signal, desired, arbiter: arbiter.host, storeHost: arbiter.host, arbiterAway: arbiter.diagnostics },
    agents: {
      agents,
      library,
      judge: async (seen, equipped) => {
        await remember(seen);
        return check(seen, { equipped });
      },
    },
  });
};

/** Shows the connections as a step, because a host that is down costs seconds. A check reports those that failed. */
const connect = (config: ClusterConfig, report: Report, context: ActionEnvironment): Promise<OpenHosts> =>
  runStep(report, { id: 'check/connect', title: 'connect to the nodes' }, () => openHosts(config, context));

const beyondBudgetsOf = (config: ClusterConfig): readonly string[] => [
  ...(config.services.some((service) => stacksOfService(config, service).length > 0)
    ? ['Visitors of containers also wait for their start.']
    : []),
  ...(config.services.some(({ address }) => address.door?.name !== undefined)
    ? ['After the loss of a place, new visitors need up to 10 s more, and a browser that was on the site a minute.']
    : []),
];

/** Each service has its own limits: files and a database are handed over before the address. The longest one counts. */
export const budgetsOf = (config: ClusterConfig): readonly FaultBudget[] => {
  const limits = config.services.flatMap((service) =>
    service.server === undefined ? [] : [limitsOf(config, service)],
  );
  const [failover] = limits.toSorted((a, b) => b.budgetPlannedMs - a.budgetPlannedMs);
  if (failover === undefined) return [];
  return [
    { fault: 'return', ...wayBack(failover) },
    ...Object.entries(faultBudgets).map(([fault, budget]) => ({ fault, ...budget(failover) })),
  ].toSorted((a, b) => a.gapMs - b.gapMs);
};
