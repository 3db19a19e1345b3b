/** The place of a volume's data on one node. */
import type { Place } from '../../diagnostic/diagnostic.ts';

export interface VolumeElement {
  readonly kind: 'volume';
  readonly node: string;
  readonly name: string;
  readonly folder: string;
  readonly origin: Place;
  /** Only in the actual element. `syncthing`: in the plain folder, which Syncthing has copied so far. */
  readonly dataIn?: 'volume' | 'syncthing' | 'none';
}
