/** The prediction of Pacemaker's scheduler: where resources run, what it would do, and where they run afterwards. */

export interface Transition {
  readonly kind: 'transition';
  /** Nodes whose state is unknown, so they may still run resources. */
  readonly unclean: readonly string[];
  /** The nodes of each resource before the actions. Stopped resources have none. */
  readonly before: readonly ActiveResource[];
  /** Actions on resources and nodes, in the scheduler's order. */
  readonly actions: readonly TransitionAction[];
  /** The single operations in a possible order, with probes and monitors. */
  readonly operations: readonly TransitionOperation[];
  /** Failures that are cleared during the transition. Pacemaker then decides again about the remaining actions. */
  readonly forgets: readonly ForgottenFailure[];
  readonly after: readonly ActiveResource[];
}

export interface ActiveResource {
  /** The id without the instance of a clone. */
  readonly resource: string;
  /** Its nodes. For a clone, the nodes of all instances. */
  readonly nodes: readonly string[];
}

export interface ForgottenFailure {
  readonly resource: string;
  readonly node: string;
}

/** `other` is an unknown action. Its name is in `word`. */
export type ActionKind =
  'start' | 'stop' | 'move' | 'restart' | 'recover' | 'reload' | 'promote' | 'demote' | 'fence' | 'other';

export interface TransitionAction {
  readonly kind: ActionKind;
  /** The original name: `start`, `re-promote`, `migrate`, `Fence (reboot)`, … */
  readonly word: string;
  /** The id without the instance of a clone, or '' for an action on a node. */
  readonly resource: string;
  /** Its node before the action. */
  readonly from?: string;
  /** Its node after the action. */
  readonly to?: string;
  /** The role of a promotable resource. */
  readonly role?: string;
  readonly nextRole?: string;
  /** The scheduler's reason. */
  readonly reason?: string;
  /** `blocked`: the action is necessary, but not possible. */
  readonly hindered?: 'blocked';
}

export interface TransitionOperation {
  /** The id without the instance of a clone. */
  readonly resource: string;
  /** `start`, `stop`, `monitor`, `promote`, `delete`, … */
  readonly task: string;
  readonly node: string;
  /** Interval of a recurring monitor. Missing for single operations. */
  readonly intervalMs?: number;
}

/** Joins two transitions. The second starts with the result of the first. */
export const inSequence = (first: Transition, second: Transition): Transition => ({
  kind: 'transition',
  unclean: first.unclean,
  before: first.before,
  actions: joined(first.actions, second.actions),
  operations: [...first.operations, ...second.operations],
  forgets: [...first.forgets, ...second.forgets],
  after: second.after,
});

/** Joins a stop and a later start to a restart on the same node, or to a move. */
const joined = (
  first: readonly TransitionAction[],
  second: readonly TransitionAction[],
): readonly TransitionAction[] => {
  const stops = first.filter(({ kind, hindered }) => kind === 'stop' && hindered === undefined);
  const starts = second.filter(({ kind, hindered }) => kind === 'start' && hindered === undefined);
  const startOf = new Map<TransitionAction, TransitionAction>();
  const pair = (fits: (stop: TransitionAction, start: TransitionAction) => boolean): void => {
    for (const start of starts.filter((each) => ![...startOf.values()].includes(each))) {
      const stop = stops.find((each) => !startOf.has(each) && each.resource === start.resource && fits(each, start));
      if (stop !== undefined) startOf.set(stop, start);
    }
  };
  pair((stop, start) => stop.from === start.to);
  pair(() => true);
  const begun = new Set(startOf.values());
  return [...first.map((each) => again(each, startOf.get(each))), ...second.filter((each) => !begun.has(each))];
};

const again = (stop: TransitionAction, start: TransitionAction | undefined): TransitionAction => {
  if (start === undefined) return stop;
  const kind = stop.from === start.to ? 'restart' : 'move';
  return { ...stop, kind, word: kind, to: start.to };
};
