/** The database as one thing that is to be so on a node, or on the arbiter, which has a vote on it. */
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { Named } from './names.ts';

export interface DatabaseElement extends Named {
  readonly kind: 'database';
  readonly node: string;
  readonly origin: Place;
  readonly engine: string;
  /** `data`: the machine has a copy. `vote`: it has a vote alone. */
  readonly part: 'data' | 'vote';
  /** Names the folder of the keys, and on an arbiter the unit. */
  readonly cluster: string;
  readonly address: string;
  /** Digest in hex of what its server reads when it starts. */
  readonly configuration: string;
}
