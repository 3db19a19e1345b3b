/** A mirrored volume. mirrored-folders.ts decides which ones a file has. */
import type { Place } from '../diagnostic/diagnostic.ts';

/** Under `sync:`. The nodes find these folders: src/node/relais/volume/homes.py. */
export const allHomes = '/home/*';

export interface MirroredFolder {
  /** That of its stack, or of its service. */
  readonly name: string;
  readonly folder: string;
  /** For the volume of a service: its folders, each of which is mounted at its own path. */
  readonly bound?: readonly BoundFolder[];
  /** It also gets the homes of people that `bound` does not name: `/home/*`. */
  readonly hasHomes?: true | undefined;
  /** Patterns that the backups leave out. */
  readonly except?: readonly string[] | undefined;
  /** How long its deleted files are kept. The default is 30. */
  readonly keepDays?: number | undefined;
  /** The data of database servers, as paths from its top: `/mongodb`. */
  readonly serverFolders?: readonly string[] | undefined;
  readonly place: Place;
}

export interface BoundFolder {
  readonly path: string;
  readonly except: readonly string[];
  readonly keepDays?: number | undefined;
  /** In the first round of its move. Syncthing still copies it, so it is in `sync`, too. */
  readonly isCopied?: true;
}
