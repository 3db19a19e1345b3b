/** The part of `relais status` about copied folders. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { copies } from './copies-fact.ts';
import { copiedFolders } from './findings.ts';

const facts = { copies };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  required: { copies: 'whether files are replicated' },
  summary: ({ config, answers }) => {
    const nodesOf = (folder: string): readonly string[] =>
      [...answers].flatMap(([node, answer]) =>
        answer.kind === 'reached' && answer.copies.folders?.includes(folder) ? node : [],
      );
    const folders = config.services.flatMap(({ sync = [] }) => sync);
    return folders.length === 0
      ? {}
      : { replicatedFolders: folders.map((folder) => ({ folder, nodes: nodesOf(folder) })) };
  },
  findings: { copies: [copiedFolders] },
  catchesUp: ['status/copy-incomplete'],
  afterApply: { lasts: ['status/set-aside', 'status/many-deleted'] },
  meanings: {
    'Files that programs write': [
      ['status/not-copied', 'a folder or a file is not replicated'],
      ['status/copy-incomplete', 'a node does not have all files yet'],
      ['status/written-late', 'a power cut would lose the files of the last 30 s'],
      ['status/files-kept', 'files that were not whole, or not the newest, were set aside'],
      ['status/copied-late', 'files are replicated up to two minutes late'],
      ['status/changed-twice', 'a file was changed on two nodes'],
      ['status/many-deleted', 'many files were deleted at once'],
      ['status/written-without-address', 'a program writes on a node without visitors'],
      ['status/uploads-away status/entries-away', 'the newest files or rows are only on the offline node'],
      ['status/set-aside', 'relais has set data aside instead of deleting them'],
    ],
  },
};
