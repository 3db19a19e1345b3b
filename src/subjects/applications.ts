/** Commands for one application, such as `relais exec`, find it and its migrations with these. */
export { findApplication, hasAddress } from './migrations/application.ts';
export { migrationsOf } from './migrations/migration.ts';
export { migrationsWithNewUser } from './migrations/new-user.ts';
export { decideRecord, isRunningOn, readRecord, writeRecord } from './migrations/record.ts';
export { unknownMigrationContainers } from './migrations/rules.ts';
export { stillRuns } from './migrations/run-migration.ts';
export { hasDynamicUser, propertyWords, readUnitSettings } from './migrations/unit-settings.ts';
