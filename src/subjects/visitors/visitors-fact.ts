/** Reads what a node's visitors get: src/node/relais/visitors/service.py writes it. */
import { script, withTimeout } from '../../command/command.ts';
import { stateSchema, type VisitorsState } from '../../contracts/visitors.ts';
import { defineFact } from '../../facts/fact.ts';
import { runFolder } from './servers.ts';

/** `lacksConnections`: in the last minute, nginx has closed new connections unread, so that no log of a site has them. */
export type Visited = VisitorsState & { readonly lacksConnections?: true };

/** systemd removes the folder when the program ends. A program that has just started gets a second for its first figures. */
const body = `[ -e /etc/relais/visitors.json ] || exit 0
[ -e "$1" ] || sleep 1.5
cat "$1" 2>/dev/null || { echo stopped; exit; }
last=$(tail -n 200 /var/log/nginx/error.log 2>/dev/null | grep 'worker_connections are not enough$' | tail -n 1 | cut -c 1-19)
[ -z "$last" ] || [ "$(date -d "$last" +%s)" -lt "$(date -d '1 minute ago' +%s)" ] || printf '\\nconnections'`;

/** Undefined where nothing is to be counted. */
export const visited = defineFact<Visited | 'stopped' | undefined>({
  name: 'visitors',
  ask: withTimeout(script(body, `${runFolder}/state`), 5000),
  read: ({ stdout }) => {
    if (stdout.trim() === '') return undefined;
    try {
      const [state = '', connections] = stdout.trim().split('\n');
      return { ...stateSchema.parse(JSON.parse(state)), ...(connections !== undefined && { lacksConnections: true }) };
    } catch {
      return 'stopped';
    }
  },
});
