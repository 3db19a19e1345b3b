/** A program of Debian that is set up, and whose site is open on a node. */
import type { Place } from '../../diagnostic/diagnostic.ts';

export interface ProgramElement {
  readonly kind: 'program';
  readonly node: string;
  /** The name of a PackagedProgram. */
  readonly program: string;
  /** The name of its site. */
  readonly site: string;
  /** The mirrored volume that has its folder. */
  readonly volume?: string;
  /**
   * Observed only. `set-up`: the node does not have its folder. `open`: its site is closed there. `quiet`: the
   * package's own units or its file for Apache are enabled.
   */
  readonly lacks?: readonly ('set-up' | 'open' | 'quiet')[];
  readonly origin: Place;
}
