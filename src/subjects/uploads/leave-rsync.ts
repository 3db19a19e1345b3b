/**
 * Removes the copy by rsync of earlier versions. It stops on all nodes before Syncthing starts on one, because rsync --delete would remove Syncthing's marker.
 * There is no last run, because Syncthing merges both sides.
 */
import { script, withTimeout } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { CopiedFoldersElement } from './copied-folders-element.ts';
import type { FoldersSeen } from './folders-seen.ts';

const keyLink = '/root/.ssh/authorized_keys2';
const timer = 'relais-sync.timer';

const stopProgram = programText(import.meta.url, './leave-rsync.sh');

/** The program, its list and its units are in the record of relais, so they are removed like all such files. */
export const rsyncChanges = (
  { node, origin }: CopiedFoldersElement,
  { hasRsync }: Pick<FoldersSeen, 'hasRsync'>,
): readonly Change[] =>
  hasRsync
    ? [
        {
          difference: {
            node,
            change: 'change',
            title: 'folders are replicated by Syncthing, and no longer by rsync',
            origin,
          },
          steps: [
            {
              id: `${node}/leave rsync`,
              node,
              wave: 'stop',
              title: 'end the copy by rsync',
              action: { kind: 'run', commands: [withTimeout(script(stopProgram, 'stop'), 660_000)] },
              backupTargets: [
                { kind: 'unit', unit: timer },
                { kind: 'path', path: keyLink },
              ],
              origin,
            },
            {
              id: `${node}/leave rsync key`,
              node,
              wave: 'clean-up',
              title: 'remove the key of the copy by rsync',
              action: { kind: 'run', commands: [script(stopProgram, 'tidy')] },
              backupTargets: [{ kind: 'folder', path: '/var/lib/relais/sync', keep: 'content' }],
              origin,
            },
          ],
        },
      ]
    : [];
