/** `database:` of a service, completed. */
import { valueAt, type YamlPath } from '../../config/yaml-path.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { type BackupSettings, backupSettings } from './backups/backups-schema.ts';
import type { DatabaseContent } from './database-schema.ts';

export type EngineName = 'mariadb' | 'postgresql';

export interface DatabaseConfig {
  readonly engine: EngineName;
  /** Databases that its program needs. */
  readonly names?: readonly string[] | undefined;
  /** Those of `names` that are made for the account of a site. */
  readonly owned?: readonly string[];
  /** Absent: none are made. */
  readonly backups?: BackupSettings | undefined;
  readonly place: Place;
}

export const databaseConfigsOf = (
  content: DatabaseContent | undefined,
  place: () => Place,
): readonly DatabaseConfig[] | undefined =>
  content === undefined
    ? undefined
    : [content].flat().map((each) => {
        const { engine, names, backups } = typeof each === 'string' ? { engine: each } : each;
        return { engine, names, backups: backupSettings(backups), place: place() };
      });

export interface WrittenDatabase {
  readonly at: YamlPath;
  readonly engine: string;
}

/** For rules, which read a file that may have faults. @param service its path in `file` */
export const writtenDatabases = (file: unknown, service: YamlPath): readonly WrittenDatabase[] => {
  const field = [...service, 'database'];
  const value = valueAt(file, field);
  return (Array.isArray(value) ? value.map((_, index) => [...field, index]) : [field]).flatMap((at) => {
    const engine = valueAt(file, [...at, 'engine']) ?? valueAt(file, at);
    return typeof engine === 'string' ? { at, engine } : [];
  });
};
