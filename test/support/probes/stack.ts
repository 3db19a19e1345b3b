/** The probes for rows, uploads and Valkey, with their pages in a container. It reaches its data by the names of compose.yaml. */
import type { Probe } from './probe.ts';
import { databaseName, probeOfTable } from './tables.ts';
import { uploadsIn } from './uploads.ts';
import { valkeyAt } from './valkey.ts';

/** Of the stack that has an address of its own. A web server on the same nodes has port 80. */
export const stackPort = 8080;

/** The site of the stack that is behind the web server. */
export const stackSite = 'app.test';

/** In a cluster, and after it was left. */
const valkeyFiles = '/etc/relais/valkeys/app.conf /etc/site/stacks/app.valkey.conf';

const inStack = (probe: Probe): Probe => ({ ...probe, site: stackSite });

export const stackProbes = {
  rows: inStack(
    probeOfTable({
      name: 'rows',
      driver: 'php-pgsql',
      mayLoseMs: 0,
      counter: 'SERIAL PRIMARY KEY',
      login: `'pgsql:host=db;dbname=${databaseName}', '${databaseName}', getenv('PASSWORD')`,
      ask: `cd /; runuser -u postgres -- psql -XAt ${databaseName} -c "$1"`,
    }),
  ),
  uploads: inStack(uploadsIn('/uploads', '/srv/volumes/app/uploads')),
  valkey: inStack(valkeyAt('cache', `-h "$(sed -n 's/^bind //p' ${valkeyFiles} 2>/dev/null | head -n 1)" -p 6378`)),
} as const;

export const uploadsAtPort: Probe = { ...uploadsIn('/uploads', '/srv/volumes/album/uploads'), port: stackPort };
