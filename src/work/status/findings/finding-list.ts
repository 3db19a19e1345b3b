/**
 * All findings of a status. Within one severity, they are shown in this order. A new one is a `Find` in its subject or in this folder, a line here, and a row
 * in finding-meanings.ts, which `vitest run test/trouble.test.ts -u` prints in docs/trouble.md. Most are tested in ../judge-status.test.ts.
 */

import { doubleAddress, misplacedAddress, missingAddress } from '../../../subjects/address/findings.ts';
import { arbiterNotSetUp, arbiterSilent } from '../../../subjects/arbiter/findings.ts';
import { stackFindings } from '../../../subjects/compose/findings.ts';
import { databaseFindings } from '../../../subjects/database/findings.ts';
import { late } from '../../../subjects/due/late-findings.ts';
import { failedTrials, fenceDevicesFailing, uncleanNodes } from '../../../subjects/fencing/findings.ts';
import { jobFindings } from '../../../subjects/jobs/judge-jobs.ts';
import { offsiteFindings } from '../../../subjects/offsite/judge-offsite.ts';
import { addressesAtProviders } from '../../../subjects/provider/findings.ts';
import { expiringLogins } from '../../../subjects/provider/login-findings.ts';
import { sessionsNotCopied } from '../../../subjects/sessions/findings.ts';
import { keptData } from '../../../subjects/set-aside/kept-findings.ts';
import { certificates } from '../../../subjects/tls/findings.ts';
import { betweenReleases } from '../../../subjects/updates/findings.ts';
import { copiedFolders } from '../../../subjects/uploads/findings.ts';
import { valkeyFindings } from '../../../subjects/valkey/findings.ts';
import { backendsWithoutServer } from '../../../subjects/websites/backend-findings.ts';
import { missingElsewhere } from '../../../subjects/websites/findings.ts';
import { failingWorkers } from '../../../subjects/workers/findings.ts';
import type { Find } from '../judged.ts';
import { halfApplied, lastApplyFindings, notApplied } from './applied.ts';
import { changedAndNeeded, changedCib, changedFiles } from './changed-by-hand.ts';
import { fullDisks } from './disk.ts';
import { interfacesWithoutLink } from './interfaces.ts';
import { linksDown, noCluster, noQuorum, splitBrain, unknownMembers } from './membership.ts';
import { notAtBoot, unansweredQueries, unavailableNodes, unknownNodes, unreachedNodes } from './nodes.ts';
import { failedActions, leftOverMoves, maintenance, stuck, troubledResources } from './resources.ts';
import { missingInstances, pages, poorPages, serverConfigurations, silentInstances } from './services.ts';

export const findingList: readonly Find[] = [
  splitBrain,
  doubleAddress,
  noCluster,
  noQuorum,
  uncleanNodes,
  maintenance,
  interfacesWithoutLink,
  misplacedAddress,
  missingAddress,
  addressesAtProviders,
  betweenReleases,
  // A lost node is more important than old failures.
  unavailableNodes,
  unreachedNodes,
  unansweredQueries,
  fullDisks,
  ...databaseFindings,
  valkeyFindings,
  failedActions,
  pages,
  poorPages,
  backendsWithoutServer,
  certificates,
  notApplied,
  halfApplied,
  troubledResources,
  fenceDevicesFailing,
  failedTrials,
  missingInstances,
  silentInstances,
  missingElsewhere,
  expiringLogins,
  arbiterSilent,
  arbiterNotSetUp,
  linksDown,
  leftOverMoves,
  unknownNodes,
  unknownMembers,
  notAtBoot,
  changedAndNeeded,
  serverConfigurations,
  copiedFolders,
  sessionsNotCopied,
  offsiteFindings,
  late,
  jobFindings,
  failingWorkers,
  stackFindings,
  keptData,
  stuck,
  lastApplyFindings,
  changedFiles,
  changedCib,
];
