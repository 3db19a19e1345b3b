/** All answers for one status, before they are evaluated. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { FactValues } from '../../facts/fact.ts';
import type { Member } from '../../plan/corosync-members.ts';
import type { Applied } from '../../plan/record/applied.ts';
import type { ClockOffset } from '../clock-offset.ts';
import type { DoorStatus, PageStatus } from './cluster-status.ts';
import type { ClusterView } from './queries/cluster-view.ts';
import type { clusterFacts } from './queries/query-list.ts';

export interface Observed {
  readonly config: ClusterConfig;
  /** Answers by node name, for every node of the file. */
  readonly answers: ReadonlyMap<string, NodeAnswers>;
  /** Pages by service name. */
  readonly pages: ReadonlyMap<string, readonly PageStatus[]>;
  /** The first page at each door, if the file has doors. */
  readonly doors?: readonly DoorStatus[];
  /** Absent if the arbiter was not asked, or did not answer in time. */
  readonly arbiterClock?: ClockOffset | undefined;
  /** Ids of primitives that Pacemaker intentionally does not run. */
  readonly resting?: ReadonlySet<string>;
}

/** Describes what was changed by hand, for people. The record comes with the same answers. */
export type ByHand = (applied: Applied | undefined) => readonly string[];

/** Each subject adds the answers to its queries here, in its status.ts. */
// biome-ignore lint/suspicious/noEmptyInterface: other modules add to it
export interface SubjectAnswers {}

type Values = FactValues<typeof clusterFacts> & SubjectAnswers;

/** Answers that may be undefined may also be missing. */
type Answers = Partial<Values> &
  Pick<Values, { [Name in keyof Values]: undefined extends Values[Name] ? never : Name }[keyof Values]>;

export type NodeAnswers =
  | (Answers & {
      readonly kind: 'reached';
      /** Host of the quorum device in its corosync.conf; absent when there is none. */
      readonly deviceHost?: string;
      /** The nodes in its corosync.conf. */
      readonly members: readonly Member[];
      /** Record of the last apply; absent when there was none. */
      readonly applied?: Applied;
      /** XML of the active CIB, without relais's own maintenance mode; '' when there is none. */
      readonly cib: string;
      /** Questions that it could not answer, to complete "web1 did not say …". */
      readonly unknown?: readonly string[];
      /** Firewall rules and units that somebody has changed; absent where nobody asked for them. */
      readonly byHand?: ByHand;
      /** systemd has not started all its units yet. */
      readonly isBooting?: true;
      readonly clockOffset?: ClockOffset | undefined;
    })
  | {
      readonly kind: 'not-reached';
      /** Such as `unreachable` or `auth-refused`; `slow` when ssh connected but the answer took too long. */
      readonly reason: string;
      readonly detail: string;
      /** The same as a diagnostic. */
      readonly explanation?: Diagnostic;
    };

/** One node's view of the cluster, if it has one. */
export const viewOf = (answer: NodeAnswers | undefined): ClusterView | undefined =>
  answer?.kind === 'reached' ? answer.view : undefined;
