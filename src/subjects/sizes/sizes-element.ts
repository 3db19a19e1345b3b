import type { Place } from '../../diagnostic/diagnostic.ts';

/** The sizes of a node's servers. They follow from all nodes together: see changes.ts. */
export interface SizesElement {
  readonly kind: 'sizes';
  readonly node: string;
  readonly origin: Place;
  /** Observed only. */
  readonly seen?: SizesState;
}

export interface SizesState {
  readonly memoryMb: number;
  readonly processors: number;
  /** The lines of /var/lib/relais/sizes, each a name and a value. Empty before the first apply. */
  readonly stored: readonly string[];
  /** An apply has stored them, and was cut off before the servers had them. Or another version of PHP has come since. */
  readonly isUnfinished: boolean;
  /** The version behind /run/php/php-fpm.sock. */
  readonly php?: string | undefined;
  /** php-fpm's pool www. `unknown`: php-fpm is not installed. */
  readonly pool: 'there' | 'removed' | 'unknown';
  /** The admin's values, by the name of their setting. */
  readonly own: Readonly<Record<string, string>>;
}
