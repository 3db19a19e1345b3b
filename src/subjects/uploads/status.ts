/** The part of `relais status` about copied folders. */
import type { FactValues } from '../../facts/fact.ts';
import { inMessage, type StatusPart } from '../status-part.ts';
import { copies } from './copies-fact.ts';
import { copiedFolders } from './findings.ts';
import { unprotectedStores } from './store-findings.ts';

const facts = { copies };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  required: { copies: 'whether files are copied' },
  findings: { copies: [copiedFolders, unprotectedStores] },
  catchesUp: ['status/copy-incomplete'],
  afterApply: { lasts: ['status/set-aside', 'status/database-in-files'] },
  meanings: {
    'Files that programs write': [
      ['status/not-copied', 'a folder or a file is not copied', inMessage],
      ['status/copy-incomplete', 'a node does not have all files yet', 'wait before you move a service'],
      ['status/written-late', 'a power cut would lose the files of the last 30 s', inMessage],
      [
        'status/files-kept',
        'files that were not whole, or not the newest, were set aside',
        'look at them, then delete them',
      ],
      ['status/copied-late', 'files are copied up to two minutes late', inMessage],
      ['status/changed-twice', 'a file was changed on two nodes', 'compare both versions, and delete one'],
      ['status/many-deleted', 'many files were deleted at once', '`relais files restore FOLDER`'],
      [
        'status/written-without-address',
        'a program writes on a node without visitors',
        'run it only on the node that serves',
      ],
      [
        'status/uploads-away status/entries-away',
        'the newest files or rows are only on the offline node',
        'start it; keep its disk',
      ],
      [
        'status/set-aside',
        'relais has set data aside instead of deleting them',
        'copy back what you need, then delete them',
      ],
    ],
  },
};
