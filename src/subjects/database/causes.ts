/** Findings that both engines have: a lock that others wait for, and a kill for memory. */
import type * as z from 'zod';
import type { lockSchema } from '../../contracts/postgresql.ts';
import { type Diagnostic, fault, type Place, warning } from '../../diagnostic/diagnostic.ts';
import { visible } from '../../diagnostic/text-width.ts';

export interface Server {
  /** MariaDB or PostgreSQL. */
  readonly engine: string;
  readonly node: string;
  readonly place: Place;
}

type Lock = z.output<typeof lockSchema>;

/** @param end the command that ends the holder's connection */
export const holdsLock = (lock: Lock, server: Server, end: string): Diagnostic =>
  (lock.holdsUpRows ? fault : warning)('status/database-lock', {
    ...{ host: server.node, place: server.place },
    message: lockText(lock, server),
    remedy: `To end that connection and undo its transaction, type on ${server.node}: ${end}`,
  });

export const lockText = (lock: Lock, { engine, node }: Omit<Server, 'place'>): string => {
  const { pid, account, database, isIdle, ageS, table, waiting, waitedS } = lock;
  const who = waiting === 1 ? '1 statement has' : `${waiting} statements have`;
  const what = table === '' ? 'a lock' : `a lock on the table ${visible(table)}`;
  const whose = `account ${visible(account)}${database === '' ? '' : `, database ${visible(database)}`}`;
  const does = isIdle ? 'is idle in a transaction' : 'runs a statement in a transaction';
  return `${who} waited for up to ${duration(waitedS)} for ${what} in ${engine} on ${node}. Connection ${pid} holds it (${whose}), and ${does} that began ${duration(ageS)} ago.`;
};

export const duration = (seconds: number): string =>
  seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;

/** @param atS seconds since 1970 @param lower the settings that need less memory, and where to set them */
export const wasKilled = (atS: number, { engine, node, place }: Server, lower: string): Diagnostic =>
  warning('status/database-memory', {
    ...{ host: node, place },
    message: `${engine} on ${node} was killed at ${new Date(atS * 1000).toTimeString().slice(0, 5)}, because memory ran out. It starts again automatically, and this warning ends after 10 minutes.`,
    remedy: `To see what uses the memory, type on ${node}: ps -eo rss,user,comm --sort=-rss | head\nGive ${node} more memory, or lower ${lower}`,
  });
