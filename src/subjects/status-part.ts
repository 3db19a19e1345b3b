/**
 * A subject's part of `relais status`. It is the file status.ts in the subject's folder. A new finding needs its row in
 * `meanings`, `afterApply` if waiting does not end it, and a test next to it, such as valkey/findings.test.ts.
 */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { MinuteRecord } from '../contracts/look-back.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Fact } from '../facts/fact.ts';
import type { ClusterStatus } from '../work/status/cluster-status.ts';
import type { Find, Shown } from '../work/status/judged.ts';
import type { Observed } from '../work/status/observed.ts';

export interface StatusPart {
  /** Queries to every node. Findings get each answer under its name here: add the names to `SubjectAnswers`, as valkey/status.ts does. */
  readonly facts?: Facts;
  /** Queries that start many processes, and whose answers change only with files. `status --watch` does not repeat them. */
  readonly slowFacts?: Facts;
  /** Facts that every node has to answer, by their names. The text completes "web1 did not say …". */
  readonly required?: Readonly<Record<string, string>>;
  readonly findings: Readonly<Partial<Record<Rank, readonly Find[]>>>;
  /** Every code of its findings, for docs/findings.md: `vitest run --project pure test/findings.test.ts -u`. */
  readonly meanings: Meanings;
  /** A node with a finding of one of these codes can't take over. */
  readonly preventsTakeover?: readonly string[];
  /** Codes of its findings with which the cluster does not survive the failure of a node. */
  readonly preventsFailover?: readonly string[];
  /** Codes of a node that is still getting its data. A reboot waits until they are gone. */
  readonly catchesUp?: readonly string[];
  /** Codes that the end of an apply treats specially. It waits for all other warnings and errors to go, and is undone if an error stays. */
  readonly afterApply?: Readonly<Partial<Record<AfterApply, readonly string[]>>>;
  /** Whether one of its findings explains another finding, whose own remedy would not help. That one is not shown. */
  readonly explains?: (finding: Diagnostic, all: readonly Diagnostic[]) => boolean;
  /** Its keys of `status --output json`. */
  readonly summary?: (observed: Observed) => Partial<Shown>;
  /** Its lines in the text, as cells. Subjects may share a label. */
  readonly rows?: { readonly label: string; readonly of: (status: ClusterStatus) => readonly (readonly string[])[] };
  /** Its lines in `relais why --at`, from the records of one node. */
  readonly lookBack?: LookBackPart;
}

export type LookBackPart = (past: PastMinute) => readonly (readonly [topic: Topic, text: string])[];

export interface PastMinute {
  readonly config: ClusterConfig;
  readonly host: string;
  /** A program that was started again has two records of one minute, and one that did not run has none. */
  readonly records: readonly MinuteRecord[];
  /** Those of the next minute, which has the requests that ended only then. */
  readonly next: readonly MinuteRecord[];
}

/** In the order of their lines. */
export const topics = ['findings', 'visitors', 'slowest', 'locks', 'queries', 'load', 'memory'] as const;

export type Topic = (typeof topics)[number];

/** `lasts`: waiting does not change this warning. `harmless`: nor this error, which is no reason to undo. `hopeless`: an error for which it is undone at once. */
export type AfterApply = 'lasts' | 'harmless' | 'hopeless';

type Facts = Readonly<Record<string, Fact<unknown>>>;

/** Findings of one severity are shown in this order, and the first one makes the headline: see finding-list.ts. */
export type Rank =
  'two holders' | 'membership' | 'address' | 'database' | 'writes' | 'pages' | 'takeover' | 'copies' | 'work';

export const headings = [
  'Nodes',
  'Cluster',
  'Services',
  'Jobs and programs',
  'Database',
  'Resources',
  'Fencing',
  'Files that programs write',
  'Backups',
  'Certificates',
  'Differences from the file',
] as const;

/**
 * Codes with the same meaning are separated by a space. Texts are Markdown; links start in docs/. A code keeps its
 * meaning in later releases. Each finding prints its remedy, so `advice` is rarely needed, as for a link to a procedure.
 */
type Row = readonly [codes: string, meaning: string, advice?: string];

export type Meanings = Readonly<Partial<Record<(typeof headings)[number], readonly Row[]>>>;
