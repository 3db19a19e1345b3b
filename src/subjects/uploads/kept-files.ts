/** Where data of copied folders lie that gave way to another node's. */
import type { Kept } from '../subject.ts';

/** See src/node/relais/uploads/aside.py. Nothing has to be done about them, and a power cut must end GREEN without help. */
export const doubtfulFiles: Kept = {
  patterns: ['/var/lib/relais-files/*/kept/files.kept-*'],
  code: 'status/files-kept',
  what: 'files that were not whole after a power cut, or not as new as those of another node',
  remedy: (path) => `find ${path} ! -type d -ls`,
  isNote: true,
};

/** See src/node/relais/uploads/leftovers.py. */
export const conflictCopies: Kept = {
  patterns: ['/var/lib/relais-files/*/kept/conflicts.kept-*'],
  code: 'status/changed-twice',
  what: 'the older versions of files that were changed on two nodes',
  remedy: (path) => `find ${path} ! -type d -ls`,
};

/** Each file has the name of a ref, and the id of a commit. */
export const formerBranches: Kept = {
  patterns: ['/var/lib/relais-files/*/kept/branches.kept-*'],
  code: 'status/files-kept',
  what: 'the commit ids of the last pushes before a takeover, which their git branches may lack',
  remedy: (path) => `grep -r . ${path}`,
  isNote: true,
};
