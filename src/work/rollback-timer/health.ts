/** Compares the cluster's health, as Pacemaker reports it, before and after a change. */
import type { CommandResult } from '../../command/command.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { isFenceDevice } from '../status/cluster-status.ts';
import { type ClusterView, clusterView } from '../status/queries/cluster-view.ts';

export interface Health {
  /** `well`: the cluster has quorum, and all enabled resources run. `none`: Pacemaker does not answer on any node. */
  readonly state: 'well' | 'unwell' | 'none';
  /** Primitives that are active on at least one node. */
  readonly active: ReadonlySet<string>;
  readonly view?: ClusterView;
}

export const readHealth = (views: readonly (ClusterView | undefined)[]): Health => {
  const seen = views.filter((view) => view !== undefined);
  const view = seen.find(({ quorate }) => quorate === 'yes') ?? seen[0];
  if (view === undefined) return { state: 'none', active: new Set() };
  // Fence devices do not matter for visitors. One is stopped if only its own target is left to run it.
  const serving = view.resources.filter((one) => !isFenceDevice(one));
  const active = new Set(serving.filter((one) => one.active.length > 0).map(({ id }) => id));
  const well =
    view.quorate === 'yes' &&
    serving.every(
      ({ id, trouble }) => trouble === 'disabled' || (active.has(id) && trouble !== 'failed' && trouble !== 'blocked'),
    );
  return { state: well ? 'well' : 'unwell', active, view };
};

/** Prints what a node stores. The view is left out, because it is soon outdated. */
export const printHealth = ({ state, active }: Health): string =>
  JSON.stringify({ state, active: [...active].toSorted() });

/** Returns undefined for invalid text. */
export const parseHealth = (text: string): Health | undefined => {
  try {
    const { state, active } = JSON.parse(text) as Partial<Record<string, unknown>>;
    if (state !== 'well' && state !== 'unwell' && state !== 'none') return undefined;
    return { state, active: new Set(Array.isArray(active) ? active.filter((id) => typeof id === 'string') : []) };
  } catch {
    return undefined;
  }
};

/** Describes what is worse than before, without a full stop. Returns undefined if nothing is. */
export const worseThan = (before: Health, now: Health): string | undefined => {
  if (before.state !== 'well') return undefined;
  if (now.view === undefined) return 'Pacemaker does not answer on any node';
  if (now.view.quorate === 'no') return 'the cluster has lost quorum';
  const known = new Set(now.view.resources.map(({ id }) => id));
  const stopped = [...before.active].filter((id) => known.has(id) && !now.active.has(id));
  return stopped.length === 0
    ? undefined
    : `${stopped.join(', ')} ran before, but ${stopped.length === 1 ? 'does' : 'do'} not run now`;
};

/** Ignores hosts that cannot be reached. */
export const askHealth = async (hosts: Iterable<Host>): Promise<Health> =>
  readHealth((await askAll(hosts)).map((answer) => answer && clusterView.read(answer)));

/**
 * Asks again if no node answered and a query timed out. A busy node must not be mistaken for a missing cluster,
 * because relais would then change it without a rollback timer.
 */
export const askHealthPatiently = async (hosts: readonly Host[], limitMs: number): Promise<Health> => {
  for (const began = performance.now(); ;) {
    const answers = await askAll(hosts);
    const health = readHealth(answers.map((answer) => answer && clusterView.read(answer)));
    const isLate = answers.some((answer) => answer?.exitCode === timedOut);
    if (health.state !== 'none' || !isLate || performance.now() - began > limitMs) return health;
  }
};

/** Exit code of timeout(1). */
const timedOut = 124;

const askAll = (hosts: Iterable<Host>): Promise<readonly (CommandResult | undefined)[]> =>
  Promise.all(
    [...hosts].map(async (host) => {
      try {
        return await host.run(clusterView.ask);
      } catch (error) {
        if (error instanceof HostError) return undefined;
        throw error;
      }
    }),
  );
