/** Steps that set a database up: compared over all machines at once, since one of them has the data and the others get a copy. */

import type { ClusterConfig } from '../../config/cluster-config.ts';
import { arbiterHost } from '../../config/cluster-config.ts';
import type { Element } from '../../plan/element.ts';
import type { Change } from '../../plan/element-kind.ts';
import type { ObservedNode } from '../../plan/observed.ts';
import { enginesOf } from '../database-engines.ts';
import { machineSeenIn } from './database-kind.ts';

export interface MachinesSeen {
  readonly config: ClusterConfig;
  /** The nodes that can be reached, by name. */
  readonly desired: ReadonlyMap<string, ReadonlyMap<string, Element>>;
  readonly actual: ReadonlyMap<string, ReadonlyMap<string, Element>>;
  /** Absent where relais does not log in there, or can't. */
  readonly arbiter?: ObservedNode | undefined;
}

export const databaseChanges = ({ config, desired, actual, arbiter }: MachinesSeen): readonly Change[] =>
  enginesOf(config).flatMap(({ suffix = '', changes }) => {
    const id = `database${suffix}`;
    const elements = [...desired.values()].flatMap((each) => {
      const element = each.get(id);
      return element?.kind === 'database' ? [element] : [];
    });
    const seenOn = (machine: string): unknown =>
      machineSeenIn((machine === arbiterHost ? arbiter?.elements : actual.get(machine))?.get(id));
    return changes(config, elements, seenOn, arbiter === undefined ? 'away' : 'reached');
  });
