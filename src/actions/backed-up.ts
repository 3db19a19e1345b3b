/** The machines that `relais backup` works on: the nodes of a relais.yaml, or a single server. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic, Place } from '../diagnostic/diagnostic.ts';
import { backupsOf, folderOf } from '../subjects/database/backups/wanted-backups.ts';
import { enginesOf, type UsedEngine } from '../subjects/database-engines.ts';
import { listLeftOut } from './backup-gaps.ts';
import type { Machine } from './open-hosts.ts';

export interface BackedUp {
  readonly nodes: readonly Machine[];
  /** For people: the file, or the server. */
  readonly title: string;
  readonly place?: Place;
  /** Those of which backups are made. */
  readonly databases: readonly BackedUpDatabase[];
  /** The name of the store off the site, if there is one. */
  readonly store?: string | undefined;
  /** Things to know about these backups, such as what they leave out. */
  readonly notes: readonly Diagnostic[];
}

export interface BackedUpDatabase {
  readonly engine: UsedEngine;
  /** It has the nightly backups on the machines. */
  readonly folder: string;
}

/** @param folder undefined if no backups are made */
export const databasesWith = (
  engines: readonly UsedEngine[],
  folder: string | undefined,
): readonly BackedUpDatabase[] =>
  folder === undefined ? [] : engines.map((engine) => ({ engine, folder: folderOf(folder, engine) }));

export const backedUpIn = (config: ClusterConfig): BackedUp => ({
  ...{ title: config.file, place: config.place, nodes: config.nodes },
  databases: databasesWith(enginesOf(config), backupsOf(config)?.settings.folder),
  store: config.backups?.store.name,
  notes: listLeftOut(config),
});
