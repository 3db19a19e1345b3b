/** Executes a plan on the nodes: locks them, checks that the plan is still current, and records what a rollback needs. */
import type { ClusterConfig, SshConfig } from '../config/cluster-config.ts';
import { arbiterHost } from '../config/cluster-config.ts';
import { type Diagnostic, fault } from '../diagnostic/diagnostic.ts';
import { rememberedSource } from '../diagnostic/source-texts.ts';
import { archiveFolder, type ControllerFolder } from '../hosts/folder-content.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { followSlowness, mostSlowness, startDeadline } from '../hosts/slowness.ts';
import { makePlan } from '../plan/make-plan.ts';
import { namesUnreachable, type Observed } from '../plan/observed.ts';
import type { Plan } from '../plan/plan.ts';
import { settleStep } from '../plan/settle-step.ts';
import type { State } from '../plan/state.ts';
import { waves } from '../plan/step.ts';
import type { ApplyResult } from '../work/apply.ts';
import { observe } from '../work/observe.ts';
import { unconfirmed } from '../work/rollback-timer/timer-commands.ts';
import type { ActionContext } from './action-context.ts';
import { editedSince } from './edited-since.ts';
import { inWordsOfRollback, ofRollback } from './in-words-of-rollback.ts';
import { knownAgents } from './known-agents.ts';
import { type HeldLock, isOutdated, lockNodes } from './lock-nodes.ts';
import { lookAtArbiter, machinesOf } from './open-arbiter.ts';
import { hostFault, openHost } from './open-hosts.ts';
import { pageAsker } from './page-asker.ts';
import type { ClusterSnapshot } from './plan.ts';
import { version } from './version.ts';

export interface ApplyWork extends Omit<CarryOutWork, 'lock'> {
  readonly doing: HeldLock['holder']['doing'];
  /** How long to wait until another admin's command has finished. */
  readonly waitMs?: number;
  /** The state that the plan aims at, and when the admin was shown it (performance.now). Files that somebody has edited since then are not overwritten. */
  readonly shown?: { readonly atMs: number; readonly desired: State };
}

/** The nodes are read again if the admin's answer and the lock took longer. */
const longestUnreadMs = 1000;

export type Applied =
  /** Another command holds the lock, or the action was aborted while it waited. */
  | { readonly kind: 'locked'; readonly by: Diagnostic }
  /** The nodes were changed after the plan was made, by another apply or by hand (`edited` names the files): nothing was changed now. */
  | { readonly kind: 'outdated'; readonly edited: readonly string[] }
  | { readonly kind: 'carried out'; readonly result: ApplyResult };

/** @throws HostError when a node is lost before anything was changed */
export const applyPlan = async (work: ApplyWork, context: ActionContext): Promise<Applied> => {
  const lock = await lockNodes(work, { doing: work.doing, waitMs: work.waitMs ?? 0 }, context);
  if (!('release' in lock)) return { kind: 'locked', by: lock };
  const isOld = isOutdated(lock, work);
  const edited = isOld ? [] : await editedSinceShown(work, context);
  if (isOld || edited.length > 0) {
    await lock.release();
    return { kind: 'outdated', edited };
  }
  return { kind: 'carried out', result: await carryOut({ ...work, lock }, context) };
};

const editedSinceShown = async (
  { shown, config, hosts, observed }: ApplyWork,
  context: ActionContext,
): Promise<readonly string[]> =>
  shown === undefined || performance.now() - shown.atMs < longestUnreadMs
    ? []
    : await editedSince({ config, desired: shown.desired, hosts, observed }, context);

/** How long the nodes wait for relais before they undo everything; see --confirm-timeout. */
const confirmTimeoutMs = 90_000;

/** It must outlast a new login, which may take 90 s on a very slow host. No more: it is also how long a lockout lasts. */
const confirmTimeoutFor = (hosts: ReadonlyMap<string, Host>): number =>
  followSlowness(hosts.values())() > mostSlowness / 2 ? 2 * confirmTimeoutMs : confirmTimeoutMs;

interface CarryOutWork {
  readonly plan: Plan;
  readonly config: ClusterConfig;
  readonly hosts: ReadonlyMap<string, Host>;
  /** Logins of nodes that leave the cluster, because the file no longer has them. */
  readonly removedNodes?: readonly { readonly name: string; readonly ssh: SshConfig }[];
  /** The arbiter, when a step needs it. It is not locked, and nothing is rolled back there. */
  readonly arbiter?: Host;
  /** Folders of the sites on this machine, by path. */
  readonly folders: ReadonlyMap<string, ControllerFolder>;
  readonly lock: HeldLock;
  readonly observed: Observed;
  /** The state that the plan aims at. With it, the nodes are compared again after an undo. */
  readonly desired?: State;
  /** How long the nodes wait for relais before they undo everything. */
  readonly confirmTimeoutMs?: number;
  /** Text of the relais.yaml that matches the nodes afterwards; default: the one that was read. */
  readonly file?: string;
  /** For a rollback: the command that continues it. */
  readonly again?: string;
}

/** Adds a final health check, because an interrupted apply may be confirmed only when the cluster is healthy. */
const settling = (plan: Plan, config: ClusterConfig, missing: readonly string[]): Plan =>
  plan.steps.some(({ wave }) => wave === 'settle')
    ? plan
    : {
        ...plan,
        steps: waves.flatMap((wave) =>
          [...plan.steps, settleStep(config, missing)].filter((step) => step.wave === wave),
        ),
      };

