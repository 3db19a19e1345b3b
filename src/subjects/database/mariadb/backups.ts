/** Backups of MariaDB: mariadb-backup copies it while it runs. */
import { sentProgram } from '../../../command/node-package.ts';
import { programText } from '../../../command/program-text.ts';
import type { EngineBackups } from '../engine.ts';

export const backups: EngineBackups = {
  packages: ['zstd'],
  copyProgram: programText(import.meta.url, './backup.sh'),
  listDatabases: 'SHOW DATABASES',
  restoreProgram: sentProgram('mariadb_tools.restore.verbs'),
};
