/**
 * All findings of a status. Within one severity, they are shown in this order. A subject's findings are in its status.ts. One about the cluster is a `Find` in
 * this folder, a line here, and a row in finding-meanings.ts. Most are tested in ../judge-status.test.ts.
 */
import type { Rank } from '../../../subjects/status-part.ts';
import { statusParts } from '../../../subjects/subject-list.ts';
import type { Find } from '../judged.ts';
import { halfApplied, lastApplyFindings, notApplied } from './applied.ts';
import { changedAndNeeded, changedCib, changedFiles } from './changed-by-hand.ts';
import { wrongClocks } from './clocks.ts';
import { fullDisks } from './disk.ts';
import { interfacesWithoutLink } from './interfaces.ts';
import { keptData } from './kept.ts';
import { linksDown, noCluster, noQuorum, splitBrain, unknownMembers } from './membership.ts';
import { notAtBoot, unansweredQueries, unavailableNodes, unknownNodes, unreachedNodes } from './nodes.ts';
import { failedActions, leftOverMoves, maintenance, stuck, troubledResources } from './resources.ts';

const ofSubjects = (rank: Rank): readonly Find[] => statusParts.flatMap(({ findings }) => findings[rank] ?? []);

export const findingList: readonly Find[] = [
  splitBrain,
  ...ofSubjects('two holders'),
  noCluster,
  noQuorum,
  ...ofSubjects('membership'),
  maintenance,
  interfacesWithoutLink,
  ...ofSubjects('address'),
  // A lost node is more important than old failures.
  unavailableNodes,
  unreachedNodes,
  unansweredQueries,
  fullDisks,
  ...ofSubjects('database'),
  ...ofSubjects('writes'),
  failedActions,
  ...ofSubjects('pages'),
  notApplied,
  halfApplied,
  troubledResources,
  ...ofSubjects('takeover'),
  linksDown,
  leftOverMoves,
  unknownNodes,
  unknownMembers,
  notAtBoot,
  wrongClocks,
  changedAndNeeded,
  ...ofSubjects('copies'),
  ...ofSubjects('work'),
  keptData,
  stuck,
  lastApplyFindings,
  changedFiles,
  changedCib,
];
