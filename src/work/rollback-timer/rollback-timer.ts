/**
 * Rolls an apply back unless it is confirmed. Before the first step that can cut off the admin or the cluster, each node sets a timer.
 * The running apply postpones the timers. At the end it opens new connections and checks that the cluster is as healthy as before.
 * If not, everything is rolled back by the apply, or by the timers on nodes that it cannot reach.
 */
import type { CommandResult } from '../../command/command.ts';
import { type Host, HostError } from '../../hosts/host.ts';
import { followSlowness, startDeadline } from '../../hosts/slowness.ts';
import type { Step } from '../../plan/step.ts';
import type { Report } from '../../progress/progress.ts';
import { askHealth, askHealthPatiently, type Health, parseHealth, printHealth, worseThan } from './health.ts';
import {
  askedHealth,
  askTimerState,
  disarm,
  putOff,
  readTimerState,
  rollBackNow,
  setRollbackTimer,
  type TimerState,
  type Unconfirmed,
} from './timer-commands.ts';

interface RollbackTimerOptions {
  readonly id: string;
  /** All steps of the plan. */
  readonly steps: readonly Step[];
  readonly hosts: ReadonlyMap<string, Host>;
  /** Opens a new connection, or returns undefined for a host without its own connection. @throws HostError */
  readonly openAnew: (node: string) => Promise<Host> | undefined;
  readonly confirmTimeoutMs: number;
  /** Earlier applies that were not confirmed, oldest first. */
  readonly carried: readonly Unconfirmed[];
}

export interface RollbackTimer {
  readonly isTimerSet: () => boolean;
  /** Tells whether the cluster was healthy when the apply began. */
  readonly wasWell: () => boolean;
  /** Called before each wave. @returns a reason not to start it, without a full stop. @throws HostError */
  readonly before: (steps: readonly Step[], report: Report) => Promise<string | undefined>;
  /** Sets the timers if they are not set, so that everything can be undone. @returns the problem, without a full stop. @throws HostError */
  readonly set: (report: Report) => Promise<string | undefined>;
  /** Checks that each node accepts a new connection. @returns the problem, without a full stop */
  readonly wayIn: () => Promise<string | undefined>;
  /** Returns what is worse than before the apply. Gives the cluster some time to recover. */
  readonly worse: () => Promise<string | undefined>;
  /** Confirms the apply through new connections. @returns why a node could not be confirmed, without a full stop */
  readonly confirm: () => Promise<string | undefined>;
  /** Undoes everything, or waits until the nodes have done it themselves. */
  readonly rollBack: (why: string, report: Report) => Promise<RolledBack>;
  readonly close: () => void;
}

interface RolledBack {
  /** Nodes where another apply continued from this one. Nothing is undone there. */
  readonly takenOver: readonly string[];
  /** Nodes that did not answer any more. */
  readonly unknown: readonly string[];
  /** Errors of nodes that could not undo everything. */
  readonly failed: readonly { readonly node: string; readonly output: string }[];
  /** A remaining problem that the cluster did not have before the apply, without a full stop. */
  readonly worse: string | undefined;
}

/** The longest time between two signs of life. */
const mostBeatMs = 10_000;

/** A busy node can take this long to accept a connection. */
const wayInLimitMs = 10_000;

/** Time for the cluster to finish its current actions. */
const patienceMs = 30_000;

const pauseMs = 500;

