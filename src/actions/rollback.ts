/** Undoes applies with the backups on the nodes. */

import path from 'node:path';
import { fileWord, quote } from '../command/quote.ts';
import type { ClusterConfig } from '../config/cluster-config.ts';
import { type Diagnostic, fault, note, warning } from '../diagnostic/diagnostic.ts';
import { type Host, HostError } from '../hosts/host.ts';
import { desiredState } from '../plan/desired.ts';
import { liveCib } from '../plan/live-cib.ts';
import type { Observed } from '../plan/observed.ts';
import { isEmpty, type Plan } from '../plan/plan.ts';
import type { State } from '../plan/state.ts';
import { subjects } from '../subjects/subject-list.ts';
import type { ApplyResult } from '../work/apply.ts';
import { askHosts, findEntry, type HistoryEntry, mergeHistory } from '../work/history/list-history.ts';
import { observe } from '../work/observe.ts';
import { stoppingNodes } from '../work/rollback/compare-with-backup.ts';
import { type Found, findRollback, type MembersChanged, membersChanged } from '../work/rollback/find-rollback.ts';
import { cibUndo } from '../work/rollback/kept-entry.ts';
import { rollbackPlan } from '../work/rollback/rollback-plan.ts';
import type { ActionContext, ActionEnvironment } from './action-context.ts';
import { type Applied, applyPlan } from './apply.ts';
import { noSuchApply } from './history.ts';
import { knownAgents } from './known-agents.ts';
import { hostFault, openHosts } from './open-hosts.ts';
import { predictImpact } from './predict-impact.ts';
import { specOfText } from './read-config.ts';

/** Keeps the hosts open until it is disposed. */
export interface PlannedRollback extends AsyncDisposable {
  /** Absent when nothing can be undone, or the action was aborted. */
  readonly rollback?: Rollback;
  /** A fault prevents the rollback. */
  readonly diagnostics: readonly Diagnostic[];
}

export interface Rollback {
  readonly plan: Plan;
  /** The oldest apply that is undone. */
  readonly target: HistoryEntry;
  /** An older apply that a further rollback could undo. */
  readonly older?: number | undefined;
  /** The config that matches the nodes afterwards. */
  readonly config: ClusterConfig;
  /** Text of that config; '' when there was no cluster. */
  readonly file: string;
  readonly observed: Observed;
  readonly hosts: ReadonlyMap<string, Host>;
  /** The state for which the nodes were read. */
  readonly desired: State;
}

const without = (diagnostics: readonly Diagnostic[]): PlannedRollback => ({
  diagnostics,
  [Symbol.asyncDispose]: async () => {},
});

/** Predicts the changes of a rollback and their impact on services. Changes nothing. @param which number or id of the oldest apply to undo */
export const planRollback = async (
  which: string,
  config: ClusterConfig,
  context: ActionEnvironment,
): Promise<PlannedRollback> => {
  const { hosts, failures, close } = await openHosts(config, context);
  const end = async (diagnostics: readonly Diagnostic[]): Promise<PlannedRollback> => {
    await close();
    return without(context.signal.aborted ? [] : diagnostics);
  };
  if (failures.length > 0 || context.signal.aborted) {
    return await end([...failures.map((error) => hostFault(error, config.nodes)), nodesMissing(config)]);
  }
  try {
    const { rollback, diagnostics } = await findChanges(which, config, hosts, context);
    return context.signal.aborted ? await end([]) : { rollback, diagnostics, [Symbol.asyncDispose]: close };
  } catch (error) {
    const ended = await end(error instanceof HostError ? [hostFault(error, config.nodes)] : []);
    if (error instanceof HostError || context.signal.aborted) return ended;
    throw error;
  }
};

interface RollbackWork {
  /** How long to wait until another admin's command has finished. */
  readonly waitMs?: number;
  /** How long the nodes wait for relais before they undo everything. */
  readonly confirmTimeoutMs?: number;
  /** When the admin was shown the rollback (performance.now). */
  readonly shownAtMs: number;
}

type RolledBack =
  | Exclude<Applied, { readonly kind: 'carried out' }>
  | {
      readonly kind: 'carried out';
      readonly result: ApplyResult;
      /** Differences to the earlier state that remain although every step succeeded. */
      readonly remaining: readonly string[];
    };