const carryOut = async (work: CarryOutWork, context: ActionContext): Promise<ApplyResult> => {
  const { config, hosts, folders, lock } = work;
  // Loaded only when there is something to change, to start quickly.
  const [{ apply }, { openTransaction }, { changeTitles }, { planText }] = await Promise.all([
    import('../work/apply.ts'),
    import('../work/transaction.ts'),
    import('../plan/change-titles.ts'),
    import('../plan/plan-text.ts'),
  ]);
  const missing = namesUnreachable(config, work.observed);
  const cutOff = unconfirmed(work.observed);
  const plan = cutOff.length > 0 && lock.holder.doing === 'apply' ? settling(work.plan, config, missing) : work.plan;
  const { who, from, doing, file, id } = lock.holder;
  const explain = (error: HostError) => hostFault(error, machinesOf(config));
  const { again } = work;
  const inWords = (text: string): string => (again === undefined ? text : ofRollback(text, again));
  const steps = plan.steps.map(({ id: step, node, wave, title }) => ({ id: step, node, wave, title }));
  const watch = openTransaction({
    hosts,
    arbiter: work.arbiter,
    steps: plan.steps,
    texts: {
      about: {
        format: 'relais.history/1',
        ...{ id, doing, who, from, version, cluster: plan.cluster, file, missing, steps },
        changes: changeTitles(plan.differences),
        began: new Date().toISOString(),
      },
      file: work.file ?? rememberedSource(config.file) ?? '',
      plan: planText(plan, (_tone, text) => text),
    },
    lock,
    explain,
    openAnew: (name) => {
      const node = [...config.nodes, ...(work.removedNodes ?? [])].find((each) => each.name === name);
      return node && openHost(name, node.ssh, context, { connectTimeoutMs: 3000 });
    },
    confirmTimeoutMs: work.confirmTimeoutMs ?? confirmTimeoutFor(hosts),
    unconfirmed: cutOff,
    notAsBefore: () => lookAfterUndo(work, context),
    leaves: (text) => context.leaves?.(text && inWords(text)),
  });
  const applying = apply(plan, {
    config,
    hosts: work.arbiter === undefined ? hosts : new Map([...hosts, [arbiterHost, work.arbiter]]),
    archiveOf: (root) => {
      const folder = folders.get(root);
      if (folder === undefined) throw new Error(`The folder ${root} was not read.`);
      return archiveFolder(folder);
    },
    askPage: pageAsker(),
    explain,
    signal: context.signal,
    history: id,
    watch,
  });
  return await context.follow(again === undefined ? applying : inWordsOfRollback(applying, again));
};

/** Pacemaker may need this long until everything runs as before. */
const afterUndoMs = 60_000;

/** Compares the nodes with what the plan was made from. */
const lookAfterUndo = async (
  { config, desired, observed, hosts }: CarryOutWork,
  context: ActionContext,
): Promise<readonly string[]> => {
  if (desired === undefined) return [];
  const [{ compareWithBefore }, { askHealth }, { library }] = await Promise.all([
    import('../work/compare-with-before.ts'),
    import('../work/rollback-timer/health.ts'),
    knownAgents(config, context.env),
  ]);
  const open = async (name: string, host: Host): Promise<Host> => {
    const node = config.nodes.find((each) => each.name === name);
    return node === undefined ? host : await openHost(name, node.ssh, context, { connectTimeoutMs: 3000 });
  };
  const look = async (): Promise<readonly string[]> => {
    const nodes = new Map<string, Host>();
    try {
      // The apply may have cut its own connections.
      for (const [name, host] of hosts) if (observed.has(name)) nodes.set(name, await open(name, host));
      const differences = compareWithBefore(config, observed, await observe(nodes, desired, undefined, library));
      // The undo has cleared all earlier failures.
      const { view } = await askHealth(nodes.values());
      return [
        ...differences,
        ...(view?.failures ?? []).map(({ resource, node }) => `${node}: ${resource} does not run`),
      ];
    } catch (error) {
      // A node that does not answer is not known to be as before.
      if (error instanceof HostError) return [`${error.host} (unknown: ${error.detail.split('\n')[0]})`];
      throw error;
    } finally {
      for (const [name, host] of nodes) if (host !== hosts.get(name)) await host.close();
    }
  };
  for (const isOver = startDeadline(afterUndoMs, hosts.values()); ;) {
    const left = await look();
    if (left.length === 0 || isOver()) return left;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
};

interface Left {
  /** Differences that remain after an apply in which every step succeeded. */
  readonly differences: readonly string[];
  /** Limits of a Pacemaker that this apply has installed. */
  readonly diagnostics: readonly Diagnostic[];
}

/** Compares the nodes with the file again, after an apply. */
export const differencesLeft = async (snapshot: ClusterSnapshot, context: ActionContext): Promise<Left> => {
  const { config, desired, open, arbiter } = snapshot;
  const { library } = await knownAgents(config, context.env);
  const [observed, seen] = await Promise.all([
    observe(open.hosts, desired, context.signal, library),
    arbiter === undefined ? undefined : lookAtArbiter(config, arbiter, context),
  ]);
  const { plan, diagnostics } = makePlan(config, desired, observed, new Map(), 'none', seen);
  const isNew = [...snapshot.observed.values()].some(({ pacemaker }) => pacemaker === undefined);
  return {
    differences:
      plan?.differences.map(({ node, title }) => `${node}: ${title}`) ?? diagnostics.map(({ message }) => message),
    diagnostics: isNew ? diagnostics : [],
  };
};

export const alwaysOutdated = (file: string, times: number): Diagnostic =>
  fault('apply/outdated', {
    message: `Nothing was changed: other applies changed the nodes ${times} times while this one made its plan.`,
    remedy: `To see who applied them: relais history ${file}. Then run the same command again.`,
  });
