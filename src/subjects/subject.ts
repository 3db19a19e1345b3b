/** A subject of relais.yaml: what it needs on the nodes, the arbiter and in the cluster, and its part in each command. It is a folder here and a line in subject-list.ts. */

import type { Check } from '../checks/check.ts';
import type { Risk } from '../config/accept.ts';
import type { ClusterConfig, NodeConfig } from '../config/cluster-config.ts';
import type { ConfigurationRule } from '../config/configuration-rules/configuration-rule.ts';
import type { Rule } from '../config/draft.ts';
import type { Diagnostic } from '../diagnostic/diagnostic.ts';
import type { Values } from '../formats/cib/build.ts';
import type { Alert, Configuration } from '../formats/cib/model/cib.ts';
import type { Constraint } from '../formats/cib/model/constraints.ts';
import type { Resource } from '../formats/cib/model/resources.ts';
import type { Host } from '../hosts/host.ts';
import type { Element, Opening, UnitElement } from '../plan/element.ts';
import type { Change, SomeKind } from '../plan/element-kind.ts';
import type { Observed } from '../plan/observed.ts';
import type { Step } from '../plan/step.ts';
import type { StepContext } from '../work/steps/step-context.ts';
import type { Compared, Planned } from './compared.ts';
import type { Inventory, Lifecycle } from './lifecycle.ts';
import type { ControllerContent } from './service-kind.ts';

export interface Subject extends Installation, Lifecycle {
  readonly name: string;
  /** For the manual, in Markdown. Links start in docs/. */
  readonly title: string;
}

/** Its part in `check`, `plan` and `apply`. Each function returns nothing if the file does not use the subject. */
export interface Installation {
  /** Finds mistakes in its part of the file that single fields do not show. */
  readonly rules?: readonly Rule[];
  /** The same for Pacemaker objects in the file. */
  readonly configurationRules?: readonly ConfigurationRule[];
  /** What the file has to name under `accept:`. @param wanted the CIB's configuration after an apply */
  readonly risks?: (config: ClusterConfig, wanted: Configuration) => readonly Risk[];
  /** Debian packages, on every node. */
  readonly packages?: (config: ClusterConfig) => readonly string[];
  /** Everything that one node must have, except packages. @param inventory of all subjects, as `packages` */
  readonly elements?: (
    config: ClusterConfig,
    node: NodeConfig,
    content: ControllerContent,
    inventory: Inventory,
    packages: readonly string[],
  ) => readonly Element[];
  /** Kinds of elements that only this subject has. */
  readonly kinds?: readonly SomeKind[];
  /** Carries out the kinds of actions that only its steps have. */
  readonly runners?: Runners;
  /** Units of one node that need Corosync, and that Pacemaker needs. */
  readonly unitsBeforePacemaker?: (config: ClusterConfig, node: NodeConfig) => readonly UnitElement[];
  /** Ports that must be open on one node. */
  readonly openings?: (config: ClusterConfig, node: NodeConfig) => readonly Opening[];
  readonly resources?: (config: ClusterConfig) => readonly Resource[];
  readonly constraints?: (config: ClusterConfig) => readonly Constraint[];
  readonly alerts?: (config: ClusterConfig) => readonly Alert[];
  /** Cluster properties, unless the file sets them. */
  readonly properties?: (config: ClusterConfig) => Values;
  /** Its part on the arbiter, if relais logs in there. */
  readonly arbiter?: ArbiterPart;
  /** Checks on the nodes before anything is changed. */
  readonly checks?: readonly Check[];
  /**
   * For a change that no rollback may cross, because it moves data. Returns what an apply sets up and confirms first, or undefined if the nodes have that.
   * A second round follows, with the file's own config.
   */
  readonly firstRound?: (config: ClusterConfig, observed: Observed) => ClusterConfig | undefined;
  /** Returns why a rollback must not cross such a change. @param changes the paths that it would add or remove */
  readonly refusesRollback?: (
    changes: Readonly<Record<'add' | 'remove', ReadonlySet<string>>>,
    hosts: readonly Host[],
  ) => Promise<readonly Diagnostic[]>;
  /** Differences that a comparison of single elements cannot find. */
  readonly changes?: (compared: Compared) => readonly Change[];
  /** Where data lie that relais has set aside on nodes, now or in an earlier version. `relais status` names each. It holds for every file. */
  readonly kept?: readonly Kept[];
  /** Steps that depend on the others. Most test on the nodes whether the plan will work, before the cluster is changed. */
  readonly proofs?: (planned: Planned) => readonly Step[];
  /** Tries what is new after an apply, and would otherwise first be tried in an emergency. The apply stays, whatever the result is. */
  readonly trial?: (applied: AppliedCluster) => Promise<Trial | undefined>;
}

export interface AppliedCluster {
  readonly config: ClusterConfig;
  readonly steps: readonly Step[];
  /** The nodes that answer. */
  readonly hosts: readonly Host[];
  readonly signal: AbortSignal;
}

export interface Trial {
  /** For the progress: `make the first backup`. */
  readonly title: string;
  /** @returns a sentence about its success, or a fault */
  readonly run: () => Promise<string | Diagnostic>;
}

/** Each returns undefined if the step succeeded. */
export type Runners = { readonly [K in Step['action']['kind']]?: Runner<Extract<Step['action'], { kind: K }>> };

export type Runner<A> = (step: Step, action: A, context: StepContext) => Promise<Diagnostic | undefined>;

/** Data that were set aside instead of deleted: see set-aside/set-aside.pl. */
export interface Kept {
  /** Full paths with `*` and `?`, as the shell reads them: `/var/lib/mysql.kept-*`. */
  readonly patterns: readonly string[];
  readonly code: `status/${string}`;
  /** Completes "PATH on lan-slave has …": `entries of its database that no other node has`. */
  readonly what: string;
  /** The command that brings it back, or shows what is in it, to type on that node. How to delete it follows. */
  readonly remedy: (path: string) => string;
  /** A command that puts those into their folder which are missing there. */
  readonly putBack?: (path: string) => string;
  /** Nothing has to be done, for example because all nodes have these data. `status` stays GREEN. */
  readonly isNote?: true;
}

export interface ArbiterPart {
  readonly packages: (config: ClusterConfig) => readonly string[];
  readonly openings: (config: ClusterConfig) => readonly Opening[];
  /** Files, units and other elements. Their node is `arbiterHost`. */
  readonly elements: (config: ClusterConfig) => readonly Element[];
}
