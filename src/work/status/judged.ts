/** The evaluated state of a cluster, from which findings are made. */

import type { Diagnostic } from '../../diagnostic/diagnostic.ts';
import type { Configuration } from '../../formats/cib/model/cib.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { Observed } from './observed.ts';
import type { ClusterView } from './queries/cluster-view.ts';
import type { Unapplied } from './unapplied.ts';

export type Shown = Pick<
  ClusterStatus,
  | 'viewOf'
  | 'workUnderWay'
  | 'quorum'
  | 'fencing'
  | 'arbiter'
  | 'nodes'
  | 'resources'
  | 'services'
  | 'database'
  | 'backups'
  | 'secondDatabase'
  | 'secondBackups'
  | 'offsite'
  | 'jobs'
  | 'visitors'
  | 'replicatedFolders'
  | 'mirroredFolders'
>;

export interface Judged extends Shown {
  readonly unapplied: Unapplied;
  /** The view of the node `viewOf`. */
  readonly view?: ClusterView;
  /** The active configuration on that node. */
  readonly live?: Configuration;
}

/** Finds one kind of problem. Each is in its subject's status.ts, or in finding-list.ts. */
export type Find = (observed: Observed, judged: Judged) => readonly Diagnostic[];

/** Begins the remedy of a problem that usually follows from another one. Without another one it is left out: see judge-status.ts. */
export const othersFirst = 'Solve the other reported problems first. ';
