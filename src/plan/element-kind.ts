/** Each kind of element defines how it is queried, read, compared and changed. Each has a file in elements/. */
import type { Command } from '../command/command.ts';
import type { Answer } from '../facts/answer.ts';
import type { Difference } from './difference.ts';
import type { Element } from './element.ts';
import type { Step } from './step.ts';

export interface Change {
  readonly difference: Difference;
  readonly steps: readonly Step[];
}

export interface ElementKind<E extends Element> {
  readonly kind: E['kind'];
  /** Unique among the elements of its node. */
  readonly id: (element: E) => string;
  /** Completes "one could not tell …": `which packages are installed`. */
  readonly question: (element: E) => string;
  /** A read-only query for the present element. */
  readonly query: (desired: E) => Command;
  /**
   * Returns the present element, or undefined if there is none. It is called only when the node has answered, which src/facts/answer.ts decides.
   * @throws Unclear if the answer makes no sense
   */
  readonly read: (answer: Answer, desired: E) => E | undefined;
  /** Returns the necessary change, or undefined. */
  readonly change: (desired: E, actual: E | undefined) => Change | undefined;
}

/** The kind of any one element. */
export type SomeKind = { readonly [K in Element['kind']]: ElementKind<Extract<Element, { kind: K }>> }[Element['kind']];
