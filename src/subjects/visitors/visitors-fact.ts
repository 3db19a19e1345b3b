/** Reads what a node's visitors get: src/node/relais/visitors/service.py writes it. */
import { script, withTimeout } from '../../command/command.ts';
import { stateSchema, type VisitorsState } from '../../contracts/visitors.ts';
import { defineFact } from '../../facts/fact.ts';
import { runFolder } from './servers.ts';

export type Visited = VisitorsState;

/** systemd removes the folder when the program ends. A program that has just started gets a second for its first figures. */
const body = `[ -e /etc/relais/visitors.json ] || exit 0
[ -e "$1" ] || sleep 1.5
cat "$1" 2>/dev/null || echo stopped`;

/** Undefined where nothing is to be counted. */
export const visited = defineFact<Visited | 'stopped' | undefined>({
  name: 'visitors',
  ask: withTimeout(script(body, `${runFolder}/state`), 5000),
  read: ({ stdout }) => {
    if (stdout.trim() === '') return undefined;
    try {
      return stateSchema.parse(JSON.parse(stdout));
    } catch {
      return 'stopped';
    }
  },
});