export const openRollbackTimer = ({
  id,
  steps: all,
  hosts,
  openAnew,
  confirmTimeoutMs,
  carried,
}: RollbackTimerOptions): RollbackTimer => {
  let health: Health = { state: 'none', active: new Set() };
  let beat: NodeJS.Timeout | undefined;
  let beating: Promise<unknown> = Promise.resolve();
  let isTimerSet = false;
  let isAsked = false;
  const close = (): void => clearInterval(beat);
  const everywhere = <T>(runStep: (host: Host) => Promise<T>): Promise<readonly (T | HostError)[]> =>
    Promise.all(
      [...hosts.values()].map((host) =>
        runStep(host).catch((error: unknown) => {
          if (error instanceof HostError) return error;
          throw error;
        }),
      ),
    );
  /** Sets the timers. If one node fails to do so, the apply stops. */
  const arm = async (report: Report): Promise<string | undefined> => {
    const seconds = Math.round(confirmTimeoutMs / 1000);
    isTimerSet = true;
    const answers = await everywhere((host) =>
      host.run(
        setRollbackTimer({
          id,
          seconds,
          carried: carried.map((old) => old.id),
          health: printHealth(health),
          steps: all,
        }),
      ),
    );
    for (const answer of answers) if (answer instanceof HostError) throw answer;
    const failed = [...hosts.keys()].filter((_, at) => (answers[at] as CommandResult).exitCode !== 0);
    if (failed.length > 0) return `${failed.join(', ')} could not set the rollback timer`;
    beat = setInterval(
      () => {
        beating = everywhere((host) => host.run(putOff(id)));
      },
      Math.min(mostBeatMs, confirmTimeoutMs / 3),
    );
    report({
      kind: 'said',
      text: `From now on, the nodes undo this apply by themselves if they lose contact with it for ${seconds} s.`,
    });
    return await takeOver();
  };
  /** Removes the timers of earlier applies, because this apply's rollback includes theirs. */
  const takeOver = async (): Promise<string | undefined> => {
    for (const old of carried) {
      const answers = await everywhere((host) => host.run(disarm(old.id)));
      const ended = (exitCode: number): readonly string[] =>
        [...hosts.keys()].filter((_, at) => (answers[at] as CommandResult | undefined)?.exitCode === exitCode);
      const [busy, done] = [ended(3), ended(4).filter((node) => old.nodes.includes(node))];
      const what = `the changes of the apply ${old.id}`;
      if (busy.length > 0) return `${busy.join(', ')} ${is(busy)} undoing ${what} right now`;
      // Nodes that had undone it before the plan was made are no problem: the plan knows their state.
      if (done.length > 0) return `${done.join(', ')} ${has(done)} undone ${what} in the meantime`;
    }
    return undefined;
  };
  /** Returns the cluster's health before the first unconfirmed apply. */
  const healthThen = async (): Promise<Health | undefined> => {
    const [oldest] = carried;
    if (oldest === undefined) return undefined;
    const answers = await everywhere((host) => host.run(askedHealth(oldest.id)));
    return answers
      .map((answer) => (answer instanceof HostError ? undefined : parseHealth(answer.stdout)))
      .find((then) => then !== undefined);
  };
  /** Runs something through a new connection. */
  const anew = async <T>(host: Host, runStep: (fresh: Host) => Promise<T>): Promise<T> => {
    const opening = openAnew(host.name);
    if (opening === undefined) return await runStep(host);
    const fresh = await opening;
    try {
      return await runStep(fresh);
    } finally {
      await fresh.close();
    }
  };
  return {
    isTimerSet: () => isTimerSet,
    wasWell: () => health.state === 'well',
    before: async (steps, report) => {
      if (isTimerSet || (carried.length === 0 && all.every(({ risk }) => risk === undefined))) return undefined;
      if (!isAsked) health = (await healthThen()) ?? (await askHealthPatiently([...hosts.values()], patienceMs));
      isAsked = true;
      const risky = steps.some(({ risk }) => risk === 'admin' || (risk === 'cluster' && health.state === 'well'));
      return risky || carried.length > 0 ? await arm(report) : undefined;
    },
    set: async (report) => (isTimerSet ? undefined : await arm(report)),
    wayIn: () =>
      within(wayInLimitMs, hosts.values(), async () =>
        lockedOut(await everywhere((host) => anew(host, async () => {})), hosts),
      ),
    worse: () => within(patienceMs, hosts.values(), async () => worseThan(health, await askHealth(hosts.values()))),
    confirm: async () => {
      close();
      await beating;
      // Postpones all timers, so that no node rolls back during the confirmation.
      await everywhere((host) => host.run(putOff(id)));
      const answers = await everywhere((host) => anew(host, (fresh) => fresh.run(disarm(id))));
      const late = [...hosts.keys()].filter((_, at) => {
        const answer = answers[at];
        return answer !== undefined && !(answer instanceof HostError) && answer.exitCode !== 0;
      });
      if (late.length > 0) return `${late.join(', ')} had already started to undo everything`;
      return lockedOut(answers, hosts);
    },
    rollBack: async (why, report) => {
      close();
      const answers = await everywhere((host) => host.run(rollBackNow(id, why), { whenLost: 'finish' }));
      const lost = [...hosts.values()].filter((_, at) => answers[at] instanceof HostError);
      const came = await waitForTimers(
        lost,
        { id, openAnew, limitMs: confirmTimeoutMs + patienceMs * followSlowness(lost)() },
        report,
      );
      const failed = [...hosts.keys()].flatMap((node, at) => {
        const answer = answers[at];
        const isBad = answer !== undefined && !(answer instanceof HostError) && answer.exitCode !== 0;
        return isBad ? [{ node, output: answer.stderr.trim() }] : [];
      });
      const rest = reachable(hosts, lost);
      const worse =
        rest.length === 0
          ? undefined
          : await within(2 * patienceMs, rest, async () => worseThan(health, await askHealth(rest)));
      const inState = (state: TimerState): readonly string[] =>
        lost.flatMap(({ name }, at) => (came[at] === state ? [name] : []));
      return { takenOver: inState('taken over'), unknown: inState('waiting'), failed, worse };
    },
    close,
  };
};

