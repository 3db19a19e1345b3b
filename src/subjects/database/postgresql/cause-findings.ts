/** Findings that name why visitors get errors from a PostgreSQL that runs: see src/node/relais/postgresql/watch/causes.py. */

import type { ServerReport } from '../../../contracts/postgresql.ts';
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { holdsLock, wasKilled } from '../causes.ts';
import { patroniFile } from './configuration.ts';

type Connections = NonNullable<ServerReport['connections']>;
type User = Connections['users'][number];

export const causeFindings = (node: string, report: ServerReport, place: Place): readonly Diagnostic[] => {
  const { state, locks = [], connections, killedForMemory } = report;
  // Visitors do not come to a standby.
  const isUsed = state === 'ready' || state === 'full';
  const server = { engine: 'PostgreSQL', node, place };
  const end = (pid: number): string => `runuser -u postgres -- psql -c 'SELECT pg_terminate_backend(${pid})'`;
  const lower = `work_mem or shared_buffers: patronictl -c ${patroniFile} edit-config`;
  return [
    ...(isUsed ? locks.map((lock) => holdsLock(lock, server, end(lock.pid))) : []),
    ...(connections === undefined ? [] : [hasNoConnection(connections, isUsed ? fault : warning, node, place)]),
    ...(killedForMemory === undefined ? [] : [wasKilled(killedForMemory, server, lower)]),
  ];
};

const hasNoConnection = (
  { allowed, refusesAdmin, users }: Connections,
  severe: typeof fault | typeof warning,
  node: string,
  place: Place,
): Diagnostic => {
  const limit = allowed === undefined ? '' : ` (max_connections is ${allowed})`;
  const [most] = users;
  return severe('status/database-refuses', {
    ...{ host: node, place },
    message: [`PostgreSQL on ${node} has no free connection${limit}.`, ...users.map(describeUser)].join(' '),
    remedy:
      most === undefined || allowed === undefined
        ? `To see who has them, type on ${node}: ps -u postgres -o pid,etime,args\nTo end one of them: kill PID`
        : [
            `To end ${endConnections(most, node, refusesAdmin === true ? 'by signal' : 'by psql')}`,
            `If the programs need that many, increase max_connections: patronictl -c ${patroniFile} edit-config`,
          ].join('\n'),
  });
};

const describeUser = ({ account, database, from, count, idle }: User): string =>
  `The account ${visible(account)} has ${count} to the database ${visible(database)}${from === '' ? '' : ` from ${visible(from)}`} (${idle} idle).`;

/** A program that logs in as a superuser also takes the connections that are reserved for psql. */
const endConnections = ({ account, idle, oldest }: User, node: string, way: 'by signal' | 'by psql'): string => {
  const pids = idle === 0 ? oldest : oldest.slice(0, idle);
  const which = `the ${pids.length} oldest ${idle === 0 ? 'busy' : 'idle'} ones of ${visible(account)}`;
  const words =
    way === 'by signal'
      ? `kill ${pids.join(' ')}`
      : `runuser -u postgres -- psql -c 'SELECT pg_terminate_backend(unnest(ARRAY[${pids.join(',')}]))'`;
  return `${which}, type on ${node}: ${words}`;
};
