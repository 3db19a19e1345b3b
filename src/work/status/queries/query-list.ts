/** The queries of a status about the cluster and its nodes. Findings have each answer under the name that it has here. Subjects add theirs: see ask-node.ts. */
import { cibInForce } from '../../../facts/cib.ts';
import { corosyncConf } from '../../../facts/corosync.ts';
import { appliedRecord, lastApply } from '../../../facts/last-apply.ts';
import { workUnderWay } from '../../lock/lock-holder.ts';
import { leftOverMoves, pendingStandbys } from './cib.ts';
import { clusterView } from './cluster-view.ts';
import { diskRooms } from './disk.ts';
import { changedFiles, interfaces, links, siteVersions, units, upgradeBegun } from './node.ts';
import { deviceState, quorum } from './quorum.ts';

export const clusterFacts = {
  /** Undefined when Pacemaker does not run, or its answer could not be read. */
  view: clusterView,
  quorum,
  deviceState,
  interfaces,
  units,
  links,
  lastApply,
  pendingStandbys,
  changedOnDisk: changedFiles,
  siteVersions,
  diskRooms,
  upgradeBegun,
  moves: leftOverMoves,
  workUnderWay,
} as const;

/** Texts that are read further before findings get them: see ask-node.ts. */
export const textFacts = { corosyncConf, appliedRecord, cibInForce } as const;
