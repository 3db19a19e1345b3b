import type { ServiceConfig } from '../../config/cluster-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import type { OwnValkey } from '../compose/stack.ts';

/** A server besides that of the nodes. */
export interface StackValkey extends OwnValkey {
  /** That of its stack, or `user.` and `account`. */
  readonly name: string;
  /** Only for the Valkey of a site: see of-sites.ts. */
  readonly account?: string;
  readonly service: ServiceConfig;
  readonly place: Place;
}
