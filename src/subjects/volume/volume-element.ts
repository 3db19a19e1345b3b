/** The place of a volume's data on one node. */
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { CopiedFolder } from '../uploads/copied-folders-element.ts';

export interface VolumeElement {
  readonly kind: 'volume';
  readonly node: string;
  readonly name: string;
  readonly folder: string;
  /** It is a folder of a service, and not the volume of a stack. */
  readonly isBound?: true;
  readonly origin: Place;
  /** Only in the actual element. `syncthing`: in the plain folder, which Syncthing has copied so far. */
  readonly dataIn?: 'volume' | 'syncthing' | 'none';
  /** Only in the actual element of a bound folder with `none`: a digest of the names, sizes and times of its files. */
  readonly files?: string;
  /** With `files`: `relais twin` has made this machine as a copy of another one. */
  readonly isOfTwin?: true;
}

/** The folders of all services, for their owners. */
export interface BoundFoldersElement {
  readonly kind: 'bound-folders';
  readonly node: string;
  readonly origin: Place;
  readonly folders: readonly CopiedFolder[];
}
