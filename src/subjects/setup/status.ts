/** The part of `relais status` that compares the nodes. */
import type { FactValues } from '../../facts/fact.ts';
import { setupSummary } from '../../facts/setup/setup.ts';
import type { StatusPart } from '../status-part.ts';
import { differentNodes, foldersInNoBackup, foldersNotCompared } from './findings.ts';
import { changesNotTaken, notTaken } from './not-taken.ts';

const facts = { notTaken };
const slowFacts = { setup: setupSummary };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts & typeof slowFacts> {}
}

export const status: StatusPart = {
  facts,
  slowFacts,
  required: { setup: 'which packages and settings it has' },
  preventsTakeover: ['status/spare-differs'],
  afterApply: {
    lasts: ['status/spare-differs', 'status/only-on-spare', 'status/newer-on-spare', 'status/change-not-taken'],
  },
  findings: { work: [changesNotTaken, differentNodes, foldersNotCompared, foldersInNoBackup] },
  meanings: {
    Nodes: [
      [
        'status/spare-differs status/only-on-spare',
        'the nodes have [different packages, settings or pages](daily-work.md#a-spare-that-has-everything)',
      ],
      ['status/newer-on-spare', 'a setting was changed on both nodes, and last on the one without visitors'],
      [
        'status/change-not-taken',
        'a spare could not [follow a change](daily-work.md#a-spare-that-has-everything), or went back',
      ],
      ['status/versions-differ', 'a package was upgraded on one node only'],
      ['status/not-compared', 'a folder has too many files to be compared between the nodes'],
      ['status/replaced-by-level', '`relais level` has kept the files that it replaced'],
    ],
    Backups: [['status/in-no-backup', 'a folder with programs or pages is not under `also:`']],
  },
};
