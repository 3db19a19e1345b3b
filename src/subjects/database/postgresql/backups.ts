/** Backups of PostgreSQL: pg_basebackup copies it while it runs. */
import { programText } from '../../../command/program-text.ts';
import type { EngineBackups } from '../engine.ts';

/** The last one begins the work; the others are its parts. */
const restorePrograms = [
  programText(import.meta.url, './ask-postgresql.py'),
  programText(import.meta.url, './compare-databases.py'),
  programText(import.meta.url, './restore-databases.py'),
  programText(import.meta.url, './restore-table.py'),
  programText(import.meta.url, './restore-backup.py'),
];

export const backups: EngineBackups = {
  packages: ['zstd'],
  copyProgram: programText(import.meta.url, './backup.sh'),
  listDatabases: 'SELECT datname FROM pg_database',
  restoreProgram: ['python3', '-c', restorePrograms.join('\n')],
};
