/** The answers of /usr/local/lib/relais/tables, which converts MariaDB's tables and compares them between the nodes. */
import * as z from 'zod';

/** In the data folder, without the ending: shop/old@002dstats. */
const file = z.string();

const counts = z.record(z.string(), z.int());

/** `tables list` prints a list of them. */
export const unsafeTableSchema = z.object({ file, name: z.string(), engine: z.string() });

export const convertedTableSchema = z.object({
  file,
  name: z.string(),
  /** Why it was not converted. `undecided`: the admin has to name the node whose rows count. */
  why: z.string().optional(),
  /** The node whose rows count. Empty, like the counts, if the conversion did not come that far. */
  source: z.string(),
  /** By node, before the conversion. */
  rows: counts,
  /** By node: its rows that the source does not have. */
  ownRows: counts,
});

export const conversionSchema = z.object({
  /** A folder on each node. */
  backup: z.string(),
  tables: z.array(convertedTableSchema),
});

export const comparisonSchema = z.object({
  tables: z.int(),
  differing: z.array(z.string()),
  undecided: z.array(z.string()),
});
