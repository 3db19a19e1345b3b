/** The settings of the programs that look after MariaDB on a node. */
import * as z from 'zod';

/** /etc/relais/database/mariadb.json */
export const settingsSchema = z.object({
  node: z.string(),
  /** The names of all nodes, this one included. */
  nodes: z.array(z.string()),
  /** Of the services that use the database. await-rows.sh and machine-seen.pl read them, too. */
  addresses: z.array(z.string()),
  /** `-mariadb` if it is the second engine. */
  suffix: z.string().optional(),
  /** The program of PostgreSQL, if that moves with one of these addresses. */
  movesAlong: z.string().optional(),
});

export type Settings = z.output<typeof settingsSchema>;