const is = (nodes: readonly string[]): string => (nodes.length === 1 ? 'is' : 'are');

const has = (nodes: readonly string[]): string => (nodes.length === 1 ? 'has' : 'have');

const reachable = (hosts: ReadonlyMap<string, Host>, lost: readonly Host[]): readonly Host[] =>
  [...hosts.values()].filter((host) => !lost.includes(host));

const lockedOut = (answers: readonly unknown[], hosts: ReadonlyMap<string, Host>): string | undefined => {
  const shut = [...hosts.keys()].filter((_, at) => answers[at] instanceof HostError);
  return shut.length === 0
    ? undefined
    : `${shut.join(', ')} no longer ${shut.length === 1 ? 'accepts' : 'accept'} new connections`;
};

/** Asks again until there is no problem, or until the time is over. @returns the remaining problem */
const within = async (
  limitMs: number,
  hosts: Iterable<Host>,
  ask: () => Promise<string | undefined>,
): Promise<string | undefined> => {
  const isOver = startDeadline(limitMs, hosts);
  for (;;) {
    const wrong = await ask();
    if (wrong === undefined || isOver()) return wrong;
    await pause();
  }
};

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, pauseMs));

interface Waiting {
  readonly id: string;
  /** Opens a new connection, or returns undefined for a host without its own connection. @throws HostError */
  readonly openAnew: (node: string) => Promise<Host> | undefined;
  readonly limitMs: number;
}

/** @returns the state of each node at the end of the wait */
const waitForTimers = async (
  lost: readonly Host[],
  { id, openAnew, limitMs }: Waiting,
  report: Report,
): Promise<readonly TimerState[]> => {
  if (lost.length === 0) return [];
  const names = lost.map(({ name }) => name).join(', ');
  report({
    kind: 'said',
    text: `Lost the connection to ${names}. The rollback timer there undoes the changes. Waiting for it.`,
  });
  const deadline = performance.now() + limitMs;
  return await Promise.all(
    lost.map(async ({ name }) => {
      for (;;) {
        const timerState = await fingerprintOf(name, id, openAnew);
        if (timerState !== 'waiting' || performance.now() >= deadline) return timerState;
        await pause();
      }
    }),
  );
};

const fingerprintOf = async (name: string, id: string, openAnew: Waiting['openAnew']): Promise<TimerState> => {
  try {
    const fresh = await openAnew(name);
    if (fresh === undefined) return 'waiting';
    const answer = await fresh.run(askTimerState(id));
    await fresh.close();
    return readTimerState(answer.stdout);
  } catch (error) {
    if (error instanceof HostError) return 'waiting';
    throw error;
  }
};
