/**
 * All queries of a status to one node. A new query is a fact and a line here: findings then have its answer under the name that it has here.
 * An answer is undefined where the node has nothing of the kind. A new field of `status --output json` also has a type in ../cluster-status.ts and a value in
 * ../judge-status.ts. If people see it, src/cli/run-status.ts prints it.
 */
import { cibInForce } from '../../../facts/cib.ts';
import { corosyncConf } from '../../../facts/corosync.ts';
import { appliedRecord, lastApply } from '../../../facts/last-apply.ts';
import { stackStates } from '../../../subjects/compose/stacks-fact.ts';
import { backups } from '../../../subjects/database/backups/backups-fact.ts';
import { databaseState } from '../../../subjects/database/database-fact.ts';
import { lateWork } from '../../../subjects/due/late-fact.ts';
import { jobsSeen } from '../../../subjects/jobs/jobs-fact.ts';
import { offsiteSeen } from '../../../subjects/offsite/offsite-fact.ts';
import { providerAddresses, providerLogins } from '../../../subjects/provider/provider-fact.ts';
import { copiedSessions } from '../../../subjects/sessions/sessions-fact.ts';
import { keptThings } from '../../../subjects/set-aside/kept-fact.ts';
import { servedCertificates } from '../../../subjects/tls/certificates-fact.ts';
import { releaseState } from '../../../subjects/updates/releases.ts';
import { copies } from '../../../subjects/uploads/copies-fact.ts';
import { valkeyState } from '../../../subjects/valkey/valkey-fact.ts';
import { pageAnswers } from '../../../subjects/websites/answers-fact.ts';
import { haproxyBackends } from '../../../subjects/websites/backends-fact.ts';
import { configurationFaults } from '../../../subjects/websites/configurations-fact.ts';
import { failedWorkers } from '../../../subjects/workers/workers-fact.ts';
import { workUnderWay } from '../../lock/lock-holder.ts';
import { leftOverMoves, pendingStandbys } from './cib.ts';
import { clusterView } from './cluster-view.ts';
import { diskRooms } from './disk.ts';
import { changedFiles, interfaces, links, siteVersions, units, upgradeBegun } from './node.ts';
import { deviceState, quorum } from './quorum.ts';

export const statusFacts = {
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
  copies,
  sessions: copiedSessions,
  valkey: valkeyState,
  database: databaseState,
  backups,
  offsite: offsiteSeen,
  providerAddresses,
  providerLogins,
  diskRooms,
  upgradeBegun,
  release: releaseState,
  pageAnswers,
  haproxyBackends,
  moves: leftOverMoves,
  workUnderWay,
  late: lateWork,
  jobs: jobsSeen,
  failedWorkers,
  stacks: stackStates,
} as const;

/** Texts that are read further before findings get them: see ask-node.ts. */
export const textFacts = { corosyncConf, appliedRecord, cibInForce } as const;

/** Slow queries, which start a dozen processes. Their answers change only with files. */
export const slowFacts = { configurationFaults, certificates: servedCertificates, kept: keptThings } as const;
