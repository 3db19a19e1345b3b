/** Commands for backups on a node: try one in a second database server, and restore tables from there. */

import * as z from 'zod';
import { type Command, command, withTimeout } from '../../../command/command.ts';
import { runPaths } from '../../../command/run-paths.ts';
import { type lostNumbersSchema, restoredSchema, triedTableSchema } from '../../../contracts/database-restore.ts';
import type { EngineBackups } from '../engine.ts';
import type { Backup } from './backups-fact.ts';

const hourMs = 3_600_000;

/** Commands for a backup on its node, as the database's engine has them. */
export interface RestoreCommands {
  /** @param what `all`, a database, or `database.table` */
  readonly tryBackup: (backup: Backup, what: string) => Command;
  /** Prints the same for a second server that runs already. @param title begins a sentence about it */
  readonly showTried: (title: string, what: string) => Command;
  /** Only after tryBackup. @param into a database that is not there yet; absent: replaces what is there */
  readonly restoreTried: (what: string, into: string | undefined) => Command;
  /** Ends the second database server. */
  readonly endTrial: Command;
}

/** Held while the database of a site is being replaced. */
export const restoreLock = runPaths.siteRestoreLock;

export const restoreCommands = (
  { restoreProgram }: Pick<EngineBackups, 'restoreProgram'>,
  folder: string,
  newerTables?: 'set aside',
): RestoreCommands => {
  const before = newerTables === undefined ? [] : ['flock', restoreLock, 'env', 'RELAIS_NOTHING_NEWER=1'];
  const restoring = (...words: readonly string[]): Command =>
    withTimeout(command(...before, ...restoreProgram, folder, ...words), 6 * hourMs);
  return {
    tryBackup: ({ name }, what) => restoring('try', name, what),
    showTried: (title, what) => restoring('show', title, what),
    restoreTried: (what, into) => restoring('restore', what, ...(into === undefined ? [] : [into])),
    endTrial: restoring('end'),
  };
};

export type TriedTable = z.output<typeof triedTableSchema>;

/** @throws Error where the program printed something else: a bug of ours */
export const readTried = (stdout: string): readonly TriedTable[] =>
  z.object({ tables: z.array(triedTableSchema) }).parse(JSON.parse(stdout)).tables;

/** Numbers that no new row gets: rows of after the backup had them, or may have had them. */
export type LostNumbers = z.output<typeof lostNumbersSchema>;

/** The parts that a restore replaced, and what did not come back. */
export interface Kept {
  /** Databases with the earlier tables. */
  readonly databases: readonly string[];
  /** Schemas with the earlier tables, in the same database: PostgreSQL can't move a table to another one. */
  readonly schemas: readonly string[];
  /** Files with their triggers, procedures, views and events. */
  readonly triggerFiles: readonly string[];
  /** Foreign keys of the restored table with rows that refer to nothing now. */
  readonly brokenKeys: readonly string[];
  readonly numbers: readonly LostNumbers[];
  /** Parts of the backup that the database has not. */
  readonly missing: readonly { readonly what: string; readonly why?: string | undefined }[];
  /** Statements for accounts that were there, and had more rights when the backup was made. */
  readonly rights: readonly string[];
}

/** @throws Error where the program printed something else: a bug of ours */
export const readKept = (stdout: string): Kept => {
  const {
    databases = [],
    schemas = [],
    programFiles = [],
    brokenKeys = [],
    numbers = [],
    missing = [],
    rights = [],
  } = restoredSchema.parse(JSON.parse(stdout));
  return { databases, schemas, triggerFiles: programFiles, brokenKeys, numbers, missing, rights };
};
