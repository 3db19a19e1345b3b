/** Where data of copied folders lie that gave way to another node's. */
import type { Kept } from '../subject.ts';

/** See node/relais_files/aside.py. Nothing has to be done about them, and a power cut must end GREEN without help. */
export const doubtfulFiles: Kept = {
  patterns: ['/var/lib/relais-files/*/kept/files.kept-*'],
  code: 'status/files-kept',
  what: 'files that were not whole after a power cut, or not as new as those of another node',
  remedy: (path) => `find ${path} ! -type d -ls`,
  isNote: true,
};
