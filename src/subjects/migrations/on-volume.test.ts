/** `migrate:` for a stack whose files are on a mirrored volume. */
import { assert, expect, it } from 'vitest';
import { app, stackOf } from '../../../test/compose/stack-of.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import { emptyInventory } from '../lifecycle.ts';
import { withoutContent } from '../service-kind.ts';
import { migrationsOf } from './migration.ts';
import { migrations } from './migrations.ts';
import { unknownMigrationContainers } from './rules.ts';
import { foldersOf } from './sqlite-backups.ts';

const configOf = (): ClusterConfig => {
  const fields = 'volumes: { media: sync } }, migrate: { run: ./migrate';
  const { config, text } = stackOf(app('volumes: [media:/m]'), fields);
  assert(config, text);
  return config;
};

it('is accepted, and the backup before it looks into the volume', () => {
  const config = configOf();
  expect(unknownMigrationContainers(config)).toEqual([]);
  expect(migrationsOf(config).map((each) => foldersOf(each, config))).toEqual([['/srv/volumes/shop']]);
});

it('has the programs for a backup of SQLite, although Syncthing copies no folder', () => {
  const config = configOf();
  const elements = config.nodes.flatMap((node) =>
    migrations.elements?.(config, node, withoutContent, emptyInventory, []),
  );
  expect(elements).toContainEqual(expect.objectContaining({ path: '/usr/local/lib/relais/copy-database' }));
  expect(migrations.packages?.(config)).toContain('sqlite3');
});
