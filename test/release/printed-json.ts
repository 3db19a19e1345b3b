/** The objects that `--output json` prints, by their `format`: json-keys.ts reads their keys from these types. */
import type { FaultBudget } from '../../src/actions/check.ts';
import type { Logs } from '../../src/actions/logs/logs.ts';
import type { LookBack } from '../../src/actions/look-back/look-back.ts';
import type { WorkResult } from '../../src/actions/planned-work/run-work.ts';
import type { FencingProof } from '../../src/actions/prove-fencing.ts';
import type { UpgradeResult } from '../../src/actions/upgrade/upgrade.ts';
import type { Upgradable } from '../../src/actions/upgrade/upgrade-node.ts';
import type { Diagnostic } from '../../src/diagnostic/diagnostic.ts';
import type { Lab } from '../../src/extras/lab/lab.ts';
import type { LabHostStatus } from '../../src/extras/lab/lab-status.ts';
import type { FencingGrade } from '../../src/plan/impact/fencing-grade.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { Basis } from '../../src/plan/saved-plan.ts';
import type { Progress } from '../../src/progress/progress.ts';
import type { ApplyResult } from '../../src/work/apply.ts';
import type { DrillResult } from '../../src/work/drill-result.ts';
import type { ApplyRecord, HistoryEntry } from '../../src/work/history/list-history.ts';
import type { ClusterStatus } from '../../src/work/status/cluster-status.ts';
import type { Move } from '../../src/work/story.ts';

/** What stands in several of them is an entry of its own. */
export interface PrintedJson {
  readonly diagnostic: Diagnostic;
  readonly plan: Plan;
  readonly 'relais.plan/1': { readonly diagnostics: readonly Diagnostic[] };
  readonly 'relais.plan/1 in a file': { readonly basis: Basis };
  readonly 'relais.apply/1': ApplyResult & { readonly remaining: readonly string[]; readonly plan: Plan };
  readonly 'relais.rollback/1': ApplyResult & { readonly remaining: readonly string[]; readonly plan: Plan };
  readonly 'relais.progress/1': Progress & { readonly at: string };
  readonly 'relais.status/1': ClusterStatus;
  readonly 'relais.check/1': {
    readonly file: string;
    readonly ok: boolean;
    readonly hosts: string;
    readonly validated?: string;
    readonly budgets: readonly FaultBudget[];
    readonly fencing?: FencingGrade;
    readonly diagnostics: readonly Diagnostic[];
  };
  readonly 'relais.drill/1': DrillResult;
  readonly 'drill fence': FencingProof;
  readonly 'relais.history/1': { readonly cluster: string; readonly applies: readonly HistoryEntry[] };
  readonly 'relais.history-record/1': HistoryEntry & ApplyRecord;
  readonly 'relais.why/1': { readonly moves: readonly Move[]; readonly diagnostics: readonly Diagnostic[] };
  readonly 'relais.why-at/1': LookBack;
  readonly 'relais.logs/1': Logs;
  readonly 'relais.work/1': WorkResult;
  readonly 'relais.upgrade/1': UpgradeResult;
  readonly 'relais.upgrade/1 --plan': { readonly outcome: string; readonly nodes: readonly Upgradable[] };
  readonly 'relais.lab-status/1': {
    readonly labs: readonly (Pick<
      Lab,
      'name' | 'debian' | 'engine' | 'image' | 'file' | 'networks' | 'services' | 'ssh'
    > & { readonly hosts: readonly LabHostStatus[] })[];
  };
}
