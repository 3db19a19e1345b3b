/** SQLite databases in the folders under `sync:`. They are copied as snapshots, since a live file that is copied as it is arrives corrupt. */
import { entryPoint } from '../../command/node-package.ts';
import type { ClusterConfig } from '../../config/cluster-config.ts';
import type { Place } from '../../diagnostic/diagnostic.ts';
import { programFiles } from '../programs.ts';
import type { Kept, Subject } from '../subject.ts';
import { databasesModules } from './databases.ts';
import { databasesOnSeveralNodes } from './first-databases.ts';
import { status } from './status.ts';

/** Any copied folder may get a database. */
const placeOf = ({ services }: ClusterConfig): Place | undefined =>
  services.find(({ sync = [] }) => sync.length > 0)?.place;

/** See `keep` in src/node/relais/sqlite/kept.py. Where entries are missing, src/node/relais/uploads/troubles.py counts them. */
const replacedDatabases: Kept = {
  patterns: ['/var/lib/relais-files/*/kept/replaced.*', '/var/lib/relais-files/*/kept/*.kept-*'],
  code: 'status/entries-kept',
  what: 'an SQLite database that was replaced by a snapshot',
  remedy: (path) => `sqlite3 -readonly ${path} .dump`,
};

export const sqlite: Subject = {
  name: 'sqlite',
  title: 'SQLite',
  kept: [replacedDatabases],
  packages: (config) => (placeOf(config) === undefined ? [] : ['python3', 'sqlite3']),
  elements: (config, node) => {
    const texts = Object.entries(databasesModules).map(([name, module]) => [name, entryPoint(module)] as const);
    return placeOf(config) === undefined ? [] : programFiles(config, node, Object.fromEntries(texts));
  },
  checks: [databasesOnSeveralNodes],
  // The folders are those of the subject uploads, which also waits for the snapshots.
  inventory: 'nothing',
  beforeMove: 'nothing',
  newKeys: 'nothing',
  standalone: 'ends',
  status,
};
