/** `relais backup restore-site` reaches the parts of a site with these. */
export { restoreLock } from './database/backups/backup-commands.ts';
export { recordSchema as migrationsSchema } from './migrations/record.ts';
export { findSite, type OneSite, sitesOf } from './offsite/one-site/parts.ts';
export {
  halfRestored,
  type RestoreRecord,
  readRestores,
  restoreCommand,
  restoresFolder,
  waysOut,
  writeRestore,
} from './offsite/one-site/record.ts';
export { beforeMove as filesArrive } from './uploads/before-move.ts';
