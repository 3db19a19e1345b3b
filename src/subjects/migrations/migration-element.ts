/** The parts of a plan for `migrate:`. */
import type * as z from 'zod';
import type { migrationRecordSchema, migrationRunSchema, sqliteBackupSchema } from '../../contracts/migration.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';

export interface MigrationElement {
  readonly kind: 'migration';
  readonly node: string;
  readonly origin: Place;
  readonly id: string;
  /** A digest of the code and the command. */
  readonly version: string;
  /** Observed only. */
  readonly record?: MigrationRecord | undefined;
}

export type MigrationRecord = Readonly<z.output<typeof migrationRecordSchema>>;
export type MigrationRun = Readonly<z.output<typeof migrationRunSchema>>;
export type SqliteBackup = Readonly<z.output<typeof sqliteBackupSchema>>;

/** Runs a migration on the node that is the primary by then, unless the record has this version. */
export interface MigrateAction {
  readonly kind: 'migrate';
  readonly id: string;
  readonly version: string;
  /** The link to the folder that is served. */
  readonly link: string;
}
