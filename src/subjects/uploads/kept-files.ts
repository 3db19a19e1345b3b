/** Where data of copied folders lie that gave way to another node's. */
import type { Kept } from '../subject.ts';
import { asOwnerProgram } from './copied-folder.ts';

/** See src/node/relais/uploads/aside.py. Most were never acknowledged, and a power cut must end GREEN without help. */
export const doubtfulFiles: Kept = {
  patterns: ['/var/lib/relais-files/*/kept/files.kept-*'],
  code: 'status/files-kept',
  what: 'files that may be incomplete after a power cut, or differ from those of another node. One that the site lacks exists only here',
  remedy: (path) => `find ${path} ! -type d -ls`,
  putBack: (path) => {
    const user = /relais-files\/([\w.-]+)\//.exec(path)?.[1] ?? 'nobody';
    const asUser = user.startsWith('compose-') ? `${asOwnerProgram} ${user}` : `runuser -u ${user} --`;
    return `cd ${path} && ${asUser} find . ! -type d -exec cp -a --no-clobber {} /{} ';'`;
  },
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
