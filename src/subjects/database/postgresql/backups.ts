/** Backups of PostgreSQL: pg_basebackup copies it while it runs. */
import { sentProgram } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import type { EngineBackups } from '../engine.ts';

export const backups: EngineBackups = {
  packages: ['zstd'],
  copyProgram: programText(import.meta.url, './backup.sh'),
  listDatabases: 'SELECT datname FROM pg_database',
  restoreProgram: sentProgram('postgresql.restore.verbs'),
};