/** @param config of the current file. @throws HostError when a node is lost before the first change or during the final check */
export const carryOutRollback = async (
  rollback: Rollback,
  config: ClusterConfig,
  { shownAtMs, ...work }: RollbackWork,
  context: ActionContext,
): Promise<RolledBack> => {
  const again = rollbackCommand(rollback);
  const { desired, ...found } = rollback;
  const shown = { atMs: shownAtMs, desired };
  const applied = await applyPlan({ ...found, ...work, shown, folders: new Map(), again, doing: 'rollback' }, context);
  if (applied.kind !== 'carried out') return applied;
  const { result } = applied;
  if (result.outcome !== 'done') return { ...applied, remaining: [] };
  const left = await findChanges(rollback.target.about.id, config, rollback.hosts, context);
  const differences = left.rollback?.plan.differences ?? [];
  return { ...applied, remaining: differences.map(({ node, title }) => `${node}: ${title}`) };
};

/** The command that continues an interrupted rollback. */
export const rollbackCommand = ({ plan, target }: Pick<Rollback, 'plan' | 'target'>): string =>
  `relais rollback ${target.about.id}${fileWord(plan.file)}`;

const nodesMissing = ({ place }: ClusterConfig): Diagnostic =>
  fault('rollback/nodes-missing', {
    message: 'Nothing was changed: a rollback needs all nodes, and some can’t be reached.',
    remedy: 'Fix the problem of each node above, then run the same command again.',
    place,
  });

/** Compares the backups on the nodes with their current state. @throws HostError when a node is lost */
const findChanges = async (
  which: string,
  config: ClusterConfig,
  hosts: ReadonlyMap<string, Host>,
  context: ActionEnvironment,
): Promise<Pick<PlannedRollback, 'rollback' | 'diagnostics'>> => {
  const entries = mergeHistory(await askHosts(hosts));
  const target = findEntry(entries, which);
  if (target === undefined) return { diagnostics: [noSuchApply(which, entries, config.file)] };
  const found = await findRollback(hosts, entries, target);
  const then =
    found.file === undefined || found.file === '' ? undefined : await specOfText(found.file, config.file, context);
  // Without the earlier file, its services are unknown.
  const inForce = then ?? { ...config, services: [] };
  const desired = desiredState(inForce);
  const { library } = await knownAgents(inForce, context.env);
  const observed = await observe(hosts, desired, context.signal, library);
  const refused = [...refusals(found, observed, config.file), ...(await refusalsOfSubjects(found, hosts))];
  if (refused.length > 0) return { diagnostics: refused };
  const live = liveCib(config, observed);
  const plan = rollbackPlan({
    config: inForce,
    desired,
    observed,
    changes: found.changes,
    corosyncConf: [...found.corosyncConfs.values()][0],
    live,
    cib: live === undefined ? [] : cibUndo(live.cib.configuration, found.cibSteps),
  });
  const predicted = isEmpty(plan)
    ? { plan, diagnostics: [] }
    : await predictImpact(plan, { config: inForce, desired, observed, hosts }, context);
  const gone = [...found.changes].flatMap(([node, changes]) =>
    changes.flatMap(({ change, entry }) => (change === 'gone' ? [contentGone(node, entry.name)] : [])),
  );
  return {
    rollback: {
      plan: asUndone(predicted.plan),
      older: entries.find(({ number }) => number === target.number + 1)?.number,
      target,
      config: inForce,
      file: found.file ?? '',
      observed,
      hosts,
      desired,
    },
    diagnostics: [
      ...predicted.diagnostics,
      ...gone,
      ...keyStays(found.keys.stay, config.file),
      ...unfinishedBefore(entries, target),
      ...packagesStay(entries, target),
    ],
  };
};

const refusalsOfSubjects = async ({ changes }: Found, hosts: ReadonlyMap<string, Host>): Promise<Diagnostic[]> => {
  const pathsTo = (wanted: 'add' | 'remove'): ReadonlySet<string> =>
    new Set([...changes.values()].flat().flatMap(({ change, entry }) => (change === wanted ? entry.name : [])));
  const paths = { add: pathsTo('add'), remove: pathsTo('remove') };
  const found = subjects.map(async ({ refusesRollback }) => await refusesRollback?.(paths, [...hosts.values()]));
  return (await Promise.all(found)).flatMap((each) => each ?? []);
};

/** A rollback is expected to remove what the apply added. Only the loss of the cluster, its quorum or its fencing needs `--allow`. */
const asUndone = (plan: Plan): Plan => {
  if (plan.impact === undefined) return plan;
  const needs = plan.impact.needs.filter(({ allow }) => allow === 'stop:cluster' || allow.startsWith('lose:'));
  return { ...plan, impact: { ...plan.impact, needs } };
};

const contentGone = (node: string, link: string): Diagnostic =>
  fault('rollback/content-gone', {
    message: `${node} no longer has the earlier version of ${link}: it stores only the newest few.`,
    remedy: 'Undo fewer applies (see relais history), or copy the old content with relais apply.',
    host: node,
  });

