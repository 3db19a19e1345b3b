/** The impact of an apply on visitors, as text that people see before the apply. */
import type { TransitionAction } from '../../formats/transition/transition.ts';
import type { ExpectedGap } from './expected-gap.ts';
import type { FencingGrade } from './fencing-grade.ts';

export interface Impact {
  readonly prediction: PredictionKind;
  /** Services in the order of the file, then removed ones, other resources, nodes and the cluster. Only those with an effect. */
  readonly effects: readonly Effect[];
  /** Effects that the admin must allow by name: `stop:web`, `lose:quorum`, `lose:fencing`. */
  readonly needs: readonly Need[];
  /** The fencing grade before and after the apply. Absent with only one node. */
  readonly fencing?: { readonly before?: FencingGrade; readonly after: FencingGrade };
  /** The predicted actions of Pacemaker. */
  readonly actions: readonly TransitionAction[];
}

/** asked: from Pacemaker. needless: the plan changes nothing for Pacemaker. nothing-runs: no cluster runs yet. failed: Pacemaker did not answer. */
export type PredictionKind = 'asked' | 'needless' | 'nothing-runs' | 'failed';

export interface Effect {
  readonly of: 'service' | 'site' | 'resource' | 'node' | 'cluster';
  /** The name of a service, site or node, the ID of a resource, or `the cluster`. */
  readonly name: string;
  /** stops: permanently. interrupted: for a short time. */
  readonly effect: 'stops' | 'interrupted' | 'starts' | 'unnoticed';
  /** The single effects: "the address moves from one to two". */
  readonly says: readonly string[];
  /** Absent if nothing is interrupted, or if the gap is unknown. */
  readonly gap?: ExpectedGap;
}

export interface Need {
  readonly allow: string;
  /** A sentence without its full stop. */
  readonly why: string;
}

/** Joins names for a sentence. */
export const joinNames = (names: readonly string[]): string => names.join(', ');

/** The nodes on which actions happen, each once. */
export const nodesIn = (actions: readonly TransitionAction[]): readonly string[] =>
  [
    ...new Set(actions.flatMap(({ from, to }) => (from === undefined ? (to === undefined ? [] : [to]) : [from]))),
  ].toSorted();

/** The effects that the admin has confirmed or allowed before an apply. */
export interface Consent {
  /** `yes`: all interruptions are confirmed. */
  readonly interruptions: 'yes' | 'ask';
  /** Allowed by name: `stop:web`. */
  readonly allowed: readonly string[];
}

export interface Missing {
  /** Must be allowed by name. */
  readonly needs: readonly Need[];
  /** Must be confirmed. */
  readonly interruptions: readonly Effect[];
}

/** Whether the command line accepts a word for --allow. This finds spelling mistakes. */
export const isAllowWord = (word: string): boolean => /^((stop|start):.+|lose:quorum|lose:fencing)$/.test(word);

const everything: Effect = {
  of: 'cluster',
  name: 'every service',
  effect: 'interrupted',
  says: ['Pacemaker could not predict what will happen'],
};

export const missingConsent = (impact: Impact | undefined, { interruptions, allowed }: Consent): Missing => {
  if (impact === undefined) return { needs: [], interruptions: [] };
  const asks = impact.effects.filter(({ effect }) => effect === 'interrupted');
  return {
    needs: impact.needs.filter(({ allow }) => !allowed.includes(allow)),
    interruptions: interruptions === 'yes' ? [] : impact.prediction === 'failed' ? [...asks, everything] : asks,
  };
};

/** Returns allowed names that the plan does not need: a misspelt name, or a service that continues. */
export const needless = (impact: Impact | undefined, { allowed }: Consent): readonly string[] =>
  allowed.filter((word) => impact?.needs.some(({ allow }) => allow === word) !== true);
