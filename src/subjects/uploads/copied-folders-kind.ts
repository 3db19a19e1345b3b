/** Queries a node for its copied folders. They are compared for all nodes together: see copy-changes.ts. */
import type { ElementKind } from '../../plan/element-kind.ts';
import type { CopiedFoldersElement } from './copied-folders-element.ts';
import { askFolders, type FoldersSeen, readFolders } from './folders-seen.ts';

/** The actual element, with the answer of the node. */
interface SeenFolders extends CopiedFoldersElement {
  readonly seen: FoldersSeen;
}

export const copiedFoldersKind: ElementKind<CopiedFoldersElement> = {
  kind: 'copied-folders',
  question: () => 'what is in its replicated folders',
  id: () => 'copied-folders',
  query: ({ folders }) => askFolders(folders),
  read: (answer, desired): SeenFolders | undefined =>
    answer.exitCode === 0 ? { ...desired, seen: readFolders(answer) } : undefined,
  change: () => undefined,
};

export const foldersSeenIn = (element: object | undefined): FoldersSeen | undefined =>
  element !== undefined && 'seen' in element ? (element as SeenFolders).seen : undefined;
