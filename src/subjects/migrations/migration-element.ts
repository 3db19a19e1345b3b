/** The parts of a plan for `migrate:`. */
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

/** Each node has a copy. A rollback leaves it, as it leaves the database. */
export interface MigrationRecord {
  readonly format: 1;
  /** Grows with each change. The highest one of all nodes counts. */
  readonly serial: number;
  /** The versions that were migrated, oldest first. */
  readonly done: readonly string[];
  readonly last?: MigrationRun | undefined;
}

export interface MigrationRun {
  /** `begun`: it still runs, or nobody knows how it ended. */
  readonly state: 'begun' | 'done' | 'failed';
  readonly version: string;
  readonly node: string;
  /** The names of the backups before it, by engine. */
  readonly backups: Readonly<Record<string, string>>;
  /** Those before the first of several attempts. */
  readonly firstBackups?: Readonly<Record<string, string>> | undefined;
  readonly sqlite?: SqliteBackup | undefined;
  readonly firstSqlite?: SqliteBackup | undefined;
}

export interface SqliteBackup {
  readonly node: string;
  readonly name: string;
  /** Their paths. */
  readonly databases: readonly string[];
}

/** Runs a migration on the node that is the primary by then, unless the record has this version. */
export interface MigrateAction {
  readonly kind: 'migrate';
  readonly id: string;
  readonly version: string;
  /** The link to the folder that is served. */
  readonly link: string;
}
