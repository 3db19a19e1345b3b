/** Locks the nodes for a command, and detects whether they changed since they were read. */

import { randomBytes } from 'node:crypto';
import { hostname, userInfo } from 'node:os';
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import { acceptsLogin } from '../hosts/accepts-login.ts';
import type { Host } from '../hosts/host.ts';
import type { Observed } from '../plan/observed.ts';
import { stream } from '../progress/progress.ts';
import type { LockHolder } from '../work/lock/lock-holder.ts';
import { applyId, type Lock, takeLock } from '../work/lock/take-lock.ts';
import type { ActionContext } from './action-context.ts';

interface Looked {
  readonly config: ClusterConfig;
  readonly hosts: ReadonlyMap<string, Host>;
  readonly observed: Observed;
}

/** @returns the lock, or a diagnostic that names its holder. @throws HostError when a node is lost */
export const lockNodes = async (
  { config, hosts, observed }: Looked,
  { doing, waitMs }: { readonly doing: HeldLock['holder']['doing']; readonly waitMs: number },
  context: ActionContext,
): Promise<HeldLock | Diagnostic> => {
  const seen = [...observed.values()].flatMap(({ lastApply }) => lastApply?.id ?? []);
  return await holdLock(hosts, { doing, file: config.file, seen, waitMs }, context);
};

/** Whether another apply changed the nodes after they were read. */
export const isOutdated = (lock: HeldLock, { observed }: Looked): boolean =>
  [...observed].some(([node, { lastApply }]) => lock.newest.get(node) !== (lastApply?.id ?? ''));

type Doing = LockHolder['doing'];

export interface HeldLock<Work extends Doing = 'apply' | 'rollback'> extends Lock {
  readonly holder: LockHolder & { readonly doing: Work };
}

interface LockWish<Work> {
  readonly doing: Work;
  readonly file: string;
  /** Ids of the applies that are recorded on the nodes. */
  readonly seen: readonly string[];
  readonly waitMs: number;
}

/** @throws HostError when a node is lost. */
const holdLock = async <Work extends Doing>(
  hosts: ReadonlyMap<string, Host>,
  { doing, file, seen, waitMs }: LockWish<Work>,
  context: ActionContext,
): Promise<HeldLock<Work> | Diagnostic> => {
  const id = applyId(new Date(), randomBytes(2).toString('hex'), seen);
  const holder = { who: login(), from: hostname(), doing, file, id };
  const taken = await context.follow(
    stream((report) =>
      takeLock(hosts, holder, { waitMs, onWait: (text) => report({ kind: 'said', text }), signal: context.signal }),
    ),
  );
  return 'release' in taken ? { ...taken, holder } : taken;
};

/**
 * Locks only the nodes that can be reached, for work that does not need all of them. Whether it may continue without the others is
 * checked later.
 */
export const lockReached = async <Work extends Doing>(
  hosts: ReadonlyMap<string, Host>,
  { file }: ClusterConfig,
  { doing, waitMs }: { readonly doing: Work; readonly waitMs: number },
  context: ActionContext,
): Promise<HeldLock<Work> | Diagnostic> => {
  const reached = await Promise.all(
    [...hosts].map(async ([name, host]) => ((await acceptsLogin(host, context.signal)) ? [[name, host] as const] : [])),
  );
  return await holdLock(new Map(reached.flat()), { doing, file, seen: [], waitMs }, context);
};

/** Returns the admin's login, also under sudo. */
const login = (): string => {
  try {
    return process.env.SUDO_USER ?? userInfo().username;
  } catch {
    return String(process.getuid?.() ?? 'unknown');
  }
};
