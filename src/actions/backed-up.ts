/** The machines that `relais backup` works on: the nodes of a relais.yaml, or a single server. */
import type { ClusterConfig } from '../config/cluster-config.ts';
import type { Diagnostic, Place } from '../diagnostic/diagnostic.ts';
import { backupsOf } from '../subjects/database/backups/wanted-backups.ts';
import type { Engine } from '../subjects/database/engine.ts';
import { engineOf } from '../subjects/database-engines.ts';
import { listLeftOut } from './backup-gaps.ts';
import type { Machine } from './open-hosts.ts';

export interface BackedUp {
  readonly nodes: readonly Machine[];
  /** For people: the file, or the server. */
  readonly title: string;
  readonly place?: Place;
  /** Absent without a database of which backups are made. `folder` has them on the machines. */
  readonly database?: { readonly engine: Engine; readonly folder: string } | undefined;
  /** The name of the store off the site, if there is one. */
  readonly store?: string | undefined;
  /** Things to know about these backups, such as what they leave out. */
  readonly notes: readonly Diagnostic[];
}

export const backedUpIn = (config: ClusterConfig): BackedUp => {
  const [engine, folder] = [engineOf(config), backupsOf(config)?.settings.folder];
  return {
    ...{ title: config.file, place: config.place, nodes: config.nodes },
    database: engine === undefined || folder === undefined ? undefined : { engine, folder },
    store: config.backups?.store.name,
    notes: listLeftOut(config),
  };
};