const packagesStay = (entries: readonly HistoryEntry[], target: HistoryEntry): readonly Diagnostic[] => {
  const installed = entries
    .filter(({ number }) => number <= target.number)
    .flatMap(({ about }) => about.steps.filter(({ id }) => id.endsWith('/packages')));
  return installed.length === 0
    ? []
    : [
        note('rollback/packages-stay', {
          message: 'Packages that were installed since then stay installed. Their configuration by relais is undone.',
          remedy: 'Remove them with apt-get purge, if nothing else needs them.',
        }),
      ];
};

const unfinished: readonly HistoryEntry['state'][] = ['cut off', 'failed', 'interrupted'];

/**
 * Warns when the apply had continued interrupted ones: their changes stay.
 * @param entries all applies, newest first
 */
export const unfinishedBefore = (entries: readonly HistoryEntry[], target: HistoryEntry): readonly Diagnostic[] => {
  const older = entries.filter(({ number }) => number > target.number);
  const first = older.findIndex(({ state }) => !unfinished.includes(state));
  const parts = older.slice(0, first === -1 ? older.length : first);
  const last = parts.at(-1);
  if (last === undefined) return [];
  const isOne = parts.length === 1;
  const named = parts.map(({ about, state }) => `${about.id}, ${state}`).join('; ');
  return [
    warning('rollback/part-stays', {
      message: `${target.about.id} continued ${isOne ? 'an apply that had not finished' : `${parts.length} applies that had not finished`} (${named}). This rollback does not undo the changes of ${isOne ? 'that one' : 'those'}.`,
      remedy: `To undo ${isOne ? 'it' : 'them'}, too: relais rollback ${last.about.id}`,
    }),
  ];
};

/** @param file as the admin typed it. @returns faults that prevent the rollback */
export const refusals = (
  found: Pick<Found, 'changes' | 'corosyncConfs' | 'earlier' | 'file' | 'keys'>,
  observed: Observed,
  file: string,
): readonly Diagnostic[] => {
  const confs = [...found.corosyncConfs].map(([node, former]) => ({
    former,
    now: observed.get(node)?.corosyncConf ?? '',
  }));
  const running = [...observed].filter(([, { units }]) => units.pacemaker).map(([node]) => node);
  const changed = membersChanged(confs, stoppingNodes(found.changes), running);
  if (changed !== undefined) return [otherMembers(changed, found, file)];
  return found.keys.lost.length === 0 ? [] : [noKey(found, file)];
};

/** A rollback never restores an old cluster key. @param nodes that had another key then */
export const keyStays = (nodes: readonly string[], file: string): readonly Diagnostic[] =>
  nodes.length === 0
    ? []
    : [
        note('rollback/key-stays', {
          message: 'The current cluster key stays: relais never restores an old key.',
          remedy: `To create a new key: relais rotate-key${fileWord(file)}`,
        }),
      ];

const otherMembers = (
  { joined, left }: MembersChanged,
  found: Pick<Found, 'earlier' | 'file'>,
  file: string,
): Diagnostic =>
  fault('rollback/members-changed', {
    message: `Nothing was changed: since then, ${[...told(left, 'left'), ...told(joined, 'joined')].join(', and ')} the cluster. A rollback restores files, but can't add or remove nodes.`,
    remedy:
      asApply(found, file) ??
      `The earlier file is unknown. Write the nodes that you want into ${file}, then: relais apply${fileWord(file)}`,
  });

const told = (nodes: readonly string[], what: string): readonly string[] =>
  nodes.length === 0 ? [] : [`${nodes.join(', ')} ${what}`];

const noKey = (found: Pick<Found, 'earlier' | 'file' | 'keys'>, file: string): Diagnostic =>
  fault('rollback/no-key', {
    message: `Nothing was changed: ${found.keys.lost.join(', ')} had a cluster key then, and has none now. relais never restores an old key.`,
    remedy: asApply(found, file) ?? `To create a new key: relais apply${fileWord(file)}`,
  });

/** Saves the earlier file next to the current one, because its relative paths start there. */
const asApply = ({ earlier, file: text }: Pick<Found, 'earlier' | 'file'>, file: string): string | undefined => {
  if (earlier === undefined || text === undefined || text === '') return undefined;
  // A shell empties its output file before relais reads it.
  const name = path.basename(file) === 'before.yaml' ? `before-${earlier.number}.yaml` : 'before.yaml';
  const before = quote(path.join(file === '-' ? '.' : path.dirname(file), name));
  return `Apply the earlier file: relais history show ${earlier.number}${fileWord(file)} --file > ${before} && relais apply ${before}`;
};
