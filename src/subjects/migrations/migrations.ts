/** `migrate:`: a command that runs once for each new version. See docs/decisions/new-versions.md */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { mirroredFoldersOf } from '../../config/mirrored-folders.ts';
import { type Element, type FileElement, sha256Of } from '../../plan/element.ts';
import { assistants, type BeforeMove, emptyInventory } from '../lifecycle.ts';
import { programFiles } from '../programs.ts';
import type { ControllerContent } from '../service-kind.ts';
import type { Subject } from '../subject.ts';
import { migrationChanges } from './changes.ts';
import { containerOf, definitionOf, type Migration, migrationsOf, migrationUnit, nextFile } from './migration.ts';
import { isRunningOn, migrationKind, recordsFolder } from './record.ts';
import { migrateHasVersions } from './rules.ts';
import { runMigration, stillRuns } from './run-migration.ts';
import { status } from './status.ts';

const beforeMove: BeforeMove = {
  until: 'no migration runs',
  stage: 'asks',
  waitOf: ({ config, from, services, hostOf }) => {
    const moved = migrationsOf(config).filter(({ service }) => services.includes(service?.name ?? ''));
    if (moved.length === 0) return undefined;
    const run = async () => {
      for (const each of moved) if (await isRunningOn(hostOf(from), each.id)) return stillRuns(each, from);
      return undefined;
    };
    return { id: 'migrations', title: 'check that no migration runs', run };
  },
};

export const migrations: Subject = {
  name: 'migrations',
  title: '[`migrate:`](#migrations)',
  rules: [migrateHasVersions],
  packages: (config) =>
    migrationsOf(config).length === 0 ? [] : ['python3', ...(hasOnlyVolumes(config) ? ['sqlite3'] : [])],
  elements: (config, node, content) => {
    const own = migrationsOf(config).flatMap((each) => elementsOf(each, node.name, content));
    const programs = {
      migrate: entryPoint('migrations.job'),
      ...(hasOnlyVolumes(config) && { 'copy-database': entryPoint('sqlite.copy') }),
    };
    return own.length === 0 ? [] : [...programFiles(config, node, programs), ...own];
  },
  kinds: [migrationKind],
  changes: migrationChanges,
  runners: { migrate: runMigration },
  inventory: (config) =>
    migrationsOf(config).length === 0
      ? emptyInventory
      : {
          ...emptyInventory,
          data: [{ what: 'the record of migrations', path: recordsFolder, kind: 'if there' }],
          units: assistants(migrationUnit('*')),
        },
  beforeMove,
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};

/** With a copied folder, the subject sqlite brings what a backup of SQLite needs. */
const hasOnlyVolumes = (config: ClusterConfig): boolean =>
  mirroredFoldersOf(config).length > 0 && config.services.every(({ sync = [] }) => sync.length === 0);

const elementsOf = (migration: Migration, node: string, content: ControllerContent): readonly Element[] => {
  const { id, place: origin, files } = migration;
  const file = (path: string, text: FileElement['content']): FileElement => {
    return { kind: 'file', node, path, content: text, mode: 0o400, owner: 'root:root', of: 'systemd', origin };
  };
  return [
    ...(files?.unit === undefined ? [] : [file(nextFile(id, 'service'), content.textOf(files.unit))]),
    ...(files?.environment === undefined ? [] : [file(nextFile(id, 'env'), content.secretOf(files.environment))]),
    { kind: 'migration', node, origin, id, version: versionOf(migration, content) },
  ];
};

/** The rest of a stack's definition also changes with its settings, and with relais itself. */
const versionOf = (migration: Migration, content: ControllerContent): string => {
  const { containers, files } = definitionOf(migration) ?? {};
  const container = containerOf(migration);
  const image = containers?.find(({ name }) => name === container)?.pin;
  const code = migration.root === undefined ? [image, files] : content.digestOf(migration.root);
  return sha256Of(JSON.stringify([code, migration.run]));
};
