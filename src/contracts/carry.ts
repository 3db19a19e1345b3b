/** The orders and the answer of src/node/relais/setup/carry.py, which carries files from one node to another. */
import * as z from 'zod';

const paths = z.array(z.string()).readonly();

export const lookOrderSchema = z.object({ paths });

/** Bytes on the disk, time, owner, whether it is a folder, whether it is open, its disk, and the free bytes of that. */
export const fileRowSchema = z.tuple([z.int(), z.int(), z.int(), z.boolean(), z.boolean(), z.string(), z.number()]);

export const packOrderSchema = z.object({
  /** Folders go without their content. */
  paths,
  /** Folders go with their content. */
  whole: paths,
  /** Otherwise the folders above them go along, for their owners. */
  isAlone: z.boolean().optional(),
});

export const keepOrderSchema = z.object({ replaced: paths, removed: paths });

export type LookOrder = z.output<typeof lookOrderSchema>;
export type PackOrder = z.output<typeof packOrderSchema>;
export type KeepOrder = z.output<typeof keepOrderSchema>;
