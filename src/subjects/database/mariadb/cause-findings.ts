/** Findings that name why visitors wait for a MariaDB that runs: see src/node/relais/mariadb/causes.py. */

import * as z from 'zod';
import { quote } from '../../../command/quote.ts';
import { runPaths } from '../../../command/run-paths.ts';
import { lockSchema } from '../../../contracts/postgresql.ts';
import { type Diagnostic, fault, type Place, warning } from '../../../diagnostic/diagnostic.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import { duration, holdsLock, wasKilled } from '../causes.ts';
import type { SeenOnNode } from '../judge-database.ts';
import { sqlName } from './checks/names.ts';
import { addKey } from './checks/tables.ts';
import { askSql } from './configuration.ts';

/** A statement of another node. */
const applyingSchema = z.object({
  ...{ database: z.string(), table: z.string(), seconds: z.number() },
  /** Galera's flow control: the other nodes have committed some more rows, and wait now. */
  holdsUpOthers: z.boolean(),
  /** The table has no primary key. `counter` is its column with AUTO_INCREMENT, or empty. */
  keyless: z.object({ counter: z.string() }).optional(),
});

const causesSchema = z.object({
  locks: z.array(lockSchema).optional(),
  applying: applyingSchema.optional(),
  mostConnections: z.object({ account: z.string(), count: z.number(), idle: z.number() }).optional(),
  /** Seconds since 1970. */
  killedForMemory: z.number().optional(),
  /** The error of the last mariadb-upgrade. */
  upgradeFails: z.string().optional(),
  /** The rows of mysql.time_zone_name. */
  timeZones: z.number().optional(),
});

export const causesOf = (seen: SeenOnNode): z.output<typeof causesSchema> => causesSchema.safeParse(seen).data ?? {};

export const causeFindings = (seen: readonly SeenOnNode[], place: Place): readonly Diagnostic[] => [
  ...seen.flatMap((one) => {
    const { locks = [], applying, killedForMemory, upgradeFails } = causesOf(one);
    const server = { engine: 'MariaDB', node: one.node, place };
    return [
      ...locks.map((lock) => holdsLock(lock, server, `${askSql} 'KILL ${lock.pid}'`)),
      ...(applying === undefined ? [] : [stillApplies(applying, one, place)]),
      ...(upgradeFails === undefined ? [] : [notUpgraded(upgradeFails, one, place)]),
      ...(killedForMemory === undefined
        ? []
        : [wasKilled(killedForMemory, server, 'innodb_buffer_pool_size in /etc/mysql/mariadb.conf.d/80-own.cnf')]),
    ];
  }),
  ...lackTimeZones(seen, place),
];

const notUpgraded = (why: string, { node }: SeenOnNode, place: Place): Diagnostic =>
  warning('status/database-upgrade', {
    ...{ host: node, place },
    message: `mariadb-upgrade fails on ${node}, so its tables may be only half upgraded: ${visible(why)}.`,
    remedy: `It is repeated automatically. If this stays, read its whole output on ${node}: cat ${runPaths.database}.upgrade`,
  });

const stillApplies = (
  { database, table, seconds, holdsUpOthers, keyless }: z.output<typeof applyingSchema>,
  { node, serving }: SeenOnNode,
  place: Place,
): Diagnostic => {
  const holdsUp = holdsUpOthers || serving === true;
  const effect = holdsUp ? 'New rows wait for that.' : `Until that is done, ${node} can't take over.`;
  const why = keyless === undefined ? '' : ` The table has no primary key, so ${node} searches it for each row.`;
  const alter = keyless && `ALTER TABLE ${sqlName(database)}.${sqlName(table)} ${addKey(keyless)}`;
  const later =
    alter === undefined
      ? 'Next time, change at most 10,000 rows in one transaction.'
      : `Then add a key, so that it does not happen again. Type on ${node}: ${askSql} ${visible(quote(alter))}`;
  return (holdsUp ? fault : warning)('status/database-behind', {
    ...{ host: node, place },
    message: `MariaDB on ${node} has been repeating another node's change of the table ${visible(`${database}.${table}`)} for ${duration(seconds)}.${why} ${effect}`,
    remedy: `Wait until it is done: relais status --watch\n${later}`,
  });
};

/** mariadb-tzinfo-to-sql fills one node only, while wsrep_mode has REPLICATE_ARIA. Without the option, it empties the others. */
const lackTimeZones = (seen: readonly SeenOnNode[], place: Place): readonly Diagnostic[] => {
  const filled = seen.find((one) => (causesOf(one).timeZones ?? 0) > 0);
  if (filled === undefined) return [];
  return seen
    .filter((one) => causesOf(one).timeZones === 0)
    .map(({ node }) =>
      warning('status/database-time-zones', {
        ...{ host: node, place },
        message: `MariaDB knows the names of time zones on ${filled.node}, but not on ${node}. CONVERT_TZ would return NULL there.`,
        remedy: `Type on ${node}: mariadb-tzinfo-to-sql --skip-write-binlog /usr/share/zoneinfo | runuser -u mysql -- mariadb mysql`,
      }),
    );
};
