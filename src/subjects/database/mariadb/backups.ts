/** Backups of MariaDB: mariadb-backup copies it while it runs. */
import { programText } from '../../../command/program-text.ts';
import type { EngineBackups } from '../engine.ts';

/** The last one begins the work; the others are its parts. */
const restorePrograms = [
  programText(import.meta.url, './ask-mariadb.pl'),
  programText(import.meta.url, './restore-databases.pl'),
  programText(import.meta.url, './restore-objects.pl'),
  programText(import.meta.url, './compare-databases.pl'),
  programText(import.meta.url, './restore-backup.pl'),
];

export const backups: EngineBackups = {
  packages: ['zstd'],
  copyProgram: programText(import.meta.url, './backup.sh'),
  listDatabases: 'SHOW DATABASES',
  // A block each, so that each declares what it shares with the others.
  restoreProgram: ['perl', '-e', restorePrograms.map((text) => `{\n${text}}\n`).join(''), '--'],
};
